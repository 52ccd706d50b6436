import { gauge } from "../../core/memory-gauge.ts";

/** Takes the body of a request. After a reset neither function is called. */
export interface BodyReader {
  data(piece: Buffer): void;
  end(): void;
}

/** Frames are joined up to this size. A reader can pause only between pieces, so larger ones would loosen its bounds. */
const pieceBytesMax = 32 * 1024;
/** A piece that waits and is smaller than this is joined with the next, so that tiny frames do not cost an object each. */
const pieceBytesMin = 1024;

const discarding: BodyReader = { data() {}, end() {} };

/** The body of a request between the frames that bring it and its reader. It waits until there is a reader. */
export class RequestBody {
  /** The client has sent all of it. */
  isComplete = false;
  readonly #owner: { consumed(bytes: number): void };
  #reader: BodyReader | undefined;
  /** Views of the bytes that are being read from the socket. */
  #fresh: Buffer[] = [];
  #freshBytes = 0;
  readonly #waiting: Buffer[] = [];
  #isPaused = false;
  #isDelivering = false;

  constructor(owner: { consumed(bytes: number): void }) {
    this.#owner = owner;
  }

  /** Hands the rest to this reader, beginning at once. */
  read(reader: BodyReader): void {
    if (this.#reader !== discarding) this.#reader = reader;
    this.pause(false);
  }

  pause(isPaused: boolean): void {
    this.#isPaused = isPaused && this.#reader !== discarding;
    this.#deliver();
  }

  /** Throws away what waits and what is still to come. */
  discard(): void {
    this.read(discarding);
  }

  /** Takes the content of a frame. Returns true for the first since {@link settle}, which must follow. */
  add(view: Buffer): boolean {
    const isFirst = this.#freshBytes === 0;
    if (this.#freshBytes + view.length > pieceBytesMax) this.settle();
    this.#fresh.push(view);
    this.#freshBytes += view.length;
    gauge.allocated(view.length);
    return isFirst;
  }

  /** Passes on what was added, as a copy: a view would keep all that was read with it in memory. */
  settle(): void {
    if (this.#freshBytes === 0) return;
    const last = this.#waiting.at(-1);
    if (last !== undefined && last.length < pieceBytesMin) {
      this.#fresh.unshift(last);
      this.#waiting.pop();
    }
    this.#waiting.push(Buffer.concat(this.#fresh));
    this.#fresh = [];
    this.#freshBytes = 0;
    this.#deliver();
  }

  /** Nothing follows. With `mayShare` the content of a single frame is passed on without a copy. */
  complete(mayShare: boolean): void {
    const only = mayShare && this.#fresh.length === 1 ? this.#fresh.pop() : undefined;
    if (only === undefined) this.settle();
    else this.#waiting.push(only);
    this.#freshBytes = 0;
    this.isComplete = true;
    this.#deliver();
  }

  #deliver(): void {
    if (this.#isDelivering) return;
    this.#isDelivering = true;
    while (this.#reader !== undefined && !this.#isPaused) {
      const reader = this.#reader;
      const piece = this.#waiting.length > 1 ? this.#waiting.shift() : this.#waiting.pop();
      if (piece !== undefined) {
        this.#owner.consumed(piece.length);
        reader.data(piece);
      } else if (this.isComplete && reader !== discarding) {
        // A reader may hand over to another one, which is told the end too.
        this.#reader = undefined;
        reader.end();
      } else break;
    }
    this.#isDelivering = false;
  }
}
