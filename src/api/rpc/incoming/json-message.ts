/**
 * What a message in JSON means, where protobuf's JSON would take something else for it without a word: bytes that are not
 * base64, and names that are misspelled.
 * [ProtoJSON](https://protobuf.dev/programming-guides/json/)
 *
 * @module
 */

import { refused } from "../../../core/reasons.ts";
import {
  type DescEnum,
  type DescField,
  type DescMessage,
  type JsonValue,
  ScalarType,
} from "@bufbuild/protobuf";
import { plainBase64 } from "../../../core/base64.ts";
import { digitsOf } from "../../../core/exact-json.ts";
import { type LedgerError, quote } from "../../../core/errors.ts";
import { jsonIfValid } from "../../../core/unless-thrown.ts";
import { limits } from "../../../core/limits.ts";

interface MeantJson {
  /** With what the message has, by its right names, and nothing else. */
  readonly value: JsonValue;
  /** The first of the names and values that the message does not have, as they came. */
  readonly ignored: readonly string[];
}

/** Where a value stands in the message, and what was ignored before it. */
interface Place {
  readonly path: string;
  readonly ignored: string[];
}

const ignoredMax = 8;

/** What plain HTTP and other APIs call a payload. */
const payloadNames = /^(?:text|json|data|content|body|value|message)$/i;

/** Returns what a parsed JSON value means as a message. Throws INVALID_ARGUMENT if a field would be lost or misread. */
export function meantJson(value: JsonValue, desc: DescMessage): MeantJson {
  const ignored: string[] = [];
  return { value: meantMessage(desc, value, { path: "", ignored }), ignored };
}

function meantMessage(desc: DescMessage, value: JsonValue, { path, ignored }: Place): JsonValue {
  // The types that protobuf brings have forms of their own in JSON.
  const isObject = typeof value === "object" && value !== null && !Array.isArray(value);
  if (!isObject || desc.typeName.startsWith("google.protobuf.")) return value;
  const names = fieldNames.getOrInsertComputed(desc, namesOf);
  const fields = new Map<DescField, { readonly name: string; readonly value: JsonValue }>();
  const take = (field: DescField, name: string, given: JsonValue): void => {
    fields.set(field, { name, value: meantContent(field, given, { path: `${path}${field.name}`, ignored }) });
  };
  const others: [string, JsonValue][] = [];
  for (const [name, given] of Object.entries(value)) {
    const field = names.exact.get(name) ?? meantField(names, name);
    if (field === undefined) {
      others.push([name, given]);
      continue;
    }
    const first = fields.get(field);
    if (first !== undefined)
      throw refused(
        "MESSAGE_MALFORMED",
        `${field.name} is given twice, as ${quote(first.name)} and ${quote(name)}`,
        { field: field.name, value: name.slice(0, 64), remedy: `send it once, as ${field.jsonName}` },
      );
    take(field, name, given);
  }
  const payload = names.exact.get("payload");
  const lacksPayload = payload !== undefined && !fields.has(payload);
  // The message's own names count before those of other messages.
  for (const [name, given] of others) {
    // Without its filter by user, an answer has everybody's data.
    if (names.exact.has("user") && /^user_?(?:id|name)?s?$/i.test(name))
      throw refused("MESSAGE_MALFORMED", `${desc.name} has no field ${quote(name)}`, {
        field: `${path}${name}`,
        remedy: "write user",
      });
    // Without its payload, an entry is stored empty.
    if (lacksPayload && payloadNames.test(name))
      throw refused("MESSAGE_MALFORMED", `${desc.name} has no field ${quote(name)}`, {
        field: `${path}${name}`,
        remedy: "write payload, with the content in base64",
      });
    const field = fieldNamedElsewhere(names, name);
    if (field === undefined || fields.has(field)) note(ignored, `${path}${name}`);
    else take(field, name, given);
  }
  return Object.fromEntries([...fields].map(([field, given]) => [field.jsonName, given.value]));
}

function meantContent(field: DescField, value: JsonValue, place: Place): JsonValue {
  // The names in a map are the client's data, and its values are text.
  if (field.fieldKind === "map") return meantNumber(field, value);
  if (field.fieldKind !== "list" || !Array.isArray(value)) return meantOne(field, value, place);
  return value.map((item, i) => meantOne(field, item, { ...place, path: `${place.path}[${i}]` }));
}

/** Returns what one value of a field means, be it one of many. */
function meantOne(field: DescField, given: JsonValue, place: Place): JsonValue {
  const value = meantNumber(field, given);
  if (field.message !== undefined)
    return meantMessage(field.message, value, { ...place, path: `${place.path}.` });
  if (field.enum !== undefined)
    return typeof value === "string" ? meantEnum(field.enum, value, place) : value;
  if (field.scalar !== ScalarType.BYTES || value === null) return value;
  const plain = typeof value === "string" ? plainBase64(value) : undefined;
  if (plain === undefined)
    throw notBase64(field.name, place.path, typeof value === "string" ? value : JSON.stringify(value));
  return plain;
}

/** Returns a number that JavaScript cannot hold as text if the field has 64 bits: protobuf reads those from either. */
function meantNumber({ scalar }: DescField, value: JsonValue): JsonValue {
  const digits = digitsOf(value);
  if (digits === undefined) return value;
  return scalar === ScalarType.UINT64 || scalar === ScalarType.INT64 ? digits : Number(digits);
}

function meantEnum(desc: DescEnum, value: string, { path, ignored }: Place): string {
  if (desc.values.some(({ name }) => name === value)) return value;
  const meant = meantValue(desc, value);
  if (meant === undefined) note(ignored, `${path}: ${value}`);
  return meant ?? value;
}

function note(ignored: string[], what: string): void {
  if (ignored.length < ignoredMax) ignored.push(what);
}

/** Payloads up to this length are shown as they are to be sent. */
const shownMax = 48;

/** Returns the refusal of bytes that are not base64. Only payloads are repeated in it: other bytes may be keys. */
export function notBase64(field: string, path: string, text: string): LedgerError {
  const isPayload = field === "payload";
  const example = Buffer.from(text.slice(0, shownMax).toWellFormed()).toString("base64");
  const here = text.length <= shownMax ? `, here ${quote(example)}` : "";
  return refused(
    "BASE64_INVALID",
    `${path}${isPayload ? ` ${quote(text)}` : ""} is not base64, as bytes are in JSON`,
    {
      field,
      value: isPayload ? text.slice(0, 64) : text.length,
      remedy: isPayload
        ? `to send text, send the base64 of its UTF-8 bytes${here}`
        : "send the base64 as it was written, whole and without blanks",
    },
  );
}

/** What the keys of a JSON object stand for in one message. */
interface FieldNames {
  /** By the names that protobuf's JSON has for a field. */
  readonly exact: ReadonlyMap<string, DescField>;
  /** By {@link squeezed} names; undefined for one that two fields share. */
  readonly loose: ReadonlyMap<string, DescField | undefined>;
  /** By {@link squeezed} names that the same thing has in other messages. */
  readonly elsewhere: ReadonlyMap<string, DescField>;
}

/** What a reader has got to is called one way by Get and another by Watch, and `after` in the path of a watch. */
const cursorNames: readonly string[] = ["after_sequence", "from_sequence", "after"];

const fieldNames = new WeakMap<DescMessage, FieldNames>();
const enumNames = new WeakMap<DescEnum, ReadonlyMap<string, string | undefined>>();

/** Returns the names of a message's fields. */
function namesOf(desc: DescMessage): FieldNames {
  const exact = new Map(
    desc.fields.flatMap((field) => [
      [field.name, field],
      [field.jsonName, field],
    ]),
  );
  const cursor = desc.fields.find(({ name }) => name === "after_sequence" || name === "from_sequence");
  return {
    exact,
    loose: unambiguous(desc.fields.map((field) => [squeezed(field.name), field])),
    elsewhere: new Map(
      cursor === undefined ? [] : cursorNames.map((name) => [squeezed(name), cursor] as const),
    ),
  };
}

/** Returns the field that a misspelled key means; undefined if it is none, or not clear which. */
function meantField(names: FieldNames, key: string): DescField | undefined {
  return isMisspelling(key) ? names.loose.get(squeezed(key)) : undefined;
}

/** Returns the field that a key means which is the name of the same in another message. */
function fieldNamedElsewhere(names: FieldNames, key: string): DescField | undefined {
  return isMisspelling(key) ? names.elsewhere.get(squeezed(key)) : undefined;
}

/** Returns the name of the enum's value that a text means, also without the name of the enum before it. */
function meantValue(desc: DescEnum, text: string): string | undefined {
  const prefix = desc.sharedPrefix ?? "";
  const names = enumNames.getOrInsertComputed(desc, () =>
    unambiguous(
      desc.values.flatMap(({ name }) => [
        [squeezed(name), name],
        [squeezed(name.slice(prefix.length)), name],
      ]),
    ),
  );
  return isMisspelling(text) ? names.get(squeezed(text)) : undefined;
}

/** A name that begins or ends with `_` is one of another kind, as `_id` and `_key` are in databases. */
function isMisspelling(name: string): boolean {
  return name.length <= 64 && /^[a-z0-9](?:[\w-]*[a-z0-9])?$/i.test(name);
}

/** Returns a name without what people get wrong: case, hyphens and underscores. */
function squeezed(name: string): string {
  return name.replace(/[_-]/g, "").toLowerCase();
}

function unambiguous<T>(pairs: readonly (readonly [string, T])[]): ReadonlyMap<string, T | undefined> {
  const found = new Map<string, T | undefined>();
  for (const [name, value] of pairs)
    found.set(name, found.has(name) && found.get(name) !== value ? undefined : value);
  return found;
}

/** What is wrong with a JSON text before anything is made of it. */
type JsonTrouble =
  { readonly kind: "values" | "depth" } | { readonly kind: "repeated"; readonly name: string };

/**
 * Looks through a JSON text without making anything of its values. Returns undefined if it has no more values or levels than any
 * request needs, and no object has a name twice, of which JSON.parse would drop one. Says nothing of a text that is no JSON.
 */
export function jsonTrouble(text: Uint8Array): JsonTrouble | undefined {
  const bytes = Buffer.from(text.buffer, text.byteOffset, text.length);
  /** The names of each object that is open; undefined for a list. */
  const open: (Set<string> | undefined)[] = [];
  let values = 0;
  let isName = false;
  for (let i = 0; i < bytes.length; i += 1) {
    switch (bytes[i]) {
      case quotation: {
        const end = endOfString(bytes, i);
        const names = open.at(-1);
        if (isName && names !== undefined) {
          const name = nameIn(bytes.subarray(i, end + 1));
          if (names.has(name)) return { kind: "repeated", name };
          names.add(name);
        }
        isName = false;
        i = end;
        break;
      }
      case comma:
      case openBrace:
      case openBracket:
        values += 1;
        if (values > limits.jsonValuesMax) return { kind: "values" };
        if (bytes[i] !== comma) open.push(bytes[i] === openBrace ? new Set() : undefined);
        if (open.length > limits.jsonDepthMax) return { kind: "depth" };
        isName = open.at(-1) !== undefined;
        break;
      case closeBrace:
      case closeBracket:
        open.pop();
        isName = false;
        break;
      default:
        break;
    }
  }
  return undefined;
}

const [quotation, backslash, comma] = [0x22, 0x5c, 0x2c];
const [openBrace, closeBrace, openBracket, closeBracket] = [0x7b, 0x7d, 0x5b, 0x5d];

/** Returns where the string ends that begins at `start`: most are long, and are passed over at the speed of memory. */
function endOfString(bytes: Buffer, start: number): number {
  for (let from = start + 1; ;) {
    const end = bytes.indexOf(quotation, from);
    if (end === -1) return bytes.length;
    let before = end - 1;
    while (before > start && bytes[before] === backslash) before -= 1;
    // After an even number of backslashes the quote is none of the string's characters.
    if ((end - before) % 2 === 1) return end;
    from = end + 1;
  }
}

/** Returns the name that a string in JSON stands for, or the string itself if it is none. */
function nameIn(bytes: Buffer): string {
  const text = bytes.toString();
  if (!text.includes("\\")) return text.slice(1, -1);
  return (jsonIfValid(text) as string | undefined) ?? text;
}
