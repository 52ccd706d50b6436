/**
 * Finds the tool call that a span or a result belongs to. Not every instrumentation records the ids of calls.
 *
 * @module
 */

import type { Json } from "../../../core/json-view.ts";
import type { ToolCall } from "../../message.ts";

export interface Request {
  /** A part of a message. It takes the id that its span has, because the framework stores that one. */
  readonly call: ToolCall & { id: string };
  readonly keys: readonly string[];
  /** The index of the message with its result. */
  resultAt?: number;
}

const decoder = new TextDecoder();

/** From the most exact to the least. */
export function callKeysOf(id: string, name = "", given?: Json): string[] {
  return [...(id === "" ? [] : [`id ${id}`]), `arguments ${name} ${decoder.decode(given)}`, `name ${name}`];
}

export class OpenCalls {
  readonly #byKey = new Map<string, Set<Request>>();

  /** The calls of one message replace earlier ones with the same key. */
  put(requests: readonly Request[]): void {
    for (const key of requests.flatMap(({ keys }) => keys)) this.#byKey.set(key, new Set());
    for (const request of requests) for (const key of request.keys) this.#byKey.get(key)?.add(request);
  }

  /** The id of a call that is taken already matches no other call. */
  take(keys: readonly string[]): Request | undefined {
    const sets = keys.map((key) => this.#byKey.get(key));
    const isKnownId = keys[0]?.startsWith("id ") === true && sets[0] !== undefined;
    const request = (isKnownId ? sets[0] : sets.find((set) => set?.size))?.values().next().value;
    if (request !== undefined) this.remove(request);
    return request;
  }

  remove(request: Request): void {
    for (const key of request.keys) this.#byKey.get(key)?.delete(request);
  }
}
