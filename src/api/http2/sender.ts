import { FrameWriter } from "./frame-writer.ts";
import { defaultWindowBytes, flag, frameType, payloadBytesMax } from "./frames.ts";
import { Queue, type Queued } from "./queue.ts";
import { writeLater, writeSoon } from "./write-turns.ts";

/** What a connection needs of its socket. */
export interface Wire {
  /** False asks for no more until the connection is told `drained`. */
  write(bytes: Buffer): boolean;
  /** Bytes of writes that are still held by reference. Without this field all are. */
  readonly writableLength?: number;
  /** Closes after what was written. */
  end(): void;
}

/** What one stream has still to send. Bodies are held by reference, so streams can share them. */
export interface Outgoing extends Queued<Outgoing> {
  readonly id: number;
  headers: Uint8Array | undefined;
  body: Uint8Array[];
  bodyBytes: number;
  trailers: Uint8Array | undefined;
  isEnded: boolean;
  /** Its writer waits until all of it is sent. */
  owesDrain: boolean;
  /** The stream's window, less the initial window of the connection's settings. */
  credit: number;
  /** Bytes that were sent since `takenMs` was set. */
  takenBytes: number;
  takenMs: number;
  /** Is told after the write that took the last of what waited, if that ended the stream (`isLast`) or its writer waits. */
  readonly owner: { sent(isLast: boolean): void };
}

/** A stream sends this much before the next one has its turn, and asks its writer to wait when it holds as much. */
export const pieceBytes = 64 * 1024;
/** A connection sends about this much before the event loop has its turn. */
const burstBytes = 512 * 1024;
/** About this much is written at once. On a slow link a ping waits behind it. */
const writeBytes = 2 * pieceBytes;
/**
 * A client with a wider window than this, such as nginx, may read for hours without a WINDOW_UPDATE, and the buffers of the system hide
 * megabytes of its progress. So it gets a {@link progressPing} with each write of a backlog, whose echo shows that it reads.
 */
const wideWindowBytes = 16 * 1024 * 1024;
export const progressPingBytes = writeBytes;
export const progressPing = Buffer.from("progress");
const emptyTable = Uint8Array.of(0x20);

/** Shared by all connections: it is filled and emptied without any other code running in between. */
const writer = new FrameWriter();

/** Sends what the streams of a connection have, within the client's windows, in one write for all that is ready together. */
export class Sender {
  window = defaultWindowBytes;
  initialWindow = defaultWindowBytes;
  /** Frames of streams that were sent so far. */
  dataFrames = 0;
  /** The bytes in those frames. */
  bodyBytes = 0;
  /** The client has lowered the size of its header table, which the next header block must confirm. */
  owesTableSize = false;
  readonly #wire: Wire;
  #control: Parameters<FrameWriter["frame"]>[] = [];
  readonly #ready = new Queue<Outgoing>();
  /** Streams that wait for the window of the connection. */
  readonly #starved = new Queue<Outgoing>();
  /** Bytes that were sent since this last waited for the event loop. */
  #burstBytes = 0;
  #nextProgressPingAt = progressPingBytes;
  #isScheduled = false;
  #isBlocked = false;
  #isClosed = false;
  /** The socket was done with the last write when that returned. One with TLS never is. */
  #writesAtOnce = false;

  constructor(wire: Wire) {
    this.#wire = wire;
  }

  /** Control frames that wait because the client does not read. */
  get unreadFrames(): number {
    return this.#isBlocked ? this.#control.length : 0;
  }

  /** Sends a frame ahead of those of the streams. */
  control(type: number, flags: number, id: number, payload: Uint8Array): void {
    if (this.#isClosed) return;
    this.#control.push([type, flags, id, payload]);
    this.schedule();
  }

  /** A stream has something new to send, or a larger window. */
  offer(stream: Outgoing): void {
    // One that waits for the connection's window keeps its place, unless it no longer needs any.
    if (stream.queue === undefined || stream.bodyBytes === 0) this.#ready.add(stream);
    this.schedule();
  }

  withdraw(stream: Outgoing): void {
    stream.queue?.delete(stream);
  }

  drained(): void {
    this.#isBlocked = false;
    this.schedule();
  }

  schedule(): void {
    if (this.#isScheduled || this.#isBlocked) return;
    this.#isScheduled = true;
    if (this.#burstBytes < burstBytes) return writeSoon(this);
    this.#burstBytes = 0;
    writeLater(this);
  }

  /** Sends nothing more. If the socket is still open, it gets the control frames that wait and is ended. */
  close(isOpen: boolean): void {
    this.#isClosed = true;
    if (!isOpen) return;
    this.#writeControl();
    if (writer.length > 0) this.#wire.write(writer.take());
    this.#wire.end();
  }

  /** Writes what is ready. Is called once after {@link schedule}. */
  flush(): void {
    this.#isScheduled = false;
    if (this.#isClosed) return;
    this.#writeControl();
    const emptied: Outgoing[] = [];
    const ended: Outgoing[] = [];
    while (writer.length < writeBytes) {
      const stream = (this.window > 0 ? this.#starved.first : undefined) ?? this.#ready.first;
      if (stream === undefined) break;
      this.withdraw(stream);
      if (!this.#writeStream(stream)) continue;
      if (stream.isEnded) ended.push(stream);
      else if (stream.owesDrain) emptied.push(stream);
    }
    this.#burstBytes += writer.length;
    const isFull = writer.length >= writeBytes;
    if (writer.length > 0) this.#writeOut();
    if (isFull) this.schedule();
    for (const { owner } of ended) owner.sent(true);
    for (const { owner } of emptied) owner.sent(false);
  }

  /** Spares a socket that keeps up the copy of what it is given. */
  #writeOut(): void {
    const isLent = this.#writesAtOnce;
    this.#isBlocked = !this.#wire.write(isLent ? writer.lend() : writer.take());
    this.#writesAtOnce = this.#wire.writableLength === 0;
    if (isLent && !this.#writesAtOnce) writer.abandon();
  }

  #writeControl(): void {
    if (this.#control.length === 0) return;
    for (const frame of this.#control) writer.frame(...frame);
    this.#control = [];
  }

  /** Returns whether that was all that the stream has. If not, it is queued again, unless it waits for its own window. */
  #writeStream(stream: Outgoing): boolean {
    const { id, headers, trailers, isEnded } = stream;
    const endsWithBody = isEnded && trailers === undefined;
    const endsEmpty = endsWithBody && stream.bodyBytes === 0;
    if (headers !== undefined) this.#writeHeaders(id, headers, endsEmpty);
    else if (endsEmpty) writer.begin(frameType.data, flag.endStream, id, 0);
    stream.headers = undefined;
    const allowed = Math.min(stream.bodyBytes, pieceBytes, this.window, this.initialWindow + stream.credit);
    for (let rest = allowed; rest > 0; rest -= payloadBytesMax)
      this.#writeData(stream, Math.min(rest, payloadBytesMax), endsWithBody);
    if (stream.bodyBytes > 0) {
      if (this.initialWindow + stream.credit > 0) (this.window > 0 ? this.#ready : this.#starved).add(stream);
      return false;
    }
    if (trailers !== undefined) this.#writeHeaders(id, trailers, true);
    return true;
  }

  #writeHeaders(id: number, block: Uint8Array, endsStream: boolean): void {
    writer.headers(id, this.owesTableSize ? Buffer.concat([emptyTable, block]) : block, endsStream);
    this.owesTableSize = false;
  }

  #writeProgressPing(): void {
    this.#nextProgressPingAt = this.bodyBytes + progressPingBytes;
    if (this.initialWindow > wideWindowBytes) writer.frame(frameType.ping, 0, 0, progressPing);
  }

  #writeData(stream: Outgoing, length: number, endsWithBody: boolean): void {
    if (this.bodyBytes >= this.#nextProgressPingAt) this.#writeProgressPing();
    this.dataFrames += 1;
    this.bodyBytes += length;
    this.window -= length;
    stream.credit -= length;
    stream.bodyBytes -= length;
    stream.takenBytes += length;
    if (stream.takenBytes >= pieceBytes) {
      stream.takenBytes = 0;
      stream.takenMs = performance.now();
    }
    writer.begin(
      frameType.data,
      endsWithBody && stream.bodyBytes === 0 ? flag.endStream : 0,
      stream.id,
      length,
    );
    let rest = length;
    let whole = 0;
    for (const part of stream.body) {
      if (part.length > rest) {
        writer.add(part.subarray(0, rest));
        stream.body[whole] = part.subarray(rest);
        break;
      }
      writer.add(part);
      rest -= part.length;
      whole += 1;
    }
    if (whole === 1 && stream.bodyBytes === 0) stream.body.pop();
    else stream.body = stream.body.slice(whole);
  }
}
