/**
 * Finds the record of the call that has given an answer, or the reason why there is none.
 *
 * @module
 */

import type { Conversation, ConversationPort, PlacedMessage } from "../../readers/conversation.ts";
import { isCodingAgent } from "../../readers/formats/coding-agents.ts";
import { contains } from "../../readers/formats/otel/turns/wording.ts";
import { type ChatAnswers, isAnswer } from "./chat-answers.ts";
import { loggedRequestOf } from "./logged-request.ts";
import { allLettersOf, quotedLength, spokenLettersOf } from "./request-text.ts";
import { type Missing, missingRequest, type Request } from "./request.ts";
import { tracedRequestOf } from "./traced-request.ts";

const traceCalls =
  "trace the calls of the model with OpenTelemetry, under the chat's id: see docs/guide/opentelemetry.md";

export async function findRequest(
  port: ConversationPort,
  answers: ChatAnswers,
  answer: PlacedMessage,
): Promise<Request> {
  const call = answers.callOf(answer);
  if (call !== undefined) return await tracedRequestOf(port, call);
  const { chat, messages } = answers;
  const isStored = !isInTrace(chat, answer);
  if (chat.source === "plain" && isStored) {
    const next = messages[answers.positionOf(answers.piecesOf(answer).at(-1) ?? answer) + 1];
    const logged = await loggedRequestOf(port, answer, next?.sequence !== answer.sequence);
    if (logged !== undefined) return logged;
  }
  return missingRequest(isStored ? lackOfStored(chat) : lackOfTraced(answers, answer));
}

/** Returns the model's answer that the application has passed on in other words, such as with its sources. */
export function originalOf(answers: ChatAnswers, answer: PlacedMessage): PlacedMessage | undefined {
  if (answer.fromHistory !== undefined || answers.callOf(answer) !== undefined) return undefined;
  if (answer.hasNoCall !== true) return undefined;
  const given = spokenLettersOf(answer).slice(0, quotedLength);
  // A framework may take the answer from the arguments of a call.
  return modelAnswersBefore(answers, answer).findLast(
    (each) => contains(answer, each) || (given !== "" && allLettersOf(each).includes(given)),
  );
}

function modelAnswersBefore(answers: ChatAnswers, answer: PlacedMessage): PlacedMessage[] {
  return answers
    .turnBefore(answer)
    .filter((each) => isAnswer(each) && each.isSideCall !== true && answers.callOf(each) !== undefined);
}

function isInTrace({ source, members }: Conversation, { contextId }: PlacedMessage): boolean {
  const { role } = members.find((member) => member.contextId === contextId) ?? {};
  return source === "otel" || role === "trace" || role === "traced" || role === "service";
}

function lackOfTraced(answers: ChatAnswers, answer: PlacedMessage): Missing {
  if (answer.fromHistory !== undefined)
    return (
      lackOfTraces(answers.chat) ?? {
        kind: "no-call",
        cause: "only the history of a later call has this answer, and no span records a call for it",
        remedy: "",
      }
    );
  const last = modelAnswersBefore(answers, answer).at(-1);
  if (last === undefined)
    return {
      kind: "no-call",
      cause: "no call of a model is traced for this answer",
      remedy: "trace the model's SDK too",
    };
  return {
    kind: "no-call",
    cause: "the application has given this answer, and no model",
    remedy: `see the last answer of a model in its turn: ${last.contextId}@${last.sequence}`,
  };
}

function lackOfStored(chat: Conversation): Missing {
  const { source, members } = chat;
  const store = isCodingAgent(source)
    ? "a coding agent's transcript has the messages, but not the requests to the model"
    : source === "langgraph"
      ? "a checkpointer stores the graph's state, and never sees the request to the model"
      : "the store has the messages of the chat, but not the requests to the model";
  const ofTraces = lackOfTraces(chat);
  if (ofTraces !== undefined) return { ...ofTraces, cause: `${store}, and ${ofTraces.cause}` };
  if (isCodingAgent(source)) return { kind: "not-stored", cause: store, remedy: "" };
  const traces = members.some(({ role }) => role === "trace")
    ? "none of the chat's traces has this call"
    : "no trace of the chat is found: it was not traced, its traces have expired, or this token may not read them";
  return { kind: "not-stored", cause: `${store}, and ${traces}`, remedy: traceCalls };
}

/** Nothing tells which turn a trace had that cannot be read. */
function lackOfTraces({ members }: Conversation): Missing | undefined {
  const traces = members.filter(({ role }) => role === "trace" || role === "traced" || role === "service");
  if (traces.some(({ isWithheld }) => isWithheld === true))
    return {
      kind: "withheld",
      cause: "this call may be in a trace that this token may not read",
      remedy: "use a token that may read the chat's traces",
    };
  if (!traces.some(({ erased }) => erased > 0)) return undefined;
  return {
    kind: "erased",
    cause: "this call may have been in a trace that is erased or has expired",
    remedy: "",
  };
}
