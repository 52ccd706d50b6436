/**
 * Finds the message that an item of feedback is about.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import type { Conversation, PlacedMessage } from "../conversation.ts";
import type { Span } from "../formats/otel/trace.ts";
import type { Message } from "../message.ts";
import { messagesOfTurn, type Turn, turnsOf } from "../turns.ts";
import { defined } from "../../core/defined.ts";
import { type Feedback, FeedbackSchema } from "../../gen/converge/ledger/v1/feedback_pb.ts";
import { feedbackOwnerOf } from "./contexts.ts";
import type { Anchor, StoredFeedback } from "./record.ts";

/** A message of the transcript. */
export interface Target {
  readonly message: PlacedMessage;
  readonly anchor: Anchor;
  /** The application's id of the message, or of a traced copy. */
  readonly messageId: string | undefined;
}

const checkedLength = 256;

export class Targets {
  readonly #all: Target[] = [];
  /** Also by the entries of a message's results, earlier wordings and traced copies. */
  readonly #byEntry = new Map<string, Target[]>();
  readonly #byResponseId = new Map<string | undefined, Target>();
  readonly #byChecksum: ReadonlyMap<number, Target[]>;
  /** The steps of each version of a message, in order. Also by the ids of a message's results. */
  readonly #byMessageId = new Map<string, Target[][]>();
  readonly #steps = new Map<Target | undefined, readonly Target[]>();
  /** The answer within each span and trace. */
  readonly #answers = new Map<string, Target>();

  constructor({ messages, spans = [] }: Conversation) {
    const spansByEntry = new Map(spans.map((span) => [keyOf(span.contextId, span.sequence), span]));
    const indexOf = messageIndexer();
    const openVersions = new Map<string, Target[]>();
    for (const turn of turnsOf(messages)) {
      const message = turn.message as PlacedMessage;
      const place = {
        context: message.contextId,
        sequence: Number(message.sequence),
        index: indexOf(message),
      };
      const anchor = { ...place, checksum: checksumOf(message) };
      const target = { message, anchor, messageId: messageIdOf(message) };
      this.#add(target, turn, spansByEntry);
      if (message.role === "user") openVersions.clear();
      this.#addIds(target, turn, openVersions);
    }
    this.#byChecksum = Map.groupBy(this.#all, ({ anchor }) => anchor.checksum);
  }

  /** Without an answer, it is the last message. */
  get lastAnswer(): Target | undefined {
    return this.#all.reduce<Target | undefined>(likelierAnswer, undefined);
  }

  /** Without an index, it is the last message of the entry. */
  at(contextId: string, sequence: bigint | number, index: number | undefined): Target | undefined {
    const all = this.#byEntry.get(keyOf(contextId, sequence)) ?? [];
    const own = all.filter(
      ({ anchor }) => anchor.context === contextId && anchor.sequence === Number(sequence),
    );
    return (own.length > 0 ? own : all).at(index ?? -1);
  }

  /** Returns the number of messages with the checksum of an anchor. */
  countAlike(checksum: number): number {
    return this.#byChecksum.get(checksum)?.length ?? 0;
  }

  ofResponse(responseId: string | undefined): Target | undefined {
    return this.#byResponseId.get(responseId);
  }

  /** Of several versions it is the last one that is not dropped, and of the steps of a version the last. */
  ofMessageId(messageId: string): Target | undefined {
    const lastSteps = this.#byMessageId.get(messageId)?.map(([first]) => this.lastStepOf(first));
    return lastSteps?.findLast((target) => target?.message.dropped === undefined) ?? lastSteps?.at(-1);
  }

  /** Returns the last step that shares the message's id, and is of the same version. An approval or a failure is no step. */
  lastStepOf(target: Target | undefined): Target | undefined {
    const steps = this.#steps.get(target);
    return steps?.findLast(({ message }) => message.role === "assistant") ?? steps?.at(-1) ?? target;
  }

  /** Returns undefined if the item is about the whole conversation, or its message is gone or has not arrived. */
  of({ contextId, anchor, messageId, responseId, spanId }: StoredFeedback): Target | undefined {
    if (anchor !== undefined && messageId !== undefined) return this.#ofNamed(anchor, messageId);
    if (anchor !== undefined) return this.#ofAnchor(anchor);
    const trace = feedbackOwnerOf(contextId) ?? contextId;
    const ofSpan = this.#answers.get(spanId === undefined ? trace : keyOf(trace, spanId));
    return this.ofResponse(responseId) ?? ofSpan;
  }

  /** As `of`, if the item finds its message by an id or in its own entry. The other turns then have no say. */
  certainOf(item: StoredFeedback): Target | undefined {
    const { anchor, messageId, responseId } = item;
    if (anchor === undefined) return responseId === undefined ? this.of(item) : this.ofResponse(responseId);
    if (messageId !== undefined)
      return this.#byMessageId.get(messageId)?.length === 1 ? this.of(item) : undefined;
    const alike = this.#byEntry
      .get(keyOf(anchor.context, anchor.sequence))
      ?.filter((target) => target.anchor.checksum === anchor.checksum);
    return alike?.length === 1 ? alike[0] : undefined;
  }

  /** An answer gets further steps, and moves from its stream to an entry of its own. The anchor only tells its versions apart. */
  #ofNamed(anchor: Anchor, messageId: string): Target | undefined {
    const versions = this.#byMessageId.get(messageId) ?? [];
    if (versions.length === 1) return this.ofMessageId(messageId);
    const anchored = this.#ofAnchor(anchor);
    return versions.some((steps) => steps.some((step) => step === anchored))
      ? this.lastStepOf(anchored)
      : undefined;
  }

  /** A message moves when its thread is pruned or a late span arrives. Its text changes when it is streamed or rewritten. */
  #ofAnchor({ context, sequence, index, checksum }: Anchor): Target | undefined {
    const inPlace = this.at(context, sequence, index);
    if (inPlace?.anchor.checksum === checksum) return inPlace;
    const inEntry = this.#byEntry
      .get(keyOf(context, sequence))
      ?.find(({ anchor }) => anchor.checksum === checksum);
    const alike = this.#byChecksum.get(checksum) ?? [];
    return inEntry ?? (alike.length === 1 ? alike[0] : inPlace);
  }

  /** `openVersions` has the steps since the last question, by their id. */
  #addIds(target: Target, turn: Turn, openVersions: Map<string, Target[]>): void {
    for (const id of new Set(formsOf(turn).flatMap(({ messageId }) => messageId ?? []))) {
      let steps = openVersions.get(id);
      if (steps === undefined || steps[0]?.message.dropped !== target.message.dropped) {
        steps = [];
        openVersions.set(id, steps);
        this.#byMessageId.getOrInsert(id, []).push(steps);
      }
      steps.push(target);
      if (id === target.messageId) this.#steps.set(target, steps);
    }
  }

  #add(target: Target, turn: Turn, spansByEntry: ReadonlyMap<string, Span>): void {
    this.#all.push(target);
    const entries = new Set<string>();
    for (const { contextId, sequence, alsoIn = [], earlier = [], responseId } of formsOf(turn)) {
      if (responseId !== undefined) this.#byResponseId.set(responseId, target);
      for (const each of [sequence, ...alsoIn, ...earlier.map((wording) => wording.sequence)])
        entries.add(keyOf(contextId, each));
    }
    for (const entry of entries) {
      const targets = this.#byEntry.get(entry) ?? [];
      targets.push(target);
      this.#byEntry.set(entry, targets);
      const span = spansByEntry.get(entry);
      for (const key of span === undefined ? [] : enclosingKeysOf(span))
        this.#answers.set(key, likelierAnswer(this.#answers.get(key), target));
    }
  }
}

/** Returns a function that takes the messages of a transcript in order, and numbers those of each entry. */
export function messageIndexer(): (message: Pick<PlacedMessage, "contextId" | "sequence">) => number {
  const counts = new Map<string, number>();
  return ({ contextId, sequence }) => {
    const key = keyOf(contextId, sequence);
    const index = counts.get(key) ?? 0;
    counts.set(key, index + 1);
    return index;
  };
}

/** Returns the feedback of a chat with the messages that it is about, the oldest first. */
export function placedFeedback(chat: Conversation): { feedback: Feedback; message: Message | undefined }[] {
  if (chat.feedback === undefined || chat.feedback.length === 0) return [];
  const targets = new Targets(chat);
  return chat.feedback
    .toSorted((a, b) => Number(a.timeNs - b.timeNs))
    .map((item) => {
      const target = targets.of(item);
      return { feedback: wireFeedback(item, target), message: target?.message };
    });
}

export function wireFeedback(
  item: StoredFeedback,
  target: Pick<Target, "anchor" | "messageId"> | undefined,
): Feedback {
  const { contextId, sequence, timeNs, author, source, thumb, name, score, label, note } = item;
  const message = target && {
    contextId: target.anchor.context,
    sequence: BigInt(target.anchor.sequence),
    index: target.anchor.index,
  };
  const contents = defined({
    message,
    messageId: item.messageId ?? target?.messageId,
    thumb,
    name,
    score,
    label,
    note,
  });
  return create(FeedbackSchema, { contextId, sequence, timeNs, author, source, ...contents });
}

/** In a chat that is stored and traced, only the traced half may have the id. */
export function messageIdOf({ messageId, tracedCopies = [] }: PlacedMessage): string | undefined {
  return messageId ?? tracedCopies.find((copy) => copy.messageId !== undefined)?.messageId;
}

function formsOf(turn: Turn): PlacedMessage[] {
  return (messagesOfTurn(turn) as PlacedMessage[]).flatMap((message) => [
    message,
    ...(message.tracedCopies ?? []),
  ]);
}

function enclosingKeysOf(innermost: Span): string[] {
  const keys = [innermost.contextId];
  for (let span: Span | undefined = innermost; span !== undefined; span = span.parent)
    keys.push(keyOf(span.contextId, span.id));
  return keys;
}

function likelierAnswer(earlier: Target | undefined, later: Target): Target {
  return earlier !== undefined && answerRankOf(earlier.message) > answerRankOf(later.message)
    ? earlier
    : later;
}

function answerRankOf({ role, isSideCall, dropped, parts }: Message): number {
  if (role !== "assistant") return 0;
  if (isSideCall === true || dropped !== undefined) return 1;
  return parts.some(({ kind }) => kind === "text") ? 3 : 2;
}

/** FNV-1a, cut to 16 bits: it tells the messages of a chat apart, and says next to nothing about one that is erased. */
function checksumOf({ role, parts }: Message): number {
  const words = parts.map((part) => {
    if (part.kind === "call") return part.name + part.id;
    return part.kind === "text" || part.kind === "notice" ? part.text.slice(0, checkedLength) : "";
  });
  const text = role + words.join("");
  let hash = 0x811c9dc5;
  for (let at = 0; at < text.length; at += 1) hash = Math.imul(hash ^ text.charCodeAt(at), 0x01000193);
  return (hash ^ (hash >>> 16)) & 0xffff;
}

/** A span's id is text and a sequence is a number, and no map has both. */
function keyOf(contextId: string, place: bigint | number | string): string {
  return `${contextId} ${place}`;
}
