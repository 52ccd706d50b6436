/**
 * A transcript of Gemini CLI. A message is written again whenever it gains tokens, calls or their results.
 *
 * @module
 */

import { asObject, firstText, isJsonObject, type JsonObject } from "../../../core/json-values.ts";
import { ChangedFiles } from "../../files/changed-files.ts";
import { type Part, type Source, type StoredMessage, storedMessage } from "../../message.ts";
import { abridged, type Abridger } from "../abridger.ts";
import { claude } from "../claude/reader.ts";
import { bookkeepingBytes, caveatsOf, compaction, globalId } from "../coding-agents.ts";
import type { FormatReader, History, Outcome, StoredValue } from "../format-reader.ts";
import type { FrameworkFormat } from "../format.ts";
import { contentKeyOf, marked } from "../history-order.ts";
import { bytesOfAll } from "../history/timeline.ts";
import { parseJson, timeNsOf } from "../values.ts";
import { objectsIn } from "../words.ts";
import { editedPathsOf } from "./edits.ts";
import { isAcknowledgement, isSynthetic, messagesOf, reportedFinishOf } from "./messages.ts";
import { projectIn } from "./project.ts";
import { geminiEntry, geminiKey } from "./words.ts";

class GeminiReader implements FormatReader {
  /** By id. */
  readonly #messages = new Map<unknown, StoredMessage[]>();
  /** The ids that no rewind has undone, in their order. */
  readonly #live: unknown[] = [];
  readonly #removed = new Set<unknown>();
  /** The new ids since the last `$set`, `$patch` or answer. They are copies if they replace others. */
  #latest: unknown[] = [];
  /** From a compaction to the next answer: the ids that may be copies. */
  #kept: unknown[] | undefined;
  readonly #subagents = new Set<string>();
  readonly #files = new ChangedFiles();
  #hasAnswer = false;
  #agent: string | undefined;
  #title: string | undefined;
  #project: string | undefined;
  readonly #abridger: Abridger | undefined;
  #abridgedBytes = 0;

  constructor(abridger?: Abridger) {
    this.#abridger = abridger;
  }

  get keptBytes(): number | undefined {
    return this.#abridger && this.#abridgedBytes;
  }

  add(value: StoredValue): Outcome {
    if (!geminiKey.test(value.key)) return "foreign";
    const line = parseJson(value.payload);
    if (!isJsonObject(line)) return "unreadable";
    const { kind, $set, $patch, $rewindTo } = line;
    if (kind === "subagent") this.#agent = kind;
    const { summary, messages } = asObject($set ?? line);
    // A subagent's summary is its result.
    if (this.#agent === undefined) this.#title = firstText(summary, this.#title);
    while (this.#messages.has($rewindTo) && !this.#removed.has($rewindTo))
      this.#removed.add(this.#live.pop());
    // Older versions store the compacted history in one line.
    const history = objectsIn(messages);
    const isCompacted = history.some(isAcknowledgement);
    if (isCompacted)
      for (const record of history) if (!this.#messages.has(record["id"])) this.#addRecord(record, value);
    if (isCompacted || "removeIds" in asObject($patch)) {
      this.#markCopies(this.#latest);
      this.#kept = undefined;
    }
    if ($set !== undefined || $patch !== undefined) this.#latest = [];
    this.#addRecord(line, value);
    return "read";
  }

  history(): History {
    const messages = [...this.#messages].flatMap(([id, own]) =>
      own.map((message) => marked(message, this.#removed.has(id) ? "removed" : undefined)),
    );
    return {
      messages,
      subagents: [...this.#subagents],
      title: this.#title,
      changedFiles: this.#files.paths,
      project: this.#project,
      caveats: caveatsOf(messages),
    };
  }

  #addRecord(record: JsonObject, source: Source): void {
    const { id, type, timestamp } = record;
    if (typeof id !== "string") return;
    for (const { agentId } of objectsIn(record["toolCalls"]))
      if (typeof agentId === "string") this.#subagents.add(agentId);
    this.#project ??= projectIn(record);
    for (const path of editedPathsOf(record)) this.#files.add(path);
    const before = this.#messages.get(id);
    const facts = {
      agent: this.#agent,
      timeNs: timeNsOf(timestamp),
      originId: globalId(id),
      messageId: firstText(id),
    };
    const followsSummary = isAcknowledgement(record);
    const said = followsSummary ? [compaction] : messagesOf(record);
    const messages = said.map((message) =>
      storedMessage({ ...facts, ...abridged(message, this.#abridger) }, source),
    );
    this.#abridgedBytes += bookkeepingBytes + bytesOfAll(messages);
    this.#messages.set(id, withEarlier(messages, before ?? []));
    if (before !== undefined) return;
    this.#addFinish(record, messages);
    this.#live.push(id);
    this.#latest.push(id);
    this.#kept?.push(id);
    if (followsSummary) this.#markSummary(this.#live.at(-2), source);
    else if (isSynthetic(record)) this.#markCopies(this.#kept?.splice(0) ?? []);
    else if (type === "gemini") {
      this.#hasAnswer = true;
      this.#latest = [];
      this.#kept = undefined;
    }
  }

  /** The notice follows the answer, or the question if the answer had nothing to store. */
  #addFinish(record: JsonObject, notices: readonly StoredMessage[]): void {
    const [finish, [notice]] = [reportedFinishOf(record), notices];
    if (finish === undefined || notice === undefined) return;
    const lastId = this.#live.at(-1);
    const [last, ...results] = this.#messages.get(lastId) ?? [];
    if (last?.role === "assistant" && results.length === 0) this.#messages.set(lastId, [{ ...last, finish }]);
    else this.#messages.set(record["id"], [{ ...notice, role: "assistant", parts: [], finish }, ...notices]);
  }

  #markSummary(id: unknown, { sequence }: Source): void {
    this.#latest = [];
    this.#kept = [];
    const [message] = this.#messages.get(id) ?? [];
    if (message?.role === "user")
      this.#messages.set(id, [
        { ...message, role: "summary", alsoIn: [...(message.alsoIn ?? []), sequence] },
      ]);
  }

  /** A fork of a compacted conversation lacks the originals, so there the copies are shown. */
  #markCopies(ids: readonly unknown[]): void {
    for (const id of ids) {
      const shown = this.#hasAnswer ? [] : (this.#messages.get(id) ?? []);
      this.#messages.set(
        id,
        shown.map((message) => ({ ...message, role: "prompt" })),
      );
    }
  }
}

export const gemini: FrameworkFormat = {
  ...claude,
  recognises: ({ key }) => geminiKey.test(key),
  Reader: GeminiReader,
  datesAnswers: true,
  wordsOf: geminiEntry,
  idFolders: 1,
  askingTools: ["ask_user", "exit_plan_mode"],
};

/** Gemini CLI stores a message again whenever it grows. Only a part that is gone was rewritten. */
function withEarlier(messages: StoredMessage[], before: readonly StoredMessage[]): StoredMessage[] {
  const [first, ...others] = messages;
  if (first === undefined || before.length === 0) return messages;
  const parts = messages.flatMap((message) => message.parts);
  const keyOf = (part: Part): string => contentKeyOf({ role: "", parts: [part] });
  const keys = new Set(parts.map(keyOf));
  const text = parts.map((part) => (part.kind === "text" ? part.text : "")).join("");
  const isKept = (part: Part): boolean =>
    keys.has(keyOf(part)) || (part.kind === "text" && text.startsWith(part.text));
  const earlier = [...(before[0]?.earlier ?? []), ...before.filter((old) => !old.parts.every(isKept))];
  return earlier.length === 0 ? messages : [{ ...first, earlier }, ...others];
}
