/**
 * The resumable streams of the AI SDK. They have only the answers: the application stores the user's messages. Each step of an
 * answer becomes a message, whose sequence is that of the last entry that added to it.
 *
 * @module
 */

import { asList, asObject, firstText, isJsonObject, type JsonObject } from "../../../core/json-values.ts";
import type { Labels } from "../../../core/labels.ts";
import { dataPart, isWorthKeeping, type Notice, type Part } from "../../message.ts";
import { StoredLabels } from "../../labels/stored-labels.ts";
import type { Abridger } from "../abridger.ts";
import { approvalAnswer, approvalRequest } from "../approvals.ts";
import { EntryUsers } from "../entry-users.ts";
import type { FormatReader, History, Outcome, StoredValue } from "../format-reader.ts";
import type { FrameworkFormat } from "../format.ts";
import { userIn } from "../message-of.ts";
import { callOf, outcomeParts, partsOf } from "../parts.ts";
import { finishNamed } from "../response/finish.ts";
import { callFactsOf } from "../response/response.ts";
import { parseJson } from "../values.ts";
import { objectsIn } from "../words.ts";
import { Draft } from "./draft.ts";
import { Questions, type Reply } from "./questions.ts";
import { aiSdkEntry } from "./words.ts";
import { aiSdkGuide } from "./sender-guide.ts";

interface Stream {
  readonly reply: Reply | undefined;
  /** True until its first step, unless it continues or repeats an answer. */
  opensTurn?: boolean;
  /** The step that its producer writes. */
  step?: Draft | undefined;
  firstStepNs?: bigint;
  /** Those that the adapter has recorded, and those of the metadata of its message. */
  labels?: Labels | undefined;
  /** True if an earlier step has tokens, so that the total of the stream would count them again. */
  hasEarlierTokens?: boolean;
}

interface Call {
  readonly name: string;
  /** The message for its result: that of the call, unless an approval lies between them. */
  holder: Draft;
}

/** Events that say nothing new. The whole input of a tool follows its deltas. */
const framing = /^(?:(?:text|reasoning|tool-input)-(?:start|end)|tool-input-delta|finish-step)$/;
const stopped: Notice = { kind: "notice", text: "The answer was stopped.", isError: false };
const endings: ReadonlyMap<unknown, Notice> = new Map([
  ["stopped", stopped],
  ["interrupted", { kind: "notice", text: "The answer broke off: its producer has died.", isError: true }],
  ["failed", { kind: "notice", text: "The answer broke off: its stream has failed.", isError: true }],
]);

class AiSdkReader implements FormatReader {
  /** In the order of their first contents. */
  readonly #drafts = new Set<Draft>();
  /** By their producers, which are named after the sequence of the entry that starts or continues the stream. */
  readonly #streams = new Map<string, Stream>();
  /** The latest call with each id. */
  readonly #calls = new Map<string, Call>();
  /** The approvals without an answer, by their id. */
  readonly #approvals = new Map<string, Stream>();
  readonly #questions = new Questions();
  readonly #messageIds = new Set<string>();
  readonly #users = new EntryUsers();
  readonly #labels = new StoredLabels();
  readonly #abridger: Abridger | undefined;
  /** The names of the parts that the current entry has changed, if they are to be abridged. */
  readonly #changes = new Map<Draft, Set<string>>();
  #abridgedBytes = 0;

  constructor(abridger?: Abridger) {
    this.#abridger = abridger;
  }

  get keptBytes(): number | undefined {
    return this.#abridger && this.#abridgedBytes + this.#labels.keptBytes;
  }

  add(value: StoredValue): Outcome {
    const {
      key,
      metadata: { producer },
    } = value;
    if (!/^(?:start|state:\d+|message)$/.test(key) && (key !== "chunks" || producer === undefined))
      return "foreign";
    const json = parseJson(value.payload);
    if (key === "start") this.#start(asObject(json), value);
    else if (key.startsWith("state:")) this.#addState(asObject(json)["state"], value);
    else if (key === "message" && isJsonObject(json)) this.#addContinued(json, value);
    else if (Array.isArray(json))
      for (const chunk of asList(json)) this.#addChunk(this.#streamOf(producer), chunk, value);
    else return "unreadable";
    this.#abridgeChanges();
    return "read";
  }

  history(): History {
    const messages = Array.from(this.#drafts, (draft) => draft.message());
    const told = messages.filter(isWorthKeeping);
    return { messages: told, users: this.#users, entryUsers: this.#users };
  }

  #start(start: JsonObject, value: StoredValue): void {
    const reply = this.#questions.replyOf(start);
    const opensTurn = !start["continues"] && reply?.isRepeated !== true;
    this.#streams.set(String(value.sequence), { reply, opensTurn, labels: this.#labels.of(value) });
  }

  #addState(state: unknown, value: StoredValue): void {
    const stream = this.#streamOf(value.key.slice("state:".length));
    const ending = endings.get(state);
    if (state === "running") {
      this.#streams.set(String(value.sequence), stream);
      stream.step?.put("ending", [], value);
    } else if (ending !== undefined && stream.step?.get("error") === undefined)
      this.#put(stepOf(stream, value), "ending", [ending], value);
  }

  /** The page's copy of a message adds the answers to approvals, and the results of the tools that ran in the page. */
  #addContinued({ id, parts }: JsonObject, value: StoredValue): void {
    const messageId = firstText(id) ?? "";
    const stored = partsOf(parts);
    const isKnown =
      this.#messageIds.has(messageId) ||
      stored.some((part) => part.kind === "call" && this.#calls.has(part.id));
    this.#messageIds.add(messageId);
    for (const { approval } of objectsIn(parts))
      this.#addDecision(asObject(approval)["id"], asObject(approval), value);
    const fresh = isKnown ? undefined : new Draft("assistant", undefined, value);
    for (const [at, part] of stored.entries()) {
      if (part.kind === "call" && fresh !== undefined)
        this.#calls.set(part.id, { name: part.name, holder: fresh });
      const name = part.kind === "result" ? `result ${part.callId}` : String(at);
      const draft = fresh ?? (part.kind === "result" ? this.#calls.get(part.callId)?.holder : undefined);
      if (draft !== undefined && draft.get(name) === undefined) this.#put(draft, name, [part], value);
    }
  }

  #addChunk(stream: Stream, chunk: unknown, value: StoredValue): void {
    // A stream of plain text has strings, and its text has no id. The strings of server-sent events are their end, and comments.
    const isText =
      typeof chunk === "string" &&
      (stream.step?.get("text ") !== undefined || !/^(?:data)?:.*\n+$/.test(chunk));
    const event = isText ? { type: "text-delta", delta: chunk } : asObject(chunk);
    const type = firstText(event["type"]);
    if (type === undefined || framing.test(type)) return;
    if (type === "start-step" && stream.step?.hasAnswer() === true) {
      stream.hasEarlierTokens ||= stream.step.facts.tokens !== undefined;
      stream.step = undefined;
    }
    const step = stepOf(stream, value);
    if (/^(?:start|start-step|finish|message-metadata)$/.test(type)) this.#addFacts(stream, event, value);
    else if (/^tool-(?:input|output)-(?:available|error|denied)$/.test(type))
      this.#addToolEvent(step, type, event, value);
    else if (type === "tool-approval-request") this.#addApprovalRequest(stream, event, value);
    else if (type === "tool-approval-response") this.#addDecision(event["approvalId"], event, value);
    else if (event["transient"] !== true) this.#put(step, ...namedPartsOf(step, type, event), value);
  }

  #addToolEvent(step: Draft, type: string, event: JsonObject, value: StoredValue): void {
    const callId = firstText(event["toolCallId"]) ?? "";
    if (type.startsWith("tool-input-")) {
      const call = callOf(event);
      this.#calls.set(callId, { name: call.name, holder: step });
      this.#put(step, `call ${callId}`, [call], value);
    }
    // Without an outcome, this keeps the place after the call for its result.
    const { name, holder = step } = this.#calls.get(callId) ?? {};
    const outcome = outcomeParts(type.slice("tool-".length), event, name);
    this.#put(holder, `result ${callId}`, outcome, value);
  }

  #addApprovalRequest(stream: Stream, { approvalId, toolCallId }: JsonObject, value: StoredValue): void {
    const id = firstText(approvalId) ?? "";
    const call = this.#calls.get(firstText(toolCallId) ?? "");
    if (call !== undefined) call.holder = new Draft("tool", stream, value);
    this.#approvals.set(id, stream);
    this.#put(new Draft("system", stream, value), "request", [approvalRequest(id, call?.name)], value);
  }

  #addDecision(id: unknown, { approved, reason }: JsonObject, value: StoredValue): void {
    if (typeof id !== "string" || typeof approved !== "boolean" || !this.#approvals.has(id)) return;
    const parts = [approvalAnswer(id, approved), ...(reason ? [dataPart("reason", reason)] : [])];
    this.#put(new Draft("system", this.#approvals.get(id), value), "answer", parts, value);
    this.#approvals.delete(id);
  }

  /** The SDK sends tokens and the model only if the application puts them into the metadata of the message. */
  #addFacts(stream: Stream, chunk: JsonObject, value: StoredValue): void {
    const { type, messageId, messageMetadata, finishReason } = chunk;
    if (typeof messageId === "string") this.#messageIds.add(messageId);
    const finish = finishNamed(finishReason);
    const step = stepOf(stream, value);
    if (finish !== undefined) step.addFinish(finish);
    if (finish === "stop" || finish === "length" || finish === "filtered") this.#drafts.add(step);
    if (!isJsonObject(messageMetadata)) return;
    const { totalUsage, usage, model, modelId, responseId } = messageMetadata;
    const countsSteps = stream.hasEarlierTokens === true;
    // The end of a stream has its totals, under whatever name.
    const ofStep = countsSteps && type === "finish" ? step.facts : {};
    const counts = (countsSteps ? undefined : totalUsage) ?? usage ?? messageMetadata;
    const told = callFactsOf({ ...messageMetadata, usage: counts });
    const tokens = ofStep.tokens ?? told.tokens;
    this.#users.add(userIn(messageMetadata), value);
    stream.labels = this.#labels.of(value, stream.labels, messageMetadata);
    const cost = ofStep.cost ?? told.cost;
    step.addFacts(
      {
        tokens,
        cost,
        finish: finish ?? told.finish,
        costSinceNs: type === "finish" && cost !== undefined ? stream.firstStepNs : undefined,
        responseId: firstText(responseId),
        model: firstText(model, modelId),
      },
      value,
    );
    if (tokens !== undefined) this.#drafts.add(step);
  }

  #put(draft: Draft, name: string, parts: readonly Part[], value: StoredValue): void {
    draft.put(name, parts, value);
    this.#drafts.add(draft);
    if (this.#abridger !== undefined)
      this.#changes.set(draft, (this.#changes.get(draft) ?? new Set<string>()).add(name));
  }

  /** A text that grows after this still has its true beginning and end. */
  #abridgeChanges(): void {
    if (this.#abridger === undefined) return;
    for (const [draft, names] of this.#changes) this.#abridgedBytes += draft.abridge(names, this.#abridger);
    this.#changes.clear();
  }

  #streamOf(producer = ""): Stream {
    const stream = this.#streams.get(producer) ?? { reply: undefined };
    this.#streams.set(producer, stream);
    return stream;
  }
}

export const aiSdk: FrameworkFormat = {
  recognises: ({ key, metadata }) => key === "chunks" && "producer" in metadata && "batch" in metadata,
  Reader: AiSdkReader,
  wordsOf: aiSdkEntry,
  senderGuide: aiSdkGuide,
  copiesOf: () => [],
};

function stepOf(stream: Stream, value: StoredValue): Draft {
  stream.firstStepNs ??= value.timeNs;
  stream.step ??= new Draft("assistant", stream, value, stream.opensTurn);
  stream.opensTurn = false;
  return stream.step;
}

/** The parts replace those of the step that have the same name. */
function namedPartsOf(step: Draft, type: string, event: JsonObject): [name: string, parts: Part[]] {
  const { id, delta, errorText, data } = event;
  if (type === "text-delta" || type === "reasoning-delta") {
    const kind = type === "text-delta" ? "text" : "reasoning";
    const name = `${kind} ${firstText(id) ?? ""}`;
    const earlier = step.get(name);
    return [name, [{ kind, text: (earlier?.kind === kind ? earlier.text : "") + (firstText(delta) ?? "") }]];
  }
  if (type === "abort") return ["ending", [stopped]];
  if (type === "error")
    return [type, [{ kind: "notice", text: firstText(errorText) ?? stopped.text, isError: true }]];
  return [
    `${type} ${firstText(id) ?? step.size}`,
    type === "file" ? partsOf(event) : [dataPart(type, data ?? event)],
  ];
}
