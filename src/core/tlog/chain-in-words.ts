/**
 * What verified evidence of a chain shows and what it does not, for the command line and the console.
 *
 * @module
 */

import type { Claim } from "./chain-file.ts";
import { commonWords, type Findings, type Words } from "./in-words.ts";
import type { OpenedChain } from "./open-chain.ts";

const claimTexts: Readonly<Record<Claim, string>> = {
  forbidden: "the prover may not read its context",
  missing: "its context has no such entry",
  differs: "its context has another entry at that place",
  unavailable: "it could not be read",
  "beyond-bound": "it lies beyond the bound on depth or size",
};

export function claimInWords(claim: Claim): string {
  return claimTexts[claim];
}

export function chainInWords({
  erased,
  complete,
  contexts,
}: OpenedChain & { contexts: readonly Findings[] }): Words {
  const common = commonWords(contexts, true);
  const shown = [
    "the operator has signed each entry, unchanged, at its place in one history of its context",
    "the author of each entry named these causes, and each proven cause existed before the entry that names it",
    ...(complete ? ["no cause that these entries name is left out"] : []),
    ...common.shown.map((text) => `for every context: ${text}`),
  ];
  const notShown = [
    "that the named causes were the true reasons, or the only ones",
    ...(complete
      ? []
      : ["the unproven causes, their own causes, and the prover's reasons for leaving them out"]),
    ...(erased.length === 0 ? [] : ["the contents, Lamport times and causes of the erased entries"]),
    ...common.notShown,
  ];
  return { shown, notShown };
}
