/**
 * Finds the tool call that a span or a result belongs to. Not every instrumentation records the ids of calls, and a span may have
 * any name. Both sides then get one id, by which `pairs.ts` pairs them.
 *
 * @module
 */

import type { ToolCall, ToolResult } from "../../../message.ts";
import { valueKeyOf } from "../../values.ts";
import { plainNameOf, Values } from "../tool-likeness.ts";

export interface Request {
  /** A part of a message. It takes the id that its span has, because the framework stores that one. */
  call: ToolCall;
  readonly keys: CallKeys;
  readonly values: Values;
  /** The indexes of the messages with the call and with its result. */
  readonly askedAt: number;
  resultAt?: number;
  hasSpan?: true;
  /** Set once its model has gone on. */
  isPassed?: true;
}

export interface CallKeys {
  /** Missing if the sender has given none. */
  readonly id: string | undefined;
  readonly name: string;
  readonly arguments: string;
}

/** Each call has it, so it leads to those of the latest message that has any. */
const latestKey = "latest";
/** Bounds the comparisons for one key. */
const candidatesMax = 8;

export function callKeysOf({ id, name, arguments: given }: ToolCall): CallKeys {
  return { id: idKeyOf(id), name: nameKeyOf(name), arguments: `arguments ${valueKeyOf(given)}` };
}

/** `id` stands in for a missing one. */
export function requestOf(call: ToolCall, id: string, askedAt: number): Request {
  const [keys, values] = [callKeysOf(call), new Values(call.arguments)];
  return { call: { ...call, id: call.id || id }, keys, values, askedAt };
}

export class OpenCalls {
  readonly #byKey = new Map<string, Set<Request>>();

  /** The calls of one message replace earlier ones with the same key. */
  put(requests: readonly Request[]): void {
    for (const key of requests.flatMap(({ keys }) => listOf(keys))) this.#byKey.set(key, new Set());
    for (const request of requests) this.restore(request);
  }

  restore(request: Request): void {
    for (const key of listOf(request.keys)) this.#byKey.getOrInsert(key, new Set()).add(request);
  }

  /** Returns the calls that a span with these keys may have run. The id of a call that is taken already matches no other call. */
  candidatesFor(keys: CallKeys): Request[] {
    const byId = this.#byKey.get(keys.id ?? "");
    const sets = byId === undefined ? listOf(keys).map((key) => this.#byKey.get(key)) : [byId];
    return [...new Set(sets.flatMap((set) => set?.values().take(candidatesMax).toArray() ?? []))];
  }

  /** OpenLLMetry writes results that have neither the name nor the id of their call. */
  takeFor({ callId, name = "" }: ToolResult): Request | undefined {
    const open =
      this.#byKey.get(idKeyOf(callId) ?? "") ?? this.#byKey.get(name === "" ? latestKey : nameKeyOf(name));
    const request = open?.values().next().value;
    if (request !== undefined) this.remove(request);
    return request;
  }

  remove(request: Request): void {
    for (const key of listOf(request.keys)) this.#byKey.get(key)?.delete(request);
  }
}

function idKeyOf(id: string): string | undefined {
  return id === "" ? undefined : `id ${id}`;
}

function nameKeyOf(name: string): string {
  return `name ${plainNameOf(name)}`;
}

function listOf({ id, name, arguments: given }: CallKeys): string[] {
  return [...(id === undefined ? [] : [id]), given, name, latestKey];
}
