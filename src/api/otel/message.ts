/**
 * What both encodings are decoded to, so that a record has the same bytes however it was sent: fields in one order, no defaults,
 * and attributes as plain JSON.
 *
 * @module
 */

import type { LedgerError } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import { refused } from "../../core/reasons.ts";
import { valueBytes } from "./bounds.ts";
import {
  anyValue,
  arrayValue,
  type Field,
  keyValue,
  keyValueList,
  logRecord,
  type Shape,
  span,
} from "./schema.ts";

export type Message = Record<string, unknown>;

/** Work that pauses so that other calls get a turn. It yields about how many bytes it has allocated since the last pause. */
export type Steps<Result> = Generator<number, Result, void>;

const valuesPerStep = 4096;
export const stepBytes: number = valuesPerStep * valueBytes;
const textBytesPerStep = 1024 * 1024;
/** JSON has no short escape for these, so each takes six bytes. */
const longEscaped = /[\u0000-\u0007\u000b\u000e-\u001f]/;

/** Enforces the limits of one request while it is decoded. */
export class Tally {
  #values = 0;
  #records = 0;
  #textBytes = 0;
  readonly #paused = { values: 0, textBytes: 0 };
  readonly #storedBytesMax: number;

  constructor(storedBytesMax: number) {
    this.#storedBytesMax = storedBytesMax;
  }

  /** Counts a value, known or not. Returns true when it is time to {@link pause}. */
  count(depth: number, type: Field["type"] | undefined): boolean {
    if (depth > limits.otlpDepthMax)
      throw refused("MESSAGE_MALFORMED", `values are nested more than ${limits.otlpDepthMax} levels deep`, {
        limit: limits.otlpDepthMax,
        remedy: "send deep values as text",
      });
    if ((type === span || type === logRecord) && ++this.#records > limits.otlpRecordsMax)
      throw tooLarge(limits.otlpRecordsMax, "records");
    if (++this.#values > limits.otlpValuesMax) throw tooLarge(limits.otlpValuesMax, "values");
    const { values, textBytes } = this.#paused;
    return this.#values - values >= valuesPerStep || this.#textBytes - textBytes >= textBytesPerStep;
  }

  /** Returns about how many bytes the values since the last pause take, apart from their text. */
  pause(): number {
    const bytes = (this.#values - this.#paused.values) * valueBytes;
    this.#paused.values = this.#values;
    this.#paused.textBytes = this.#textBytes;
    return bytes;
  }

  /** Returns a scalar after counting its text, so that a payload that is far too large is refused before it is written. */
  scalar(value: unknown): unknown {
    if (typeof value !== "string") return value;
    this.#textBytes += Buffer.byteLength(value) + escapeBytes(value);
    if (this.#textBytes > this.#storedBytesMax) throw overSetting(this.#storedBytesMax, "bytes as entries");
    return value;
  }
}

function escapeBytes(text: string): number {
  const first = text.search(longEscaped);
  if (first === -1) return 0;
  let bytes = 0;
  for (let i = first; i < text.length; i += 1) {
    const unit = text.charCodeAt(i);
    if (unit < 0x08 || unit === 0x0b || (unit >= 0x0e && unit < 0x20)) bytes += 5;
  }
  return bytes;
}

/** Adds one value of a field to a message that is being decoded. */
export function put(shape: Shape, message: Message, field: Field, value: unknown): void {
  if (shape === anyValue) message["value"] = value;
  else if (field.type === keyValue) {
    const pair = value as { key?: string; value?: unknown };
    // Without a prototype, `__proto__` is a name like any other.
    ((message[field.name] ??= Object.create(null)) as Message)[pair.key ?? ""] = pair.value ?? null;
  } else if (field.isRepeated) ((message[field.name] ??= []) as unknown[]).push(value);
  else message[field.name] = value;
}

/** Returns a message whose fields have all been read, as it is stored. */
export function finished(shape: Shape, message: Message): unknown {
  if (shape === keyValue) return message;
  if (shape === anyValue) return message["value"] ?? null;
  if (shape === arrayValue) return message["values"] ?? [];
  if (shape === keyValueList) return message["values"] ?? {};
  const ordered: Message = {};
  for (const field of shape.fields)
    if (!isDefault(field, message[field.name])) ordered[field.name] = message[field.name];
  return ordered;
}

function isDefault({ type, isRepeated }: Field, value: unknown): boolean {
  if (value === undefined || value === null) return true;
  if (isRepeated || type === anyValue) return false;
  if (typeof value === "object") return Object.keys(value).length === 0;
  return value === "" || value === (type === "fixed64" ? "0" : 0);
}

/** Returns a number, or text where readers of JSON would lose digits or have no such number. */
export function storedNumber(value: number | bigint): number | string {
  const fits = typeof value === "bigint" ? Number.isSafeInteger(Number(value)) : Number.isFinite(value);
  return fits ? Number(value) : String(value);
}

function tooLarge(limit: number, unit: string, remedy = "lower the batch size of the exporter"): LedgerError {
  return refused("BATCH_TOO_LARGE", `the request has more than ${limit} ${unit}`, { limit, remedy });
}

/** Returns the refusal at a limit that the operator can raise. */
export function overSetting(limit: number, unit: string): LedgerError {
  return tooLarge(
    limit,
    unit,
    "lower the batch size of the exporter, or raise --otlp-request-mib of the server",
  );
}

export function malformed(what: string): LedgerError {
  return refused("MESSAGE_MALFORMED", what, {
    remedy: "send an OTLP export request for this path, encoded as content-type and content-encoding say",
  });
}
