import { readError } from "./codec.ts";
import type { Connection, Ending } from "./connection.ts";
import { Assembly, type Frame, frameKind } from "./frames.ts";
import { cancelled, deadlineExceeded, lost, unconnected } from "./peers.ts";
import { Allowance, type PeerClock } from "./shared.ts";
import type { LedgerError } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";

interface Entry {
  readonly asked: Asked;
  assembly: Assembly | undefined;
  assembles: "answer" | "item" | "error" | undefined;
}

const maxima = {
  answer: limits.peerMessageBytesMax,
  item: limits.peerItemBytesMax,
  error: 16 * limits.peerErrorTextBytesMax,
} as const;

/** The side of a connection that asks: any number of calls and streams to one node. */
export class Caller {
  readonly connection: Connection;
  /** Why the connection is over. */
  readonly ended: Promise<Ending>;
  readonly #onEnded: (ending: Ending) => void;
  readonly #entries = new Map<number, Entry>();
  readonly #answers = new Allowance({ count: Number.POSITIVE_INFINITY, bytes: limits.peerBytesMax });
  #lastId = 0;
  #isRetired = false;

  /** The connection is agreed on and nobody reads it. */
  constructor(connection: Connection, rest: Uint8Array) {
    this.connection = connection;
    const { promise, resolve } = Promise.withResolvers<Ending>();
    this.ended = promise;
    this.#onEnded = resolve;
    connection.start({ onFrame: (frame) => this.#received(frame), onEnded: (end) => this.#end(end) }, rest);
  }

  get isIdle(): boolean {
    return this.#entries.size === 0;
  }

  /** Sends a request, or opens a stream; returns its id. */
  ask(asked: Asked): number {
    const { kind, body } = asked.options;
    const id = (this.#lastId += 1);
    this.#entries.set(id, { asked, assembly: undefined, assembles: undefined });
    const term = Math.min(0xffff_ffff, asked.term);
    // A DataView would give the small array a buffer outside the heap.
    const prefix = Uint8Array.of(kind, term >>> 24, term >>> 16, term >>> 8, term);
    const frame = asked.isStream ? frameKind.open : frameKind.request;
    this.connection.send({ kind: frame, id, prefix, bytes: body });
    return id;
  }

  /** The answer is not wanted any more. */
  cancel(id: number): void {
    const entry = this.#entries.get(id);
    if (entry === undefined) return;
    this.#forget(id, entry);
    this.connection.drop(id);
    this.connection.sendUrgent(frameKind.cancel, id);
  }

  /** Lets a stream send so many bytes more. */
  grant(id: number, bytes: number): void {
    if (!this.#entries.has(id)) return;
    const prefix = new Uint8Array(4);
    new DataView(prefix.buffer).setUint32(0, bytes);
    this.connection.sendUrgent(frameKind.credit, id, prefix);
  }

  /** Closes the connection as soon as nothing is under way. Nothing new is asked any more. */
  retire(): void {
    this.#isRetired = true;
    this.#closeIfDone();
  }

  #received({ kind, id, body }: Frame): string | undefined {
    const entry = this.#entries.get(id);
    switch (kind) {
      case frameKind.answer:
      case frameKind.item:
      case frameKind.error:
        return entry === undefined ? undefined : this.#begin(id, entry, kind, body);
      case frameKind.more:
        return entry === undefined ? undefined : this.#continue(id, entry, body);
      case frameKind.end:
        if (entry === undefined) return undefined;
        if (!entry.asked.isStream || entry.assembly !== undefined) return "something ended that is not over";
        this.#forget(id, entry);
        entry.asked.ended(undefined);
        return undefined;
      default:
        return `the other side sent a frame of kind ${kind}`;
    }
  }

  #begin(id: number, entry: Entry, kind: number, body: Uint8Array): string | undefined {
    if (body.length < 4 || entry.assembly !== undefined) return "a message does not begin as it should";
    const total = new DataView(body.buffer, body.byteOffset).getUint32(0);
    const what = kind === frameKind.answer ? "answer" : kind === frameKind.item ? "item" : "error";
    const { asked } = entry;
    if (what !== "error" && asked.isStream !== (what === "item")) return `an ${what} was not asked for`;
    if (total > maxima[what]) return `an ${what} has ${total} bytes`;
    if (what === "item" && !asked.expects(total)) return "an item came without credit";
    if (!this.#answers.take(total)) {
      this.cancel(id);
      asked.ended(lost(this.connection.session.nodeId, "too many bytes of answers are under way"));
      return undefined;
    }
    const first = body.subarray(4);
    if (first.length > total) return "a message is longer than it says";
    entry.assembly = new Assembly(total, first);
    entry.assembles = what;
    this.#complete(id, entry);
    return undefined;
  }

  #continue(id: number, entry: Entry, body: Uint8Array): string | undefined {
    if (entry.assembly === undefined) return "a message continues that has not begun";
    if (!entry.assembly.fits(body)) return "a message is longer than it says";
    entry.assembly.add(body);
    this.#complete(id, entry);
    return undefined;
  }

  #complete(id: number, entry: Entry): void {
    const { asked, assembly, assembles } = entry;
    if (assembly === undefined || !assembly.isComplete) return;
    if (assembles === "item") {
      this.#answers.give(assembly.total);
      entry.assembly = undefined;
      asked.answered(loose(assembly.take()));
      return;
    }
    this.#forget(id, entry);
    // A node that cannot be asked for the rest of the request needs none of it.
    this.connection.drop(id);
    if (assembles === "error") asked.ended(readError(assembly.take()));
    else asked.answered(assembly.take());
  }

  #forget(id: number, entry: Entry): void {
    this.#entries.delete(id);
    if (entry.assembly !== undefined) this.#answers.give(entry.assembly.total);
    this.#closeIfDone();
  }

  #closeIfDone(): void {
    if (this.#isRetired && this.isIdle)
      this.connection.end({ kind: "closed", text: "it is not needed any more" });
  }

  #end(ending: Ending): void {
    const entries = [...this.#entries.values()];
    this.#entries.clear();
    this.#onEnded(ending);
    for (const { asked } of entries) asked.ended(lost(this.connection.session.nodeId, ending.text));
  }
}

/** Items may wait long for their reader: a small one must not keep a large record in memory. */
function loose(item: Uint8Array): Uint8Array {
  return 4 * item.length < item.buffer.byteLength ? item.slice() : item;
}

/** What an item costs beside its bytes, so that empty ones are bounded too. */
export const itemCostBytes = 64;
const windowBytes = limits.peerWindowBytes;

export interface AskedOptions {
  /** The node that is asked. */
  readonly nodeId: string;
  /** The number that the proto gives to the kind of call or stream. */
  readonly kind: number;
  /** The request, or the body that opens the stream. */
  readonly body: Uint8Array;
  /** Of a call; undefined for a stream. */
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal | undefined;
  readonly clock: PeerClock;
}

/**
 * One call, or one stream, from before there is a connection until it is over: answered, failed, late, or not wanted. What comes waits
 * here until it is taken; what is taken of a stream may be sent anew.
 */
export class Asked {
  readonly isStream: boolean;
  readonly options: AskedOptions;
  readonly #deadlineMs: number;
  readonly #cancelTimer: () => void;
  readonly #onAbort = (): void => this.#stop(cancelled());
  readonly #items: Uint8Array[] = [];
  #under: { readonly caller: Caller; readonly id: number } | undefined;
  /** What the other side may still send. */
  #creditBytes = windowBytes;
  /** What was taken and not granted again. */
  #takenBytes = 0;
  #end: { readonly error: LedgerError | undefined } | undefined;
  #wake: (() => void) | undefined;

  constructor(options: AskedOptions) {
    const { timeoutMs, signal, clock } = options;
    this.options = options;
    this.isStream = timeoutMs === undefined;
    this.#deadlineMs = clock.nowMs() + (timeoutMs ?? 0);
    this.#cancelTimer =
      timeoutMs === undefined
        ? () => undefined
        : clock.after(Math.max(0, timeoutMs), () => this.#stop(this.#late(timeoutMs)));
    signal?.addEventListener("abort", this.#onAbort);
    if (signal?.aborted === true) this.#onAbort();
  }

  /** What the other side is told with it: how many ms a call may take still, or how many bytes a stream may send. */
  get term(): number {
    return this.isStream
      ? windowBytes
      : Math.max(0, Math.ceil(this.#deadlineMs - this.options.clock.nowMs()));
  }

  /** Sends it, unless it is over already. */
  sendBy(caller: Caller): void {
    if (this.#end === undefined) this.#under = { caller, id: caller.ask(this) };
  }

  /** Resolves with the answer, or the next item; with undefined at the end of a stream. Rejects with what it failed with. */
  async next(): Promise<Uint8Array | undefined> {
    for (;;) {
      const item = this.#items.shift();
      if (item !== undefined) {
        this.#took(item.length);
        return item;
      }
      if (this.#end?.error !== undefined) throw this.#end.error;
      if (this.#end !== undefined) return undefined;
      await new Promise<void>((resolve) => (this.#wake = resolve));
    }
  }

  /** Nothing more is wanted. */
  close(): void {
    this.#stop(undefined);
  }

  /** Tells if a stream may send an item of so many bytes now. */
  expects(itemBytes: number): boolean {
    if (!this.isStream || this.#creditBytes <= 0) return false;
    this.#creditBytes -= itemBytes + itemCostBytes;
    return true;
  }

  /** The answer, or one item, has come; the array belongs to the receiver. */
  answered(bytes: Uint8Array): void {
    if (this.#end !== undefined) return;
    this.#items.push(bytes);
    if (this.isStream) this.#turn();
    else this.ended(undefined);
  }

  /** The last word: the end of a stream, or why there is no answer. */
  ended(error: LedgerError | undefined): void {
    if (this.#end !== undefined) return;
    this.#end = { error };
    this.#cancelTimer();
    this.options.signal?.removeEventListener("abort", this.#onAbort);
    this.#turn();
  }

  /** Returns what it means that the time is up: nothing was done if it was never sent. */
  #late(timeoutMs: number): LedgerError {
    return this.#under === undefined
      ? unconnected(this.options.nodeId, timeoutMs)
      : deadlineExceeded(timeoutMs);
  }

  #took(itemBytes: number): void {
    this.#takenBytes += itemBytes + itemCostBytes;
    if (this.#takenBytes < windowBytes / 2 || this.#end !== undefined || this.#under === undefined) return;
    this.#under.caller.grant(this.#under.id, this.#takenBytes);
    this.#creditBytes += this.#takenBytes;
    this.#takenBytes = 0;
  }

  #stop(error: LedgerError | undefined): void {
    this.#items.length = 0;
    if (this.#end !== undefined) return;
    this.ended(error);
    this.#under?.caller.cancel(this.#under.id);
  }

  #turn(): void {
    this.#wake?.();
    this.#wake = undefined;
  }
}
