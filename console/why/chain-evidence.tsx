import type { JSX } from "preact";
import { proveChain } from "../../src/client/make-chain.ts";
import type { LinkedEntry } from "../../src/client/why.ts";
import { referenceText } from "../../src/core/causes.ts";
import { hex } from "../../src/core/hex.ts";
import { claimInWords } from "../../src/core/tlog/chain-in-words.ts";
import { chainCounts } from "../proof/chain-counts.ts";
import { pageHasher } from "../proof/hasher.ts";
import {
  type Attempt,
  cosignedWords,
  type Made,
  SaveEvidence,
  unwitnessedWords,
} from "../proof/save-evidence.tsx";
import { fileName } from "../proof/file-name.ts";
import { noWebCrypto } from "../proof/trusted-key.tsx";
import { Command } from "../shell/copy.tsx";
import { count } from "../shell/format.ts";
import { pageLink } from "../shell/router.ts";
import { ledger, serverUrl } from "../shell/server.ts";
import { nameOf } from "./entry-card.tsx";

const unprovenShownMax = 10;
const keySourceWords =
  "To verify it, you need the “key for verifiers”. The server prints that key when it starts, and so does the last command below.";

export function ChainEvidence({ entry }: { readonly entry: LinkedEntry }): JSX.Element {
  const name = fileName(`${entry.context}-${entry.sequence}.chain`);
  const target = [...(entry.context.startsWith("-") ? ["--"] : []), nameOf(entry)];
  return (
    <section class="card page" aria-label="Evidence">
      <SaveEvidence
        label="Evidence of the chain"
        name={name}
        make={(attempt) => checkedChain(entry, attempt)}
      >
        A file that anyone with the key can <a href={pageLink("verify")}>verify</a> offline. It has this entry
        and its named causes <strong>with their payloads</strong>, but no inferred links and no effects. A
        later erasure does not reach it.
      </SaveEvidence>
      <Command
        name="the command for the evidence"
        words={["converge-ledger", "prove", "--with-causes", "--url", serverUrl, "-o", name, ...target]}
      />
      <Command name="the command for the key" words={["converge-ledger", "key", "--url", serverUrl]} />
    </section>
  );
}

/** `proveChain` verifies the file with the keys that the server names. */
async function checkedChain(entry: LinkedEntry, attempt: Attempt): Promise<Made> {
  if (noWebCrypto)
    throw new Error(
      `Not saved, because the file cannot be checked: ${noWebCrypto}, or use the command below.`,
    );
  const { text, chain } = await proveChain(ledger, entry, {
    ...attempt,
    hasher: await pageHasher(),
  });
  const { subject, contexts, unproven } = chain;
  if (referenceText(subject) !== nameOf(entry) || hex(subject.contentHash) !== entry.hash)
    throw new Error("Not saved: the evidence is not of the entry that is shown. Reload the page.");
  const cosigners = (contexts[0]?.cosigners ?? [])
    .map(({ name }) => name)
    .filter((name) => contexts.every((context) => context.cosigners?.some((other) => other.name === name)));
  const saved = contexts.every((context) => context.cosigners === undefined)
    ? unwitnessedWords
    : cosigners.length > 0
      ? cosignedWords(cosigners)
      : "Saved. No single witness has cosigned all its contexts.";
  const gaps = unproven
    .slice(0, unprovenShownMax)
    .map((cause) => `${referenceText(cause)} (${claimInWords(cause.claim)})`);
  if (unproven.length > gaps.length) gaps.push(`and ${count(unproven.length - gaps.length)} more`);
  const incomplete = ` The chain is incomplete, and verifies only if that is accepted. Unproven: ${gaps.join(", ")}.`;
  const contents = `It has ${chainCounts(chain)}.${chain.complete ? "" : incomplete}`;
  return { text, outcome: `${saved} ${contents} ${keySourceWords}` };
}
