import { flag, frameHeadBytes, frameType, payloadBytesMax } from "./frames.ts";

const firstBytes = 1024;

/** Collects the frames of one write to a socket. */
export class FrameWriter {
  length = 0;
  #bytes = Buffer.allocUnsafe(firstBytes);

  /** Begins a frame. Its payload follows by {@link add}. */
  begin(type: number, flags: number, id: number, length: number): void {
    const at = this.length;
    this.length += frameHeadBytes;
    if (this.length + length > this.#bytes.length) {
      const larger = Buffer.allocUnsafe(2 * (this.length + length));
      larger.set(this.#bytes);
      this.#bytes = larger;
    }
    const bytes = this.#bytes;
    bytes[at] = 0;
    bytes[at + 1] = length >> 8;
    bytes[at + 2] = length;
    bytes[at + 3] = type;
    bytes[at + 4] = flags;
    bytes[at + 5] = id >> 24;
    bytes[at + 6] = id >> 16;
    bytes[at + 7] = id >> 8;
    bytes[at + 8] = id;
  }

  add(part: Uint8Array): void {
    this.#bytes.set(part, this.length);
    this.length += part.length;
  }

  frame(type: number, flags: number, id: number, payload: Uint8Array): void {
    this.begin(type, flags, id, payload.length);
    this.add(payload);
  }

  /** Writes a header block in as many frames as it needs. */
  headers(id: number, block: Uint8Array, endsStream: boolean): void {
    let type: number = frameType.headers;
    let flags = endsStream ? flag.endStream : 0;
    let rest = block;
    for (; rest.length > payloadBytesMax; rest = rest.subarray(payloadBytesMax)) {
      this.frame(type, flags, id, rest.subarray(0, payloadBytesMax));
      type = frameType.continuation;
      flags = 0;
    }
    this.frame(type, flags | flag.endHeaders, id, rest);
  }

  /** Returns a copy of what was written, and starts again. */
  take(): Buffer {
    const taken = Buffer.allocUnsafe(this.length);
    taken.set(this.lend());
    return taken;
  }

  /** Returns what was written as a view, and starts again. The next frame overwrites it, unless {@link abandon} comes first. */
  lend(): Buffer {
    const view = this.#bytes.subarray(0, this.length);
    this.length = 0;
    return view;
  }

  /** Leaves the view that was lent to its holder. */
  abandon(): void {
    this.#bytes = Buffer.allocUnsafe(firstBytes);
  }
}

export function uint32(value: number): Uint8Array {
  return Uint8Array.of(value >> 24, value >> 16, value >> 8, value);
}
