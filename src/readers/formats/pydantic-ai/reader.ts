/**
 * A context of Pydantic AI: a conversation, the history of its snapshots, or a run. The first two have messages that name their
 * parent, and entries that name the last one.
 *
 * @module
 */

import { asObject, firstText, isJsonObject, type JsonObject } from "../../../core/json-values.ts";
import { joinedLabels } from "../../../core/label-list.ts";
import type { Labels } from "../../../core/labels.ts";
import type { Caveat } from "../../caveat.ts";
import { type Message, type StoredMessage, storedMessage } from "../../message.ts";
import { StoredLabels } from "../../labels/stored-labels.ts";
import { abridged, type Abridger } from "../abridger.ts";
import { approvalAnswer, approvalRequest } from "../approvals.ts";
import { EntryUsers } from "../entry-users.ts";
import type { FormatReader, History, HistoryOptions, Outcome, StoredValue } from "../format-reader.ts";
import type { FrameworkFormat } from "../format.ts";
import { overheadBytes } from "../history/timeline.ts";
import { userIn } from "../message-of.ts";
import { caveatsOfUnknownItems } from "../unknown-items.ts";
import { parseJson, timeNsOf } from "../values.ts";
import { objectsIn } from "../words.ts";
import { runRecordsOf } from "./copies.ts";
import { idOfMessage, type Link, MessageTree } from "./message-tree.ts";
import { messagesOf } from "./messages.ts";
import { RunEvents } from "./run-events.ts";
import { pydanticAiGuide } from "./sender-guide.ts";
import { pydanticAiEntry } from "./words.ts";

interface Run {
  /** Set if another run has called it. */
  readonly agent: string | undefined;
  readonly startNs: bigint | undefined;
  readonly labels: Labels | undefined;
  /** The last link of its newest snapshot. */
  head?: Link | undefined;
}

const ownKey = /^(?:(message|effect):|(record|head|run|event)$)/;
const toolContentDelayNs = 50_000_000n;
const decoder = new TextDecoder();
const unsavedRun: Caveat = {
  kind: "missing",
  text: "the step store has no snapshot of the newest run, which is under way or waits: read the conversation again after it",
  affectsSums: true,
};

class PydanticAiReader implements FormatReader {
  readonly #tree = new MessageTree();
  readonly #events = new RunEvents();
  /** By the name in the metadata, which is a hash for a long id. */
  readonly #runs = new Map<string | undefined, Run>();
  /** The ids of the calls that wait for approval. */
  readonly #waiting = new Set<string>();
  readonly #users = new EntryUsers();
  /** The entries of the messages that no record of the conversation has saved yet. */
  #unsaved: bigint[] = [];
  /** By the entry of a message, the labels of the record that has saved it. */
  readonly #savedLabels = new Map<bigint, Labels>();
  #head: Link | undefined;
  #newestRun: Run | undefined;
  /** Snapshots of independent runs share a context, and do not replace each other. */
  #hasSnapshots = false;
  /** The application decides whether a scope is a person, a team or a channel. */
  #scope: string | undefined;
  #title: string | undefined;
  /** Of the entries that are no messages. */
  #otherBytes = 0;
  readonly #labels = new StoredLabels();
  readonly #abridger: Abridger | undefined;

  constructor(abridger?: Abridger) {
    this.#abridger = abridger;
  }

  get keptBytes(): number {
    return this.#tree.keptBytes + this.#otherBytes + this.#labels.keptBytes;
  }

  add(value: StoredValue): Outcome {
    const [, prefix, kind = prefix] = ownKey.exec(value.key) ?? [];
    if (kind === undefined) return "foreign";
    const json = parseJson(value.payload);
    const fields = asObject(json);
    if ((kind === "event" || kind === "effect") && !("run_id" in fields)) return "foreign";
    if (json === undefined || (kind === "message" && !isJsonObject(fields["message"]))) return "unreadable";
    this.#hasSnapshots ||= "run" in value.metadata;
    if (fields["metadata"]) this.#users.add(userIn(fields["metadata"]), value);
    const isWhole = this.#abridger === undefined || Boolean(fields["error"]);
    if (kind !== "message") this.#otherBytes += isWhole ? value.payload.length : overheadBytes;

    if (kind === "message") this.#addMessage(asObject(fields["message"]), firstText(fields["parent"]), value);
    else if (kind === "record") this.#addRecord(fields, value);
    else if (kind === "head") this.#endVersion(firstText(fields["message"]), value);
    else if (kind === "run") this.#addRun(fields, value);
    else if (kind === "event") this.#events.addEvent(fields, value);
    else this.#events.addEffect(fields);
    return "read";
  }

  history({ isExtract = false }: HistoryOptions = {}): History {
    const lacksBeginning = this.#head?.lacksBeginning ?? false;
    const stored = this.#tree.messages(
      this.#head,
      this.#hasSnapshots || lacksBeginning ? undefined : "removed",
    );
    const lacksRun =
      !isExtract && this.#hasSnapshots && this.#newestRun !== undefined && this.#newestRun.head === undefined;
    const { failures, caveats, toolDurations } = this.#events;
    return {
      messages: [...inOrderOfTime(stored).map((message) => this.#withSavedLabels(message)), ...failures],
      users: this.#users,
      entryUsers: this.#users,
      owner: this.#scope,
      title: this.#title,
      lacksBeginning,
      caveats: [...caveats, ...(lacksRun ? [unsavedRun] : []), ...caveatsOfUnknownItems(stored)],
      toolDurations,
    };
  }

  #withSavedLabels(message: StoredMessage): StoredMessage {
    const saved = this.#savedLabels.get((message.earlier?.[0] ?? message).sequence);
    return saved === undefined ? message : { ...message, labels: joinedLabels([message.labels, saved]) };
  }

  #addRun({ parent_run_id, agent_name, started_at, metadata }: JsonObject, value: StoredValue): void {
    const agent = parent_run_id ? (firstText(agent_name) ?? "subagent") : undefined;
    const run = { agent, startNs: timeNsOf(started_at), labels: this.#labels.of(value, metadata) };
    this.#runs.set(value.metadata["run"], run);
    if (agent === undefined) this.#newestRun = run;
  }

  #addRecord(record: JsonObject, value: StoredValue): void {
    const { head_id, scope, title, updated_at, deferred_tool_requests } = record;
    this.#scope ??= firstText(scope);
    this.#title = firstText(title);
    const labels = this.#labels.of(value, record["metadata"]);
    if (labels !== undefined) for (const sequence of this.#unsaved) this.#savedLabels.set(sequence, labels);
    this.#unsaved = [];
    this.#endVersion(firstText(head_id), value);
    for (const { tool_call_id: id, tool_name } of objectsIn(asObject(deferred_tool_requests)["approvals"])) {
      if (this.#head === undefined || typeof id !== "string" || this.#waiting.has(id)) continue;
      this.#waiting.add(id);
      const notice = {
        role: "system",
        parts: [approvalRequest(id, firstText(tool_name), id)],
        timeNs: timeNsOf(updated_at),
      };
      this.#tree.addNotice(this.#head, storedMessage(notice, value));
    }
  }

  #endVersion(headId: string | undefined, value: StoredValue): void {
    this.#tree.settle();
    this.#moveHead(this.#tree.get(headId), this.#runOf(value));
  }

  #addMessage(fields: JsonObject, parentId: string | undefined, value: StoredValue): void {
    const id = value.key.slice("message:".length);
    const [run, parent, runId] = [this.#runOf(value), this.#tree.get(parentId), firstText(fields["run_id"])];
    const agent = run?.agent;
    const { sequence, alsoIn, timeNs } = value;
    if (run === undefined) this.#unsaved.push(sequence);
    const labels = this.#labels.of(value, fields["metadata"], run?.labels);
    const told = messagesOf(fields);
    const messages = told.length > 1 && continuesRun(parent, runId, run) ? withToolContents(told) : told;
    const stored = (message: Message, originId?: string): StoredMessage => ({
      ...abridged(message, this.#abridger),
      sequence,
      alsoIn,
      timeNs: message.timeNs ?? timeNs,
      agent,
      labels,
      originId,
    });
    // The first snapshot of a result does not name its run yet.
    const said = messages.map((message, at) => {
      const messageId = idOfMessage(message);
      const origin = (message.role === "tool" ? parent?.runId : runId) ?? id;
      return {
        id: messageId,
        message: stored(message, `${origin} ${messageId ?? `${message.timeNs} ${at}`}`),
      };
    });
    const text = firstText(fields["instructions"]);
    const instructions =
      text === undefined
        ? undefined
        : {
            agent,
            key: this.#abridger?.digest(text) ?? text,
            message: () =>
              stored({ role: "system", parts: [{ kind: "text", text }], timeNs: messages[0]?.timeNs }),
          };
    const link = this.#tree.add({
      id,
      parentId,
      runId,
      previous: run?.head ?? (agent === undefined ? this.#head : undefined),
      instructions,
      notices: messages.flatMap((message) => this.#decisionsIn(message)).map((notice) => stored(notice)),
      messages: said,
    });
    this.#moveHead(link, run);
  }

  /** The store has no entry for a person's decision, but the result tells it. */
  #decisionsIn({ parts: [part], timeNs }: Message): Message[] {
    if (part?.kind !== "result" || !this.#waiting.delete(part.callId)) return [];
    // A failure may also be the framework's repair of a call that nobody decided on.
    if (part.isError) return [];
    return [{ role: "system", parts: [approvalAnswer(part.callId, part.isRejected !== true)], timeNs }];
  }

  #moveHead(link: Link | undefined, run: Run | undefined): void {
    if (run !== undefined) run.head = link;
    if (run?.agent === undefined) this.#head = link;
  }

  #runOf({ metadata: { run } }: StoredValue): Run | undefined {
    return run === undefined ? undefined : this.#runs.get(run);
  }
}

/** The conversation store and the step store share their prefix, and the ids of conversations. */
export const pydanticAi: FrameworkFormat = {
  recognises: ({ key, payload }) =>
    /^message:[\da-f-]{36,64}$/.test(key) && decoder.decode(payload.subarray(0, 9)) === '{"parent"',
  Reader: PydanticAiReader,
  wordsOf: pydanticAiEntry,
  senderGuide: pydanticAiGuide,
  copiesOf: runRecordsOf,
  layout: {
    ownerOf(contextId, { key, payload }) {
      const [prefix, folder, name] = segmentsOf(contextId);
      if (folder === "histories") return { prefix: `${prefix}conversations/${name}` };
      const isOfRun = folder === "runs" && /^(?:run|event|snapshot)$/.test(key);
      const id = isOfRun ? firstText(asObject(parseJson(payload))["conversation_id"]) : undefined;
      return id === undefined ? undefined : { prefix: `${prefix}histories/`, id };
    },
    candidatesOf(contextId) {
      const [prefix, folder, name] = segmentsOf(contextId);
      return folder === "conversations" ? [{ contextId: `${prefix}histories/${name}`, role: "history" }] : [];
    },
    pointerIn(contextId, { metadata: { run = "" } }) {
      const [prefix, folder] = segmentsOf(contextId);
      const isPointer = folder === "histories" && /^[\w.%~-]{1,256}$/.test(run);
      return isPointer ? { contextId: `${prefix}runs/${run}`, role: "run" } : undefined;
    },
  },
};

function segmentsOf(contextId: string): [prefix: string, folder: string, name: string] {
  const [, prefix = "", folder = "", name = ""] =
    /^(.*)(conversations|histories|runs)\/([^/]+)$/s.exec(contextId) ?? [];
  return [prefix, folder, name];
}

/** Tells if a message belongs to the run of its parent, so that it cannot have that run's question. */
function continuesRun(parent: Link | undefined, runId: string | undefined, run: Run | undefined): boolean {
  if (runId !== undefined) return runId === parent?.runId;
  return (parent?.occurrences[0]?.message.timeNs ?? 0n) >= (run?.startNs ?? Infinity);
}

/** A tool can send the model further content, which is stored as a user's prompt that is made together with the result. */
function withToolContents(messages: readonly Message[]): Message[] {
  const times = messages
    .flatMap(({ role, timeNs }) => (role === "tool" ? (timeNs ?? []) : []))
    .toSorted((a, b) => Number(a - b));
  const followsResult = (timeNs: bigint): boolean =>
    timeNs >= (times[0] ?? Infinity) && timeNs - (times.at(-1) ?? 0n) < toolContentDelayNs;
  return messages.map((message) =>
    message.role === "user" && followsResult(message.timeNs ?? 0n) ? { ...message, role: "notice" } : message,
  );
}

/** A subagent's run and a summary are stored before the question that caused them. Each agent's other messages keep their order. */
function inOrderOfTime(messages: readonly StoredMessage[]): StoredMessage[] {
  const reached = new Map<string | undefined, bigint>();
  const timed = messages.map((message) => {
    const { agent, role, timeNs = 0n } = message;
    const earliest = reached.get(agent) ?? 0n;
    const at = timeNs > earliest ? timeNs : earliest;
    if (role !== "summary" && role !== "prompt") reached.set(agent, at);
    return { at, message };
  });
  return timed.toSorted((a, b) => Number(a.at - b.at)).map(({ message }) => message);
}
