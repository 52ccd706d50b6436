/**
 * Finds the tool call that a span or a result belongs to. Not every instrumentation records the ids of calls.
 *
 * @module
 */

import type { Json } from "../../../core/json-view.ts";
import type { ToolCall } from "../../message.ts";

export interface Request {
  readonly call: ToolCall;
  /** False if the id of `call` is made up. */
  readonly hasId: boolean;
  /** The index of the message with its result. */
  resultAt?: number;
}

const decoder = new TextDecoder();

export class OpenCalls {
  readonly #byKey = new Map<string, Set<Request>>();

  /** The calls of one message replace earlier ones with the same id or name. */
  put(requests: readonly Request[]): void {
    const keyed = requests.flatMap((request) => keysOf(request.call).map((key) => ({ key, request })));
    for (const [key, same] of Map.groupBy(keyed, (item) => item.key))
      this.#byKey.set(key, new Set(same.map(({ request }) => request)));
  }

  take(id: string, name = "", given?: Json): Request | undefined {
    const request = keysOf({ id, name, arguments: given })
      .map((key) => this.#byKey.get(key)?.values().next().value)
      .find((found) => found !== undefined && (id === "" || !found.hasId || found.call.id === id));
    if (request !== undefined) this.remove(request);
    return request;
  }

  remove(request: Request): void {
    for (const key of keysOf(request.call)) this.#byKey.get(key)?.delete(request);
  }
}

/** From the most exact to the least. */
function keysOf(call: { id: string; name: string; arguments: Json | undefined }): string[] {
  return [`id ${call.id}`, `arguments ${call.name} ${decoder.decode(call.arguments)}`, `name ${call.name}`];
}
