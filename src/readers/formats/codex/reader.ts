/**
 * A transcript of Codex: items of OpenAI's Responses API, among events that repeat them for the screen.
 *
 * @module
 */

import { asList, asObject, firstText, isJsonObject, type JsonObject } from "../../../core/json-values.ts";
import type { Labels } from "../../../core/labels.ts";
import type { Caveat } from "../../caveat.ts";
import { type Message, noticeOf, type Part, type Source, type StoredMessage } from "../../message.ts";
import { StoredLabels } from "../../labels/stored-labels.ts";
import { abridged, type Abridger } from "../abridger.ts";
import { claude } from "../claude/reader.ts";
import { bookkeepingBytes, caveatsOf, compaction, textMessage } from "../coding-agents.ts";
import type { FormatReader, History, Outcome, StoredValue } from "../format-reader.ts";
import type { FrameworkFormat } from "../format.ts";
import { bytesOf } from "../history/timeline.ts";
import { callFactsOf } from "../response/response.ts";
import { parseJson, timeNsOf } from "../values.ts";
import { interruptedTurn } from "../response/failure-texts.ts";
import { isEncrypted, messagesOf } from "./messages.ts";
import { Patches } from "./patches.ts";
import { Thread } from "./thread.ts";
import { ToolRuns } from "./tool-runs.ts";
import { codexEntry, codexKey } from "./words.ts";

const encryptedMessages: Caveat = {
  kind: "encrypted",
  text: "OpenAI has encrypted messages between the agents: read their calls and answers instead",
  affectsSums: false,
};

class CodexReader implements FormatReader {
  keptBytes = 0;
  readonly #messages: StoredMessage[] = [];
  readonly #caveats = new Set<Caveat>();
  readonly #thread = new Thread();
  readonly #patches = new Patches();
  readonly #tools = new ToolRuns();
  /** The positions of the messages that no rewind has undone. */
  readonly #live: number[] = [];
  /** The positions of the model's messages since the last count of tokens. */
  #uncounted: number[] = [];
  #totalTokens: unknown;
  #provider: unknown;
  /** Newer versions log the usage of each response, which the events then repeat. */
  #hasUsageRecords = false;
  /** Codex copies the reviewer's report into the model's role. */
  #awaitsReport = false;
  #turnFailure: string | undefined;
  /** The first part of the last message, unabridged. */
  #lastPart: Part | undefined;
  #title: string | undefined;
  #sessionLabels: Labels | undefined;
  readonly #labels = new StoredLabels();
  readonly #abridger: Abridger | undefined;

  constructor(abridger?: Abridger) {
    this.#abridger = abridger;
  }

  add(value: StoredValue): Outcome {
    if (!codexKey.test(value.key)) return "foreign";
    const line = parseJson(value.payload);
    if (!isJsonObject(line)) return "unreadable";
    const payload = asObject(line["payload"]);
    this.#thread.add(line, payload);
    this.#patches.add(line, payload);
    // A fork repeats the beginning of its origin after its own.
    if (line["type"] === "session_meta")
      this.#sessionLabels ??= this.#labels.of(value, { release: payload["cli_version"] });
    const messages = this.#read(line, payload, value);
    const isWhole = this.#abridger === undefined && messages.length > 0;
    this.keptBytes += isWhole ? value.payload.length : bookkeepingBytes;
    if (this.#thread.isInherited) return "read";
    for (const message of messages) this.#push(message, value, message.timeNs ?? timeNsOf(line["timestamp"]));
    return "read";
  }

  history(): History {
    const messages = [...this.#messages];
    return {
      messages,
      title: this.#title,
      changedFiles: this.#patches.files.paths,
      project: this.#patches.files.project,
      caveats: [...caveatsOf(messages), ...this.#caveats],
    };
  }

  #read({ type, timestamp }: JsonObject, payload: JsonObject, source: Source): Message[] {
    switch (type) {
      case "response_item":
        return this.#readItem(payload, timeNsOf(timestamp));
      case "event_msg":
        return this.#readEvent(payload);
      case "compacted":
        return this.#readCompaction(payload, source);
      case "token_usage_record":
        this.#hasUsageRecords = true;
        return this.#count(payload["usage"], firstText(payload["response_id"]));
      case "session_meta":
        this.#provider ??= payload["model_provider"];
        return isJsonObject(payload["history_base"]) && this.#thread.agent === undefined
          ? [
              noticeOf(
                `The earlier turns are in the thread ${firstText(payload["history_base"]["thread_id"]) ?? "of its origin"}.`,
              ),
            ]
          : [];
      default:
        return [];
    }
  }

  #readItem(item: JsonObject, timeNs: bigint | undefined): Message[] {
    const { type, role, content, author, recipient } = item;
    if (asList(content).some(isEncrypted)) this.#caveats.add(encryptedMessages);
    const isReport = this.#awaitsReport && role === "assistant";
    if (isReport) this.#awaitsReport = false;
    // The name of an agent is a path below that of its parent.
    const isTask =
      type === "agent_message" && firstText(recipient)?.startsWith(`${firstText(author)}/`) === true;
    return messagesOf(item).map((message) => ({
      ...this.#tools.completed(message, item, timeNs),
      ...(isReport && { hasNoCall: true }),
      ...(isTask && { role: "task" }),
      messageId: firstText(item["id"]),
      timeNs,
    }));
  }

  #readEvent(event: JsonObject): Message[] {
    this.#tools.addEvent(event);
    const fields = event["type"] === "item_completed" ? asObject(event["item"]) : event;
    switch (fields["type"]) {
      case "token_count":
        return this.#readCount(asObject(fields["info"]));
      case "error":
        return this.#readFailure(fields);
      case "task_complete":
        if (!(fields["last_agent_message"] ?? fields["error"] ?? this.#turnFailure)) this.#endSilently();
        return this.#readFailure(asObject(fields["error"]));
      case "turn_aborted":
        return [noticeOf(interruptedTurn)];
      case "entered_review_mode":
      case "EnteredReviewMode":
        return [textMessage("user", fields["user_facing_hint"])];
      case "exited_review_mode":
      case "ExitedReviewMode":
        this.#awaitsReport = true;
        break;
      case "task_started":
      case "user_message":
        this.#beginTurn();
        break;
      case "thread_rolled_back":
        this.#rewind(fields["num_turns"]);
        break;
      case "thread_name_updated":
        this.#title = firstText(fields["thread_name"]);
        break;
    }
    return [];
  }

  #beginTurn(): void {
    this.#uncounted = [];
    this.#hasUsageRecords = false;
    this.#awaitsReport = false;
    this.#turnFailure = undefined;
  }

  /** Codex logs no reasons, but a turn that is complete without a message has ended normally. */
  #endSilently(): void {
    const last = this.#messages.at(-1);
    if (last?.role === "assistant" && last.parts.every(({ kind }) => kind === "reasoning"))
      this.#amend(this.#messages.length - 1, { finish: "stop" });
  }

  /** The end of a turn may repeat its error. */
  #readFailure({ message }: JsonObject): Message[] {
    const text = firstText(message);
    if (text === undefined || text === this.#turnFailure) return [];
    this.#turnFailure = text;
    return [noticeOf(text, true)];
  }

  /** Codex logs the summary as an answer first, unless OpenAI has written it. */
  #readCompaction({ message, replacement_history: history }: JsonObject, { sequence }: Source): Message[] {
    const summary = firstText(message);
    if (summary === undefined)
      return [
        asList(history).some(isEncrypted)
          ? noticeOf("The history was compacted. OpenAI has encrypted the summary.")
          : compaction,
      ];
    const { role, alsoIn = [] } = this.#messages.at(-1) ?? {};
    const part = this.#lastPart;
    const isLogged = role === "assistant" && part?.kind === "text" && summary.endsWith(`\n${part.text}`);
    if (!isLogged) return [textMessage("summary", summary), compaction];
    this.#amend(this.#messages.length - 1, { role: "summary", alsoIn: [...alsoIn, sequence] });
    return [compaction];
  }

  /** Codex repeats a count whenever the rate limits change, and a fork may begin with its parent's last one. */
  #readCount({ total_token_usage: total, last_token_usage: last }: JsonObject): Message[] {
    const [before, now] = [this.#totalTokens, asObject(total)["total_tokens"]];
    this.#totalTokens = now ?? before;
    const isOfParent =
      before === undefined && this.#uncounted.length === 0 && now !== asObject(last)["total_tokens"];
    return this.#hasUsageRecords || now === before || isOfParent ? [] : this.#count(last, undefined);
  }

  /** Returns a message for the tokens if the answer has none. */
  #count(usage: unknown, responseId: string | undefined): Message[] {
    const { tokens } = callFactsOf({ usage }, { name: this.#provider });
    if (tokens === undefined) return [];
    const last = this.#uncounted.pop();
    if (last === undefined) return [{ role: "assistant", parts: [], tokens, responseId }];
    this.#amend(last, { tokens, responseId });
    if (responseId !== undefined)
      for (const position of this.#uncounted) this.#amend(position, { responseId });
    this.#uncounted = [];
    return [];
  }

  #rewind(turns: unknown): void {
    for (let left = typeof turns === "number" ? turns : 0; left > 0;) {
      const position = this.#live.pop();
      if (position === undefined) return;
      this.#amend(position, { dropped: "branch" });
      if (this.#messages[position]?.role === "user") left -= 1;
    }
  }

  #push(message: Message, { sequence, alsoIn, timeNs: storedAtNs }: Source, timeNs = storedAtNs): void {
    if (message.parts.length === 0 && message.tokens === undefined) return;
    const position = this.#messages.length;
    const { agent, isSideCall } = this.#thread;
    const isOfModel = message.role === "assistant" && message.hasNoCall !== true;
    const model = isOfModel ? this.#thread.model : undefined;
    const originId = this.#thread.originOf(message, position);
    if (isOfModel && message.tokens === undefined) this.#uncounted.push(position);
    this.#live.push(position);
    this.#lastPart = message.parts[0];
    const kept = abridged(message, this.#abridger);
    if (this.#abridger !== undefined) this.keptBytes += bytesOf(kept);
    const labels = this.#sessionLabels;
    this.#messages.push({ ...kept, labels, agent, isSideCall, model, originId, sequence, alsoIn, timeNs });
  }

  #amend(position: number, changes: Partial<StoredMessage>): void {
    const message = this.#messages[position];
    if (message !== undefined) this.#messages[position] = { ...message, ...changes };
  }
}

export const codex: FrameworkFormat = {
  ...claude,
  recognises: ({ key }) => codexKey.test(key),
  Reader: CodexReader,
  datesAnswers: true,
  wordsOf: codexEntry,
  splitsAnswers: true,
  idFolders: 1,
  askingTools: ["request_user_input"],
};
