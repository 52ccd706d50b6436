/**
 * The store's side of the writing Worker: calls out, replies in, and what happens when it dies.
 *
 * @module
 */

import {
  type Commit,
  type CommitExtras,
  type CommitOutcome,
  type Compacted,
  type ErasureStep,
  NoRoomError,
  StoreError,
} from "../ledger/store-port.ts";
import type { DataPaths } from "./data-directory.ts";
import type { DamagedPointer } from "./heap/pointers.ts";
import type { IndexWrite } from "./indexes/index-writer.ts";
import { LoneClient } from "./lone-client.ts";
import type { OpenLedgerOptions } from "./open-ledger.ts";
import { type Mark, packCommit } from "./packed-commit.ts";
import { createSharedCommit, Signal, signalSender } from "./shared-commit.ts";
import { StoreOpenError } from "./sqlite-failure.ts";
import type { Descriptors } from "./wipe/page-file.ts";
import type { WriterReply, WriterRequest } from "./writer-messages.ts";

interface Call {
  readonly resolve: (value: WriterReply) => void;
  readonly reject: (error: Error) => void;
}

type State = "open" | "closing" | "closed";

export class WriterClient {
  /** Resolves with the reason if the Worker ends by itself. */
  readonly crashed: Promise<Error>;
  readonly #worker: Worker;
  readonly #onProblem: (problem: string | undefined) => void;
  readonly #onShortage: (shortage: string | undefined) => void;
  readonly #calls = new Map<number, Call>();
  /** Resolves when the Worker is gone. */
  readonly #gone: Promise<void>;
  #deathReason = "it ended";
  #reportCrash: (error: Error) => void = () => undefined;
  #lastCall = 0;
  #state: State = "open";
  readonly #shared = createSharedCommit();
  readonly #request = signalSender(this.#shared.request);
  readonly #reply = new Signal(this.#shared.reply, (call, syncMicros) =>
    this.#receive({ kind: "committed", call, outcome: { kind: "committed", syncMicros } }),
  );
  readonly #lone = new LoneClient();
  /** The last call whose commit was put into the shared memory. */
  #sharing = Number.NaN;

  constructor(
    url: URL | string,
    onProblem: (problem: string | undefined) => void,
    onShortage: (shortage: string | undefined) => void,
  ) {
    this.#onShortage = onShortage;
    this.#onProblem = onProblem;
    this.crashed = new Promise((resolve) => (this.#reportCrash = resolve));
    const worker = new Worker(url);
    this.#worker = worker;
    this.#gone = new Promise((resolve) => worker.addEventListener("close", () => resolve()));
    worker.addEventListener("message", ({ data }: MessageEvent<WriterReply>) => {
      this.#reply.receive();
      this.#receive(data);
    });
    worker.addEventListener("error", ({ message }) => (this.#deathReason = mistakeIn(message)));
    // Calls fail only now that the thread is gone: before, a commit could still come through.
    worker.addEventListener("close", () => this.#ended());
  }

  /** Returns the first log number that is free. Throws StoreOpenError. */
  async open(paths: DataPaths, options: OpenLedgerOptions): Promise<number> {
    const reply = await this.#call(openCall, { kind: "open", paths, options, shared: this.#shared }).catch(
      (error: unknown) => {
        const text = `Cannot open ${paths.ledger}: its writer did not start: ${this.#deathReason}`;
        throw new StoreOpenError("io", text, { cause: error });
      },
    );
    if (reply.kind === "opened") return reply.nextLog;
    if (reply.kind === "open-failed") throw new StoreOpenError(reply.failure, reply.message);
    throw unexpected(reply);
  }

  get nodesMerged(): number {
    return new Float64Array(this.#shared.nodesMerged)[0] ?? 0;
  }

  /** Throws StoreError if the writer has ended or was told to. */
  requireOpen(): void {
    if (this.#state === "open") return;
    throw new StoreError("closed", "The store is not open, or its writer has ended; open it again");
  }

  async commit({ rows, heads, ...all }: Commit, nextLog: number): Promise<CommitOutcome> {
    this.requireOpen();
    const { marks, extras } = takeMarks(all);
    const packed = packCommit(
      { rows, heads, marks },
      this.#calls.has(this.#sharing) ? undefined : this.#shared.packed,
    );
    const own = packed instanceof ArrayBuffer ? packed : undefined;
    const call = this.#nextCall();
    const awakeMs = this.#lone.awakeAfter(rows.length, performance.now());
    if (own === undefined) {
      this.#sharing = call;
      this.#reply.expect(awakeMs);
    }
    // A signal would overtake messages that wait.
    const isPlain = own === undefined && this.#calls.size === 0 && Object.keys(extras).length === 0;
    if (isPlain) this.#request(call, nextLog, awakeMs);
    else this.#post({ kind: "commit", call, packed: own, extras: owning(extras), nextLog }, own && [own]);
    const reply = await this.#replyTo(call);
    if (reply.kind !== "committed") throw unexpected(reply);
    return reply.outcome;
  }

  async discard(log: number, after: number): Promise<boolean> {
    this.requireOpen();
    const call = this.#nextCall();
    const reply = await this.#call(call, { kind: "discard", call, log, after });
    if (reply.kind !== "discarded") throw unexpected(reply);
    return reply.more;
  }

  async erase(steps: readonly ErasureStep[]): Promise<void> {
    this.requireOpen();
    const call = this.#nextCall();
    await this.#call(call, { kind: "erase", call, steps: owning(steps) });
  }

  async wipe(descriptors: Descriptors): Promise<void> {
    this.requireOpen();
    const call = this.#nextCall();
    await this.#call(call, { kind: "wipe", call, descriptors });
  }

  async compact(): Promise<Compacted> {
    this.requireOpen();
    const call = this.#nextCall();
    const reply = await this.#call(call, { kind: "compact", call });
    if (reply.kind !== "compacted") throw unexpected(reply);
    return reply.sizes;
  }

  async writeIndex(write: IndexWrite): Promise<boolean> {
    this.requireOpen();
    const call = this.#nextCall();
    this.#post({ kind: "write-index", call, write }, write.kind === "stage" ? [write.rows.bytes.buffer] : []);
    const reply = await this.#replyTo(call);
    if (reply.kind !== "index-written") throw unexpected(reply);
    return reply.answer;
  }

  /** Has damaged pointers made anew, in the background. */
  repairPointers(pointer: DamagedPointer): void {
    if (this.#state === "open") this.#post({ kind: "repair-pointers", pointer });
  }

  /** Lets the calls under way finish, then closes the file. */
  async close(): Promise<void> {
    if (this.#state !== "open") return this.abort();
    this.#state = "closing";
    // Messages are served in order, so this one comes after all calls.
    await this.#call(closeCall, { kind: "close" }).catch((error: Error) => this.#onProblem(error.message));
    await this.abort();
  }

  /** Ends the Worker at once; the calls under way fail when it is gone. */
  async abort(): Promise<void> {
    if (this.#state !== "closed") this.#deathReason = "the store was closed";
    this.#state = "closed";
    this.#worker.terminate();
    await this.#gone;
  }

  async #call(call: number, request: WriterRequest): Promise<WriterReply> {
    this.#post(request);
    return await this.#replyTo(call);
  }

  #post(request: WriterRequest, transfer: ArrayBuffer[] = []): void {
    this.#worker.postMessage(request, transfer);
  }

  #replyTo(call: number): Promise<WriterReply> {
    return new Promise((resolve, reject) => this.#calls.set(call, { resolve, reject }));
  }

  #receive(reply: WriterReply): void {
    switch (reply.kind) {
      case "problem":
        this.#onProblem(reply.message);
        break;
      case "shortage":
        this.#onShortage(reply.shortage);
        break;
      case "no-room":
        this.#settle(reply.call)?.reject(new NoRoomError(reply.action, reply.shortage, reply.fittingBytes));
        break;
      case "failed":
        this.#settle(reply.call)?.reject(new StoreError(reply.failure, reply.message));
        break;
      case "committed":
      case "discarded":
      case "index-written":
      case "done":
      case "compacted":
        this.#settle(reply.call)?.resolve(reply);
        break;
      case "opened":
      case "open-failed":
        this.#settle(openCall)?.resolve(reply);
        break;
      case "closed":
        this.#settle(closeCall)?.resolve(reply);
    }
  }

  #settle(call: number): Call | undefined {
    const waiting = this.#calls.get(call);
    this.#calls.delete(call);
    return waiting;
  }

  #ended(): void {
    this.#reply.receive();
    this.#reply.stop();
    const crashed = this.#state !== "closed";
    this.#state = "closed";
    const error = new StoreError(
      "unknown",
      `Cannot tell whether the commit was written: ${this.#deathReason}`,
    );
    for (const { reject } of this.#calls.values()) reject(error);
    this.#calls.clear();
    if (crashed) this.#reportCrash(new Error(`The writer of the store ended: ${this.#deathReason}`));
  }

  #nextCall(): number {
    this.#lastCall += 1;
    return this.#lastCall;
  }
}

/** Takes `logged` out of the extras if all its logs are known, so that a commit of leaves needs no message. */
function takeMarks(all: CommitExtras): { marks: readonly Mark[]; extras: CommitExtras } {
  const { logged, ...extras } = all;
  return logged?.every(hasLog) === true ? { marks: logged, extras } : { marks: [], extras: all };
}

function hasLog<Logged extends Partial<Mark>>(logged: Logged): logged is Logged & Mark {
  return logged.log !== undefined;
}

/** Returns a value whose arrays of bytes have a buffer of their own: a view takes all of its buffer along to another thread. */
function owning<Value>(value: Value): Value;
function owning(value: unknown): unknown {
  if (value instanceof Uint8Array) return value.length === value.buffer.byteLength ? value : value.slice();
  if (Array.isArray(value)) return value.map(owning);
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([name, field]) => [name, owning(field)]));
}

const openCall = 0;
const closeCall = -1;

/** Returns one line of what Bun tells of a mistake in a Worker: without the program's text, which it puts first. */
function mistakeIn(message: string): string {
  const [, mistake = message] = /^\w*error: ([^]*)/im.exec(message) ?? [];
  return mistake.trim().replaceAll(/\s*\n\s*/g, " ");
}

function unexpected(reply: WriterReply): Error {
  return new Error(`assertion failed: a call is answered by its own reply, not "${reply.kind}"`);
}
