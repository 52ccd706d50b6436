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
  nodeLogId,
  NoRoomError,
  StoreError,
} from "../ledger/store-port.ts";
import type { CatalogChange, CatalogOutcome } from "./catalog/catalog-writer.ts";
import type { DataPaths } from "./data-directory.ts";
import type { DamagedPointer } from "./heap/pointers.ts";
import type { IndexWrite } from "./indexes/index-writer.ts";
import { LoneClient } from "./lone-client.ts";
import type { OpenLedgerOptions } from "./open-ledger.ts";
import { type Mark, packCommit } from "./packed-commit.ts";
import { createSharedCommit, Signal, signalSender } from "./shared-commit.ts";
import { StoreOpenError } from "./sqlite-failure.ts";
import type { Descriptors } from "./wipe/page-file.ts";
import { type WriterReply, type WriterRequest, type WriterTask } from "./writer-messages.ts";

type Call = Omit<PromiseWithResolvers<unknown>, "promise">;

export interface WriterTroubles {
  /** What fails in the background. */
  readonly problem?: string | undefined;
  /** Why appends are refused. */
  readonly shortage?: string | undefined;
}

type State = "open" | "closing" | "closed";

export class WriterClient {
  /** Resolves with the reason if the Worker ends by itself. */
  readonly crashed: Promise<Error>;
  readonly #worker: Worker;
  readonly #onTroubles: (news: WriterTroubles) => void;
  readonly #calls = new Map<number, Call>();
  /** Resolves when the Worker is gone. */
  readonly #gone: Promise<void>;
  #deathReason = "it ended";
  #reportCrash: (error: Error) => void = () => undefined;
  #lastCall = 0;
  #state: State = "open";
  readonly #shared = createSharedCommit();
  readonly #request = signalSender(this.#shared.request);
  readonly #reply = new Signal(this.#shared.reply, (call, syncMicros) => {
    this.#committedMs = performance.now();
    this.#receive({ kind: "done", call, answer: { kind: "committed", syncMicros } });
  });
  #committedMs = 0;
  readonly #lone = new LoneClient();
  /** The last call whose commit was put into the shared memory. */
  #sharing = Number.NaN;

  constructor(url: URL | string, onTroubles: (news: WriterTroubles) => void) {
    this.#onTroubles = onTroubles;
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
    try {
      return await this.#call({ kind: "open", paths, options, shared: this.#shared });
    } catch (error) {
      if (error instanceof StoreOpenError) throw error;
      const text = `Cannot open ${paths.ledger}: its writer did not start: ${this.#deathReason}`;
      throw new StoreOpenError("io", text, { cause: error });
    }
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
    const call = ++this.#lastCall;
    const nowMs = performance.now();
    const contexts = heads.filter(({ contextId }) => contextId !== nodeLogId).length;
    const awakeMs = this.#lone.awakeAfter(rows.length, contexts, nowMs, nowMs - this.#committedMs);
    if (own === undefined) {
      this.#sharing = call;
      this.#reply.expect(awakeMs);
    }
    // A signal would overtake messages that wait.
    const isPlain = own === undefined && this.#calls.size === 0 && Object.keys(extras).length === 0;
    if (isPlain) this.#request(call, nextLog, awakeMs);
    else this.#post({ kind: "commit", call, packed: own, extras: owning(extras), nextLog }, own && [own]);
    return await this.#replyTo(call);
  }

  discard(log: number, after: number): Promise<boolean> {
    return this.#call({ kind: "discard", log, after });
  }

  erase(steps: readonly ErasureStep[]): Promise<void> {
    return this.#call({ kind: "erase", steps: owning(steps) });
  }

  wipe(descriptors: Descriptors): Promise<void> {
    return this.#call({ kind: "wipe", descriptors });
  }

  wipeAhead(descriptors: Descriptors): void {
    if (this.#state === "open") this.#post({ kind: "wipe-ahead", descriptors });
  }

  compact(): Promise<Compacted> {
    return this.#call({ kind: "compact" });
  }

  writeIndex(write: IndexWrite): Promise<boolean> {
    return this.#call(
      { kind: "write-index", write },
      write.kind === "stage" ? [write.rows.bytes.buffer] : [],
    );
  }

  changeCatalog(change: CatalogChange): Promise<CatalogOutcome> {
    return this.#call({ kind: "change-catalog", change: owning(change) });
  }

  /** Has damaged pointers made anew, in the background. */
  repairPointers(pointer: DamagedPointer): void {
    if (this.#state === "open") this.#post({ kind: "repair-pointers", pointer });
  }

  /** Lets the calls under way finish, then closes the file. */
  async close(): Promise<void> {
    if (this.#state !== "open") return this.abort();
    // Messages are served in order, so this one comes after all calls.
    const closed = this.#call({ kind: "close" });
    this.#state = "closing";
    await closed.catch((error: Error) => this.#onTroubles({ problem: error.message }));
    await this.abort();
  }

  /** Ends the Worker at once; the calls under way fail when it is gone. */
  async abort(): Promise<void> {
    if (this.#state !== "closed") this.#deathReason = "the store was closed";
    this.#state = "closed";
    this.#worker.terminate();
    await this.#gone;
  }

  async #call<Answer>(task: WriterTask, transfer?: ArrayBuffer[]): Promise<Answer> {
    this.requireOpen();
    const call = ++this.#lastCall;
    this.#post({ ...task, call }, transfer);
    return await this.#replyTo(call);
  }

  #post(request: WriterRequest, transfer: ArrayBuffer[] = []): void {
    this.#worker.postMessage(request, transfer);
  }

  #replyTo<Answer>(call: number): Promise<Answer> {
    return new Promise<unknown>((resolve, reject) =>
      this.#calls.set(call, { resolve, reject }),
    ) as Promise<Answer>;
  }

  #receive(reply: WriterReply): void {
    switch (reply.kind) {
      case "problem":
        this.#onTroubles({ problem: reply.message });
        break;
      case "shortage":
        this.#onTroubles({ shortage: reply.shortage });
        break;
      case "no-room":
        this.#settle(reply.call)?.reject(
          new NoRoomError(reply.action, reply.shortage, reply.fittingBytes, reply.figures),
        );
        break;
      case "failed":
        this.#settle(reply.call)?.reject(new StoreError(reply.failure, reply.message));
        break;
      case "open-failed":
        this.#settle(reply.call)?.reject(new StoreOpenError(reply.failure, reply.message));
        break;
      case "done":
        this.#settle(reply.call)?.resolve(reply.answer);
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
  if (!hasView(value)) return value;
  if (value instanceof Uint8Array) return new Uint8Array(value);
  if (Array.isArray(value)) return value.map(owning);
  return Object.fromEntries(Object.entries(value).map(([name, field]) => [name, owning(field)]));
}

function hasView(value: unknown): value is object {
  if (typeof value !== "object" || value === null) return false;
  if (value instanceof Uint8Array) return value.length !== value.buffer.byteLength;
  return (Array.isArray(value) ? value : Object.values(value)).some(hasView);
}

/** Returns one line of what Bun tells of a mistake in a Worker: without the program's text, which it puts first. */
function mistakeIn(message: string): string {
  const [, mistake = message] = /^\w*error: ([^]*)/im.exec(message) ?? [];
  return mistake.trim().replaceAll(/\s*\n\s*/g, " ");
}
