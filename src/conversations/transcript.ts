/**
 * A conversation as the API gives it: each result beside its call, and a gap for entries that cannot be read.
 *
 * @module
 */

import { create, type MessageInitShape } from "@bufbuild/protobuf";
import { readableTranscript, type Transcript } from "../client/conversations.ts";
import { textOf } from "../core/json-view.ts";
import {
  type ConversationMessage,
  ConversationMessageSchema,
  type MessagePartSchema,
  type ReadConversationResponse,
  ReadConversationResponseSchema,
} from "../gen/converge/ledger/v1/conversations_pb.ts";
import type { Conversation, ConversationPort, PlacedMessage } from "./conversation.ts";
import type { Part } from "./message.ts";
import { readConversation, type ReadOptions } from "./read-conversation.ts";
import { summaryOf, unsigned } from "./summary.ts";
import { type Turn, turnsOf } from "./turns.ts";

/** Consecutive erased entries. */
interface Erased {
  readonly from: bigint;
  to: bigint;
  readonly timeNs: bigint;
}

interface Seen {
  latest: bigint;
  latestTimeNs: bigint;
  readonly erased: Erased[];
}

/** Characters of text, after which a response is full. */
const responseLength = 128 * 1024;
const messageOverhead = 256;

/** Returns undefined unless `id` is the main context of a conversation. Throws like `readConversation`. */
export async function readTranscript(
  port: ConversationPort,
  id: string,
  options: ReadOptions = {},
): Promise<Transcript | undefined> {
  const responses = await readResponses(port, id, options);
  return responses && readableTranscript([...responses]);
}

/** Like `readTranscript`, for the responses of ReadConversation. */
export async function readResponses(
  port: ConversationPort,
  id: string,
  options: ReadOptions,
): Promise<Generator<ReadConversationResponse, void> | undefined> {
  const seen = new Map<string, Seen>();
  const conversation = await readConversation(observed(port, seen), id, { marksWithheld: true, ...options });
  return conversation && responsesOf(conversation, seen);
}

function observed(port: ConversationPort, seen: Map<string, Seen>): ConversationPort {
  return {
    contexts: (prefix) => port.contexts(prefix),
    async *entries(contextId, after, isProbe) {
      const context = seen.get(contextId) ?? { latest: 0n, latestTimeNs: 0n, erased: [] };
      seen.set(contextId, context);
      for await (const entry of port.entries(contextId, after, isProbe)) {
        const { sequence, appendedAtNs: timeNs } = entry;
        if (sequence > context.latest) {
          [context.latest, context.latestTimeNs] = [sequence, timeNs];
          const last = context.erased.at(-1);
          if (entry.erased !== undefined && last?.to === sequence - 1n) last.to = sequence;
          else if (entry.erased !== undefined) context.erased.push({ from: sequence, to: sequence, timeNs });
        }
        yield entry;
      }
    },
  };
}

function* responsesOf(
  conversation: Conversation,
  seen: ReadonlyMap<string, Seen>,
): Generator<ReadConversationResponse, void> {
  let response = create(ReadConversationResponseSchema, {
    summary: { ...summaryOf(conversation), updatedAtNs: seen.get(conversation.id)?.latestTimeNs ?? 0n },
    members: conversation.members.map(({ contextId, role, size, sharedWith }) => ({
      contextId,
      role,
      size,
      sharedWith: [...sharedWith],
    })),
  });
  let length = 0;
  for (const message of withGaps(turnsOf(conversation.messages), gapsOf(conversation, seen))) {
    if (length > responseLength) {
      yield response;
      [response, length] = [create(ReadConversationResponseSchema), 0];
    }
    response.messages.push(message);
    for (const { text, result } of message.parts)
      length += messageOverhead + text.length + (result?.text.length ?? 0);
  }
  yield response;
}

/** The oldest is the first. */
function gapsOf({ members }: Conversation, seen: ReadonlyMap<string, Seen>): ConversationMessage[] {
  const gaps = members.flatMap(({ contextId, isWithheld }) => {
    const gap = (sequence: bigint, timeNs: bigint, text: string): ConversationMessage =>
      create(ConversationMessageSchema, {
        contextId,
        sequence,
        timeNs,
        role: "system",
        parts: [{ kind: "gap", text }],
      });
    if (isWithheld === true) return [gap(0n, 0n, "you may not read this context")];
    return (seen.get(contextId)?.erased ?? []).map(({ from, to, timeNs }) =>
      gap(from, timeNs, from === to ? `entry ${from} is erased` : `entries ${from} to ${to} are erased`),
    );
  });
  return gaps.toSorted((a, b) => Number(a.timeNs - b.timeNs));
}

/** Within a context sequences place a gap, because a message may have a time of its own. */
function* withGaps(
  turns: readonly Turn[],
  gaps: ConversationMessage[],
): Generator<ConversationMessage, void> {
  let next = 0;
  for (const message of turns.values().map(wireMessage)) {
    for (let gap; (gap = gaps[next]); next += 1) {
      if (gap.contextId === message.contextId ? gap.sequence > message.sequence : gap.timeNs > message.timeNs)
        break;
      yield gap;
    }
    yield message;
  }
  yield* gaps.slice(next);
}

function wireMessage(turn: Turn): ConversationMessage {
  const {
    contextId,
    sequence,
    role,
    timeNs,
    model = "",
    agent = "",
    dropped,
    tokens,
  } = turn.message as PlacedMessage;
  return create(ConversationMessageSchema, {
    contextId,
    sequence,
    role,
    parts: turn.parts.map((part) => wirePart(part, turn)),
    timeNs: unsigned(timeNs),
    model,
    agent,
    dropped: dropped ?? "",
    inputTokens: unsigned(tokens?.input),
    outputTokens: unsigned(tokens?.output),
  });
}

function wirePart(part: Part, { answers }: Turn): MessageInitShape<typeof MessagePartSchema> {
  const { kind } = part;
  switch (part.kind) {
    case "call": {
      const call = { kind, text: textOf(part.arguments), name: part.name, callId: part.id };
      const answer = answers.get(part);
      if (answer === undefined) return call;
      const { contextId, sequence } = answer.message as PlacedMessage;
      const { value, isError } = answer.result;
      return { ...call, failed: isError, result: { contextId, sequence, text: textOf(value) } };
    }
    case "result":
      return {
        kind,
        text: textOf(part.value),
        name: part.name ?? "",
        callId: part.callId,
        failed: part.isError,
      };
    case "file": {
      const { name = "", url = "", mediaType = "", base64 } = part;
      return { kind, name, text: base64 === undefined ? url : `data:${mediaType};base64,${base64}` };
    }
    case "data":
      return { kind, name: part.label, text: textOf(part.value) };
    case "notice":
      return { kind, text: part.text, failed: part.isError === true };
    case "text":
    case "reasoning":
      return { kind, text: part.text };
  }
}
