/**
 * What a thread does not tell.
 *
 * @module
 */

import { sharedType } from "../../../adapters/langgraph/shared-value.ts";
import type { Caveat } from "../../caveat.ts";
import type { Message } from "../../message.ts";
import type { Joined } from "./pruned-steps.ts";
import type { Replay } from "./replay.ts";
import { followsGap, type Step } from "./steps.ts";
import type { Thread } from "./thread.ts";
import { type Event, isInput } from "./timeline.ts";
import { mainChannel } from "./values.ts";

const caveats = {
  encrypted: {
    kind: "encrypted",
    text: "the checkpointer's serializer encrypts values or has a format of its own: read the thread with LangGraph, or use the default serializer",
    affectsSums: true,
  },
  pickled: {
    kind: "encrypted",
    text: "values are pickled: read the thread with LangGraph, or keep only values that need no pickle_fallback",
    affectsSums: true,
  },
  malformedSharedValue: {
    kind: "unknown",
    text: "a value that names pieces of the thread is malformed: read its entry with get",
    affectsSums: true,
  },
  missingPieces: {
    kind: "missing",
    text: "a write begins with entries that are erased or were not read, so messages may be missing: get lists the erased entries",
    affectsSums: true,
  },
  withoutMessages: {
    kind: "unknown",
    text: "the graph's state has no chat, so its first 4 MiB of values are shown raw: keep questions and answers in a list of messages",
    affectsSums: true,
  },
  withoutQuestions: {
    kind: "missing",
    text: "the graph's input is not among its messages, so the chat has no questions: add each question to the list of messages",
    affectsSums: true,
  },
  unknownMessages: {
    kind: "unknown",
    text: "the channel messages has values that are no messages, which are shown raw: use LangChain's messages, or role and content",
    affectsSums: true,
  },
  summarised: {
    kind: "missing",
    text: "LangGraph does not store the model call that writes a summary: send traces to count its tokens",
    affectsSums: true,
  },
  pruned: {
    kind: "missing",
    text: "the thread was pruned without a record of its steps, so older messages may have later times and other agents: prune with the current checkpointer and server",
    affectsSums: false,
  },
  prunedWithoutIds: {
    kind: "missing",
    text: "after a prune, messages without ids are told apart by their words and order, so some may count twice or not at all: give each message an id",
    affectsSums: true,
  },
  withoutSubagents: {
    kind: "missing",
    text: 'with the durability "exit", LangGraph does not store the steps of subagents: use the default durability, or send traces',
    affectsSums: true,
  },
} satisfies Record<string, Caveat>;

/** The tools with which Deep Agents and supervisors start a subagent. */
const delegatingTool = /^(?:task$|transfer_to_)/;

export function caveatOfType(type: string): Caveat {
  if (type === sharedType) return caveats.malformedSharedValue;
  return type === "pickle" ? caveats.pickled : caveats.encrypted;
}

export function* caveatsOf(
  thread: Thread,
  replay: Replay,
  { messages, unrecorded }: Joined,
): Generator<Caveat> {
  const { events, isRaw, lacksBeginning } = replay;
  if (isRaw) yield caveats.withoutMessages;
  else if (!lacksBeginning && hasOnlyAnswers(messages) && events.some(mayHaveOtherInput))
    yield caveats.withoutQuestions;
  if (events.some(({ write }) => write?.shared?.lacksPieces === true)) yield caveats.missingPieces;
  if (thread.lists.hasUnknownItems) yield caveats.unknownMessages;
  if (messages.some(({ role, tokens }) => role === "summary" && tokens === undefined))
    yield caveats.summarised;
  if (!lacksBeginning && unrecorded.length > 0 && events.some(({ step }) => followsGap(step))) {
    yield caveats.pruned;
    // Without the writes between two states, equal words may be one message or two.
    const hasSubgraphs = events.some(({ step }) => step.namespace !== "");
    if (!isRaw && hasSubgraphs && unrecorded.some(({ message }) => message.messageId === undefined))
      yield caveats.prunedWithoutIds;
  }
  if (events.some(({ step }) => skipsSteps(step)) && messages.some(delegates)) yield caveats.withoutSubagents;
}

function hasOnlyAnswers(messages: readonly Message[]): boolean {
  return messages.every(({ role }) => role !== "user") && messages.some(({ role }) => role === "assistant");
}

function mayHaveOtherInput(event: Event): boolean {
  const { step, write } = event;
  return skipsSteps(step) || (isInput(event) && write?.list === undefined && write?.channel !== mainChannel);
}

function skipsSteps({ checkpoint }: Step): boolean {
  if (checkpoint?.cause !== "loop") return false;
  const { parent, number } = checkpoint;
  return number > (parent === undefined ? -1 : (parent.checkpoint?.number ?? number)) + 1;
}

function delegates({ parts }: Message): boolean {
  return parts.some((part) => part.kind === "call" && delegatingTool.test(part.name));
}
