import { refused } from "../../../core/reasons.ts";
import { Code, ConnectError } from "@connectrpc/connect";
import { toConnectError } from "../connect-error.ts";
import { frameHeaderBytes } from "./plain-answers.ts";

/** Bits that no protocol has in the first byte of a frame, and every character of text has some of. */
const unusedFlags = 0x7c;

/** Cuts a stream of frames, which arrives in pieces of any size, into frames. */
export class FrameSplitter {
  readonly #messageBytesMax: number;
  readonly #tooLong: () => ConnectError;
  #pieces: Buffer[] = [];
  /** Bytes of the first piece that were taken. */
  #taken = 0;
  /** Bytes of all pieces that were not. */
  #length = 0;
  /** How many bytes the next step needs; until they are there, pieces are only kept. */
  #needed = frameHeaderBytes;

  /** A frame that announces a longer message is answered with the error that `tooLong` returns. */
  constructor(messageBytesMax: number, tooLong: () => ConnectError) {
    this.#messageBytesMax = messageBytesMax;
    this.#tooLong = tooLong;
  }

  /** Takes the next piece and yields the frames it completes, with their headers, as views. */
  *push(piece: Uint8Array): Generator<Buffer, void> {
    this.add(Buffer.from(piece.buffer, piece.byteOffset, piece.length));
    for (let frame = this.take(); frame !== undefined; frame = this.take()) yield frame;
  }

  /** Takes the next piece, once `take` has returned undefined. */
  add(piece: Buffer): void {
    this.#pieces.push(piece);
    this.#length += piece.length;
  }

  /** Returns the next frame if it is complete. */
  take(): Buffer | undefined {
    if (this.#length < this.#needed) return this.#keepRest();
    if (this.#pieces.length > 1 && this.#needed > frameHeaderBytes) return this.#takeAcross();
    const bytes = joined(this.#pieces, this.#length);
    if (this.#pieces.length > 1) this.#pieces = [bytes];
    const start = this.#taken;
    requireFrame(bytes[start]);
    const length = bytes.readUInt32BE(start + 1);
    if (length > this.#messageBytesMax) throw this.#tooLong();
    this.#needed = frameHeaderBytes + length;
    if (this.#length < this.#needed) return this.#keepRest();
    this.#taken += this.#needed;
    this.#length -= this.#needed;
    this.#needed = frameHeaderBytes;
    return bytes.subarray(start, this.#taken);
  }

  /** Copies a frame that ends in the last piece, and not what follows it there. */
  #takeAcross(): Buffer {
    const frame = Buffer.concat(this.#pieces, this.#needed);
    const last = this.#pieces.at(-1) ?? frame;
    this.#pieces = [last];
    this.#length -= frame.length;
    this.#taken = last.length - this.#length;
    this.#needed = frameHeaderBytes;
    return frame;
  }

  #keepRest(): undefined {
    if (this.#length === 0) this.#pieces = [];
    else if (this.#taken > 0) this.#pieces = this.#pieces.map((only) => only.subarray(this.#taken));
    this.#taken = 0;
  }

  /** Bytes that wait for the end of their frame. */
  get waiting(): number {
    return this.#length;
  }

  /** Throws ConnectError if the stream has ended inside of a frame. */
  end(): void {
    if (this.#length === 0) return;
    requireFrame(joined(this.#pieces, this.#length)[0]);
    throw new ConnectError("protocol error: incomplete envelope", Code.InvalidArgument);
  }
}

/** Throws INVALID_ARGUMENT if a byte begins no frame: most often it begins the message itself. */
function requireFrame(flags = 0): void {
  if ((flags & unusedFlags) === 0) return;
  const text = `the body begins with the byte ${flags}, which begins no frame`;
  const remedy =
    "put 5 bytes before each message: 0, and its length as 4 bytes, the highest first; or, if the method is no stream, send the message as it is, as application/json or application/proto";
  throw toConnectError(refused("MESSAGE_MALFORMED", text, { remedy }));
}

/** The hot case is a piece that follows nothing; it is not copied. */
export function joined(pieces: readonly Buffer[], length: number): Buffer {
  const first = pieces[0];
  return pieces.length === 1 && first !== undefined ? first : Buffer.concat(pieces, length);
}
