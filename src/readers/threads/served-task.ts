/**
 * A reading thread's side of one task: the call that it reads with, whose ledger is on the main thread.
 *
 * @module
 */

import type { NameTable } from "../../core/attribute-names.ts";
import { refused } from "../../core/reasons.ts";
import type { ContextPage } from "../../record/ledger/ledger-api.ts";
import type { KeptReaders } from "../kept-readers.ts";
import type { ReadingCall } from "../ledger-port.ts";
import {
  type CallTerms,
  type FromThread,
  packError,
  type PackedPage,
  type StartMessage,
  type TaskEvent,
  type TaskRequest,
  type ToThread,
  unpackError,
  unpackPage,
  type Usage,
} from "./messages.ts";
import type { Outbox } from "./outbox.ts";
import type { AnyTask } from "./reading-task.ts";
import type { TimeShares } from "./time-shares.ts";

export interface ThreadParts {
  readonly tasks: ReadonlyMap<string, AnyTask>;
  readonly readers: KeptReaders;
  readonly outbox: Outbox<FromThread>;
  readonly time: TimeShares;
  /** The last that a task has got. */
  attributeNames: NameTable;
}

/** The request for which a task waits after an item. */
const nextItem = 0;
/** A task that frees so much says so at once, because it may now wait long for the turn of large reads. */
const reportedReleaseBytes = 2 ** 20;

export class ServedTask {
  readonly #parts: ThreadParts;
  readonly #start: StartMessage;
  readonly #cancelled = new AbortController();
  readonly #requests = new Map<number, PromiseWithResolvers<unknown>>();
  readonly #usage: Usage = { heldBytes: 0, keptBytes: 0, cpuMs: 0 };
  #lastRequest = nextItem;

  constructor(parts: ThreadParts, start: StartMessage) {
    this.#parts = parts;
    this.#start = start;
  }

  /** Sends its items, and then its result or failure. */
  async run(): Promise<void> {
    try {
      const value = await this.#output();
      this.#parts.time.charge();
      this.#send({ kind: "result", value });
    } catch (error) {
      this.#send({ kind: "failure", error: packError(error) });
    }
  }

  receive(message: Exclude<ToThread, { kind: "start" | "forget" | "ping" }>): void {
    this.#parts.time.join(this.#usage);
    if (message.kind === "reply") this.#requests.get(message.request)?.resolve(message.value);
    else if (message.kind === "refusal")
      this.#requests.get(message.request)?.reject(unpackError(message.error));
    else if (message.kind === "next") this.#requests.get(nextItem)?.resolve(undefined);
    else this.cancel();
  }

  cancel(): void {
    const reason = refused("PEER_CANCELLED", "the call has ended");
    this.#cancelled.abort(reason);
    for (const { reject } of this.#requests.values()) reject(reason);
  }

  async #output(): Promise<unknown> {
    const { tasks, time } = this.#parts;
    const { name, input, terms } = this.#start;
    const task = tasks.get(name);
    if (task === undefined) throw new Error(`the reading threads lack the task ${name}`);
    const hostFunction = (_: object, name: string): unknown => {
      return (...args: unknown[]) => this.#ask({ kind: "host", name, args });
    };
    time.join(this.#usage);
    const output = task.run(this.#callOf(terms), input, new Proxy({}, { get: hostFunction }));
    if (output instanceof Promise) return await output;
    for await (const value of output) await this.#exchange(nextItem, { kind: "item", value });
    return undefined;
  }

  #callOf({
    holder,
    isAlwaysSmall,
    keepsReaders,
    fetchesTogether,
    acceptsUnanswered,
  }: CallTerms): ReadingCall {
    const { readers, time } = this.#parts;
    const { signal } = this.#cancelled;
    const usage = this.#usage;
    return {
      holder,
      signal,
      isAlwaysSmall,
      readsAhead: true,
      fetchesTogether,
      copiesResult: true,
      readers: keepsReaders ? readers : undefined,
      threadReaders: readers,
      ledger: {
        get: async ({ holder: _holder, resumeToken, ...range }) => {
          const argument = resumeToken.length === 0 ? range : { ...range, resumeToken };
          return unpackPage((await this.#ask({ kind: "get", argument })) as PackedPage);
        },
        list: (argument) => this.#ask({ kind: "list", argument }) as Promise<ContextPage>,
      },
      attributeNames: { load: () => this.#attributeNames() },
      unchangedAmong: (argument) => this.#ask({ kind: "unchanged", argument }) as Promise<boolean[]>,
      pause: () => (signal.aborted ? Promise.reject(signal.reason) : time.pause(holder, usage)),
      hold: (bytes) => {
        usage.heldBytes += bytes;
        if (usage.heldBytes <= -reportedReleaseBytes) this.#send({ kind: "usage" });
      },
      onKept: (bytes) => (usage.keptBytes += bytes),
      // The main thread has told the call.
      ...(acceptsUnanswered && { onUnanswered() {} }),
    };
  }

  async #attributeNames(): Promise<NameTable> {
    const known = this.#parts.attributeNames;
    const changed = await this.#ask({ kind: "attribute names", version: known.version });
    return (this.#parts.attributeNames = (changed as NameTable | undefined) ?? known);
  }

  #ask(question: TaskRequest): Promise<unknown> {
    const request = ++this.#lastRequest;
    return this.#exchange(request, { ...question, request });
  }

  async #exchange(request: number, event: TaskEvent): Promise<unknown> {
    this.#cancelled.signal.throwIfAborted();
    const answer = Promise.withResolvers<unknown>();
    this.#requests.set(request, answer);
    this.#send(event);
    try {
      return await answer.promise;
    } finally {
      this.#requests.delete(request);
    }
  }

  #send(event: TaskEvent): void {
    if (this.#cancelled.signal.aborted) return;
    this.#parts.outbox.send({ ...event, ...this.#usage, task: this.#start.task });
    Object.assign(this.#usage, { heldBytes: 0, keptBytes: 0, cpuMs: 0 });
  }
}
