/**
 * `GET /v1/conversations`, its counts, one conversation, the input of an answer, and `GET /v1/senders`.
 *
 * @module
 */

import { conversationFilters, conversationOrders, countFilters } from "../../../../core/filters/tables.ts";
import { limits } from "../../../../core/limits.ts";
import { answersJson } from "./answers.ts";
import { filterParameters } from "./filter-parameters.ts";
import { type QueryParameter, upTo } from "./parameters.ts";
import type { Route } from "./route.ts";

const parameters: readonly QueryParameter[] = [
  ...filterParameters(conversationFilters),
  ...filterParameters(conversationOrders),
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
    parameters: filterParameters(countFilters),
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
    template: "/v1/inputs/{context}",
    operation: "ReadInputs",
    runsLong: true,
    name: "readInput",
    summary: "Read what the model was given for an answer, by default the last of the conversation",
    parameters: [
      {
        name: "sequence",
        guesses: ["seq"],
        schema: upTo(limits.sequenceMax),
        description: "of the answer, in this context",
      },
      {
        name: "index",
        schema: { type: "integer", minimum: 0, maximum: 2 ** 32 - 1 },
        description: "as in the transcript; by default the last answer of the entry",
      },
      { name: "conversation", description: "its id, for a trace that several conversations share" },
    ],
    answers: answersJson("ModelInput", "The input, from the record of the answer's own call."),
    answer: async (asked) => await (await import("./conversation-answers.ts")).answerInput(asked),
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
