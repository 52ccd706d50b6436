/**
 * The thread and the turn that a line of Codex's transcripts belongs to. A fork or a subagent may begin with copies of its
 * parent's lines.
 *
 * @module
 */

import { asObject, firstText, type JsonObject } from "../../../core/json-values.ts";
import type { Message } from "../../message.ts";
import { globalId, threadOriginOf } from "../coding-agents.ts";
import { contentKeyOf } from "../history-order.ts";
import { copyOfData } from "../otel/plain-data.ts";

const contentKeyLength = 200;

export class Thread {
  agent: string | undefined;
  /** True for a thread that Codex starts by itself, such as the judge of approvals. */
  isSideCall: true | undefined;
  model: string | undefined;
  /** True while a subagent repeats lines of its parent, which the conversation has already. */
  isInherited = false;
  #own: JsonObject | undefined;
  /** The id of the oldest thread whose lines this one has. */
  #ancestor: string | undefined;
  #turn: string | undefined;

  add({ type, ordinal }: JsonObject, payload: JsonObject): void {
    if (type === "session_meta") this.#addSession(payload);
    if (type === "turn_context") this.model = firstText(payload["model"]);
    const startsTurn = payload["type"] === "task_started";
    if (startsTurn) this.#turn = globalId(payload["turn_id"]);
    if (this.agent === undefined) return;
    const { id, forked_from_id: parent, subagent_history_start_ordinal: start } = this.#own ?? {};
    if (typeof ordinal === "number" && typeof start === "number") this.isInherited = ordinal < start;
    // Ids begin with a time, so those of the parent's turns are below the thread's own.
    else if (startsTurn && typeof parent === "string")
      this.isInherited = (firstText(payload["turn_id"]) ?? "z") < (firstText(id) ?? "");
  }

  /** A copy gets a new time, and older versions give ids neither to items nor to turns. */
  originOf(message: Message, position: number): string | undefined {
    if (this.#turn !== undefined)
      return this.agent === undefined ? `${this.#turn} ` : threadOriginOf(this.#own?.["id"]);
    if (this.#ancestor === undefined) return undefined;
    return copyOfData(`${this.#ancestor} ${position} ${contentKeyOf(message).slice(0, contentKeyLength)}`);
  }

  #addSession(session: JsonObject): void {
    this.#ancestor = globalId(session["id"]);
    if (this.#own !== undefined) return;
    this.#own = session;
    const { subagent } = asObject(session["source"]);
    if (subagent === undefined && firstText(session["parent_thread_id"]) === undefined) return;
    const purpose = firstText(subagent, asObject(subagent)["other"]);
    this.agent = firstText(session["agent_role"], purpose, "subagent");
    if (purpose !== undefined && purpose !== "review") this.isSideCall = true;
  }
}
