/**
 * Messages as frames in records, out and in: `proto/converge/peer/v1/peer.proto` describes them.
 *
 * @module
 */

import { assert } from "../../core/assert.ts";
import { limits } from "../../core/limits.ts";

/** Kinds of frames. */
export const frameKind = {
  request: 1,
  open: 2,
  cancel: 3,
  credit: 4,
  answer: 5,
  item: 6,
  error: 7,
  end: 8,
  more: 9,
  ping: 10,
  pong: 11,
} as const;

/** Kind, id and length. */
export const frameHeadBytes = 13;

/** One frame as it came; `body` is a view of the record. */
export interface Frame {
  readonly kind: number;
  readonly id: number;
  readonly body: Uint8Array;
}

/** Calls `onFrame` with every frame of a record. Returns false if it is not made of frames, some of which may have been reported. */
export function readFrames(record: Uint8Array, onFrame: (frame: Frame) => void): boolean {
  const view = new DataView(record.buffer, record.byteOffset, record.length);
  let at = 0;
  while (at < record.length) {
    if (record.length - at < frameHeadBytes) return false;
    const id = view.getUint32(at + 1) * 2 ** 32 + view.getUint32(at + 5);
    const length = view.getUint32(at + 9);
    const start = at + frameHeadBytes;
    if (!Number.isSafeInteger(id) || length > record.length - start) return false;
    onFrame({ kind: view.getUint8(at), id, body: record.subarray(start, start + length) });
    at = start + length;
  }
  return true;
}

/** Writes the head of a frame at `at`. */
export function writeFrameHead(
  view: DataView,
  at: number,
  frame: { readonly kind: number; readonly id: number; readonly length: number },
): void {
  assert(Number.isSafeInteger(frame.id), "ids are exact");
  view.setUint8(at, frame.kind);
  view.setUint32(at + 1, Math.floor(frame.id / 2 ** 32));
  view.setUint32(at + 5, frame.id >>> 0);
  view.setUint32(at + 9, frame.length);
}

/** One message on its way out: a frame, and as many more as its bytes take. */
export interface Outgoing {
  readonly kind: number;
  readonly id: number;
  /** What the first frame begins with. */
  readonly prefix: Uint8Array;
  /** Follows its length; undefined for frames that carry none. It must not change any more. */
  readonly bytes?: Uint8Array;
}

/** Room that whoever sends a record needs around its frames. */
export interface RecordRoom {
  readonly before: number;
  readonly after: number;
}

interface Lane {
  readonly waiting: Outgoing[];
  /** Bytes of the first one that are sent; undefined if it has not begun. */
  sentBytes: number | undefined;
}

interface Piece extends Required<Outgoing> {
  /** Of the whole message, if this is its first frame and it has one. */
  readonly total: number | undefined;
}

/** What one turn of one message takes at most, and what one record holds. */
const turnBytes = 32 * 1024;
const recordBytes = 64 * 1024;
const none = new Uint8Array(0);

/** Messages that wait for the socket. Those of one id keep their order; different ids take turns, so that small ones pass large ones. */
export class SendQueue {
  readonly #urgent: Outgoing[] = [];
  readonly #lanes = new Map<number, Lane>();
  /** All lanes, the next one first. */
  #turns: Lane[] = [];
  #unsentBytes = 0;
  #messages = 0;

  /** Messages that are not all sent. */
  get messages(): number {
    return this.#messages;
  }

  /** Bytes of messages that are not in a record yet. */
  get unsentBytes(): number {
    return this.#unsentBytes;
  }

  push(message: Outgoing): void {
    this.#messages += 1;
    this.#unsentBytes += message.bytes?.length ?? 0;
    const lane = this.#lanes.get(message.id);
    if (lane !== undefined) {
      lane.waiting.push(message);
      return;
    }
    const opened: Lane = { waiting: [message], sentBytes: undefined };
    this.#lanes.set(message.id, opened);
    this.#turns.push(opened);
  }

  /** Sends a message without bytes before all others. */
  pushUrgent(message: Outgoing): void {
    this.#messages += 1;
    this.#urgent.push(message);
  }

  /** Forgets what of `id` is not sent. */
  drop(id: number): void {
    const lane = this.#lanes.get(id);
    if (lane === undefined) return;
    this.#messages -= lane.waiting.length;
    for (const { bytes } of lane.waiting) this.#unsentBytes -= bytes?.length ?? 0;
    this.#unsentBytes += lane.sentBytes ?? 0;
    this.#lanes.delete(id);
    this.#turns = this.#turns.filter((one) => one !== lane);
  }

  /** Returns the frames of the next record with `room` around them, or undefined if there is nothing to send. */
  next(room: RecordRoom): Uint8Array | undefined {
    const pieces: Piece[] = [];
    let size = 0;
    for (const { kind, id, prefix } of this.#urgent.splice(0, maxUrgent)) {
      this.#messages -= 1;
      pieces.push({ kind, id, prefix, total: undefined, bytes: none });
      size += frameHeadBytes + prefix.length;
    }
    while (size < recordBytes) {
      const lane = this.#turns[0];
      if (lane === undefined) break;
      const piece = this.#take(lane, Math.min(turnBytes, recordBytes - size));
      pieces.push(piece);
      size += sizeOf(piece);
    }
    return pieces.length === 0 ? undefined : assemble(pieces, size, room);
  }

  #take(lane: Lane, bytesMax: number): Piece {
    const [message] = lane.waiting;
    if (message === undefined) throw new Error("a lane that has a turn has a message");
    const { id, bytes = none } = message;
    const from = lane.sentBytes ?? 0;
    const part = from === 0 && bytes.length <= bytesMax ? bytes : bytes.subarray(from, from + bytesMax);
    const isFirst = lane.sentBytes === undefined;
    const total = isFirst && message.bytes !== undefined ? bytes.length : undefined;
    const kind = isFirst ? message.kind : frameKind.more;
    this.#unsentBytes -= part.length;
    lane.sentBytes = from + part.length;
    if (lane.sentBytes === bytes.length) {
      lane.waiting.shift();
      this.#messages -= 1;
      lane.sentBytes = undefined;
    }
    this.#turns.shift();
    if (lane.waiting.length > 0) this.#turns.push(lane);
    else this.#lanes.delete(id);
    return { kind, id, prefix: isFirst ? message.prefix : none, total, bytes: part };
  }
}

const maxUrgent = 1024;

function sizeOf({ prefix, total, bytes }: Piece): number {
  return frameHeadBytes + prefix.length + (total === undefined ? 0 : 4) + bytes.length;
}

function assemble(pieces: readonly Piece[], size: number, room: RecordRoom): Uint8Array {
  const record = new Uint8Array(room.before + size + room.after);
  const view = new DataView(record.buffer);
  let at = room.before;
  for (const piece of pieces) {
    const { kind, id, prefix, total, bytes } = piece;
    writeFrameHead(view, at, { kind, id, length: sizeOf(piece) - frameHeadBytes });
    at += frameHeadBytes;
    record.set(prefix, at);
    at += prefix.length;
    if (total !== undefined) {
      view.setUint32(at, total);
      at += 4;
    }
    record.set(bytes, at);
    at += bytes.length;
  }
  return record;
}

/** One message whose frames are coming in. */
export class Assembly {
  readonly total: number;
  #whole: Uint8Array | undefined;
  #received: number;

  /** `first` may already be all of it: then it is not copied. It is at most `total` bytes. */
  constructor(total: number, first: Uint8Array) {
    assert(first.length <= total, "nothing is longer than it says");
    this.total = total;
    this.#received = first.length;
    if (first.length === total) this.#whole = first;
    else {
      this.#whole = new Uint8Array(total);
      this.#whole.set(first);
    }
  }

  get isComplete(): boolean {
    return this.missing === 0;
  }

  get missing(): number {
    return this.total - this.#received;
  }

  /** Tells if `bytes` can be the next ones: some, and not more than are missing. */
  fits(bytes: Uint8Array): boolean {
    return bytes.length > 0 && bytes.length <= this.missing;
  }

  /** `bytes` fit. */
  add(bytes: Uint8Array): void {
    assert(this.fits(bytes), "nothing is longer than it says");
    assert(this.#whole !== undefined, "an assembly is taken once it is complete");
    this.#whole.set(bytes, this.#received);
    this.#received += bytes.length;
  }

  /** Returns the complete message, which belongs to the caller. */
  take(): Uint8Array {
    assert(this.isComplete && this.#whole !== undefined, "a message is taken when it is complete, once");
    const whole = this.#whole;
    this.#whole = undefined;
    return whole;
  }
}

const lengthBytes = 4;

/** Cuts a stream of bytes into records, each behind its length. Keeps at most one record, and copies it only if it came in pieces. */
export class RecordReader {
  readonly #onRecord: (record: Uint8Array) => void;
  /** A length or a record that has come in part. */
  #part: Assembly | undefined;
  /** Of the record that comes next; undefined while its length is read. */
  #recordBytes: number | undefined;
  #isClosed = false;

  /** `onRecord` may {@link RecordReader.close} the reader; a record is a view of what was read. */
  constructor(onRecord: (record: Uint8Array) => void) {
    this.#onRecord = onRecord;
  }

  /** Nothing is reported any more. */
  close(): void {
    this.#isClosed = true;
    this.#part = undefined;
  }

  /** Returns false if a record is longer than peerRecordBytesMax, or empty; then nothing more may be read. */
  read(bytes: Uint8Array): boolean {
    let at = 0;
    while (at < bytes.length && !this.#isClosed) {
      const wanted = this.#part?.missing ?? this.#recordBytes ?? lengthBytes;
      const next = bytes.subarray(at, at + wanted);
      at += next.length;
      if (this.#part === undefined) this.#part = new Assembly(wanted, next);
      else this.#part.add(next);
      if (!this.#part.isComplete) return true;
      const whole = this.#part.take();
      this.#part = undefined;
      if (this.#recordBytes === undefined) {
        this.#recordBytes = new DataView(whole.buffer, whole.byteOffset).getUint32(0);
        if (this.#recordBytes === 0 || this.#recordBytes > limits.peerRecordBytesMax) return false;
      } else {
        this.#recordBytes = undefined;
        this.#onRecord(whole);
      }
    }
    return true;
  }
}
