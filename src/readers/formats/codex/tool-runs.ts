/**
 * The status and the duration of Codex's tool calls. Events tell them, if the transcript keeps these.
 *
 * @module
 */

import { asObject, type JsonObject } from "../../../core/json-values.ts";
import type { Message } from "../../message.ts";
import { millisecondsBetween, type ToolStatus, withStatus } from "../coding-agents.ts";
import { statusOfOutput } from "./messages.ts";

/** All maps are by the id of the call. */
export class ToolRuns {
  readonly #starts = new Map<unknown, bigint | undefined>();
  readonly #statuses = new Map<unknown, ToolStatus>();
  readonly #durations = new Map<unknown, number>();

  addEvent(event: JsonObject): void {
    const { call_id, id = call_id, status, success, result, duration } = asObject(event["item"] ?? event);
    if (id === undefined) return;
    const { Ok: answer, Err: error } = asObject(result);
    const hasFailed =
      status === "failed" || success === false || error !== undefined || asObject(answer)["isError"] === true;
    if (status === "declined") this.#statuses.set(id, "rejected");
    else if (hasFailed) this.#statuses.set(id, "error");
    const { secs, nanos } = asObject(duration);
    if (typeof secs === "number" && typeof nanos === "number")
      this.#durations.set(id, secs * 1000 + nanos / 1e6);
  }

  /** Notes the start of a call. Returns a result with its status and duration, and any other message as it is. */
  completed(message: Message, { call_id: id, output }: JsonObject, timeNs: bigint | undefined): Message {
    if (message.role !== "tool") {
      if (id !== undefined) this.#starts.set(id, timeNs);
      return message;
    }
    const told = statusOfOutput(output);
    const status = told === "rejected" ? told : (this.#statuses.get(id) ?? told);
    const durationMs = this.#durations.get(id) ?? millisecondsBetween(this.#starts.get(id), timeNs);
    for (const map of [this.#starts, this.#statuses, this.#durations]) map.delete(id);
    const parts = message.parts.map((part) => withStatus(part, status));
    return { role: "tool", parts, durationMs: status === "rejected" ? undefined : durationMs };
  }
}
