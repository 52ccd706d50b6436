/**
 * Calls between the main thread and the engine's Worker, in both directions. A function among the arguments of a call can be called
 * back until that call is answered.
 *
 * @module
 */

import { asError } from "../../../core/errors.ts";
import { SegmentError } from "../../derived/segments.ts";
import { DatabaseError, StoreError, type StoreFailure } from "../../../record/ledger/store-port.ts";
import { pack, type Packed, type RemoteFunction, unpack } from "./engine-worker-packing.ts";

/** The name of a method, or the handle of a function that was an argument. */
type Callee = string | number;

type ErrorFields =
  | { readonly kind: "segment"; readonly segment: number }
  | { readonly kind: "store" | "database"; readonly failure: StoreFailure; readonly message: string }
  | { readonly kind: "other"; readonly name: string; readonly message: string; readonly stack: string };

export type ChannelMessage =
  | { readonly kind: "call"; readonly id: number; readonly callee: Callee; readonly args: Packed }
  | { readonly kind: "result"; readonly id: number; readonly result: Packed }
  | { readonly kind: "error"; readonly id: number; readonly error: ErrorFields };

export interface ChannelParts {
  readonly post: (message: ChannelMessage, transfer: ArrayBuffer[]) => void;
  /** Answers the other side's calls by name. */
  readonly serve: (method: string, args: readonly unknown[]) => Promise<unknown>;
  /** True if arrays in the results of calls get buffers of their own. */
  readonly copiesResults: boolean;
}

export class Channel {
  readonly #parts: ChannelParts;
  readonly #calls = new Map<number, PromiseWithResolvers<unknown>>();
  readonly #functions = new Map<number, RemoteFunction>();
  #lastId = 0;
  #endReason: Error | undefined;

  constructor(parts: ChannelParts) {
    this.#parts = parts;
  }

  /** Calls that wait for their answers. */
  get openCalls(): number {
    return this.#calls.size;
  }

  async call(callee: Callee, args: readonly unknown[]): Promise<unknown> {
    if (this.#endReason !== undefined) throw this.#endReason;
    const id = ++this.#lastId;
    const handles: number[] = [];
    try {
      const packed = pack(args, (argument) => {
        handles.push(++this.#lastId);
        this.#functions.set(this.#lastId, argument);
        return this.#lastId;
      });
      this.#parts.post({ kind: "call", id, callee, args: packed }, [packed.buffer]);
      const answer = Promise.withResolvers<unknown>();
      this.#calls.set(id, answer);
      return await answer.promise;
    } finally {
      this.#calls.delete(id);
      for (const handle of handles) this.#functions.delete(handle);
    }
  }

  receive(message: ChannelMessage): void {
    if (this.#endReason !== undefined) return;
    if (message.kind === "call") this.#answer(message).catch(reportError);
    else if (message.kind === "error") this.#calls.get(message.id)?.reject(errorOf(message.error));
    else this.#calls.get(message.id)?.resolve(this.#unpack(message.result, this.#parts.copiesResults)[0]);
  }

  /** Rejects open and later calls. */
  end(reason: Error): void {
    this.#endReason ??= reason;
    for (const { reject } of this.#calls.values()) reject(reason);
  }

  async #answer({ id, callee, args }: ChannelMessage & { kind: "call" }): Promise<void> {
    try {
      const result = pack([await this.#run(callee, this.#unpack(args, false))], refuseFunction);
      if (this.#endReason === undefined) this.#parts.post({ kind: "result", id, result }, [result.buffer]);
    } catch (error) {
      if (this.#endReason === undefined) this.#parts.post({ kind: "error", id, error: fieldsOf(error) }, []);
    }
  }

  #run(callee: Callee, args: readonly unknown[]): Promise<unknown> {
    if (typeof callee === "string") return this.#parts.serve(callee, args);
    const argument = this.#functions.get(callee);
    if (argument === undefined)
      throw new Error("a function was called after the call that passed it had ended");
    return argument(...args);
  }

  #unpack(packed: Packed, copies: boolean): unknown[] {
    const functionOf = (handle: number): RemoteFunction => {
      return (...args) => this.call(handle, args);
    };
    return unpack(packed, { copies, functionOf });
  }
}

function refuseFunction(): never {
  throw new Error("a result cannot have a function");
}

function fieldsOf(error: unknown): ErrorFields {
  if (error instanceof SegmentError) return { kind: "segment", segment: error.segment };
  const { name, message, stack = "" } = asError(error);
  if (!(error instanceof StoreError)) return { kind: "other", name, message, stack };
  return { kind: error instanceof DatabaseError ? "database" : "store", failure: error.failure, message };
}

function errorOf(fields: ErrorFields): Error {
  if (fields.kind === "segment") return new SegmentError(fields.segment);
  if (fields.kind === "other")
    return Object.assign(new Error(fields.message), { name: fields.name, stack: fields.stack });
  return new (fields.kind === "store" ? StoreError : DatabaseError)(fields.failure, fields.message);
}
