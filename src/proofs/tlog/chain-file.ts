/**
 * Evidence of a chain as a file: an entry and its causes with their payloads, and ordinary evidence for each of their contexts.
 * docs/evidence-format.md describes the lines.
 *
 * @module
 */

import { base64, unbase64 } from "../../core/base64.ts";
import { type Cause, type EntryReference, parseReference } from "../../core/causes.ts";
import { type LedgerError, quote } from "../../core/errors.ts";
import { type Hash, hashBytes, packHashes, unpackHashes } from "../../core/hasher.ts";
import { hex, unhex } from "../../core/hex.ts";
import { limits } from "../../core/limits.ts";
import { refused } from "../../core/reasons.ts";
import { asWritten, changeIn } from "../../core/text-file.ts";
import { decodeUtf8, encodeUtf8 } from "../../core/utf8.ts";
import { parseDecimal } from "./checkpoint.ts";
import { escapeContextId, unescapeContextId } from "./origin.ts";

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
const emptyField = "-";

/** Tells if a text begins like evidence of a chain, of any version. */
export function isChain(text: string): boolean {
  return asWritten(text.slice(0, family.length + 1)).startsWith(family);
}

/** Throws CHAIN_TOO_LARGE if no verifier would read the text. */
export function formatChain({ subject, evidence, entries, erased, unproven }: ChainFile): string {
  const path = (hashes: readonly Hash[]): string => field(packHashes(hashes));
  const link = (cause: Cause): string[] => [hex(cause.contentHash), name(cause)];
  const lines = [
    [header],
    ["subject", name(subject)],
    // With an empty line, verifiers of single entries refuse the file for its first line, and not as a damaged one.
    [],
    ...evidence.map((text) => ["evidence", field(encodeUtf8(text))]),
    ...entries.map(({ record, payload, hashes }) => ["entry", field(record), field(payload), path(hashes)]),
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

function field(bytes: Uint8Array): string {
  if (bytes.length === 0) return emptyField;
  // Far faster for megabytes, but not every runtime has it yet.
  const native = (bytes as { readonly toBase64?: () => string }).toBase64;
  return native === undefined ? base64(bytes) : native.call(bytes);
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
  const second = new Fields(lines[1] ?? "", 2);
  if (second.kind !== "subject" || lines[2] !== "")
    throw malformed("has no subject and empty line after its first");
  const subject = second.reference();
  second.end();

  const evidence: string[] = [];
  const entries: EntryLine[] = [];
  const erased: ErasedLine[] = [];
  const unproven: UnprovenCause[] = [];
  for (const [index, line] of lines.slice(3).entries()) {
    const fields = new Fields(line, index + 4);
    if (fields.kind === "evidence") evidence.push(fields.text());
    else if (fields.kind === "entry")
      entries.push({ record: fields.bytes(), payload: fields.bytes(), hashes: fields.path() });
    else if (fields.kind === "erased")
      erased.push({ ...fields.link(), recordSequence: fields.number(), hashes: fields.path() });
    else if (fields.kind === "unproven") unproven.push({ ...fields.link(), claim: fields.claim() });
    else throw malformed(`has ${quote(line)} on line ${index + 4}, which is of no known kind`);
    fields.end();
  }
  return { subject, evidence, entries, erased, unproven };
}

/** Reads the fields of one line from left to right. */
class Fields {
  readonly kind: string | undefined;
  readonly #rest: string[];
  readonly #lineNumber: number;

  constructor(line: string, lineNumber: number) {
    // One more than the longest line has.
    [this.kind, ...this.#rest] = line.split(" ", 6);
    this.#lineNumber = lineNumber;
  }

  bytes(): Uint8Array {
    return this.#next("base64", bytesOf);
  }

  text(): string {
    return this.#next("base64 of text", (word) => {
      const bytes = bytesOf(word);
      try {
        return bytes && decodeUtf8(bytes);
      } catch {
        return undefined;
      }
    });
  }

  path(): Hash[] {
    return this.#next(`base64 of at most ${limits.proofHashesMax} hashes`, (word) => {
      const bytes = bytesOf(word);
      const count = (bytes?.length ?? NaN) / hashBytes;
      return bytes && Number.isInteger(count) && count <= limits.proofHashesMax
        ? unpackHashes(bytes)
        : undefined;
    });
  }

  number(): number {
    return this.#next("a sequence", parseDecimal);
  }

  reference(): EntryReference {
    return this.#next("CONTEXT@SEQUENCE", (word) => {
      const escaped = word.length <= 3 * limits.recordBytesMax ? parseReference(word) : undefined;
      const contextId = escaped && unescapeContextId(escaped.contextId);
      return escaped && contextId !== undefined ? { contextId, sequence: escaped.sequence } : undefined;
    });
  }

  link(): Cause {
    const contentHash = this.#next("a hash", (word) =>
      /^[0-9a-f]{64}$/.test(word) ? unhex(word) : undefined,
    );
    return { contentHash, ...this.reference() };
  }

  claim(): Claim {
    return this.#next(`one of ${claims.join(", ")}`, (word) => claims.find((claim) => claim === word));
  }

  end(): void {
    if (this.#rest.length > 0) throw malformed(`has too many fields on line ${this.#lineNumber}`);
  }

  #next<T>(expected: string, parse: (word: string) => T | undefined): T {
    const word = this.#rest.shift() ?? "";
    const value = word === "" ? undefined : parse(word);
    if (value === undefined)
      throw malformed(`has ${quote(word)} on line ${this.#lineNumber}, not ${expected}`);
    return value;
  }
}

function bytesOf(word: string): Uint8Array | undefined {
  return word === emptyField ? new Uint8Array(0) : unbase64(word);
}

function malformed(fault: string): LedgerError {
  return refused("EVIDENCE_MALFORMED", `Evidence of a chain ${fault}`);
}
