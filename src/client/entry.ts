import type { Entry } from "../gen/converge/context/v1/context_pb.ts";
import { parseCauses, referenceText } from "../core/causes.ts";
import { causesMetadataName, type Entry as StoredFields, sortMetadata, withoutSalt } from "../core/entry.ts";
import { type ReadableMark, readableMark } from "../core/erasure.ts";
import { parseWrittenNumbers } from "../core/exact-json.ts";
import { hex } from "../core/hex.ts";
import { readPayload, typeName } from "../core/readable-payload.ts";
import { base64 } from "../core/base64.ts";
import { decodeUtf8, encodeUtf8 } from "../core/utf8.ts";
import { jsonText } from "./json-text.ts";
import { parseUnrounded } from "./long-numbers.ts";

/** An entry as the client gives it: the message, and what programs want of it. */
export interface LedgerEntry extends Entry {
  /** The id of its context. Like `causes` and `time`, it is not copied by `{ ...entry }`. */
  readonly context: string;
  /** The entries that its author named as causes. */
  readonly causes: EntryCause[];
  /** When it was appended, in milliseconds; `appendedAtNs` has the nanoseconds. */
  readonly time: Date;
  /** Returns the payload as text. Throws TypeError if it is not UTF-8. */
  text(): string;
  /**
   * Returns the payload as the JSON value it is. Throws TypeError if it is none. A number that a double cannot hold is a `Number`
   * object, of which `String` and `JSON.stringify` give all digits.
   */
  // oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- callers know what they have stored
  json<T = unknown>(): T;
  /** What JSON.stringify writes: the entry as people read it, like `GET /v1/contexts/{context}/entries`. */
  toJSON(): ReadableEntry;
}

export interface EntryCause {
  readonly context: string;
  readonly sequence: bigint;
  /** The cause's content hash, in hexadecimal. */
  readonly hash: string;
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
  /** Each as `context@sequence`. */
  readonly causes?: readonly string[];
  readonly id: string;
  readonly hash: string;
}

class EntryView {
  readonly #context: string;

  constructor(entry: Entry, context: string) {
    this.#context = context;
    Object.assign(this, entry);
  }

  get context(): string {
    return this.#context;
  }

  set context(value: unknown) {
    setOwnField(this, "context", value);
  }

  get causes(): EntryCause[] {
    return parseCauses(asEntry(this).metadata[causesMetadataName]).map(
      ({ contextId, sequence, contentHash }) =>
        withJsonNumbers({ context: contextId, sequence: BigInt(sequence), hash: hex(contentHash) }),
    );
  }

  set causes(value: unknown) {
    setOwnField(this, "causes", value);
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
      return parseUnrounded(this.text()) as T;
    } catch (cause) {
      throw new TypeError(`entry ${sequence} is not JSON: use text() or its payload`, {
        cause,
      });
    }
  }

  toJSON(): ReadableEntry {
    const { sequence, key, payload, id, contentHash, erased } = asEntry(this);
    const { metadata, causes } = readableCauses(asEntry(this));
    const shown = withoutSalt(Object.entries(metadata));
    const readable = readPayload(payload, metadata[typeName]);
    return {
      sequence: Number(sequence),
      time: this.time.toISOString(),
      key,
      ...(erased !== undefined
        ? { erased: readableMark(erased) }
        : readable.kind === "json"
          ? { json: parseWrittenNumbers(readable.text) }
          : readable.kind === "text"
            ? { text: readable.text }
            : { payload: base64(payload) }),
      ...(shown.length === 0 ? {} : { metadata: Object.fromEntries(shown) }),
      ...(causes.length === 0 ? {} : { causes }),
      id,
      hash: hex(contentHash),
    };
  }
}

/** Replaces a getter by an ordinary field. Programs for earlier versions assign their own `context` to entries and receipts. */
function setOwnField(target: object, name: string, value: unknown): void {
  Object.defineProperty(target, name, { value, writable: true, enumerable: true, configurable: true });
}

/** Returns the descriptor of a receipt's `context`, which behaves like that of an entry. */
export function contextProperty(context: string): PropertyDescriptor {
  return {
    configurable: true,
    get: () => context,
    set(this: object, value: unknown) {
      setOwnField(this, "context", value);
    },
  };
}

/** An entry with causes, which `console.log` shows as references. */
class LinkedEntryView extends EntryView {
  [Symbol.for("nodejs.util.inspect.custom")](): object {
    return { ...asEntry(this), ...readableCauses(asEntry(this)) };
  }
}

/** Returns the causes as `context@sequence`, and the other metadata. */
export function readableCauses({ metadata }: Pick<Entry, "metadata">): {
  metadata: Entry["metadata"];
  causes: string[];
} {
  if (!(causesMetadataName in metadata)) return { metadata, causes: [] };
  const { [causesMetadataName]: text, ...others } = metadata;
  return { metadata: others, causes: parseCauses(text).map(referenceText) };
}

/** Lets JSON.stringify write the object's bigints: as numbers, or as text above 2^53-1. */
export function withJsonNumbers<Fields extends object>(fields: Fields): Fields {
  return Object.defineProperty(fields, "toJSON", { value: jsonNumbers });
}

function jsonNumbers(this: object): object {
  return Object.fromEntries(
    Object.entries(this).map(([name, value]: [string, unknown]) => [
      name,
      typeof value !== "bigint" ? value : Number.isSafeInteger(Number(value)) ? Number(value) : String(value),
    ]),
  );
}

function asEntry(view: EntryView): Entry {
  return view as unknown as Entry;
}

export function ledgerEntry(entry: Entry, context: string): LedgerEntry {
  const View = causesMetadataName in entry.metadata ? LinkedEntryView : EntryView;
  return new View(entry, context) as unknown as LedgerEntry;
}

/** Returns the fields of a message in the form in which they are hashed. */
export function storedFields(entry: Entry): StoredFields {
  const { id, key, payload, appendedAtNs, lamport, erased } = entry;
  const metadata = sortMetadata(Object.entries(entry.metadata));
  return { id, key, payload, sequence: Number(entry.sequence), appendedAtNs, lamport, metadata, erased };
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
  const text = jsonText(value, "payload");
  return {
    payload: encodeUtf8(text),
    metadata: /^[[{]/.test(text) ? {} : { [typeName]: "application/json" },
  };
}
