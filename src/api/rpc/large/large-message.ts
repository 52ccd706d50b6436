import { isTombstone } from "../../../core/erasure.ts";
import { entryMessage } from "../messages.ts";
import {
  contentHashFieldBytes,
  varintSize,
  writeContentHashField,
  writeField,
} from "../../../core/entry-wire.ts";
import { limits } from "../../../core/limits.ts";
import { encodeUtf8 } from "../../../core/utf8.ts";
import {
  EntrySchema,
  GetResponseSchema,
  SnapshotResponseSchema,
} from "../../../gen/converge/context/v1/context_pb.ts";
import { totalAnswerBytes } from "../../../record/ledger/answer-pages.ts";
import { decodeStored } from "../../../record/ledger/data-loss.ts";
import type { GetResult } from "../../../record/ledger/reader.ts";
import type { StoredEntry } from "../../../record/ledger/store-port.ts";
import { writeEntries } from "../fast/plain-answers.ts";
import { create, toBinary, toJsonString, type MessageInitShape } from "@bufbuild/protobuf";
import { nextTurn } from "../../../system/tasks/next-turn.ts";

/**
 * Answers of this many bytes and more are counted, and made in pieces as their clients take them. Smaller ones are not: a
 * connection has room for one in each of its calls.
 */
export const largeBytesMin = limits.watcherBufferBytes;

/** A piece is about this long, so that making one holds up nobody. */
const pieceBytes = 128 * 1024;

/**
 * A message that is never in memory as a whole in the form in which it is sent. It is made once for its client, because it gives
 * its memory back while it is made.
 */
export interface LargeMessage {
  /** Length of its protobuf encoding. */
  readonly binaryBytes: number;
  binary(): Iterable<Uint8Array>;
  /** As ProtoJSON; `isLast` is false for who only wants to know its length. */
  json(isLast: boolean): Iterable<Uint8Array>;
}

/** Cuts bytes into pieces of their own, and gives back what they were in. */
export function* used(bytes: Uint8Array): Generator<Uint8Array, void> {
  for (let at = 0; at < bytes.length; at += pieceBytes) yield bytes.slice(at, at + pieceBytes);
  free(bytes);
}

/** Gives the memory of an array back that nobody uses any more, if it is its own; the collector would take its time. */
function free({ buffer, byteLength }: Uint8Array): void {
  if (buffer instanceof ArrayBuffer && buffer.byteLength === byteLength) buffer.transfer(0);
}

/** Joins texts until they are long enough for a piece. */
export function* joined(texts: Iterable<string>): Generator<string, void> {
  let waiting = "";
  for (const text of texts) {
    waiting += text;
    if (waiting.length < pieceBytes) continue;
    yield waiting;
    waiting = "";
  }
  yield waiting;
}

export function* encoded(texts: Iterable<string>): Generator<Uint8Array, void> {
  for (const text of texts) yield encodeUtf8(text);
}

/** Bytes whose base64 is one piece: a multiple of three, which needs no padding. */
const base64Step = (pieceBytes / 4) * 3;

/** Returns the base64 of bytes that come in pieces of any size. */
function* base64(pieces: Iterable<Uint8Array>): Generator<string, void> {
  let rest: Uint8Array = new Uint8Array(0);
  for (const piece of pieces) {
    const bytes = rest.length === 0 ? piece : Buffer.concat([rest, piece]);
    const whole = bytes.length - (bytes.length % 3);
    for (let at = 0; at < whole; at += base64Step)
      yield bytes.subarray(at, Math.min(at + base64Step, whole)).toBase64();
    rest = bytes.subarray(whole);
  }
  yield rest.toBase64();
}

/** Returns the tag and length of a message's first field. */
function firstFieldStart(length: number): Uint8Array {
  const start = new Uint8Array(1 + varintSize(length));
  writeField(start, 0, 0x0a, length);
  return start;
}

/** Returns the end of a JSON object whose large field has just been written: its other fields, as JSON of their own. */
function restOfObject(json: string): string {
  return json === "{}" ? "}" : `,${json.slice(1)}`;
}

/** Entries that are looked at between two turns of the event loop. */
const checkedEntries = 1024;

/** Rejects with DATA_LOSS if the bytes of an entry are none: once an answer has begun, nobody can be told. */
export async function checkReadable(entries: readonly StoredEntry[]): Promise<void> {
  for (let at = 0; at < entries.length; at += checkedEntries) {
    if (at > 0) await nextTurn();
    for (const entry of entries.slice(at, at + checkedEntries)) decodeStored(entry);
  }
}

/** Returns a converge.context.v1.GetResponse of many or large entries. */
export function largeGet({ entries, latestSequence, ...others }: GetResult): LargeMessage {
  const rest = create(GetResponseSchema, { latestSequence: BigInt(latestSequence), ...others });
  const restBytes = toBinary(GetResponseSchema, rest);
  function* texts(isLast: boolean): Generator<string, void> {
    let before = '{"entries":[';
    for (const entry of entries) {
      yield before;
      yield* entryTexts(entry);
      if (isLast && entry.wire.length > pieceBytes) free(entry.wire);
      before = ",";
    }
    yield `]${restOfObject(toJsonString(GetResponseSchema, rest))}`;
  }
  return {
    binaryBytes: totalAnswerBytes(entries) + restBytes.length,
    *binary() {
      let small: StoredEntry[] = [];
      let bytes = 0;
      for (const entry of entries) {
        const isLarge = entry.wire.length > pieceBytes;
        if (!isLarge) {
          small.push(entry);
          bytes += entry.wire.length;
        }
        if (small.length > 0 && (isLarge || bytes >= pieceBytes)) {
          yield writeEntries(small);
          small = [];
          bytes = 0;
        }
        if (isLarge) yield* largeEntry(entry);
      }
      if (small.length > 0) yield writeEntries(small);
      yield restBytes;
    },
    json: (isLast) => encoded(joined(texts(isLast))),
  };
}

/** Returns an entry as a field of the answer. */
function* largeEntry({ wire, contentHash }: StoredEntry): Generator<Uint8Array, void> {
  yield firstFieldStart(wire.length + contentHashFieldBytes);
  yield* used(wire);
  const end = new Uint8Array(contentHashFieldBytes);
  writeContentHashField(end, 0, contentHash);
  yield end;
}

/** Returns an entry as ProtoJSON has it: without what is empty. */
function* entryTexts(stored: StoredEntry): Generator<string, void> {
  if (isTombstone(stored)) {
    yield toJsonString(EntrySchema, entryMessage(stored));
    return;
  }
  const { id, key, payload, sequence, appendedAtNs, metadata, lamport } = decodeStored(stored);
  yield `{"id":${JSON.stringify(id)},"key":${JSON.stringify(key)}`;
  if (payload.length > 0) {
    yield ',"payload":"';
    yield* base64([payload]);
    yield '"';
  }
  yield `,"sequence":"${sequence}","appendedAtNs":"${appendedAtNs}"`;
  if (metadata.length > 0) yield `,"metadata":${JSON.stringify(Object.fromEntries(metadata))}`;
  if (lamport !== 0n) yield `,"lamport":"${lamport}"`;
  yield `,"contentHash":"${stored.contentHash.toBase64()}"}`;
}

/** Returns a converge.context.v1.SnapshotResponse whose snapshot stays in the chunks in which it came. */
export function largeSnapshot(
  chunks: readonly Uint8Array[],
  others: MessageInitShape<typeof SnapshotResponseSchema>,
): LargeMessage {
  const bytes = chunks.reduce((sum, chunk) => sum + chunk.length, 0);
  const rest = create(SnapshotResponseSchema, others);
  const restBytes = toBinary(SnapshotResponseSchema, rest);
  const begin = firstFieldStart(bytes);
  function* texts(): Generator<string, void> {
    yield '{"snapshot":"';
    yield* base64(chunks);
    yield `"${restOfObject(toJsonString(SnapshotResponseSchema, rest))}`;
  }
  return {
    binaryBytes: begin.length + bytes + restBytes.length,
    binary: () => [begin, ...chunks, restBytes],
    json: () => encoded(joined(texts())),
  };
}
