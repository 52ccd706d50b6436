/**
 * One run of a worker from one position: reads entries into the window of handlers, as fast as handlers and saves make room.
 *
 * @module
 */

import { referenceText } from "../core/causes.ts";
import { ConsumerPosition, type PositionParts } from "./consumer-position.ts";
import {
  type ConsumedEntry,
  type ConsumeHandler,
  type HandlerFailure,
  HandlerWindow,
} from "./handler-window.ts";
import type { ErasedNotice, WatchAllItem, WatchAllOptions } from "./watch-all.ts";

export type ConsumeNotice = Exclude<WatchAllItem, { kind: "entry" }>;

export interface WorkerParts extends Pick<PositionParts, "save" | "saveAfterMs" | "saveAfterEntries"> {
  readonly watch: (options: WatchAllOptions) => AsyncIterable<WatchAllItem>;
  readonly handler: ConsumeHandler;
  readonly concurrency: number;
  readonly untilCaughtUp: boolean;
  readonly signal: AbortSignal | undefined;
  readonly onNotice: (notice: ConsumeNotice) => unknown;
  readonly onErased: (notice: ErasedNotice) => unknown;
  readonly onOtherWorker: () => void;
  /** Takes the entry behind which the window has been full for a while. */
  readonly onHeldUp: (entry: string) => void;
  /** Takes the entry whose handler has thrown neither an Error nor a text. */
  readonly onUnnamedFailure: (entry: string) => void;
}

const heldUpMs = 10_000;

export class WorkerRun {
  readonly #parts: WorkerParts;
  readonly #cursor: string;
  readonly #ending = new AbortController();
  readonly #position: ConsumerPosition;
  readonly #window: HandlerWindow;
  #wake = (): void => {};
  #hasBegun = false;
  #wasOverwritten = false;
  #heldUp: { readonly obstacle: ConsumedEntry; readonly timer: ReturnType<typeof setTimeout> } | undefined;

  constructor(parts: WorkerParts, cursor: string) {
    this.#parts = parts;
    this.#cursor = cursor;
    this.#position = new ConsumerPosition({
      ...parts,
      cursor,
      ending: this.#ending,
      onSaved: ({ hasOtherWorker }) => {
        // One such save may be that of an earlier run, one that was cut off, or the cluster's own.
        if (hasOtherWorker && this.#wasOverwritten) parts.onOtherWorker();
        this.#wasOverwritten = hasOtherWorker;
        this.#wake();
      },
    });
    this.#window = new HandlerWindow({
      ...parts,
      onPassed: this.#position.moved,
      onEnded: () => {
        if (this.#window.failure !== undefined) this.#ending.abort();
        this.#wake();
      },
    });
    this.#ending.signal.addEventListener("abort", () => this.#wake());
  }

  /** False if the ledger named another position before anything was read. */
  get hasBegun(): boolean {
    return this.#hasBegun;
  }

  /** Resolves once the position is saved, or with the cursor at which the ledger wants the worker to continue. */
  async run(): Promise<string | undefined> {
    const { signal } = this.#parts;
    const window = this.#window;
    const end = (): void => {
      window.stop();
      this.#ending.abort(signal?.reason);
    };
    // Edge runtimes have no AbortSignal.any.
    signal?.addEventListener("abort", end);
    if (signal?.aborted) end();
    const errors: unknown[] = [];
    await this.#read().catch((error: unknown) => {
      const isReset = this.#position.continueAt !== undefined && error === this.#ending.signal.reason;
      if (!isReset) errors.push(error);
    });
    if (window.failure === undefined) window.stop();
    while (!window.isIdle) await this.#change();
    signal?.removeEventListener("abort", end);
    const isAbort = (error: unknown): boolean => signal?.aborted === true && error === signal.reason;
    if (window.failure !== undefined && !isAbort(window.failure.error))
      errors.unshift(withEntry(window.failure, this.#parts.onUnnamedFailure));
    const failures = errors.filter((error) => !isAbort(error));
    // The first failure matters more, and an older position only repeats entries.
    await this.#position.finish().catch((error: unknown) => failures.push(error));
    if (failures.length > 0) throw failures[0];
    return signal?.aborted ? undefined : this.#position.continueAt;
  }

  async #read(): Promise<void> {
    const { watch, onNotice, onErased, untilCaughtUp } = this.#parts;
    const { signal } = this.#ending;
    await this.#position.begin();
    signal.throwIfAborted();
    this.#hasBegun = true;
    const items = watch({
      ...(this.#cursor === "" ? {} : { after: this.#cursor }),
      onErased: async (notice) => {
        await this.#drain();
        await onErased(notice);
      },
      onProgress: this.#window.moved,
      signal,
    });
    for await (const item of items) {
      signal.throwIfAborted();
      if (item.kind === "entry") {
        this.#window.add({ contextId: item.contextId, entry: item.entry }, item.cursor);
      } else {
        await this.#drain();
        await onNotice(item);
        this.#position.moved(item.cursor, 1);
        if (item.kind === "caught-up" && untilCaughtUp) return;
      }
      while (!signal.aborted && (!this.#window.wantsEntry || this.#isFull)) {
        this.#noteObstacle(this.#window.obstacle);
        await this.#change();
      }
      this.#noteObstacle(undefined);
      signal.throwIfAborted();
    }
  }

  get #isFull(): boolean {
    return this.#window.length + this.#position.unsavedItems >= this.#parts.saveAfterEntries;
  }

  async #drain(): Promise<void> {
    while (!this.#window.isIdle && !this.#ending.signal.aborted) await this.#change();
    this.#ending.signal.throwIfAborted();
  }

  /** Resolves when a handler or a save has ended, or the run is to end. */
  #change(): Promise<void> {
    return new Promise((resolve) => (this.#wake = resolve));
  }

  /** Tells of an entry that keeps the run from reading for long. */
  #noteObstacle(obstacle: ConsumedEntry | undefined): void {
    if (obstacle === this.#heldUp?.obstacle) return;
    clearTimeout(this.#heldUp?.timer);
    this.#heldUp = obstacle && {
      obstacle,
      timer: setTimeout(() => this.#parts.onHeldUp(placeOf(obstacle)), heldUpMs),
    };
  }
}

function placeOf({ contextId, entry }: ConsumedEntry): string {
  return referenceText({ contextId, sequence: Number(entry.sequence) });
}

/** Returns a handler's error, whose message then names the entry. */
function withEntry({ error, consumed }: HandlerFailure, onUnnamed: (entry: string) => void): unknown {
  const note = ` (in the handler of entry ${placeOf(consumed)})`;
  if (typeof error === "string") return new Error(error + note, { cause: error });
  if (!(error instanceof Error)) {
    onUnnamed(placeOf(consumed));
    return error;
  }
  const { message, stack } = error;
  if (message.endsWith(note)) return error;
  const changed = { message: message + note, stack: stack?.replace(/(?=\n +at )|$/, () => note) };
  // Some errors have getters for these, and a frozen one takes neither.
  for (const [name, value] of Object.entries(changed))
    Reflect.defineProperty(error, name, { value, writable: true, configurable: true });
  return error;
}
