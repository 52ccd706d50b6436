/**
 * Puts the streamed answers among the messages that the application has saved in the same context, each message once.
 *
 * @module
 */

import { firstIndexWhere } from "../../../core/bisect.ts";
import { defined } from "../../../core/defined.ts";
import type { StoredMessage } from "../../message.ts";
import { marked } from "../history-order.ts";
import { joinedAnswer } from "./joined-answer.ts";
import type { StreamedAnswer } from "./recorded-streams.ts";
import { type SavedAnswer, streamsOfCopies } from "./saved-copies.ts";

/** A saved question, instruction or answer. */
interface Item extends SavedAnswer {
  readonly messages: StoredMessage[];
  readonly isAnswer: boolean;
  /** The highest of the first sequences of this item and those before it. */
  readonly since: bigint;
}

export function withStreams(
  saved: readonly StoredMessage[],
  streamed: readonly StreamedAnswer[],
): StoredMessage[] {
  if (streamed.length === 0) return [...saved];
  const steering = new Set(
    streamed.flatMap(({ runs }) => runs.flatMap(({ messages }) => messages.filter(isQuestion).map(idOf))),
  );
  const items = itemsOf(
    saved.filter((message) => !isQuestion(message) || !steering.has(idOf(message) ?? "")),
  );
  const streams = streamsOfCopies(
    items.filter(({ isAnswer }) => isAnswer),
    streamed,
  );
  const copies = Map.groupBy(streams.keys(), (copy) => streams.get(copy));
  const answersAt = Map.groupBy(streamed, placer(items, streams));
  // The streams of a question are in their order, so the last tells if the chat still has it.
  const lastReplies = new Map(streamed.map(({ reply }) => [reply?.questionId, reply]));
  lastReplies.delete(undefined);
  const all: StoredMessage[] = [];
  for (let at = 0; at <= items.length; at += 1) {
    for (const answer of answersAt.get(at) ?? []) {
      const versions = Map.groupBy(copies.get(answer) ?? [], (copy) => copy.messages[0]?.messageId ?? copy);
      const own = Array.from(versions.values(), (parts) => parts.flatMap(({ messages }) => messages));
      const isDropped = answer.reply?.isDiscarded === true || (own.length > 0 && own.every(isOnBranch));
      const opensTurn = answer.opensTurn && all.at(-1)?.role !== "user";
      for (const message of messagesOf(answer, own, opensTurn))
        all.push(marked(message, isDropped ? "branch" : undefined));
    }
    const item = items[at];
    if (item === undefined || streams.has(item)) continue;
    for (const message of item.messages) {
      const isDiscarded = isQuestion(message) && lastReplies.get(idOf(message))?.isDiscarded === true;
      all.push(isDiscarded ? marked(message, "branch") : message);
    }
  }
  return all;
}

/** Returns a function that gives the index of the item before which an answer stands. */
function placer(
  items: readonly Item[],
  streams: ReadonlyMap<SavedAnswer, StreamedAnswer>,
): (answer: StreamedAnswer) => number {
  const questions = new Map<string | undefined, number>();
  const firstCopies = new Map<StreamedAnswer | undefined, number>();
  for (const [at, item] of items.entries()) {
    const [first] = item.messages;
    if (first !== undefined && isQuestion(first) && idOf(first) !== undefined) questions.set(idOf(first), at);
    if (items[at - 1]?.isAnswer === false) firstCopies.getOrInsert(streams.get(item), at);
  }
  return (answer) => {
    const question = questions.get(answer.reply?.questionId);
    if (question === undefined) {
      const next = firstIndexWhere(items.length, (at) => (items[at]?.since ?? 0n) > answer.sequence);
      // A list that is saved after the answer brings its question too.
      return firstCopies.get(answer) ?? next;
    }
    let at = question + 1;
    const isEarlier = (item: Item | undefined): boolean =>
      item?.isAnswer === true && !streams.has(item) && item.since < answer.sequence;
    while (isEarlier(items[at])) at += 1;
    return at;
  };
}

function messagesOf(
  { runs, messageId, told }: StreamedAnswer,
  copies: readonly (readonly StoredMessage[])[],
  opensTurn: boolean,
): readonly StoredMessage[] {
  const id = copies.at(-1)?.[0]?.messageId ?? messageId;
  return told.of([id, opensTurn, ...runs, ...copies.flat()], () => {
    const messages = joinedAnswer(runs, copies);
    const first = opensTurn ? messages.find(({ role }) => role === "assistant") : undefined;
    return messages.map((message) => ({
      ...message,
      // The whole answer is on one branch, whichever copy a message is from.
      dropped: undefined,
      ...(!isQuestion(message) && defined({ messageId: id })),
      ...(message === first && { opensTurn }),
    }));
  });
}

/** A steering message, or a late decision, splits an answer into several items with one id. */
function itemsOf(saved: readonly StoredMessage[]): Item[] {
  const items: Item[] = [];
  let questionId: string | undefined;
  for (const message of saved) {
    const { role, parts, messageId, sequence, earlier } = message;
    const isAnswer = role === "assistant" || role === "tool" || parts[0]?.kind === "notice";
    const last = items.at(-1);
    const before = last?.messages.at(-1);
    if (isAnswer && last?.isAnswer === true && before !== undefined && mayFollow(message, before)) {
      last.messages.push(message);
      continue;
    }
    if (isQuestion(message)) questionId = messageId;
    const own = earlier?.[0]?.sequence ?? sequence;
    const item = {
      messages: [message],
      isAnswer,
      questionId,
      since: last && last.since > own ? last.since : own,
    };
    items.push(item);
  }
  return items;
}

/** An answer without an id ends with a step that calls no tool, so a later entry has a regenerated one. */
function mayFollow({ dropped, sequence, messageId }: StoredMessage, before: StoredMessage): boolean {
  if ((messageId ?? before.messageId) !== undefined) return messageId === before.messageId;
  if (before.dropped !== dropped) return false;
  return (
    before.sequence === sequence ||
    before.role !== "assistant" ||
    before.parts.some(({ kind }) => kind === "call")
  );
}

function isOnBranch(messages: readonly StoredMessage[]): boolean {
  return messages.every(({ dropped }) => dropped === "branch");
}

function isQuestion({ role }: Pick<StoredMessage, "role">): boolean {
  return role === "user";
}

function idOf({ messageId }: StoredMessage): string | undefined {
  return messageId;
}
