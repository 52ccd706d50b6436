import { plainBase64 } from "../base64.ts";
import type { EntryReference } from "../causes.ts";
import { authorMetadataName, causesMetadataName } from "../entry.ts";
import { erasesMetadataName } from "../erasure.ts";
import { quote } from "../errors.ts";
import { membersOf, scanJson } from "../json-scan.ts";
import { limits } from "../limits.ts";
import { refused } from "../reasons.ts";
import { encodeUtf8 } from "../utf8.ts";
import { payloadTooLarge, tooManyPairs } from "../validate.ts";
import { compactJson } from "./compact-json.ts";
import { causesOfJson } from "./line-causes.ts";

/** An entry as a line describes it. */
export interface EntryLine {
  readonly key: string;
  readonly payload: Uint8Array;
  readonly metadata: Record<string, string>;
  /** Empty means none. */
  readonly idempotencyKey: string;
  readonly receivedLamport: bigint;
  readonly causes: readonly EntryReference[];
  /** True if the line was read from a ledger with causes, which the new entry does not get. */
  readonly isUnlinked?: boolean;
}

/** The JSON of each field of a line. Only strings are ever built from it, so no line takes much more memory than its text. */
type Fields = ReadonlyMap<string, string>;

const payloadFields = ["text", "json", "payload"] as const;
const entryFields = ["key", ...payloadFields, "metadata", "idempotencyKey", "receivedLamport", "causes"];
/** The ledger gives these to an entry. */
const assignedFields = [
  "contextId",
  "id",
  "sequence",
  "appendedAtNs",
  "lamport",
  "contentHash",
  "time",
  "hash",
  "duplicate",
];
const knownFields = new Set([...entryFields, ...assignedFields, "erased", "erasures"]);

/**
 * Returns the entry that a line of `append --json-lines` describes. Throws an Error that says what is
 * wrong with it.
 *
 * A line is one JSON object. The payload is one of `text` (a string, stored as UTF-8), `json` (any value,
 * stored as compact JSON text) and `payload` (base64); none of them means an empty payload. `key`,
 * `metadata`, `idempotencyKey`, `receivedLamport` and `causes` are optional.
 *
 * A line that was read from a ledger loses the fields of its old place, such as `id` and `time`. In any other line they are the
 * caller's data, and become metadata. For erased entries and the records of erasures undefined is returned.
 *
 * Such a line also loses its causes: in another ledger their names can mean other entries, and the copier has not read them.
 */
export function parseEntryLine(line: string, defaultKey: string | undefined): EntryLine | undefined {
  const fields = fieldsOf(line);
  const metadata = metadataOf(fields);
  if (fields.has("hash") || fields.has("contentHash")) {
    if (fields.get("erased")?.startsWith("{") === true || metadata.has(erasesMetadataName)) return undefined;
    // An entry that is appended again has a new author.
    metadata.delete(authorMetadataName);
  }
  if (fields.has("erased")) throw unknownField("erased");
  const isCopy = isFromLedger(fields);
  if (!isCopy && fields.has("erasures")) throw unknownField("erasures");
  if (!isCopy) keepAssignedFields(fields, metadata);
  // `get --json` has no field `causes`, so in its lines that field is the caller's.
  const hasListedCauses = isCopy && fields.has("hash") && fields.has("causes");
  const isUnlinked = metadata.delete(causesMetadataName) || hasListedCauses;
  const key = optionalString(fields, "key") ?? defaultKey;
  if (key === undefined) throw new Error('no "key", and no KEY argument');
  return {
    key,
    payload: payloadOf(fields),
    metadata: Object.fromEntries(metadata),
    idempotencyKey: optionalString(fields, "idempotencyKey") ?? "",
    receivedLamport: receivedLamportOf(fields),
    causes: hasListedCauses ? [] : causesOfJson(fields.get("causes") ?? "null"),
    ...(isUnlinked && { isUnlinked }),
  };
}

function fieldsOf(line: string): Fields {
  const fields = new Map<string, string>();
  try {
    if (!line.trimStart().startsWith("{")) {
      scanJson(line, limits.jsonDepthMax);
      throw new Error("not a JSON object");
    }
    for (const [name, json] of membersOf(line, limits.jsonDepthMax)) {
      if (!knownFields.has(name)) throw unknownField(name);
      if (fields.has(name)) throw new Error(`${quote(name)} is there twice`);
      fields.set(name, json);
    }
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    throw refused("LINE_MALFORMED", error.message, {
      field: "entries",
      limit: limits.jsonDepthMax,
      remedy: 'send such a payload as a string in "text"',
    });
  }
  return fields;
}

function unknownField(name: string): Error {
  return new Error(
    `unknown field ${quote(name)}; known are ${entryFields.join(", ")}. JSON of your own goes into json, as in {"key":"facts","json":{"a":1}}`,
  );
}

/** Recognises the lines of `get --json` and of plain HTTP. Other logs have ids, times and hashes too, so the forms must match. */
export function isFromLedger(fields: Fields): boolean {
  const matches = (name: string, form: RegExp): boolean => form.test(fields.get(name) ?? "");
  if (fields.has("contentHash"))
    return matches("contentHash", /^"[\w+/\\-]+=*"$/) && fields.has("appendedAtNs") && !fields.has("time");
  return (
    matches("hash", /^"[\da-f]{64}"$/) &&
    matches("sequence", /^\d+$/) &&
    matches("time", /^"[\d-]{10}T[\d:]{8}\.\d{3}Z"$/)
  );
}

function keepAssignedFields(fields: Fields, metadata: Map<string, string>): void {
  for (const name of assignedFields) {
    const json = fields.get(name) ?? "null";
    if (json === "null") continue;
    const value = json.startsWith('"') ? stringOf(json, quote(name)) : json;
    if ((metadata.get(name) ?? value) !== value)
      throw new Error(
        `${quote(name)} would be stored as metadata, which has another ${quote(name)}; rename one`,
      );
    metadata.set(name, value);
  }
}

function payloadOf(fields: Fields): Uint8Array {
  const [field, second] = payloadFields.filter((name) => fields.has(name));
  if (second !== undefined) throw new Error(`both ${JSON.stringify(field)} and ${JSON.stringify(second)}`);
  if (field === "text") return encodeUtf8(optionalString(fields, "text") ?? "");
  if (field !== "json") return base64Of(optionalString(fields, "payload") ?? "");
  const json = compactJson(fields.get("json") ?? "", limits.payloadBytesMax);
  if (json === undefined) throw payloadTooLarge(`at least ${limits.payloadBytesMax + 1}`);
  return encodeUtf8(json);
}

function base64Of(text: string): Uint8Array {
  const plain = plainBase64(text);
  if (plain === undefined) throw new Error('"payload" is not base64; use "text" for text');
  return Uint8Array.fromBase64(plain);
}

function metadataOf(fields: Fields): Map<string, string> {
  const metadata = new Map<string, string>();
  const object = fields.get("metadata") ?? "null";
  if (object === "null") return metadata;
  if (!object.startsWith("{")) throw new Error('"metadata" is not an object');
  for (const [name, json] of membersOf(object, limits.jsonDepthMax)) {
    if (metadata.has(name)) throw new Error(`metadata ${quote(name)} is there twice`);
    if (metadata.size >= limits.fieldRepeatsMax) throw tooManyPairs(`over ${limits.fieldRepeatsMax}`);
    metadata.set(wellFormed(name, '"metadata"'), stringOf(json, `metadata ${quote(name)}`));
  }
  return metadata;
}

function receivedLamportOf(fields: Fields): bigint {
  const json = fields.get("receivedLamport") ?? "null";
  if (json === "null") return 0n;
  const digits = json.startsWith('"') ? stringOf(json, '"receivedLamport"') : compactJson(json, 19);
  if (digits !== undefined && /^\d{1,19}$/.test(digits)) return BigInt(digits);
  throw new Error('"receivedLamport" is not a whole number');
}

function optionalString(fields: Fields, name: string): string | undefined {
  const json = fields.get(name);
  return json === undefined ? undefined : stringOf(json, `"${name}"`);
}

/** `label` names the value in an error. */
function stringOf(json: string, label: string): string {
  if (!json.startsWith('"')) throw new Error(`${label} is not a string`);
  return wellFormed(JSON.parse(json) as string, label);
}

/** JSON can escape half a character, which UTF-8 cannot hold. */
function wellFormed(text: string, label: string): string {
  if (!text.isWellFormed()) throw new Error(`${label} holds a lone surrogate`);
  return text;
}
