/**
 * A verified chain as lines for people and as JSON.
 *
 * @module
 */

import { type ProvenChain, treeOf } from "../client/chain.ts";
import { type Cause, type EntryReference, referenceText } from "../core/causes.ts";
import { causesMetadataName, withoutSalt } from "../core/entry.ts";
import { hex } from "../core/hex.ts";
import type { UnprovenCause } from "../core/tlog/chain-file.ts";
import { chainInWords, claimInWords } from "../core/tlog/chain-in-words.ts";
import type { ChainEntry, ErasedCause } from "../core/tlog/open-chain.ts";
import { signerName } from "../core/tlog/verifier-key.ts";
import { countText, escapeText, metadataText, payloadText, row, textOrDash, timeText } from "./text.ts";
import type { TimedEvidence } from "./verify-evidence.ts";

export interface TimedChain extends ProvenChain {
  readonly contexts: readonly TimedEvidence[];
}

export function chainCounts({ entries, erased, unproven, contexts }: ProvenChain): string {
  return [
    `${countText(entries.length)} in ${countText(contexts.length, "context", "contexts")}`,
    ...(erased.length === 0 ? [] : [`${erased.length} erased`]),
    ...(unproven.length === 0 ? [] : [`${unproven.length} unproven`]),
  ].join(", ");
}

export function chainText(chain: TimedChain): string {
  const { subject, entries, erased, unproven, contexts, complete } = chain;
  const { shown, notShown } = chainInWords(chain);
  const unknown = new Set(contexts.flatMap((context) => context.unknown));
  return [
    [complete ? "proven" : "incomplete", "chain", nameOf(subject), chainCounts(chain)],
    ...entries.flatMap(entryRows),
    ...erased.map(erasedRow),
    ...unproven.map((cause) => ["unproven", nameOf(cause), `the prover says: ${claimInWords(cause.claim)}`]),
    ...contexts.map(contextRow),
    ...[...unknown].map((name) => [
      "not checked",
      `the signature of ${escapeText(name)}, whose key was not given`,
    ]),
    ...shown.map((sentence) => ["this shows", escapeText(sentence)]),
    ...notShown.map((sentence) => ["not proven", escapeText(sentence)]),
  ]
    .map(row)
    .join("");
}

function entryRows(entry: ChainEntry): string[][] {
  const { appendedAtNs, lamport, key, payload, causes } = entry;
  const metadata = withoutSalt(entry.metadata).filter(([name]) => name !== causesMetadataName);
  return [
    [
      "entry",
      nameOf(entry),
      timeText(appendedAtNs),
      `lamport ${lamport}`,
      textOrDash(key),
      payloadText(payload),
    ],
    ...(metadata.length === 0 ? [] : [["  metadata", metadataText(metadata)]]),
    ...causes.map((cause) => ["  caused by", nameOf(cause)]),
  ];
}

function erasedRow(cause: ErasedCause): string[] {
  const { contextId, recordSequence: sequence, erasedAtNs, by, reason } = cause;
  const record = `record ${nameOf({ contextId, sequence })}`;
  return ["erased", nameOf(cause), timeText(erasedAtNs), record, `by ${escapeText(by)}`, textOrDash(reason)];
}

function contextRow(context: TimedEvidence): string[] {
  const { subject, generation, head, checkpoint, signers, cosigners, time } = context;
  const { size, root } = head ?? checkpoint;
  const stamp = time && `${new Date(time.timeMs).toISOString()}, says ${time.authority}`;
  return [
    "context",
    subject.record.contextId,
    `generation ${generation}`,
    `${size}:${hex(root)}`,
    `signed by ${signers.map(signerName).join(", ")}`,
    ...(cosigners === undefined ? [] : [`cosigned by ${cosigners.map(({ name }) => name).join(", ")}`]),
    ...(time === undefined ? [] : [`${time.isTrusted ? "existed before" : "stamp"} ${stamp}`]),
  ].map(escapeText);
}

function nameOf(reference: EntryReference): string {
  return escapeText(referenceText(reference));
}

export function chainJson(chain: TimedChain): string {
  const { subject, entries, erased, unproven, contexts, complete } = chain;
  const facts = {
    proven: "chain",
    complete,
    ...linkFacts(subject),
    entries: entries.map((entry) => ({
      ...linkFacts(entry),
      id: entry.id,
      key: entry.key,
      appendedAtNs: String(entry.appendedAtNs),
      lamport: String(entry.lamport),
      metadata: Object.fromEntries(entry.metadata),
      payload: entry.payload.toBase64(),
      causes: entry.causes.map(linkFacts),
    })),
    erased: erased.map((cause) => ({
      ...linkFacts(cause),
      recordSequence: String(cause.recordSequence),
      erasedAtNs: String(cause.erasedAtNs),
      by: cause.by,
      reason: cause.reason,
    })),
    unproven: unproven.map(unprovenFacts),
    contexts: contexts.map(contextFacts),
    notProven: chainInWords(chain).notShown,
  };
  return `${JSON.stringify(facts)}\n`;
}

export function contextFacts(context: TimedEvidence): object {
  const { contextId, size, root } = treeOf(context);
  const state = { contextSize: String(size), contextRoot: root.toBase64() };
  return { contextId, generation: String(context.generation), ...state, ...signatureFacts(context) };
}

export function signatureFacts({ checkpoint, signers, unknown, cosigners, time }: TimedEvidence): object {
  return {
    origin: checkpoint.origin,
    signers: signers.map(signerName),
    notChecked: unknown,
    cosigners: cosigners?.map(({ name, key, time }) => ({ name, key: signerName(key), time })),
    stamp: time && { time: new Date(time.timeMs), authority: time.authority, trusted: time.isTrusted },
  };
}

function linkFacts({ contextId, sequence, contentHash }: Cause): object {
  return { contextId, sequence: String(sequence), contentHash: contentHash.toBase64() };
}

export function unprovenFacts(cause: UnprovenCause): object {
  return { ...linkFacts(cause), claim: cause.claim };
}
