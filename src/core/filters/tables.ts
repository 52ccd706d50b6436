/**
 * The filters of the list of conversations, of its counts and of usage. A row gives the command's option, the parameters of
 * HTTP and MCP, the JavaScript client's option with the row's comment, the field of the request, and a line of the manual.
 *
 * @module
 */

import { flaggedFinishes } from "../finish-text.ts";
import { labelFiltersMax } from "../label-filter.ts";
import { periodForms } from "../period.ts";
import type { FilterTable, Without } from "./filter.ts";

const userGuesses = ["user_id", "userId"] as const;
const zoneGuesses = ["tz", "timezone", "zone"] as const;
const allowStale = {
  kind: "flag",
  help: "for polls: accepts figures of running chats that are a few seconds old; behind then counts them",
  only: ["http", "javascript", "python"],
} as const;

/** Searches, counts and dumps take it too. */
export const labelFilter = {
  kind: "repeated",
  field: "labels",
  help: "only turns with this label, such as release=1.5, or with release= those without one; repeat it for all of several",
  command: { placeholder: "NAME=VALUE" },
  http: { guesses: ["labels", "environment", "release", "tag"] },
  mcp: { help: "Only turns with all these labels, like release=1.5.", maxItems: labelFiltersMax },
} as const;

export const conversationFilters = {
  /** Only the ids that begin with this. */
  prefix: {
    kind: "text",
    help: "only conversations whose ids begin with this",
    command: { isArgument: true },
    mcp: { help: "Only ids that begin with this. Empty for all." },
  },
  /** Only the conversations of this user. */
  user: {
    kind: "text",
    help: "only those of this user",
    refusesEmpty: ["command", "http", "javascript"],
    wanted: "a user's id",
    command: { placeholder: "ID" },
    http: { guesses: userGuesses },
    mcp: { help: "Only those of this user id.", maxLength: 1000 },
  },
  /** `langgraph`, `openai-agents`, `claude`, `pydantic-ai`, `adk`, `ai-sdk`, `codex`, `gemini`, `plain` or `otel`. */
  source: {
    kind: "text",
    help: "only those of this source, such as langgraph or otel",
    command: {
      placeholder: "SOURCE",
      help: "only those of this source, as the list names it: langgraph, claude, otel, plain and so on",
    },
  },
  /** Something was said or failed in this period: `7d`, `1w`, `yesterday`, `2026-03`, a day, or `A..B`, which ends before B. */
  during: {
    kind: "text",
    help: `only those in which something was said or failed in ${periodForms}`,
    refusesEmpty: ["http", "javascript"],
    wanted: "a period such as 7d",
    command: { placeholder: "PERIOD" },
    http: { guesses: ["period"] },
    mcp: {
      help: "When something was said or failed, in UTC: 7d, yesterday, 2026-03, 2026-03-14, or A..B, without B.",
    },
  },
  /** Of `during`, such as `Europe/Berlin`. UTC unless given. */
  timeZone: {
    kind: "text",
    help: "of during, such as Europe/Berlin; UTC by default",
    only: ["command", "http", "javascript", "python"],
    command: { placeholder: "ZONE", help: "of --during, such as Europe/Berlin or +05:30; UTC by default" },
    http: { guesses: zoneGuesses },
  },
  /** The lower bound of `updated`, inclusive. */
  since: {
    kind: "time",
    field: "sinceNs",
    help: "only those last changed since 2d ago, or a time like 2026-12-24T18:30",
    command: {
      placeholder: "TIME",
      help: "only those last changed since 2d, today or a time like 2026-12-24T18:30",
    },
    mcp: { help: "Only those last stored or imported since: 2h ago, or 2026-12-24T14:00 in UTC." },
  },
  /** The upper bound of `updated`, exclusive. */
  until: {
    kind: "time",
    field: "untilNs",
    help: "only those last changed before this time",
    command: { placeholder: "TIME" },
    mcp: { help: "Only those last changed before a time, written like since." },
  },
  /** Only conversations with a failure. */
  failed: {
    kind: "flag",
    help: "only those in which a tool call, a model call or a run has failed",
    isCounted: false,
    http: { help: "true: only those with a failure" },
    mcp: { help: "True for only those with a failure." },
  },
  /** Only conversations with an open approval or interrupt. */
  waiting: {
    kind: "flag",
    help: "only those with an open approval or interrupt",
    isCounted: false,
    http: { help: "true: only those with an open approval or interrupt" },
    mcp: { help: "True for only those that wait for a person." },
  },
  flagged: {
    kind: "flag",
    field: false,
    help: "only those with a thumb down or a note",
    only: ["command"],
    isCounted: false,
  },
  /** `flagged`, `any`, `up`, `down`, `note`, or a test of a score such as `relevance<0.5`. */
  feedback: {
    kind: "text",
    help: "only those with such feedback: any, up, down, note, or a score as in 'relevance<0.5'",
    refusesEmpty: ["command"],
    isCounted: false,
    command: { placeholder: "TEST" },
    http: {
      help: "flagged, any, up, down, note, or a test of a score such as `relevance<0.5`",
      guesses: ["flagged"],
      before: "failed",
    },
    mcp: { help: "flagged, any, up, down, note, or like relevance<0.5.", before: "text" },
  },
  /** An application, a service or a named agent, as `countConversations` lists them. */
  agent: {
    kind: "text",
    help: "only those of this application, service or named agent",
    refusesEmpty: ["command"],
    command: { placeholder: "NAME" },
    http: { guesses: ["service"] },
    mcp: { help: "An application, service or named agent." },
  },
  /** Only conversations with a turn that has all these labels, such as `release=1.5`. Failures, thumbs and calls must be in such a turn. */
  label: labelFilter,
  /** Only conversations with a step, within `during`, that has this tool, and also `model` and `error`. */
  tool: {
    kind: "text",
    help: "only those with a call of this tool",
    refusesEmpty: ["command"],
    command: { placeholder: "NAME" },
    http: { help: "only those with a call of this tool, within during" },
    mcp: { help: "Only those that called this tool." },
  },
  /** Like `tool`, for the model of the step. */
  model: {
    kind: "text",
    help: "only those with a call of this model",
    refusesEmpty: ["command"],
    command: { placeholder: "NAME" },
    http: { help: "only those with a call of this model, within during" },
    mcp: { help: "Only those that called this model." },
  },
  /** Like `tool`, for the error of the step as a usage report words it. */
  error: {
    kind: "text",
    help: 'only those with this error, as "converge-ledger usage" words it',
    refusesEmpty: ["command"],
    command: { placeholder: "TEXT" },
    http: { help: "only those with this error, as /v1/usage words it" },
    mcp: { help: "An error as the tool usage words it." },
  },
  /** The kind of the step that `tool`, `model` and `error` describe: `model`, `tool`, `retrieval` or `run`. `model` must then be the exact name. */
  stepKind: {
    kind: "text",
    help: "the kind of the step that tool, model and error describe; model must then be the exact name",
    only: ["javascript"],
  },
  /** The `prefix` of one of `senders()`, followed by its `service`. A dash stands for the empty prefix. */
  sender: {
    kind: "text",
    help: "only those of this sender: its prefix and its service, such as otel/shop",
    only: ["javascript"],
  },
  /** Only conversations with an answer, within `during`, that has ended so: `length`, `filtered`, `refused` or `empty`. */
  finish: {
    kind: "text",
    help: "only those with an answer that was cut at the token limit (length), filtered, refused or empty",
    choices: flaggedFinishes,
    refusesEmpty: ["command"],
    command: { placeholder: "REASON" },
    mcp: { help: "An answer ended so: length, filtered, refused or empty." },
  },
  /** One message has all these words and "quoted phrases". */
  text: {
    kind: "text",
    help: "only those with a message, a note or a title that has all these words",
    refusesEmpty: ["command"],
    command: { placeholder: "WORDS" },
    http: { guesses: ["q", "query", "search"] },
    mcp: { help: "One message has all these words.", maxLength: 1000 },
  },
  /** For a search box over one user's chats: the words of `text` may be unfinished, and in different messages. */
  asTyped: {
    kind: "flag",
    help: "for a search box over one user's chats: the words of text may be unfinished, and spread over the title and the messages",
    only: ["javascript"],
    isCounted: false,
  },
  /** A coding agent's editing tools have changed this file, or one of these. A relative path is the end of a path. */
  changedFile: {
    kind: "texts",
    field: "changedFiles",
    help: "only those in which a coding agent changed this file, other than by a shell command: an absolute path, or its end",
    refusesEmpty: ["command"],
    command: {
      placeholder: "PATH",
      help: "only those in which a coding agent changed this file: /PATH or ./PATH in any worktree, or else the end of a path",
    },
    http: { guesses: ["file", "path", "changed"] },
    mcp: {
      help: "Only those in which a coding agent changed this file: an absolute path, which covers all worktrees, or the end of one, such as src/main.ts.",
      maxLength: 1000,
      before: "user",
    },
  },
  project: {
    kind: "text",
    field: false,
    help: "only those of coding agents in this folder's repository, with its worktrees and subfolders",
    only: ["command", "mcp"],
    refusesEmpty: ["command"],
    command: { placeholder: "FOLDER" },
    mcp: {
      help: "Only coding agents' conversations in the repository of this folder, with its worktrees and subfolders: an absolute path, or . for the current one.",
      maxLength: 1000,
      before: "changedFile",
    },
  },
  /** Only the ids that also begin with one of these. Empty for all. */
  prefixes: {
    kind: "list",
    help: "only those whose ids also begin with one of these",
    only: ["javascript"],
  },
  /** Sets `running` in each conversation whose last message is recent, and whose answer is due or is being streamed. */
  markRunning: {
    kind: "flag",
    help: "sets running in each conversation whose answer is still due",
    only: ["javascript"],
    isCounted: false,
  },
  /** False lists each half of a chat that is stored and traced by itself. */
  joinTwins: {
    kind: "flag",
    help: "false lists a stored chat and its traces separately",
    only: ["javascript"],
    default: true,
  },
  /** For polls: accepts figures of running chats that are a few seconds old. `behind.changed` then counts their contexts. */
  allowStale,
} as const satisfies FilterTable;

export const conversationOrders = {
  /** The highest first: `changed` (the default), `time` of the last message, `duration`, `tokens` or `cost`. */
  sort: {
    kind: "text",
    help: "the highest first: by last change (the default), time of the last message, duration, tokens or cost",
    choices: ["changed", "time", "duration", "tokens", "cost"],
    command: { placeholder: "ORDER" },
    http: { help: "the highest first; time is that of the last message" },
    mcp: { help: "time, duration, tokens or cost, highest first. Empty: last change." },
  },
  /** Lists in the order of ids, which misses no conversation that grows meanwhile. */
  byId: {
    kind: "flag",
    help: "by id, which misses no conversation that grows between two pages",
    only: ["http", "javascript", "python"],
    http: {
      name: "order",
      words: ["recent", "id"],
      help: "id: by id, which misses no conversation that grows between two pages",
    },
  },
} as const satisfies FilterTable;

/** All that a list takes, but for its size and page, which each interface has in its own way. */
export const listFilters = { ...conversationFilters, ...conversationOrders } as const;

export const countFilters = Object.fromEntries(
  Object.entries(conversationFilters).filter(([, filter]) => !("isCounted" in filter)),
) as Without<typeof conversationFilters, { isCounted: false }>;

export const usageFilters = {
  /** The period: `7d`, `1w`, `yesterday`, `2026-03`, a day, or `A..B`, which ends before B. All time unless given. */
  during: {
    kind: "text",
    help: periodForms,
    refusesEmpty: ["http", "javascript"],
    command: {
      placeholder: "PERIOD",
      help: `all, ${periodForms}; by default 7d, or all if those have nothing`,
    },
    http: { help: `${periodForms}; all time by default`, guesses: ["period", "since", "until"] },
    mcp: { help: "all, 24h, yesterday, 2026-03, 2026-03-14, or A..B, without B. Empty for 7d." },
  },
  /** Of `during` and the days, such as `Europe/Berlin`. UTC unless given. */
  timeZone: {
    kind: "text",
    help: "of during and the days, such as Europe/Berlin; UTC by default",
    command: {
      placeholder: "ZONE",
      help: "of --during, days and times, such as Europe/Berlin or +05:30; UTC by default",
    },
    http: { guesses: zoneGuesses },
    mcp: { help: "Such as Europe/Berlin. Empty for UTC." },
  },
  /** Only the conversations whose ids begin with this. */
  prefix: {
    kind: "text",
    help: "only conversations whose ids begin with this",
    command: { isArgument: true },
    mcp: { help: "Only ids that begin with this. Empty for all." },
  },
  /** Only the turns of this user. */
  user: {
    kind: "text",
    help: "only the turns of this user",
    refusesEmpty: ["command", "http", "javascript"],
    command: { placeholder: "ID" },
    http: { help: "only the conversations of this user", guesses: userGuesses },
    mcp: { help: "Only this user id.", maxLength: 1000 },
  },
  /** An application, a service or a named agent, as `countConversations` lists them. */
  agent: {
    kind: "text",
    help: "only the conversations of this application or agent",
    refusesEmpty: ["command", "http", "javascript"],
    command: { placeholder: "NAME" },
    mcp: { help: "Only this application or agent. Empty for all." },
  },
  /** Only the turns that have all these labels, such as `release=1.5`. */
  label: labelFilter,
  /** The name of a label, whose values `comparison` then lists. `labelNames` of a report has the names. */
  compareBy: {
    kind: "text",
    help: "compare the values of this label; by default release, if there are two",
    refusesEmpty: ["command", "http", "javascript"],
    wanted: "a label's name such as release",
    command: { placeholder: "LABEL" },
    http: { guesses: ["by", "compare", "group_by"] },
    mcp: { help: "One of label_names. Empty for release." },
  },
  /** For polls: accepts figures of running chats that are a few seconds old. `behind.changed` then counts their contexts. */
  allowStale,
} as const satisfies FilterTable;
