/**
 * `GET /v1/conversations`, its counts, one conversation, and `GET /v1/senders`.
 *
 * @module
 */

import { limits } from "../../../../core/limits.ts";
import { periodForms } from "../../../../core/period.ts";
import { answersJson } from "./answers.ts";
import { flag, type QueryParameter, upTo } from "./parameters.ts";
import type { Route } from "./routes.ts";

const filters: readonly QueryParameter[] = [
  { name: "prefix", description: "only conversations whose ids begin with this" },
  { name: "user", guesses: ["user_id", "userId"], description: "only those of this user" },
  { name: "source", description: "only those of this source, such as langgraph or otel" },
  {
    name: "during",
    guesses: ["period"],
    description: `only those in which something was said or failed in ${periodForms}`,
  },
  {
    name: "time_zone",
    guesses: ["tz", "timezone", "zone"],
    description: "of during, such as Europe/Berlin; UTC by default",
  },
  { name: "since", description: "only those last changed since 2d ago, or a time like 2026-12-24T18:30" },
  { name: "until", description: "only those last changed before this time" },
  {
    name: "agent",
    guesses: ["service"],
    description: "only those of this application, service or named agent",
  },
  { name: "tool", description: "only those with a call of this tool, within during" },
  { name: "model", description: "only those with a call of this model, within during" },
  { name: "error", description: "only those with this error, as /v1/usage words it" },
  {
    name: "text",
    guesses: ["q", "query", "search"],
    description: "only those with a message that has all these words",
  },
  {
    name: "changed_file",
    guesses: ["file", "path", "changed"],
    description:
      "only those in which a coding agent changed this file, other than by a shell command: an absolute path, or its end",
  },
];

const parameters: readonly QueryParameter[] = [
  ...filters,
  {
    name: "feedback",
    guesses: ["flagged"],
    description: "flagged, any, up, down, note, or a test of a score such as `relevance<0.5`",
  },
  { name: "failed", schema: flag, description: "true: only those with a failure" },
  { name: "waiting", schema: flag, description: "true: only those with an open approval or interrupt" },
  {
    name: "sort",
    schema: { type: "string", enum: ["changed", "time", "duration", "tokens", "cost"] },
    description: "the highest first; time is that of the last message",
  },
  {
    name: "order",
    schema: { type: "string", enum: ["recent", "id"] },
    description: "id: by id, which misses no conversation that grows between two pages",
  },
  {
    name: "limit",
    schema: upTo(limits.conversationsMax, limits.conversationsDefault),
    description: "at most this many",
  },
  { name: "after", guesses: ["cursor", "page_token"], description: "the value that `next` has" },
];

export const conversationRoutes: readonly Route[] = [
  {
    method: "GET",
    template: "/v1/conversations",
    operation: "ListConversations",
    runsLong: true,
    name: "listConversations",
    summary: "List conversations, the newest first",
    description: "A page before the last is full, unless that would take more than some seconds.",
    parameters,
    answers: answersJson("Conversations", "A page of conversations."),
    answer: async (asked) => await (await import("./conversation-answers.ts")).answerList(asked),
  },
  {
    method: "GET",
    template: "/v1/conversation-counts",
    operation: "CountConversations",
    runsLong: true,
    name: "countConversations",
    summary: "Count all, failed, waiting and flagged conversations",
    description: "Counting ends after 20 seconds. A number is then a lower bound, and has atLeast.",
    parameters: filters,
    answers: answersJson("ConversationCounts", "The counts, and values for agent."),
    answer: async (asked) => await (await import("./conversation-answers.ts")).answerCounts(asked),
  },
  {
    method: "GET",
    template: "/v1/conversations/{context}",
    operation: "ReadConversation",
    runsLong: true,
    name: "readConversation",
    summary: "Read the conversation that a context belongs to",
    parameters: [],
    answers: answersJson("Transcript", "The whole conversation."),
    answer: async (asked) => await (await import("./conversation-answers.ts")).answerTranscript(asked),
  },
  {
    method: "GET",
    template: "/v1/senders",
    operation: "ListSenders",
    runsLong: true,
    name: "listSenders",
    summary: "List the sources of data, with what their conversations lack",
    description: "Of a large ledger it reads a sample: the newest contexts below each prefix.",
    parameters: [
      { name: "prefix", description: "only contexts whose ids begin with this" },
      { name: "since", description: "only those changed since 10m ago, or a time like 2026-12-24T18:30" },
    ],
    answers: answersJson("Senders", "The senders, the last seen first."),
    answer: async (asked) => await (await import("./conversation-answers.ts")).answerSenders(asked),
  },
];
