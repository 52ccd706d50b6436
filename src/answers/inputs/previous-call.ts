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

interface EarlierCall extends ComparedCall {
  readonly answer: PlacedMessage;
}

/** The earlier calls whose records are read. */
export const earlierCallsMax = 8;

export type Changes = Omit<MessageInitShape<typeof InputChangesSchema>, "$typeName" | "$unknown">;

/** Returns undefined for an agent's first call. A change that came with the first call of a turn is told for its later calls too. */
export async function changesSincePrevious(
  port: ConversationPort,
  answers: ChatAnswers,
  answer: PlacedMessage,
  request: Request,
): Promise<Changes | undefined> {
  const callOf = (message: PlacedMessage, own: Request): EarlierCall => ({
    answer: message,
    request: own,
    model: answers.stepOf(message)?.model,
    labels: message.labels,
  });
  const call = callOf(answer, request);
  const changesSince = async (earlier: readonly PlacedMessage[]): Promise<Changes | undefined> => {
    const previous = await comparableAmong(earlier, call, async (each) =>
      callOf(each, await findRequest(port, answers, each)),
    );
    return previous && { previous: answers.addressOf(previous.answer), ...changesBetween(previous, call) };
  };
  const earlier = earlierAnswersOf(answers, answer);
  const changes = await changesSince(earlier);
  const turn = new Set(answers.turnBefore(answer));
  if (hasChanges(changes) || answer.isSideCall === true || !earlier.some((each) => turn.has(each)))
    return changes;
  const ofTurn = await changesSince(earlier.filter((each) => !turn.has(each)));
  return ofTurn !== undefined && hasChanges(ofTurn) ? { ...ofTurn, sinceEarlierTurn: true } : changes;
}

/** Passes over calls whose records have too little to be compared, unless all are such. */
async function comparableAmong(
  earlier: readonly PlacedMessage[],
  { answer, request }: EarlierCall,
  read: (answer: PlacedMessage) => Promise<EarlierCall>,
): Promise<EarlierCall | undefined> {
  let latest: EarlierCall | undefined;
  for (const each of earlier.slice(0, earlierCallsMax)) {
    const found = await read(each);
    // Side calls for different jobs may have one name, such as that of their model's class.
    const isSameJob = answer.isSideCall !== true || found.request.instructions === request.instructions;
    if (isSameJob && (isWhole(found.request) || !isWhole(request))) return found;
    latest ??= found;
  }
  return latest;
}

export function hasChanges(changes: Changes | undefined): boolean {
  return Object.values(changes ?? {}).some((list) => Array.isArray(list) && list.length > 0);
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
    .map(({ message }) => message)
    .reverse();
}

function speakerOf(answers: ChatAnswers, answer: PlacedMessage): string {
  return JSON.stringify([answer.agent, answer.isSideCall, answer.user, tracedAgentOf(answers, answer)]);
}

/** After a handoff the chat goes on with another agent, which only the spans name. */
export function tracedAgentOf(answers: ChatAnswers, answer: PlacedMessage): string | undefined {
  let span: Span | undefined = answers.callOf(answer)?.[0];
  while (span !== undefined && span.agentName === undefined) span = span.parent;
  return span?.agentName;
}

export function isWhole({ missing, isCut }: Request): boolean {
  return missing === undefined && isCut !== true;
}
