/**
 * The causes of an entry: earlier entries that its author has named. They are stored as one pair of reserved metadata, with a
 * line `HASH CONTEXT@SEQUENCE` for each.
 *
 * @module
 */

import { causesMetadataName, type Metadata } from "./entry.ts";
import { hex, unhex } from "./hex.ts";

/** The place of an entry, written `context@sequence`. */
export interface EntryReference {
  readonly contextId: string;
  readonly sequence: number;
}

/** A cause as an append names it. */
export interface NamedCause extends EntryReference {
  /** If it is given, the entry must have this hash. */
  readonly contentHash?: Uint8Array | undefined;
}

/** A cause as it is stored. */
export interface Cause extends EntryReference {
  readonly contentHash: Uint8Array;
}

export function referenceText({ contextId, sequence }: EntryReference): string {
  return `${contextId}@${sequence}`;
}

/** Reads `context@sequence`; undefined if the text is anything else. The id may have `@` in it. */
export function parseReference(text: string): EntryReference | undefined {
  const at = text.lastIndexOf("@");
  const digits = text.slice(at + 1);
  const sequence = Number(digits);
  const isValid = at > 0 && /^[1-9]\d*$/.test(digits) && Number.isSafeInteger(sequence);
  return isValid ? { contextId: text.slice(0, at), sequence } : undefined;
}

/** Returns the value of the metadata `converge-ledger/causes`. */
export function causesText(causes: readonly Cause[]): string {
  return causes.map((cause) => `${hex(cause.contentHash)} ${referenceText(cause)}`).join("\n");
}

/** Reads the value of the metadata `converge-ledger/causes`. Lines of any other form, which a loaded snapshot can have, name no cause. */
export function parseCauses(text: string | undefined): Cause[] {
  const causes: Cause[] = [];
  for (const line of text?.split("\n") ?? []) {
    const contentHash = line[64] === " " ? unhex(line.slice(0, 64)) : undefined;
    const reference = parseReference(line.slice(65));
    if (contentHash !== undefined && reference !== undefined) causes.push({ ...reference, contentHash });
  }
  return causes;
}

export function causesOf({ metadata }: { readonly metadata: Metadata }): Cause[] {
  return parseCauses(metadata.find(([name]) => name === causesMetadataName)?.[1]);
}
