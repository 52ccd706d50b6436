/**
 * What a server proves and signs, verified before it is written to a file.
 *
 * @module
 */

import type { ProvenEvidence } from "../client/evidence.ts";
import { readCheckpoint } from "../client/growth.ts";
import { proveChain, type ProveChainOptions } from "../client/make-chain.ts";
import { entryName, type EntryName, evidenceOf } from "../client/make-evidence.ts";
import { chosenEvidence } from "../client/prove-entry.ts";
import type { ProveOptions } from "../client/when-cosigned.ts";
import { referenceText } from "../core/causes.ts";
import { defined } from "../core/defined.ts";
import type { Hasher } from "../core/hasher.ts";
import { hex } from "../core/hex.ts";
import { sameBytes } from "../core/same-bytes.ts";
import { verifyConsistency } from "../core/merkle/consistency-proof.ts";
import { claimInWords } from "../core/tlog/chain-in-words.ts";
import { signerName } from "../core/tlog/verifier-key.ts";
import { chainCounts, unprovenFacts } from "./chain-text.ts";
import type { ProofChoice } from "./commands/prove.ts";
import type { WrittenText } from "./output.ts";
import { logChoice, type Session } from "./session.ts";
import { escapeText } from "./text.ts";

/** Asks the server for a signed checkpoint of a context, or of the log of logs. */
export async function signedCheckpoint(
  { client, schemas, signal }: Session,
  contextId: string | undefined,
): Promise<WrittenText> {
  const answer = await client.integrity.checkpoint(logChoice(contextId), { signal });
  const { checkpoint: text } = answer;
  const { origin, size, root } = readCheckpoint(text);
  if (origin !== answer.origin || BigInt(size) !== answer.treeSize || !sameBytes(root, answer.root))
    throw new Error("the server's answer says something else than its checkpoint; nothing was written");
  const withoutText: typeof answer = { ...answer, checkpoint: "" };
  const summary = `${origin} of size ${size}, root ${size}:${hex(root)}`;
  return { text, summary, facts: schemas.jsonOf(withoutText), field: "checkpoint" };
}

/** Asks the server for a proof, and verifies it. */
export async function prove(
  session: Session,
  choice: ProofChoice,
  options: ProveChainOptions & { readonly withCauses?: boolean },
): Promise<WrittenText> {
  if (choice.kind === "context") return await proveContext(session, options.hasher, choice.contextId);
  if (choice.kind === "growth") return await proveGrowth(session, options.hasher, choice);
  if (choice.kind === "conversation")
    return await (
      await import("./prove-conversation.ts")
    ).conversationProof(session, choice.contextId, { ...options, withhold: choice.withhold });
  const entry = await entryName(session, choice.contextId, choice.sequence);
  return await (options.withCauses ? proveWithCauses : proveEntry)(session, entry, options);
}

async function proveEntry(session: Session, entry: EntryName, options: ProveOptions): Promise<WrittenText> {
  const { text, proven } = await chosenEvidence(session, entry, options);
  const { size, root } = proven.head ?? proven.checkpoint;
  const sequence = proven.index + 1;
  const names = proven.cosigners?.map(({ name }) => escapeText(name)).join(", ");
  const cosigned = names === undefined ? "" : `, cosigned by ${names}`;
  const summary = `entry ${sequence} of ${size}, root ${size}:${hex(root)}${cosigned}`;
  const facts = { contextId: entry.contextId, sequence: String(sequence), ...signedFacts(proven) };
  return { text, summary, facts, field: "evidence" };
}

/** The notes name each unproven cause. */
async function proveWithCauses(
  { client }: Session,
  { contextId, sequence }: EntryName,
  options: ProveChainOptions,
): Promise<WrittenText> {
  const { text, chain } = await proveChain(client, `${contextId}@${sequence}`, options);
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
  const notes = unproven.map(
    (cause) => `unproven: ${escapeText(referenceText(cause))}: ${claimInWords(cause.claim)}`,
  );
  if (!complete) notes.push("the chain is incomplete: verify fails on it without --accept-incomplete");
  return { text, summary, facts, field: "evidence", notes };
}

async function proveContext(session: Session, hasher: Hasher, contextId: string): Promise<WrittenText> {
  const { client, signal } = session;
  const answer = await client.integrity.proveContext(contextId, { signal });
  const { text, proven } = await evidenceOf(session, hasher, { nodeLog: true }, answer);
  const { subject, checkpoint } = proven;
  if (subject.kind !== "context" || subject.record.contextId !== contextId)
    throw new Error(`the server proved something else than this context; nothing was written`);
  const { size, root } = subject.record;
  const summary = `context of ${size} entries with root ${size}:${hex(root)}, in the log of logs of size ${checkpoint.size}`;
  const state = { contextId, contextSize: String(size), contextRoot: root.toBase64() };
  return { text, summary, facts: { ...state, ...signedFacts(proven) }, field: "evidence" };
}

function signedFacts({ checkpoint, signers, cosigners }: ProvenEvidence): object {
  return {
    treeSize: String(checkpoint.size),
    root: checkpoint.root.toBase64(),
    origin: checkpoint.origin,
    signers: signers.map(signerName),
    ...(cosigners && { cosigners: cosigners.map(({ name }) => name) }),
  };
}

async function proveGrowth(
  { client, schemas, signal }: Session,
  hasher: Hasher,
  { contextId, from, to }: Extract<ProofChoice, { kind: "growth" }>,
): Promise<WrittenText> {
  const sizes = { firstSize: from, ...defined({ secondSize: to }) };
  const answer = await client.integrity.proveConsistency(logChoice(contextId), sizes, { signal });
  const first = { size: Number(answer.firstSize), root: answer.firstRoot };
  const second = { size: Number(answer.secondSize), root: answer.secondRoot };
  const asAsked = answer.firstSize === from && (to === undefined || answer.secondSize === to);
  if (!asAsked || !verifyConsistency({ first, second, hashes: answer.hashes }, hasher))
    throw new Error(
      `the server's proof does not lead from size ${first.size} to size ${second.size}; nothing was written`,
    );
  const facts = schemas.jsonOf(answer);
  const summary = `size ${second.size} has all of size ${first.size}, root ${second.size}:${hex(second.root)}`;
  return { text: `${JSON.stringify(facts)}\n`, summary, facts, field: "proof" };
}
