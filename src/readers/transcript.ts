/**
 * A conversation as the API gives it: each result beside its call, and a gap for entries that cannot be read.
 *
 * @module
 */

import { create, type MessageInitShape } from "@bufbuild/protobuf";
import { textOf } from "../core/json-view.ts";
import { messageIdOf, messageIndexer, placedFeedback } from "./feedback/targets.ts";
import {
  type BillingSchema,
  type ConversationMessage,
  ConversationMessageSchema,
  type ConversationSummary,
  type MessagePartSchema,
  type ReadConversationResponse,
  ReadConversationResponseSchema,
} from "../gen/converge/ledger/v1/conversations_pb.ts";
import type { Feedback } from "../gen/converge/ledger/v1/feedback_pb.ts";
import { type Pricer, withoutEstimates } from "./prices/pricer.ts";
import { spendOf } from "./prices/spend-sum.ts";
import type { Conversation, PlacedMessage, ReadMember } from "./conversation.ts";
import { withTrueSpeaker } from "./formats/speakers.ts";
import { type MessageSpends, messageSpends, pricedStepOf } from "./message-spends.ts";
import { addressOf, type Message, type Part, type Tokens, toolDurationOf } from "./message.ts";
import { countedSteps, shownSteps } from "./overlaps/chat-additions.ts";
import type { StoredAdditions } from "./overlaps/stored-additions.ts";
import { stepsOf } from "./steps.ts";
import { joinedSummary, lineOf, ownTimesOf, summaryOfSteps, unsigned } from "./summary.ts";
import { messagesOfTurn, type Turn, turnsOf } from "./turns.ts";
import { joinedChat, stepsOfHalves } from "./twins/chat.ts";
import { joinedSteps, orderedHalves } from "./twins/step-pairs.ts";

export interface TranscriptItem {
  readonly message: ConversationMessage;
  /** Missing for a gap. */
  readonly turn?: Turn;
}

export interface PricedChat {
  readonly chat: Conversation;
  readonly summary: ConversationSummary;
  readonly spends: MessageSpends;
}

/** Characters of text, after which a response is full. */
export const responseLength = 128 * 1024;
const messageOverhead = 256;

export function transcriptItems(conversation: Conversation): Iterable<TranscriptItem> {
  const gaps = conversation.members.flatMap((member) => [...gapsOf(member)]);
  // A span is stored long after it began, so the order of the traces places their gaps.
  const order = new Map(conversation.members.map(({ contextId }, at) => [contextId, at]));
  const rankOf = ({ contextId, timeNs }: ConversationMessage): bigint =>
    conversation.source === "otel" ? BigInt(order.get(contextId) ?? 0) : timeNs;
  gaps.sort((a, b) => Number(rankOf(a) - rankOf(b)));
  return withGaps(turnsOf(conversation.messages), gaps, rankOf);
}

/** Takes the halves of one chat, or one conversation. Returns undefined for none. */
export function responsesOf(
  halves: readonly Conversation[],
  pricer: Pricer = withoutEstimates,
  additions: readonly StoredAdditions[] = [],
): Generator<ReadConversationResponse, void> | undefined {
  const priced = pricedChatOf(halves, pricer, additions);
  return priced && responsesWith(priced.chat, priced.summary, transcriptItems(priced.chat), priced.spends);
}

/** Joins the halves of one chat, and sums it with the `additions` of its halves. Returns undefined for none. */
export function pricedChatOf(
  halves: readonly Conversation[],
  pricer: Pricer,
  additions: readonly StoredAdditions[] = [],
): PricedChat | undefined {
  const chat = joinedChat(halves);
  if (chat === undefined) return undefined;
  const steps = stepsOf(chat);
  const joined = halves.length > 1 ? joinedSteps(stepsOfHalves(halves)) : undefined;
  const lines = orderedHalves(halves).map((half) => lineOf(half, half === chat ? steps : undefined));
  const summary = joinedSummary(lines, joined ?? []);
  if (additions.length === 0) {
    summary.spend = spendOf(pricer, (joined ?? steps).map(pricedStepOf));
    return { chat, summary, spends: messageSpends(steps, pricer) };
  }
  const counted = countedSteps(halves, additions);
  const whole = summaryOfSteps(summary, {
    steps: counted,
    spent: counted,
    timesMs: ownTimesOf(lines, counted),
  });
  whole.spend = spendOf(pricer, counted);
  return { chat, summary: whole, spends: messageSpends(shownSteps(steps, additions), pricer) };
}

function* responsesWith(
  conversation: Conversation,
  summary: ConversationSummary,
  items: Iterable<TranscriptItem>,
  spends: MessageSpends,
): Generator<ReadConversationResponse, void> {
  const placed = Map.groupBy(placedFeedback(conversation), ({ message }) => message);
  const feedbackOn = (message: Message | undefined): Feedback[] =>
    placed.get(message)?.map(({ feedback }) => feedback) ?? [];
  let response = create(ReadConversationResponseSchema, {
    summary,
    generalFeedback: feedbackOn(undefined),
    members: conversation.members.map((member) => ({ ...member, sharedWith: [...member.sharedWith] })),
  });
  let length = 0;
  for (const { message, turn } of items) {
    if (length > responseLength) {
      yield response;
      [response, length] = [create(ReadConversationResponseSchema), 0];
    }
    if (turn !== undefined) message.feedback = feedbackOn(turn.message);
    message.spend = turn && spends(turn.message);
    response.messages.push(message);
    length += message.messageId?.length ?? 0;
    for (const label of message.labels) length += label.length;
    for (const { note } of message.feedback) length += messageOverhead + note.length;
    for (const { text, result } of message.parts)
      length += messageOverhead + text.length + (result?.text.length ?? 0);
  }
  yield response;
}

/** Yields one gap for consecutive erased entries, or for a context that the caller may not read. */
function* gapsOf({ contextId, isWithheld, gaps }: ReadMember): Generator<ConversationMessage, void> {
  const gap = (text: string, sequence = 0n, timeNs = 0n): ConversationMessage =>
    create(ConversationMessageSchema, {
      contextId,
      sequence,
      timeNs,
      role: "system",
      parts: [{ kind: "gap", text }],
    });
  if (isWithheld === true) yield gap("you may not read this context");
  for (const { from, to, timeNs } of gaps)
    yield gap(from === to ? `entry ${from} is erased` : `entries ${from} to ${to} are erased`, from, timeNs);
}

/** Within a context sequences place a gap, because a message may have a time of its own. */
function* withGaps(
  turns: readonly Turn[],
  gaps: readonly ConversationMessage[],
  rankOf: (message: ConversationMessage) => bigint,
): Generator<TranscriptItem> {
  const indexOf = messageIndexer();
  let next = 0;
  for (const turn of turns) {
    const message = wireMessage(turn);
    message.index = indexOf(message);
    for (let gap; (gap = gaps[next]); next += 1) {
      if (
        gap.contextId === message.contextId ? gap.sequence > message.sequence : rankOf(gap) > rankOf(message)
      )
        break;
      yield { message: gap };
    }
    yield { message, turn };
  }
  yield* gaps.slice(next).map((message) => ({ message }));
}

export function wireMessage(turn: Turn): ConversationMessage {
  const message = turn.message as PlacedMessage;
  return create(ConversationMessageSchema, {
    contextId: message.contextId,
    sequence: message.sequence,
    messageId: messageIdOf(message)?.toWellFormed(),
    role: message.role,
    model: message.model ?? "",
    agent: message.agent ?? "",
    dropped: message.dropped ?? "",
    parts: turn.parts.map((part) => wirePart(part, turn.answers)),
    timeNs: unsigned(message.timeNs),
    inputTokens: unsigned(message.tokens?.input),
    outputTokens: unsigned(message.tokens?.output),
    cachedTokens: unsigned(message.tokens?.cached),
    cacheWriteTokens: unsigned(message.tokens?.cacheWritten),
    reasoningTokens: unsigned(message.tokens?.reasoning),
    durationMs: message.durationMs,
    finish: message.finish ?? "",
    tier: message.tokens?.tier ?? "",
    billing: billingOf(message.tokens),
    fromHistory: message.fromHistory ?? "",
    labels: [...(message.labels ?? [])],
    sideCall: message.isSideCall === true,
    earlier: earlierWordingsOf(turn).map(({ contextId, sequence, parts }) => ({
      contextId,
      sequence,
      parts: parts.map((part) => wirePart(part)),
    })),
  });
}

function billingOf(tokens: Tokens | undefined): MessageInitShape<typeof BillingSchema> | undefined {
  if ((tokens?.provider ?? tokens?.extras) === undefined) return undefined;
  const { visual, ...others } = tokens?.extras ?? {};
  const counts = Object.entries<number>({ ...others, ...visual }).filter(([, count]) => count > 0);
  return { provider: tokens?.provider ?? "", counts: Object.fromEntries(counts) };
}

/** Also those of the results that stand beside the message's calls. */
export function earlierWordingsOf(turn: Turn): PlacedMessage[] {
  return (messagesOfTurn(turn) as PlacedMessage[]).flatMap(({ contextId, earlier = [] }) =>
    earlier.map((stored) => ({ ...withTrueSpeaker(stored), contextId })),
  );
}

function wirePart(part: Part, answers?: Turn["answers"]): MessageInitShape<typeof MessagePartSchema> {
  const { kind } = part;
  switch (part.kind) {
    case "call": {
      const call = { kind, text: textOf(part.arguments), name: part.name, callId: part.id };
      const answer = answers?.get(part);
      if (answer === undefined) return call;
      const { contextId, sequence } = answer.message as PlacedMessage;
      const { value, isError, isRejected = false } = answer.result;
      const result = {
        contextId,
        sequence,
        text: textOf(value),
        durationMs: toolDurationOf(answer.message, answer.result),
      };
      return { ...call, failed: isError, rejected: isRejected, result };
    }
    case "result":
      return {
        ...part,
        name: part.name ?? "",
        text: textOf(part.value),
        failed: part.isError,
        rejected: part.isRejected === true,
      };
    case "file":
      return { kind, name: part.name ?? "", text: addressOf(part) };
    case "data":
      return { kind, name: part.label, text: textOf(part.value) };
    default:
      return { ...part, failed: "isError" in part && part.isError === true };
  }
}
