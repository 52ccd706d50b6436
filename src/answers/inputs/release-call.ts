/**
 * Compares a traced call with the same agent's call of another release, in one other chat.
 *
 * @module
 */

import { type Labels, valuesOfLabel } from "../../core/labels.ts";
import { tracePrefixOf } from "../../core/trace-contexts.ts";
import type { ConversationPort, PlacedMessage } from "../../readers/conversation.ts";
import { percentDecoded } from "../../readers/formats/values.ts";
import type { ReadingTask } from "../../readers/threads/reading-task.ts";
import { joinedChat } from "../../readers/twins/chat.ts";
import { type ChatHost, ChatReader } from "../chat-reader.ts";
import { changesBetween, type ComparedCall } from "./changes.ts";
import { ChatAnswers, isAnswer } from "./chat-answers.ts";
import { findRequest } from "./find-request.ts";
import { type Changes, earlierCallsMax, isWhole, tracedAgentOf } from "./previous-call.ts";

/** Its request is without the messages, which are not compared. */
export interface ReleaseCall extends ComparedCall {
  readonly tracePrefix: string;
  readonly service: string;
  readonly agent: string;
  readonly timeMs: number;
}

interface ReleaseQuestion {
  readonly contextId: string;
  readonly call: ReleaseCall;
}

/** Returns undefined for a side call, and for a call without a release or a whole traced request. */
export async function releaseCallOf(
  port: ConversationPort,
  answers: ChatAnswers,
  answer: PlacedMessage,
): Promise<ReleaseCall | undefined> {
  const { labels, isSideCall } = answer;
  const span = answers.callOf(answer)?.[0];
  const tracePrefix = span && tracePrefixOf(span.contextId);
  if (span === undefined || tracePrefix === undefined) return undefined;
  if (isSideCall === true || labelText(labels, "release") === "") return undefined;
  const request = await findRequest(port, answers, answer);
  if (!isWhole(request)) return undefined;
  return {
    request: { ...request, messages: [], recorded: undefined },
    model: answers.stepOf(answer)?.model,
    labels,
    tracePrefix,
    service: percentDecoded(span.service),
    agent: agentOf(answers, answer),
    timeMs: timeMsOf(answer),
  };
}

/** True for an earlier time and another release in the same environment. */
export function isOfReleaseBefore(call: ReleaseCall, labels: Labels | undefined, timeMs: number): boolean {
  return (
    timeMs < call.timeMs &&
    !["", labelText(call.labels, "release")].includes(labelText(labels, "release")) &&
    labelText(labels, "environment") === labelText(call.labels, "environment")
  );
}

/** Gives undefined if the chat has no call to compare with. */
export const releaseChangesTask: ReadingTask<ReleaseQuestion, Promise<Changes | undefined>, ChatHost> = {
  name: "release-changes",
  async run(reading, { contextId, call }, host) {
    using reader = new ChatReader(reading, host);
    const chat = joinedChat((await reader.readChat(contextId)).halves);
    if (chat === undefined) return undefined;
    const answers = new ChatAnswers(chat);
    const earlier = answers.steps
      .flatMap(({ kind, message }) => (kind === "model" && isAnswer(message) ? [message] : []))
      .filter((each) => each.isSideCall !== true && agentOf(answers, each) === call.agent)
      .filter((each) => isOfReleaseBefore(call, each.labels, timeMsOf(each)));
    for (const answer of earlier.slice(-earlierCallsMax).reverse()) {
      const previous = await releaseCallOf(reader, answers, answer);
      if (previous?.service !== call.service) continue;
      return {
        previous: answers.addressOf(answer),
        sinceEarlierRelease: true,
        ...changesBetween(previous, call),
      };
    }
    return undefined;
  },
};

function agentOf(answers: ChatAnswers, answer: PlacedMessage): string {
  return JSON.stringify([answer.agent, tracedAgentOf(answers, answer)]);
}

function labelText(labels: Labels | undefined, name: string): string {
  return valuesOfLabel(labels, name).join(", ");
}

function timeMsOf({ timeNs = 0n }: PlacedMessage): number {
  return Number(timeNs / 1_000_000n);
}
