/**
 * `GET` and `POST /v1/feedback/{context}`, and `POST /v1/titles/{context}`.
 *
 * @module
 */

import { limits } from "../../../../core/limits.ts";
import { refused } from "../../../../core/reasons.ts";
import type { FeedbackRequest } from "../../../../answers/feedback/service.ts";
import { answersJson, jsonAnswer } from "./answers.ts";
import { refuseForeignPage } from "./append.ts";
import { readBodyParameters } from "./body-parameters.ts";
import { type QueryParameter, type QueryValues, upTo, wrongParameter } from "./parameters.ts";
import type { Asked, Route } from "./route.ts";

const members: readonly QueryParameter[] = [
  { name: "thumb", description: "up, down, or none to take it back" },
  { name: "score", guesses: ["value"], description: "a number" },
  { name: "label", description: "a category, such as pass" },
  { name: "name", description: "of the score or label" },
  { name: "note", guesses: ["comment", "text"], description: "any text" },
  { name: "message.context", description: "as in the transcript; by default that of the path" },
  { name: "message.sequence", schema: upTo(limits.sequenceMax), description: "as in the transcript" },
  {
    name: "message.index",
    schema: { type: "integer", minimum: 0, maximum: 2 ** 32 - 1 },
    description: "as in the transcript; by default the last of the entry",
  },
  { name: "message_id", description: "the application's id of a message, in place of message" },
  { name: "response_id", description: "the provider's id of an answer" },
];

const titleMember: QueryParameter = {
  name: "title",
  guesses: ["name"],
  description: "one line; empty returns to the title of the conversation's source",
};

export const feedbackRoutes: readonly Route[] = [
  {
    method: "GET",
    template: "/v1/feedback/{context}",
    operation: "ListFeedback",
    name: "listFeedback",
    summary: "List the feedback of the conversation that a context belongs to",
    parameters: [],
    answers: answersJson("FeedbackList", "The feedback, the oldest first."),
    answer: answerList,
  },
  {
    method: "POST",
    template: "/v1/feedback/{context}",
    operation: "AddFeedback",
    name: "addFeedback",
    summary: "Add a thumb, a score or a note to a message, by default the last answer",
    description: members.map(({ name, description }) => `- \`${name}\`: ${description}`).join("\n"),
    parameters: [],
    body: { "application/json": "Parameters" },
    answers: answersJson("Feedback", "The stored feedback."),
    answer: answerAdd,
  },
  {
    method: "POST",
    template: "/v1/titles/{context}",
    operation: "SetTitle",
    name: "setTitle",
    summary: "Set the title of the conversation that a context belongs to",
    description: `- \`title\`: ${titleMember.description}`,
    parameters: [],
    body: { "application/json": "Parameters" },
    answers: answersJson("TitledConversation", "The conversation's id, and the title that it now has."),
    answer: answerTitle,
  },
];

async function answerList({ scanCall, contextId }: Asked): Promise<Response> {
  const { listFeedback } = await import("../../../../answers/feedback/service.ts");
  const { readable } = await import("../../../../client/conversations.ts");
  return jsonAnswer({ feedback: readable(await listFeedback(scanCall(), contextId)) });
}

async function answerAdd(asked: Asked): Promise<Response> {
  const { request, corsOrigins, scanCall, pass, unguarded } = asked;
  refuseForeignPage(request, corsOrigins);
  const given = requestOf(asked, await readBodyParameters(asked, members));
  const { addFeedback } = await import("../../../../answers/feedback/service.ts");
  const { readable } = await import("../../../../client/conversations.ts");
  return jsonAnswer(readable(await addFeedback({ ...scanCall(), pass, unguarded }, given)));
}

async function answerTitle(asked: Asked): Promise<Response> {
  const { request, contextId, corsOrigins, scanCall, pass, unguarded } = asked;
  refuseForeignPage(request, corsOrigins);
  const title = (await readBodyParameters(asked, [titleMember])).text("title");
  if (title === undefined)
    throw refused("PARAMETER_INVALID", "the body has no title", {
      field: "title",
      remedy: 'send {"title":"…"}, or {"title":""} to take the title back',
    });
  const { setTitle } = await import("../../../../answers/feedback/title.ts");
  const given = {
    conversationId: contextId,
    title,
    idempotencyKey: request.headers.get("idempotency-key") ?? "",
  };
  return jsonAnswer(await setTitle({ ...scanCall(), pass, unguarded }, given));
}

function requestOf({ contextId, request }: Asked, body: QueryValues): FeedbackRequest {
  const score = body.text("score");
  if (score !== undefined && (score.trim() === "" || Number.isNaN(Number(score))))
    throw wrongParameter("score", score, "is no number", "give a number such as 0.8, or a label");
  const message = {
    contextId: body.text("message.context") ?? "",
    sequence: BigInt(body.text("message.sequence") ?? 0),
    index: body.number("message.index"),
    messageId: body.text("message_id"),
  };
  return {
    conversationId: contextId,
    message: body.pairs.some(([name]) => name.startsWith("message")) ? message : undefined,
    responseId: body.text("response_id") ?? "",
    thumb: body.text("thumb") ?? "",
    score: body.number("score"),
    name: body.text("name") ?? "",
    label: body.text("label") ?? "",
    note: body.text("note") ?? "",
    idempotencyKey: request.headers.get("idempotency-key") ?? "",
  };
}
