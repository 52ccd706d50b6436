/**
 * Every check of what a client may append or name, in one place; the bounds are in `limits.ts`.
 *
 * @module
 */

import { checkReceived } from "./lamport.ts";
import { refused } from "./reasons.ts";
import { type Cause, causesText, type NamedCause } from "./causes.ts";
import { causesBytes, checkCauses } from "./check-causes.ts";
import { assert } from "./assert.ts";
import type { Metadata } from "./entry.ts";
import { authorMetadataName, causesMetadataName, saltMetadataName, sortMetadata } from "./entry.ts";
import { LedgerError, quote } from "./errors.ts";
import { lastResult } from "./last-result.ts";
import { limits } from "./limits.ts";
import { reservedNameRefusal } from "./parsed-sentences.ts";
import { utf8Length } from "./utf8.ts";

/** What a client asks to append. */
export interface AppendInput {
  readonly key: string;
  readonly payload: Uint8Array;
  /** In any order; of pairs with one name the last counts. */
  readonly metadata: Iterable<readonly [string, string]>;
  /** 0 means none. */
  readonly receivedLamport: bigint;
  /** Empty means none. */
  readonly idempotencyKey: string;
  /** The ledger takes them with their hashes, which `causes/linked-writes.ts` looks up. */
  readonly causes?: readonly NamedCause[] | undefined;
}

/** An {@link AppendInput} that passed every check which does not need the context. */
export interface CheckedInput extends Omit<AppendInput, "metadata"> {
  readonly metadata: Metadata;
  /** Payload, key, causes, metadata names and values. */
  readonly bytes: number;
  /** Of an entry that has one already, or that gets it from its idempotency key. */
  readonly id?: string;
}

const noneChecked = { metadata: [] as Metadata, bytes: 0 };

/** Throws INVALID_ARGUMENT unless `id` can name a context. */
export function checkContextId(id: string): void {
  checkName("context_id", id, limits.contextIdBytesMax);
  if (id !== "." && id !== "..") return;
  throw refused("CONTEXT_ID_RESERVED", `context_id ${quote(id)} is reserved`, {
    field: "context_id",
    value: id,
  });
}

/** Returns the input with sorted metadata. Throws INVALID_ARGUMENT or RESOURCE_EXHAUSTED naming the field. */
export function checkAppend(input: AppendInput): CheckedInput {
  const { key, payload, receivedLamport, idempotencyKey } = input;
  const keyBytes = checkName("key", key, limits.keyBytesMax);
  if (payload.length > limits.payloadBytesMax) throw payloadTooLarge(payload.length);
  checkReceived(receivedLamport);
  checkIdempotencyKey(idempotencyKey);
  const { metadata, bytes: metadataBytes } = checkMetadata(input.metadata);
  const bytes = payload.length + keyBytes + metadataBytes;
  const { causes } = input;
  if (causes === undefined || causes.length === 0)
    return { key, payload, metadata, receivedLamport, idempotencyKey, bytes };
  checkCauses(causes);
  return {
    key,
    payload,
    metadata,
    receivedLamport,
    idempotencyKey,
    bytes: bytes + causesBytes(causes),
    causes,
  };
}

/** Returns the input with its causes in its metadata, where they do not count towards the limits of metadata. */
export function withStoredCauses(input: CheckedInput): CheckedInput {
  if (input.causes === undefined) return input;
  const { key, payload, receivedLamport, idempotencyKey, bytes, causes } = input;
  assert(causes.every(hasHash), "causes were looked up");
  const metadata = sortMetadata([...input.metadata, [causesMetadataName, causesText(causes)]]);
  return { key, payload, metadata, receivedLamport, idempotencyKey, bytes };
}

function hasHash(cause: NamedCause): cause is Cause {
  return cause.contentHash !== undefined;
}

/** Returns the input with its author, which does not count towards the limits of metadata. */
export function withAuthor(input: CheckedInput, author: string | undefined): CheckedInput {
  if (author === undefined) return input;
  const { key, payload, receivedLamport, idempotencyKey } = input;
  const added = authorMetadata(author);
  const metadata =
    input.metadata.length === 0 ? added.metadata : sortMetadata([...input.metadata, ...added.metadata]);
  return { key, payload, metadata, receivedLamport, idempotencyKey, bytes: input.bytes + added.bytes };
}

/** Entries that share their metadata share its encodings. */
const authorMetadata = lastResult((author: string): typeof noneChecked => ({
  metadata: [[authorMetadataName, author]],
  bytes: authorMetadataName.length + utf8Length(author),
}));

/** Checks each input, and all as one batch. Throws INVALID_ARGUMENT or RESOURCE_EXHAUSTED. */
export function checkInputs(inputs: readonly AppendInput[]): CheckedInput[] {
  if (inputs.length === 0) {
    throw refused("BATCH_EMPTY", "entries is empty", {
      field: "entries",
      value: 0,
      limit: limits.batchEntriesMax,
    });
  }
  if (inputs.length > limits.batchEntriesMax) throw batchTooLong(inputs.length);
  const checked = inputs.map((input) => checkAppend(input));
  let bytes = 0;
  for (const input of checked) bytes += input.bytes;
  if (bytes > limits.batchBytesMax)
    throw batchTooLarge(`holds ${bytes} bytes of payloads, keys and metadata`, bytes, limits.batchBytesMax);
  return checked;
}

/** Throws INVALID_ARGUMENT; empty means none. */
export function checkIdempotencyKey(key: string): void {
  if (key !== "")
    checkSize("idempotency_key", checkText("idempotency_key", key), limits.idempotencyKeyBytesMax);
}

/** Throws INVALID_ARGUMENT if no entry can have this key; empty is no filter. */
export function checkKeyFilter(key: string): void {
  if (key !== "") checkSize("key", checkText("key", key), limits.keyBytesMax);
}

/** Throws INVALID_ARGUMENT if `text` has lone surrogates; returns its size in UTF-8. */
export function checkText(field: string, text: string): number {
  if (!text.isWellFormed()) {
    throw refused("INVALID_UTF8", `${field} is not valid Unicode: it has a lone surrogate`, {
      field,
      remedy: "send text that can be written as UTF-8",
    });
  }
  return utf8Length(text);
}

function checkName(field: "context_id" | "key", text: string, bytesMax: number): number {
  return text.length <= bytesMax && isPrintableAscii(text)
    ? text.length
    : checkAnyName(field, text, bytesMax);
}

function isPrintableAscii(text: string): boolean {
  for (let i = 0; i < text.length; i += 1) {
    const unit = text.charCodeAt(i);
    if (unit < 0x20 || unit > 0x7e) return false;
  }
  return text.length > 0;
}

function checkAnyName(field: "context_id" | "key", text: string, bytesMax: number): number {
  if (text === "") {
    throw new LedgerError("INVALID_ARGUMENT", `${field} is missing`, {
      reason: `${field.toUpperCase()}_MISSING`,
      field,
      value: "",
      limit: bytesMax,
      remedy: `set ${field} to 1 to ${bytesMax} bytes of text`,
    });
  }
  const bytes = checkText(field, text);
  checkSize(field, bytes, bytesMax);
  for (let i = 0; i < text.length; i += 1) {
    const unit = text.charCodeAt(i);
    if (unit >= 0x20 && (unit < 0x7f || unit > 0x9f)) continue;
    throw new LedgerError(
      "INVALID_ARGUMENT",
      `${field} has a control character, U+${unit.toString(16).padStart(4, "0").toUpperCase()}, at character ${i + 1}`,
      {
        reason: `${field.toUpperCase()}_CONTROL_CHARACTER`,
        field,
        value: `U+${unit.toString(16).padStart(4, "0").toUpperCase()}`,
        remedy: "remove U+0000 to U+001F and U+007F to U+009F",
      },
    );
  }
  return bytes;
}

function checkMetadata(pairs: Iterable<readonly [string, string]>): { metadata: Metadata; bytes: number } {
  if (Array.isArray(pairs) && pairs.length === 0) return noneChecked;
  const byName = new Map<string, string>(pairs);
  // Programs pass on the metadata of entries that they have read. Clients and nodes of 0.7.0 also send the second name beside causes.
  byName.delete(saltMetadataName);
  byName.delete(causesMetadataName);
  if (byName.size === 0) return noneChecked;
  if (byName.size > limits.metadataPairsMax) throw tooManyPairs(byName.size);
  let bytes = 0;
  for (const [name, value] of byName) {
    if (name.startsWith("converge-ledger/")) {
      throw refused("METADATA_NAME_RESERVED", reservedNameRefusal(name), {
        field: "metadata",
        value: name.slice(0, 128),
      });
    }
    bytes += checkText("metadata", name) + checkText("metadata", value);
  }
  checkSize("metadata", bytes, limits.metadataBytesMax);
  return { metadata: sortMetadata(byName), bytes };
}

function checkSize(field: string, bytes: number, bytesMax: number): void {
  if (bytes <= bytesMax) return;
  throw new LedgerError("INVALID_ARGUMENT", `${field} is ${bytes} bytes, more than ${bytesMax}`, {
    reason: `${field.toUpperCase()}_TOO_LONG`,
    field,
    value: bytes,
    limit: bytesMax,
    remedy: "shorten it, or put the data into the payload",
  });
}

/** Returns the refusal of a payload with too many bytes. */
export function payloadTooLarge(bytes: number | string): LedgerError {
  return refused(
    "PAYLOAD_TOO_LARGE",
    `Payload exceeds maximum allowed size: ${bytes} bytes, more than ${limits.payloadBytesMax}`,
    { field: "payload", value: bytes, limit: limits.payloadBytesMax },
  );
}

/** Returns the refusal of a batch with too many entries. */
export function batchTooLong(entries: number | string): LedgerError {
  return batchTooLarge(`has ${entries} entries`, entries, limits.batchEntriesMax);
}

/** Returns the refusal of metadata with too many pairs. */
export function tooManyPairs(pairs: number | string): LedgerError {
  return refused(
    "METADATA_TOO_MANY_PAIRS",
    `metadata has ${pairs} pairs, more than ${limits.metadataPairsMax}`,
    { field: "metadata", value: pairs, limit: limits.metadataPairsMax },
  );
}

function batchTooLarge(what: string, value: number | string, limit: number): LedgerError {
  return refused("BATCH_TOO_LARGE", `the batch ${what}, more than ${limit}`, {
    field: "entries",
    value,
    limit,
  });
}
