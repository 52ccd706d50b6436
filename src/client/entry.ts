import type { Entry } from "../gen/converge/context/v1/context_pb.ts";
import { withoutSalt } from "../core/entry.ts";
import { type ReadableMark, readableMark } from "../core/erasure.ts";
import { hex } from "../core/hex.ts";
import { readPayload, typeName } from "../core/readable-payload.ts";
import { base64 } from "../core/base64.ts";
import { decodeUtf8, encodeUtf8 } from "../core/utf8.ts";

/** An entry as the client gives it: the message, and what programs want of it. */
export interface LedgerEntry extends Entry {
  /** When it was appended, in milliseconds; `appendedAtNs` has the nanoseconds. */
  readonly time: Date;
  /** Returns the payload as text. Throws TypeError if it is not UTF-8. */
  text(): string;
  /** Returns the payload as the JSON value it is. Throws TypeError if it is none. */
  // oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- callers know what they have stored
  json<T = unknown>(): T;
  /** What JSON.stringify writes: the entry as people read it, like `GET /v1/contexts/{context}/entries`. */
  toJSON(): ReadableEntry;
}

/** The payload is one of `json`, `text` and, in base64, `payload`; or it is `erased`. */
export interface ReadableEntry {
  readonly sequence: number;
  readonly time: string;
  readonly key: string;
  readonly json?: unknown;
  readonly text?: string;
  readonly payload?: string;
  readonly erased?: ReadableMark;
  readonly metadata?: Readonly<Record<string, string>>;
  readonly id: string;
  readonly hash: string;
}

class EntryView {
  constructor(entry: Entry) {
    Object.assign(this, entry);
  }

  get time(): Date {
    return new Date(Number(asEntry(this).appendedAtNs / 1_000_000n));
  }

  text(): string {
    const entry = asEntry(this);
    try {
      return decodeUtf8(entry.payload);
    } catch (cause) {
      throw new TypeError(`entry ${entry.sequence} is not text in UTF-8: use its payload`, { cause });
    }
  }

  // oxlint-disable-next-line typescript/no-unnecessary-type-parameters
  json<T>(): T {
    const { erased, sequence } = asEntry(this);
    if (erased !== undefined)
      throw new TypeError(`entry ${sequence} was erased: skip entries whose field erased is set`);
    try {
      return JSON.parse(this.text()) as T;
    } catch (cause) {
      throw new TypeError(`entry ${sequence} is not JSON: use text() or its payload`, {
        cause,
      });
    }
  }

  toJSON(): ReadableEntry {
    const { sequence, key, payload, metadata, id, contentHash, erased } = asEntry(this);
    const shown = withoutSalt(Object.entries(metadata));
    const readable = readPayload(payload, metadata[typeName]);
    return {
      sequence: Number(sequence),
      time: this.time.toISOString(),
      key,
      ...(erased !== undefined
        ? { erased: readableMark(erased) }
        : readable.kind === "json"
          ? { json: JSON.parse(readable.text) as unknown }
          : readable.kind === "text"
            ? { text: readable.text }
            : { payload: base64(payload) }),
      ...(shown.length === 0 ? {} : { metadata: Object.fromEntries(shown) }),
      id,
      hash: hex(contentHash),
    };
  }
}

function asEntry(view: EntryView): Entry {
  return view as unknown as Entry;
}

export function ledgerEntry(entry: Entry): LedgerEntry {
  return new EntryView(entry) as unknown as LedgerEntry;
}

/** What a payload can be made of: bytes as they are, whatever array they are in, text as UTF-8, anything else as JSON. */
export type Payload = Uint8Array | string | number | boolean | null | object;

/** Returns a payload, and the metadata that tells what it is where the payload does not. Throws TypeError for what is no JSON. */
export function payloadOf(value: Payload): {
  readonly payload: Uint8Array;
  readonly metadata: Readonly<Record<string, string>>;
} {
  if (value instanceof Uint8Array) return { payload: value, metadata: {} };
  if (value instanceof ArrayBuffer) return { payload: new Uint8Array(value), metadata: {} };
  if (ArrayBuffer.isView(value))
    return { payload: new Uint8Array(value.buffer, value.byteOffset, value.byteLength), metadata: {} };
  if (typeof value === "string") return { payload: encodeUtf8(value), metadata: {} };
  const text: string | undefined = JSON.stringify(value);
  if (text === undefined)
    throw new TypeError(`${typeof value} is no payload: give text, bytes, or a JSON value`);
  if (text === "{}" && isOpaque(value))
    throw new TypeError(
      `JSON keeps nothing of ${Object.prototype.toString.call(value)}: await a promise, and give text, bytes, or a JSON value`,
    );
  return {
    payload: encodeUtf8(text),
    metadata: /^[[{]/.test(text) ? {} : { [typeName]: "application/json" },
  };
}

/** Tells if an object has what it stands for elsewhere than in its fields, as errors, maps, files and promises do. */
function isOpaque(value: Payload): boolean {
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype !== null && Object.getPrototypeOf(prototype) !== null;
}
