/**
 * What verified evidence of a chain shows and what it does not, for the command line and the console.
 *
 * @module
 */

import type { Claim } from "./chain-file.ts";
import { type Findings, inWords } from "./in-words.ts";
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

/** Returns sentences without full stops. A statement on the contexts is shown only if it holds for all of them. */
export function chainInWords(
  { erased, complete }: OpenedChain,
  contexts: readonly Omit<Findings, "isEntry">[],
): { shown: string[]; notShown: string[] } {
  const words = contexts.map((findings) => inWords({ ...findings, isEntry: true }));
  // The first sentence is about a single entry.
  const common = (words[0]?.shown.slice(1) ?? []).filter((text) =>
    words.every(({ shown }) => shown.includes(text)),
  );
  const shown = [
    "the operator has signed each entry, unchanged, at its place in one history of its context",
    "the author of each entry named these causes, and each proven cause existed before the entry that names it",
    ...(complete ? ["no cause that these entries name is left out"] : []),
    ...common.map((text) => `for every context: ${text}`),
  ];
  const notShown = [
    "that the named causes were the true reasons, or the only ones",
    ...(complete
      ? []
      : ["the unproven causes, their own causes, and the prover's reasons for leaving them out"]),
    ...(erased.length === 0 ? [] : ["the contents, Lamport times and causes of the erased entries"]),
    ...new Set(words.flatMap((each) => each.notShown)),
  ];
  return { shown, notShown };
}
