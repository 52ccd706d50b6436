/**
 * A session of Google's ADK. Events that only change the state are bookkeeping.
 *
 * @module
 */

import { idOf } from "../../../adapters/names.ts";
import { asObject, firstText, isJsonObject, type JsonObject } from "../../../core/json-values.ts";
import { isWorthKeeping, type Part, type StoredMessage, storedMessage } from "../../message.ts";
import { StoredLabels } from "../../labels/stored-labels.ts";
import { abridged, type Abridger } from "../abridger.ts";
import type { FormatReader, History, Outcome, StoredValue } from "../format-reader.ts";
import type { FrameworkFormat, Sample } from "../format.ts";
import { marked } from "../history-order.ts";
import { bytesOf } from "../history/timeline.ts";
import { userIn } from "../message-of.ts";
import { parseJson } from "../values.ts";
import { memoriesOf } from "./copies.ts";
import { AgentTools } from "./agent-tools.ts";
import { eventMessage } from "./events.ts";
import { asInterim, WaitingCalls } from "./waiting-calls.ts";
import { adkEntry, memoryKey } from "./words.ts";
import { adkGuide } from "./sender-guide.ts";

class AdkReader implements FormatReader {
  readonly #messages: StoredMessage[] = [];
  /** The places in `#messages` that no rewind has undone, ascending. */
  readonly #live: number[] = [];
  /** The place of each invocation's first message. */
  readonly #invocations = new Map<string, number>();
  /** Payloads of more than 4 MiB, by sequence, until an entry points to them. */
  readonly #large = new Map<string, StoredValue>();
  readonly #waiting = new WaitingCalls();
  readonly #agentTools = new AgentTools();
  /** The place of the newest result of each call, by the call's id. */
  readonly #results = new Map<string, number>();
  /** The first agent that has spoken. */
  #mainAgent: string | undefined;
  #user: string | undefined;
  readonly #labels = new StoredLabels();
  readonly #abridger: Abridger | undefined;
  #abridgedBytes = 0;

  constructor(abridger?: Abridger) {
    this.#abridger = abridger;
  }

  get keptMessages(): number | undefined {
    return this.#abridger && this.#messages.length;
  }

  get keptBytes(): number | undefined {
    if (this.#abridger === undefined) return undefined;
    return [...this.#large.values()].reduce(
      (sum, { payload }) => sum + payload.length,
      this.#abridgedBytes + this.#labels.keptBytes,
    );
  }

  add(value: StoredValue): Outcome {
    const { key, metadata } = value;
    if (key === "large")
      this.#large.set(String(value.sequence), { ...value, payload: value.payload.slice() });
    const large = metadata["large"];
    const holder = large === undefined ? value : this.#large.get(large);
    this.#large.delete(large ?? "");
    if (key === "large" || (key === "snapshot" && "through" in metadata)) return "read";
    if (!isOfSession(value)) return "foreign";
    const json = holder && parseJson(holder.payload);
    if (key === "created") {
      this.#user = userIn(json);
      return "read";
    }
    const events: unknown[] = Array.isArray(json) ? json : [json];
    if (!events.every(isJsonObject)) return "unreadable";
    const alsoIn = holder && holder !== value ? [...(holder.alsoIn ?? []), holder.sequence] : value.alsoIn;
    for (const event of events) this.#addEvent(event, { ...value, alsoIn });
    return "read";
  }

  history(): History {
    const live = new Set(this.#live);
    return {
      messages: this.#messages.map((message, at) => marked(message, live.has(at) ? undefined : "removed")),
      users: [this.#user],
      caveats: this.#agentTools.caveats(),
    };
  }

  #addEvent(event: JsonObject, value: StoredValue): void {
    const actions = asObject(event["actions"]);
    const rewound =
      this.#invocations.get(firstText(actions["rewind_before_invocation_id"]) ?? "") ?? Infinity;
    while ((this.#live.at(-1) ?? -1) >= rewound) this.#live.pop();
    const invocation = firstText(event["invocation_id"]);
    if (invocation !== undefined && !this.#invocations.has(invocation))
      this.#invocations.set(invocation, this.#messages.length);

    if (event["partial"] === true) return;
    this.#agentTools.add(event);
    const told = this.#waiting.read(eventMessage(event), event);
    if (!isWorthKeeping(told)) return;
    if (told.role === "assistant") this.#mainAgent ??= told.agent;
    const agent = told.agent === (this.#mainAgent ?? told.agent) ? undefined : told.agent;
    this.#replaceResults(told.parts);
    const kept = abridged(told, this.#abridger);
    this.#abridgedBytes += bytesOf(kept);
    const labels = this.#labels.of(value, event["custom_metadata"]);
    const messageId = firstText(event["id"]);
    this.#live.push(this.#messages.push(storedMessage({ ...kept, agent, labels, messageId }, value)) - 1);
  }

  /** The application may report the progress of a call in several results. The last one is its outcome. */
  #replaceResults(parts: readonly Part[]): void {
    const next = this.#messages.length;
    /** The places of the earlier results, by the call's id. */
    const replaced = new Map<string, number>();
    for (const part of parts) {
      if (part.kind === "call") this.#results.delete(part.id);
      if (part.kind !== "result" || part.callId === "") continue;
      const at = this.#results.get(part.callId) ?? next;
      if (at < next) replaced.set(part.callId, at);
      this.#results.set(part.callId, next);
    }
    for (const at of new Set(replaced.values())) {
      const earlier = this.#messages[at] as StoredMessage;
      const revised = earlier.parts.map((part) =>
        part.kind === "result" && replaced.get(part.callId) === at ? asInterim(part) : part,
      );
      this.#messages[at] = { ...earlier, parts: revised };
    }
  }
}

export const adk: FrameworkFormat = {
  recognises: isOfSession,
  isShared: ({ key, metadata }) =>
    /^change:[\da-f]{32,64}$/.test(key) || (memoryKey.test(key) && "text" in metadata),
  Reader: AdkReader,
  wordsOf: adkEntry,
  idFolders: 3,
  hasParallelBranches: true,
  senderGuide: adkGuide,
  copiesOf: memoriesOf,
  userOf: (contextId) => idOf(/\/sessions\/([^/]+)\/[^/]+$/.exec(contextId)?.[1] ?? "") || undefined,
};

function isOfSession({ key, metadata }: Sample): boolean {
  return /^(?:events?|created)$/.test(key) && "follows" in metadata;
}
