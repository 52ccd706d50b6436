/**
 * Finds the tool call that a span or a result belongs to. Not every instrumentation records the ids of calls, and
 * parallel spans of one tool differ only in their arguments. Both sides then get one id, by which `pairs.ts` pairs them.
 *
 * @module
 */

import type { Json } from "../../../../core/json-view.ts";
import type { ToolCall } from "../../../message.ts";

export interface Request {
  /** A part of a message. It takes the id that its span has, because the framework stores that one. */
  readonly call: ToolCall & { id: string };
  readonly keys: readonly string[];
  /** The indexes of the messages with the call and with its result. */
  readonly askedAt: number;
  resultAt?: number;
}

/** The model calls `transfer_to_billing`, and the span is named `handoff to Billing` or `Desk → Billing.handoff`. */
const handoffName = /^transfer_to_|^handoff\b|\.handoff$/;
const decoder = new TextDecoder();

/** From the most exact to the least. */
export function callKeysOf(id: string, name = "", given?: Json): string[] {
  // A span may have the name as the program spells it, and not as the model was told.
  const plain = name.toLowerCase().replaceAll(/[\s_-]/g, "");
  return [
    ...(id === "" ? [] : [`id ${id}`]),
    `arguments ${plain} ${decoder.decode(given)}`,
    handoffName.test(name) ? "handoff" : `name ${plain}`,
  ];
}

export class OpenCalls {
  readonly #byKey = new Map<string, Set<Request>>();

  /** The calls of one message replace earlier ones with the same key. */
  put(requests: readonly Request[]): void {
    for (const key of requests.flatMap(({ keys }) => keys)) this.#byKey.set(key, new Set());
    for (const request of requests) this.restore(request);
  }

  restore(request: Request): void {
    for (const key of request.keys) this.#byKey.get(key)?.add(request);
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
