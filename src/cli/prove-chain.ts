import { proveChain, type ProveChainOptions } from "../client/make-chain.ts";
import { entryName } from "../client/make-evidence.ts";
import { referenceText } from "../core/causes.ts";
import type { Hasher } from "../core/hasher.ts";
import { claimInWords } from "../proofs/tlog/chain-in-words.ts";
import { chainCounts, unprovenFacts } from "./chain-text.ts";
import type { OutputOptions } from "./options.ts";
import { writeOutput } from "./output.ts";
import type { Session } from "./session.ts";
import { escapeText } from "./text.ts";
import { tellingOfWaits } from "./witness-wait.ts";

/** `prove --with-causes`: writes the file, and names each unproven cause on standard error. */
export async function writeChain(
  session: Session,
  hasher: Hasher,
  asked: { readonly contextId: string; readonly sequence?: bigint },
  options: OutputOptions & Omit<ProveChainOptions, "hasher">,
): Promise<void> {
  const { client, io, json, signal } = session;
  const { contextId, sequence } = await entryName(session, asked.contextId, asked.sequence);
  const { text, chain } = await tellingOfWaits(session, (onWait) =>
    proveChain(client, `${contextId}@${sequence}`, { ...options, hasher, signal, onWait }),
  );
  const { complete, entries, erased, unproven, contexts } = chain;
  const isCosigned = contexts.every(({ cosigners }) => cosigners !== undefined);
  const summary = `${complete ? "chain" : "incomplete chain"} of ${chainCounts(chain)}${isCosigned ? ", cosigned" : ""}`;
  const facts = {
    contextId,
    sequence: String(sequence),
    complete,
    entries: entries.length,
    erased: erased.length,
    unproven: unproven.map(unprovenFacts),
    origins: [...new Set(contexts.map(({ checkpoint }) => checkpoint.origin))],
  };
  await writeOutput(session, options, { text, summary, facts, field: "evidence" });
  if (complete || json) return;
  const lines = unproven.map(
    (cause) => `unproven: ${escapeText(referenceText(cause))}: ${claimInWords(cause.claim)}\n`,
  );
  await io.stderr.write(
    `${lines.join("")}the chain is incomplete: verify fails on it without --accept-incomplete\n`,
  );
}
