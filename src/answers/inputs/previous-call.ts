/**
 * Finds the call before of the same agent, and compares its request.
 *
 * @module
 */

import type { MessageInitShape } from "@bufbuild/protobuf";
import type { InputChangesSchema } from "../../gen/converge/ledger/v1/inputs_pb.ts";
import type { ConversationPort, PlacedMessage } from "../../readers/conversation.ts";
import type { Span } from "../../readers/formats/otel/trace.ts";
import { changesBetween, type ComparedCall } from "./changes.ts";
import { type ChatAnswers, isAnswer } from "./chat-answers.ts";
import { findRequest } from "./find-request.ts";
import type { Request } from "./request.ts";

/** The earlier calls whose records are read. */
const earlierCallsMax = 8;

/** Returns undefined for an agent's first call. It passes over calls whose records have too little to be compared. */
export async function changesSincePrevious(
  port: ConversationPort,
  answers: ChatAnswers,
  answer: PlacedMessage,
  request: Request,
): Promise<MessageInitShape<typeof InputChangesSchema> | undefined> {
  const comparedOf = (message: PlacedMessage, own: Request): ComparedCall => ({
    request: own,
    model: answers.stepOf(message)?.model,
    labels: message.labels,
  });
  let previous: { readonly answer: PlacedMessage; readonly request: Request } | undefined;
  for (const each of earlierAnswersOf(answers, answer)) {
    const found = { answer: each, request: await findRequest(port, answers, each) };
    // Side calls for different jobs may have one name, such as that of their model's class.
    const isSameJob = answer.isSideCall !== true || found.request.instructions === request.instructions;
    const isComparable = isSameJob && (isWhole(found.request) || !isWhole(request));
    if (isComparable || previous === undefined) previous = found;
    if (isComparable) break;
  }
  return (
    previous && {
      previous: answers.addressOf(previous.answer),
      ...changesBetween(comparedOf(previous.answer, previous.request), comparedOf(answer, request)),
    }
  );
}

/** The latest first. */
function earlierAnswersOf(answers: ChatAnswers, answer: PlacedMessage): PlacedMessage[] {
  const step = answers.stepOf(answer);
  if (step === undefined) return [];
  const speaker = speakerOf(answers, answer);
  return answers.steps
    .slice(0, answers.steps.indexOf(step))
    .filter(
      ({ kind, message }) => kind === "model" && isAnswer(message) && speakerOf(answers, message) === speaker,
    )
    .slice(-earlierCallsMax)
    .map(({ message }) => message)
    .reverse();
}

/** After a handoff the chat goes on with another agent, which only the spans name. */
function speakerOf(answers: ChatAnswers, answer: PlacedMessage): string {
  let span: Span | undefined = answers.callOf(answer)?.[0];
  while (span !== undefined && span.agentName === undefined) span = span.parent;
  return JSON.stringify([answer.agent, answer.isSideCall, answer.user, span?.agentName]);
}

function isWhole({ missing, isCut }: Request): boolean {
  return missing === undefined && isCut !== true;
}
