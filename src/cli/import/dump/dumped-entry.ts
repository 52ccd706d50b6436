/**
 * Reads what a line of `dump` or `get --json` says about its entry's place in the source.
 *
 * @module
 */

import { type NamedCause, parseCauses } from "../../../core/causes.ts";
import {
  authorMetadataName,
  causesMetadataName,
  type Entry,
  movedMetadataName,
  saltMetadataName,
  sortMetadata,
} from "../../../core/entry.ts";
import { isSequence } from "../../../core/erasure.ts";
import { quote } from "../../../core/errors.ts";
import { isFromLedger } from "../../../core/json-lines/entry-line.ts";
import { causesOfJson } from "../../../core/json-lines/line-causes.ts";
import { limits } from "../../../core/limits.ts";
import { utf8Length } from "../../../core/utf8.ts";
import type { Fields } from "../../../readers/formats/record-fields.ts";

export interface DumpedEntry extends Entry {
  /** With the context ids of the source. */
  readonly causes: readonly NamedCause[];
}

type Contents = Pick<Entry, "key" | "payload"> & { readonly metadata: Readonly<Record<string, string>> };

export const nsPerMs = 1_000_000n;
const copySaltPrefix = "copy-";
/** Leaves room for the entries that follow. */
const timeNsMax = limits.timeNsMax / 2n;

/** Reads the lines of one dump, in their order. */
export class DumpReader {
  #lastTimeNs = 0n;

  /** `contents` are those of the line after the flags. Throws an Error that says what is wrong with the line. */
  read(fields: Fields, { key, payload, metadata }: Contents): DumpedEntry {
    if (!isFromLedger(fields.members))
      throw new Error("the line is no entry of a dump; import it from a file of its own");
    const sequence = Number(fields.text("sequence"));
    if (!isSequence(sequence)) throw new Error('"sequence" is not a whole number from 1 on');
    const hash = fields.text("hash") ?? fields.text("contentHash") ?? "";
    const id = fields.text("id") || digestOf(`${sequence} ${hash}`);
    if (utf8Length(id) > limits.entryIdBytesMax)
      throw new Error(`"id" has more than ${limits.entryIdBytesMax} bytes`);
    const reserved = [authorMetadataName, movedMetadataName].flatMap((name) => {
      const value = fields.text(`metadata.${name}`);
      return value === undefined ? [] : [[name, value] as const];
    });
    // Not random: an import that is continued must give a cause the hash that its effect has stored.
    const salt = [saltMetadataName, copySaltPrefix + digestOf(hash).slice(0, 20)] as const;
    return {
      id,
      key,
      payload,
      sequence,
      appendedAtNs: this.#timeOf(fields),
      lamport: wholeNumber(fields, "lamport", limits.lamportMax) ?? 0n,
      metadata: sortMetadata(new Map([...Object.entries(metadata), ...reserved, salt])),
      causes: fields.members.has("hash")
        ? causesOfJson(fields.members.get("causes") ?? "null")
        : parseCauses(fields.text(`metadata.${causesMetadataName}`)),
    };
  }

  /** Lines that tell only the millisecond keep their order within it. */
  #timeOf(fields: Fields): bigint {
    const exact = wholeNumber(fields, "appendedAtNs", timeNsMax);
    if (exact !== undefined) return exact;
    const text = fields.text("time") ?? "";
    const ms = Date.parse(text);
    if (!(ms >= 0 && ms <= timeNsMax / nsPerMs))
      throw new Error(`"time" is ${quote(text)}, not a time from 1970 to 2115`);
    const next = this.#lastTimeNs + 1n;
    return (this.#lastTimeNs = next / nsPerMs === BigInt(ms) ? next : BigInt(ms) * nsPerMs);
  }
}

/** Tells if a stored entry has come from a dump. */
export function isCopy({ metadata }: Entry): boolean {
  return metadata.some(([name, value]) => name === saltMetadataName && value.startsWith(copySaltPrefix));
}

/** Returns 32 hexadecimal digits, as an id has them. */
export function digestOf(text: string): string {
  return Bun.SHA256.hash(text, "hex").slice(0, 32);
}

function wholeNumber(fields: Fields, name: string, max: bigint): bigint | undefined {
  const text = fields.text(name);
  if (text === undefined) return undefined;
  if (/^\d{1,19}$/.test(text) && BigInt(text) <= max) return BigInt(text);
  throw new Error(`${quote(name)} is ${quote(text)}, not a whole number up to ${max}`);
}
