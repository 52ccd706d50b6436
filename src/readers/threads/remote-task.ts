/**
 * The main thread's side of one task. It answers the task's reads through the ledger of its call, so rights, the store and the cluster
 * are as for any other read, and it counts the task's memory in the pool of that call.
 *
 * @module
 */

import { noNames } from "../../core/attribute-names.ts";
import type { Holder } from "../../core/shared-pool.ts";
import { getDefaults, type GetRequest } from "../../record/ledger/ledger-api.ts";
import type { ListRange } from "../../record/ledger/store-port.ts";
import { type ContextEnds, unchangedAmong } from "../context-ends.ts";
import type { ReadingCall } from "../ledger-port.ts";
import {
  type FromThread,
  packError,
  packPage,
  type PackedPage,
  type TaskRequest,
  type ToThread,
  unpackError,
  type Usage,
} from "./messages.ts";
import type { Outbox } from "./outbox.ts";

export interface TaskOrder {
  readonly name: string;
  readonly call: ReadingCall;
  readonly input: unknown;
  readonly host: object;
}

export class RemoteTask implements Disposable {
  readonly #id: number;
  readonly #order: TaskOrder;
  readonly #outbox: Outbox<ToThread>;
  readonly #onEnd: () => void;
  readonly #abort = (): void => this.fail(this.#order.call.signal?.reason);
  #step: PromiseWithResolvers<IteratorResult<unknown, unknown>> | undefined;
  #failure: { readonly reason: unknown } | undefined;
  #paused: Promise<void> | undefined;
  #isRunning = false;
  #hasEnded = false;
  #heldBytes = 0;

  constructor(id: number, order: TaskOrder, outbox: Outbox<ToThread>, onEnd: () => void) {
    this.#id = id;
    this.#order = order;
    this.#outbox = outbox;
    this.#onEnd = onEnd;
    order.call.signal?.addEventListener("abort", this.#abort);
  }

  /** Runs the task up to its next item or its result. */
  next(): Promise<IteratorResult<unknown, unknown>> {
    if (this.#failure !== undefined) return Promise.reject(this.#failure.reason);
    this.#outbox.send(this.#isRunning ? { kind: "next", task: this.#id } : this.#startMessage());
    this.#isRunning = true;
    this.#step = Promise.withResolvers();
    return this.#step.promise;
  }

  receive(message: FromThread): void {
    if ("request" in message) {
      this.#reply(message).catch(reportError);
      return;
    }
    this.#isRunning = message.kind === "item" || message.kind === "usage";
    if (message.kind === "failure") return this.fail(unpackError(message.error));
    try {
      this.#count(message);
      if (message.kind !== "usage") this.#step?.resolve({ done: !this.#isRunning, value: message.value });
    } catch (error) {
      this.fail(error);
    }
  }

  fail(reason: unknown): void {
    this.#failure ??= { reason };
    this.#step?.reject(reason);
    this[Symbol.dispose]();
  }

  [Symbol.dispose](): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    const { call } = this.#order;
    call.signal?.removeEventListener("abort", this.#abort);
    if (this.#isRunning) this.#outbox.send({ kind: "cancel", task: this.#id });
    this.#onEnd();
    if (this.#heldBytes > 0) call.hold(-this.#heldBytes);
  }

  #startMessage(): ToThread {
    const { name, input, call } = this.#order;
    const terms = {
      holder: plainHolder(call.holder),
      isAlwaysSmall: call.isAlwaysSmall === true,
      keepsReaders: call.readers !== undefined,
      fetchesTogether: call.fetchesTogether === true,
      acceptsUnanswered: call.onUnanswered !== undefined,
    };
    return { kind: "start", task: this.#id, name, input, terms };
  }

  /** Throws if the call has no room. */
  #count({ heldBytes, keptBytes, cpuMs }: Usage): void {
    const { call } = this.#order;
    call.onThreadTime?.(cpuMs);
    this.#heldBytes += heldBytes;
    if (heldBytes !== 0) call.hold(heldBytes);
    if (keptBytes > 0) call.onKept?.(keptBytes);
  }

  async #reply(message: FromThread & TaskRequest): Promise<void> {
    const { task, request } = message;
    try {
      this.#count(message);
      await this.#pause();
      if (this.#hasEnded) return;
      const value = await this.#answerTo(message);
      const moved = message.kind === "get" ? (value as PackedPage).bytes : undefined;
      this.#outbox.send({ kind: "reply", task, request, value }, moved);
    } catch (error) {
      this.#outbox.send({ kind: "refusal", task, request, error: packError(error) });
    }
  }

  /** Reads that can share their statements go on in the same turn of the event loop. */
  #pause(): Promise<void> | undefined {
    const { call } = this.#order;
    if (call.fetchesTogether !== true) return call.pause();
    return (this.#paused ??= call.pause()?.finally(() => (this.#paused = undefined)));
  }

  async #answerTo(request: TaskRequest): Promise<unknown> {
    const { call, host } = this.#order;
    const { ledger, holder, signal } = call;
    switch (request.kind) {
      case "get": {
        const page = await ledger.get(
          { ...getDefaults, ...(request.argument as GetRequest), holder },
          signal,
        );
        for (const { wire } of page.entries) call.onRead?.(wire.length);
        return packPage(page);
      }
      case "list": {
        const page = await ledger.list(request.argument as ListRange);
        if (page.unanswered?.length) call.onUnanswered?.(page.unanswered);
        return page;
      }
      case "unchanged":
        return await unchangedAmong(call, request.argument as ContextEnds);
      case "attribute names": {
        const table = (await call.attributeNames?.load()) ?? noNames;
        return table.version === request.version ? undefined : table;
      }
      case "host":
        return await Reflect.apply(Reflect.get(host, request.name), host, request.args);
    }
  }
}

/** A caller also has scopes and functions. */
function plainHolder(holder: Holder | undefined): Holder | undefined {
  return holder && { id: holder.id, maker: plainHolder(holder.maker) };
}
