/**
 * The events of one run in the step store. They tell what its snapshots do not: a crash, and the durations of tools.
 *
 * @module
 */

import { firstText, type JsonObject } from "../../../core/json-values.ts";
import type { Caveat } from "../../caveat.ts";
import { noticeOf, type Source, type StoredMessage, storedMessage } from "../../message.ts";
import { timeNsOf } from "../values.ts";

const unsavedQuestion: Caveat = {
  kind: "missing",
  text: "a run failed before the step store saved its question: send the agent's traces to keep such questions",
  affectsSums: false,
};

export class RunEvents {
  readonly failures: StoredMessage[] = [];
  readonly caveats = new Set<Caveat>();
  /** In milliseconds, by the id of the call. */
  readonly toolDurations = new Map<string, number>();
  #hasAnswer = false;

  addEvent({ kind, error, timestamp, parent_run_id }: JsonObject, source: Source): void {
    this.#hasAnswer ||= kind === "model_request_completed";
    // The crash of a subagent is that of the tool which runs it.
    if (kind !== "run_failed" || parent_run_id) return;
    const notice = noticeOf(firstText(error) ?? "The run has failed.", true);
    this.failures.push(storedMessage({ ...notice, timeNs: timeNsOf(timestamp) }, source));
    if (!this.#hasAnswer) this.caveats.add(unsavedQuestion);
  }

  addEffect({ tool_call_id, started_at, ended_at }: JsonObject): void {
    const [startNs, endNs] = [timeNsOf(started_at), timeNsOf(ended_at)];
    if (typeof tool_call_id === "string" && startNs !== undefined && endNs !== undefined && endNs >= startNs)
      this.toolDurations.set(tool_call_id, Math.round(Number(endNs - startNs) / 1e6));
  }
}
