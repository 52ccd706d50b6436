/**
 * Evidence of a chain as a file: an entry and its causes with their payloads, and ordinary evidence for each of their contexts.
 * docs/reference/evidence-format.md describes the lines.
 *
 * @module
 */

import type { Cause, EntryReference } from "../causes.ts";
import { type LedgerError, quote } from "../errors.ts";
import { type Hash, packHashes } from "../hasher.ts";
import { hex } from "../hex.ts";
import { limits } from "../limits.ts";
import { refused } from "../reasons.ts";
import { asWritten, changeIn } from "../text-file.ts";
import { encodeUtf8 } from "../utf8.ts";
import { bytesField, LineFields } from "./line-fields.ts";
import { escapeContextId } from "./origin.ts";

export interface EntryLine {
  readonly record: Uint8Array;
  readonly payload: Uint8Array;
  /** To the root of the context, as its evidence has it. */
  readonly hashes: readonly Hash[];
}

export interface ErasedLine extends Cause {
  /** Of the erasure record, which has an entry line. */
  readonly recordSequence: number;
  readonly hashes: readonly Hash[];
}

const claims = ["forbidden", "missing", "differs", "unavailable", "beyond-bound"] as const;
/** The prover's explanation for a cause that is not in the file. Nothing proves it. */
export type Claim = (typeof claims)[number];

export interface UnprovenCause extends Cause {
  readonly claim: Claim;
}

/** Nothing of it is trusted before it is verified. */
export interface ChainFile {
  readonly subject: EntryReference;
  /** The text of one `.tlog-proof` file for each context. */
  readonly evidence: readonly string[];
  readonly entries: readonly EntryLine[];
  readonly erased: readonly ErasedLine[];
  readonly unproven: readonly UnprovenCause[];
}

const family = "converge-ledger/chain/";
const header = `${family}v1`;

/** Tells if a text begins like evidence of a chain, of any version. */
export function isChain(text: string): boolean {
  return asWritten(text.slice(0, family.length + 1)).startsWith(family);
}

/** Throws CHAIN_TOO_LARGE if no verifier would read the text. */
export function formatChain({ subject, evidence, entries, erased, unproven }: ChainFile): string {
  const path = (hashes: readonly Hash[]): string => bytesField(packHashes(hashes));
  const link = (cause: Cause): string[] => [hex(cause.contentHash), name(cause)];
  const lines = [
    [header],
    ["subject", name(subject)],
    // With an empty line, verifiers of single entries refuse the file for its first line, and not as a damaged one.
    [],
    ...evidence.map((text) => ["evidence", bytesField(encodeUtf8(text))]),
    ...entries.map(({ record, payload, hashes }) => [
      "entry",
      bytesField(record),
      bytesField(payload),
      path(hashes),
    ]),
    ...erased.map((line) => ["erased", ...link(line), String(line.recordSequence), path(line.hashes)]),
    ...unproven.map((cause) => ["unproven", ...link(cause), cause.claim]),
  ];
  const text = `${lines.map((fields) => fields.join(" ")).join("\n")}\n`;
  checkChainBound(text.length, limits.chainBytesMax, "bytes");
  checkChainBound(lines.length, limits.chainLinesMax, "lines");
  return text;
}

export function checkChainBound(count: number, limit: number, unit: string): void {
  if (count > limit)
    throw refused("CHAIN_TOO_LARGE", `the evidence of the chain has more than ${limit} ${unit}`, { limit });
}

function name({ contextId, sequence }: EntryReference): string {
  return `${escapeContextId(contextId)}@${sequence}`;
}

/** Throws EVIDENCE_MALFORMED unless every line is as {@link formatChain} writes it, or CHAIN_TOO_LARGE. */
export function parseChain(received: string): ChainFile {
  checkChainBound(received.length, limits.chainBytesMax, "bytes");
  const text = asWritten(received);
  const lines = text.split("\n", limits.chainLinesMax + 2);
  checkChainBound(lines.length - 1, limits.chainLinesMax, "lines");
  if (lines[0] !== header) throw malformed(`does not begin with the line ${header}`);
  if (lines.pop() !== "") throw malformed(changeIn(text) ?? "is cut off");
  const second = new LineFields(lines[1] ?? "", 2, malformed);
  if (second.kind !== "subject" || lines[2] !== "")
    throw malformed("has no subject and empty line after its first");
  const subject = second.reference();
  second.end();

  const evidence: string[] = [];
  const entries: EntryLine[] = [];
  const erased: ErasedLine[] = [];
  const unproven: UnprovenCause[] = [];
  for (const [index, line] of lines.slice(3).entries()) {
    const fields = new LineFields(line, index + 4, malformed);
    if (fields.kind === "evidence") evidence.push(fields.text());
    else if (fields.kind === "entry")
      entries.push({ record: fields.bytes(), payload: fields.bytes(), hashes: fields.path() });
    else if (fields.kind === "erased")
      erased.push({ ...linkIn(fields), recordSequence: fields.number(), hashes: fields.path() });
    else if (fields.kind === "unproven") unproven.push({ ...linkIn(fields), claim: fields.oneOf(claims) });
    else throw malformed(`has ${quote(line)} on line ${index + 4}, which is of no known kind`);
    fields.end();
  }
  return { subject, evidence, entries, erased, unproven };
}

function linkIn(fields: LineFields): Cause {
  return { contentHash: fields.hash(), ...fields.reference() };
}

function malformed(fault: string): LedgerError {
  return refused("EVIDENCE_MALFORMED", `Evidence of a chain ${fault}`);
}
