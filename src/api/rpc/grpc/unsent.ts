import type { Holder } from "../../../core/shared-pool.ts";
import { errorCode } from "../../http2/frames.ts";
import { pieceBytes } from "../../http2/sender.ts";
import type { Stream } from "../../http2/stream.ts";
import type { Span } from "../../../record/ledger/tail.ts";
import { answerBudget, type ByteAccount, type ByteBudget, type SlowAnswer } from "../byte-budget.ts";
import { writeWatchFrames } from "../fast/plain-answers.ts";
import { Code, ConnectError } from "@connectrpc/connect";

const uncountedPageBytes = 64 * 1024;

interface Page {
  readonly frames: Uint8Array;
  readonly account: ByteAccount;
  watches: number;
}

/** Frames that are counted until they are given back, once. */
interface Held {
  readonly frames: Uint8Array;
  readonly release: () => void;
}

/** Returns whether a page is so small that it is not counted: a connection has room for one in each of its calls. */
export function isSmallPage(span: Span): boolean {
  const [first] = span.entries;
  const bytes = span.entries.length === 1 ? (first?.wire.length ?? 0) : framesOf(span).length;
  return bytes <= uncountedPageBytes;
}

/** Returns the entries of a page as messages of a watch. */
export function framesOf(span: Span): Uint8Array {
  return span.encoded("frames", writeWatchFrames);
}

/** Answers of each kind have room of their own: who reads slowly keeps others from reading, never from appending or watching. */
export interface Rooms {
  readonly reads: Unsent;
  /** Of entries that were appended, which their answers repeat. */
  readonly appends: Unsent;
  readonly watches: Unsent;
}

/** Returns the room of one listener, whose reads count in the `answers` of all. */
export function roomsOf(answers: ByteBudget): Rooms {
  const room = (what: string): Unsent => new Unsent(answerBudget(what));
  return {
    reads: new Unsent(answers),
    appends: room("appended entries on their way back"),
    watches: room("entries on their way to watches"),
  };
}

/** What clients have not taken yet of one kind of answer, in a budget. */
export class Unsent {
  readonly budget: ByteBudget;
  readonly #accounts: WeakMap<Stream, ByteAccount>;
  readonly #pages: Map<string, Page>;

  /** `shared` is for {@link of}. */
  constructor(budget: ByteBudget, shared?: Unsent) {
    this.budget = budget;
    this.#accounts = shared === undefined ? new WeakMap() : shared.#accounts;
    this.#pages = shared === undefined ? new Map() : shared.#pages;
  }

  /** Returns the same room, with answers that count for `holder`. A page counts for the first caller that sends it. */
  of(holder: Holder): Unsent {
    return new Unsent(this.budget.of(holder), this);
  }

  /** Counts that an account holds so many bytes. If there is no room, throws UNAVAILABLE, and the account holds nothing. */
  hold(account: ByteAccount, bytes: number): void {
    try {
      account.set(bytes);
    } catch (error) {
      account.close();
      throw error;
    }
  }

  /** Returns the account of an answer that is held whole; it closes with its stream, or when that is {@link drop}ped. */
  open(stream: Stream): ByteAccount {
    const account = this.budget.open();
    stream.onClose(() => account.close());
    this.#accounts.set(stream, account);
    return account;
  }

  /** What a stream was to send is given up. */
  drop(stream: Stream): void {
    this.#accounts.get(stream)?.close();
  }

  /**
   * Returns the frames of a watch's large page, and what gives them back. Watches that send the same page share one, also if
   * each has read it by itself. Throws UNAVAILABLE if there is no room for it.
   */
  page(span: Span): Held {
    const { entries } = span;
    const [first, last] = [entries[0], entries.at(-1)].map((entry) =>
      Buffer.from(entry?.contentHash ?? []).toString("base64"),
    );
    const key = `${entries.length} ${first} ${last}`;
    const page = this.#pages.get(key) ?? this.#addPage(key, span);
    page.watches += 1;
    const release = (): void => {
      page.watches -= 1;
      if (page.watches > 0) return;
      page.account.close();
      this.#pages.delete(key);
    };
    return { frames: page.frames, release };
  }

  #addPage(key: string, span: Span): Page {
    const account = this.budget.open();
    this.hold(
      account,
      span.entries.reduce((bytes, { wire }) => bytes + wire.length, 0),
    );
    const page = { frames: framesOf(span), account, watches: 0 };
    this.#pages.set(key, page);
    return page;
  }
}

/** Smaller answers are not counted: a connection has room for one in each of its calls. */
export const uncountedAnswerBytes = 16 * 1024;

/** The bytes of one answer in the budget of all, from when they are there until its client has taken them, or has gone. */
export class HeldAnswer implements SlowAnswer {
  takenMs = 0;
  readonly #stream: Stream;
  readonly #unsent: Unsent;
  #account: ByteAccount | undefined;
  #bytes = 0;

  constructor(unsent: Unsent, stream: Stream) {
    this.#unsent = unsent;
    this.#stream = stream;
  }

  /**
   * Counts further bytes. Throws UNAVAILABLE if all answers together are too many: then this one is given up, and counts no
   * longer. Throws CANCELLED if nobody waits for it any more.
   */
  add(bytes: number): void {
    if (!this.#stream.isWritable) throw new ConnectError("the call was cancelled", Code.Canceled);
    this.#bytes += bytes;
    if (this.#bytes <= uncountedAnswerBytes) return;
    this.#account ??= this.#unsent.open(this.#stream);
    this.#unsent.hold(this.#account, this.#bytes);
  }

  /**
   * The client takes the next piece of an answer that no {@link PacedWriter} sends. From the first on it may be cut, like those
   * that one sends.
   */
  taken(): void {
    if (this.#account === undefined) return;
    if (this.takenMs === 0) {
      this.#unsent.budget.enter(this);
      this.#stream.onClose(() => this.#unsent.budget.leave(this));
    }
    this.takenMs = performance.now();
  }

  /** Whoever writes the answer waits for the client, so nothing can be said at its end. */
  cut(): void {
    this.#unsent.budget.leave(this);
    this.#account?.close();
    this.#stream.reset(errorCode.cancel);
  }
}

/** Who writes. */
interface PacedOwner {
  /** A writer that has answered false can take more. */
  drained(): void;
  /** The client has not taken what waited for it, which is given up; the owner ends the stream with this. */
  cut(error: ConnectError): void;
}

/** Writes to a stream. While more than a piece waits for the client, it may be cut if others need the room. */
export class PacedWriter implements SlowAnswer {
  readonly #stream: Stream;
  readonly #unsent: Unsent;
  readonly #owner: PacedOwner;
  #waitsSinceMs: number | undefined;

  constructor(stream: Stream, unsent: Unsent, owner: PacedOwner) {
    this.#stream = stream;
    this.#unsent = unsent;
    this.#owner = owner;
    stream.onDrain = () => {
      this.#leave();
      owner.drained();
    };
    stream.onClose(() => this.#leave());
  }

  get takenMs(): number {
    return Math.max(this.#waitsSinceMs ?? 0, this.#stream.takenMs);
  }

  /** Takes bytes, which other streams may share; false asks the caller to wait until it is told `drained`. */
  write(bytes: Uint8Array): boolean {
    if (bytes.length > pieceBytes && this.#stream.isWritable) {
      this.#waitsSinceMs ??= performance.now();
      this.#unsent.budget.enter(this);
    }
    return this.#stream.write(bytes);
  }

  cut(error: ConnectError): void {
    this.#leave();
    // Trailers that wait already may say that all went well.
    if (this.#stream.isWritable) this.#stream.dropUnsent();
    else this.#stream.reset(errorCode.cancel);
    this.#unsent.drop(this.#stream);
    this.#owner.cut(error);
  }

  #leave(): void {
    this.#waitsSinceMs = undefined;
    this.#unsent.budget.leave(this);
  }
}
