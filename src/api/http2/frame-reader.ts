import { limits } from "../../core/limits.ts";
import { ConnectionError, errorCode, flag, frameHeadBytes, frameType, payloadBytesMax } from "./frames.ts";

/** A frame whose form is right. Its content is `bytes` from `start` to `end`, without padding and priority. */
export interface Frame {
  readonly type: number;
  readonly flags: number;
  readonly id: number;
  /** Of the payload as it was sent, which flow control counts. */
  readonly length: number;
  readonly bytes: Buffer;
  readonly start: number;
  readonly end: number;
}

const preface = Buffer.from("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
const priorityBytes = 5;
/** Up to twice the limit of headers only the call is refused, and its connection stays. */
export const blockBytesMax = 2 * limits.grpcHeaderBytesMax;
export const blockFramesMax = 64;

/** Cuts what a client sends into frames, checks their form, and joins HEADERS with its CONTINUATION frames. */
export class FrameReader {
  readonly #take: (frame: Frame) => void;
  #prefaceBytes = 0;
  #hasSettings = false;
  /** Room for a frame that has arrived in part, or for its head while its length is unknown. */
  #partial: Buffer | undefined;
  #filled = 0;
  #block:
    { readonly id: number; readonly flags: number; readonly parts: Buffer[]; bytes: number } | undefined;

  constructor(take: (frame: Frame) => void) {
    this.#take = take;
  }

  /** Takes the next bytes, which must not be changed afterwards. Throws ConnectionError. */
  push(bytes: Buffer): void {
    let at = 0;
    while (this.#prefaceBytes < preface.length && at < bytes.length)
      if (bytes[at++] !== preface[this.#prefaceBytes++])
        throw violation("this port is for gRPC and speaks only HTTP/2");
    while (at < bytes.length) {
      const hasHead = this.#partial === undefined && at + frameHeadBytes <= bytes.length;
      const end = hasHead ? at + frameBytes(bytes, at) : bytes.length + 1;
      if (end > bytes.length) at += this.#fill(bytes, at);
      else {
        this.#read(bytes, at, end);
        at = end;
      }
    }
  }

  /** Adds to the partial frame, and returns how many bytes that took. */
  #fill(bytes: Buffer, at: number): number {
    const partial = (this.#partial ??= Buffer.allocUnsafe(frameHeadBytes));
    const taken = bytes.copy(partial, this.#filled, at);
    this.#filled += taken;
    if (this.#filled < partial.length) return taken;
    const length = frameBytes(partial, 0);
    if (length > partial.length) this.#partial = Buffer.concat([partial], length);
    else {
      this.#partial = undefined;
      this.#filled = 0;
      this.#read(partial, 0, length);
    }
    return taken;
  }

  #read(bytes: Buffer, at: number, frameEnd: number): void {
    const type = bytes[at + 3] ?? 0;
    const flags = bytes[at + 4] ?? 0;
    const id = uint31(bytes, at + 5);
    let start = at + frameHeadBytes;
    let end = frameEnd;
    const length = end - start;
    if (!this.#hasSettings && (type !== frameType.settings || flags & flag.ack))
      throw violation("the first frame must be SETTINGS");
    this.#hasSettings = true;
    if (!fitsStream(type, id)) throw violation(`a frame of type ${type} cannot be on stream ${id}`);
    if (!fitsLength(type, flags, length))
      throw new ConnectionError(errorCode.frameSize, `a frame of type ${type} cannot have ${length} bytes`);
    if (type <= frameType.headers && flags & flag.padded) end -= bytes[start++] ?? 0;
    if (type === frameType.headers && flags & flag.priority) start += priorityBytes;
    if (start > end) throw violation("the padding is longer than its frame");
    const frame = { type, flags, id, length, bytes, start, end };
    if (this.#block !== undefined || type === frameType.continuation) this.#continue(frame);
    else if (type !== frameType.headers || flags & flag.endHeaders) this.#take(frame);
    else this.#block = { id, flags, parts: [Buffer.from(bytes.subarray(start, end))], bytes: end - start };
  }

  #continue({ type, flags, id, length, bytes, start, end }: Frame): void {
    const block = this.#block;
    if (type !== frameType.continuation || block?.id !== id)
      throw violation("the frames of a header block must follow each other");
    block.parts.push(Buffer.from(bytes.subarray(start, end)));
    block.bytes += length;
    if (block.bytes > blockBytesMax || block.parts.length > blockFramesMax)
      throw new ConnectionError(
        errorCode.enhanceYourCalm,
        "a header block is too long or has too many frames",
      );
    if (!(flags & flag.endHeaders)) return;
    this.#block = undefined;
    const all = Buffer.concat(block.parts);
    this.#take({
      type: frameType.headers,
      flags: block.flags,
      id,
      length: all.length,
      bytes: all,
      start: 0,
      end: all.length,
    });
  }
}

/** Reads four bytes without their highest bit, which is reserved. */
export function uint31(bytes: Buffer, at: number): number {
  return (((bytes[at] ?? 0) & 0x7f) << 24) | uint24(bytes, at + 1);
}

function uint24(bytes: Buffer, at: number): number {
  return ((bytes[at] ?? 0) << 16) | ((bytes[at + 1] ?? 0) << 8) | (bytes[at + 2] ?? 0);
}

function frameBytes(bytes: Buffer, at: number): number {
  const length = uint24(bytes, at);
  if (length > payloadBytesMax)
    throw new ConnectionError(errorCode.frameSize, `a frame may have ${payloadBytesMax} bytes`);
  return frameHeadBytes + length;
}

function fitsStream(type: number, id: number): boolean {
  switch (type) {
    case frameType.data:
    case frameType.headers:
    case frameType.reset:
      return (id & 1) === 1;
    case frameType.priority:
      return id !== 0;
    case frameType.settings:
    case frameType.ping:
    case frameType.goAway:
      return id === 0;
    case frameType.windowUpdate:
      return id === 0 || (id & 1) === 1;
    default:
      return type !== frameType.pushPromise;
  }
}

function fitsLength(type: number, flags: number, length: number): boolean {
  const padBytes = flags & flag.padded ? 1 : 0;
  switch (type) {
    case frameType.data:
      return length >= padBytes;
    case frameType.headers:
      return length >= padBytes + (flags & flag.priority ? priorityBytes : 0);
    case frameType.priority:
      return length === priorityBytes;
    case frameType.reset:
    case frameType.windowUpdate:
      return length === 4;
    case frameType.settings:
      return flags & flag.ack ? length === 0 : length % 6 === 0;
    case frameType.ping:
      return length === 8;
    case frameType.goAway:
      return length >= 8;
    default:
      return true;
  }
}

export function violation(text: string): ConnectionError {
  return new ConnectionError(errorCode.protocol, text);
}
