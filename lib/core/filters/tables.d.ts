/**
 * The filters of the list of conversations, of its counts and of usage. A row gives the command's option, the parameters of
 * HTTP and MCP, the JavaScript client's option with the row's comment, the field of the request, and a line of the manual.
 *
 * @module
 */
import type { Without } from "./filter.js";
/** Searches, counts and dumps take it too. */
export declare const labelFilter: {
    readonly kind: "repeated";
    readonly field: "labels";
    readonly help: "only turns with this label, such as release=1.5, or with release= those without one; repeat it for all of several";
    readonly command: {
        readonly placeholder: "NAME=VALUE";
    };
    readonly http: {
        readonly guesses: readonly ["labels", "environment", "release", "tag"];
    };
    readonly mcp: {
        readonly help: "Only turns with all these labels, like release=1.5.";
        readonly maxItems: 8;
    };
};
export declare const conversationFilters: {
    /** Only the ids that begin with this. */
    readonly prefix: {
        readonly kind: "text";
        readonly help: "only conversations whose ids begin with this";
        readonly command: {
            readonly isArgument: true;
        };
        readonly mcp: {
            readonly help: "Only ids that begin with this. Empty for all.";
        };
    };
    /** Only the conversations of this user. */
    readonly user: {
        readonly kind: "text";
        readonly help: "only those of this user";
        readonly refusesEmpty: readonly ["command", "http", "javascript"];
        readonly wanted: "a user's id";
        readonly command: {
            readonly placeholder: "ID";
        };
        readonly http: {
            readonly guesses: readonly ["user_id", "userId"];
        };
        readonly mcp: {
            readonly help: "Only those of this user id.";
            readonly maxLength: 1000;
        };
    };
    /** `langgraph`, `openai-agents`, `claude`, `pydantic-ai`, `adk`, `ai-sdk`, `codex`, `gemini`, `plain` or `otel`. */
    readonly source: {
        readonly kind: "text";
        readonly help: "only those of this source, such as langgraph or otel";
        readonly command: {
            readonly placeholder: "SOURCE";
            readonly help: "only those of this source, as the list names it: langgraph, claude, otel, plain and so on";
        };
    };
    /** Something was said or failed in this period: `7d`, `1w`, `yesterday`, `2026-03`, a day, or `A..B`, which ends before B. */
    readonly during: {
        readonly kind: "text";
        readonly help: "only those in which something was said or failed in 7d, 1w, today, yesterday, 2026-03, 2026-03-14, or A..B, which ends before B and may lack one end";
        readonly refusesEmpty: readonly ["http", "javascript"];
        readonly wanted: "a period such as 7d";
        readonly command: {
            readonly placeholder: "PERIOD";
        };
        readonly http: {
            readonly guesses: readonly ["period"];
        };
        readonly mcp: {
            readonly help: "When something was said or failed, in UTC: 7d, yesterday, 2026-03, 2026-03-14, or A..B, without B.";
        };
    };
    /** Of `during`, such as `Europe/Berlin`. UTC unless given. */
    readonly timeZone: {
        readonly kind: "text";
        readonly help: "of during, such as Europe/Berlin; UTC by default";
        readonly only: readonly ["command", "http", "javascript", "python"];
        readonly command: {
            readonly placeholder: "ZONE";
            readonly help: "of --during, such as Europe/Berlin or +05:30; UTC by default";
        };
        readonly http: {
            readonly guesses: readonly ["tz", "timezone", "zone"];
        };
    };
    /** The lower bound of `updated`, inclusive. */
    readonly since: {
        readonly kind: "time";
        readonly field: "sinceNs";
        readonly help: "only those last changed since 2d ago, or a time like 2026-12-24T18:30";
        readonly command: {
            readonly placeholder: "TIME";
            readonly help: "only those last changed since 2d, today or a time like 2026-12-24T18:30";
        };
        readonly mcp: {
            readonly help: "Only those last stored or imported since: 2h ago, or 2026-12-24T14:00 in UTC.";
        };
    };
    /** The upper bound of `updated`, exclusive. */
    readonly until: {
        readonly kind: "time";
        readonly field: "untilNs";
        readonly help: "only those last changed before this time";
        readonly command: {
            readonly placeholder: "TIME";
        };
        readonly mcp: {
            readonly help: "Only those last changed before a time, written like since.";
        };
    };
    /** Only conversations with a failure. */
    readonly failed: {
        readonly kind: "flag";
        readonly help: "only those in which a tool call, a model call or a run has failed";
        readonly isCounted: false;
        readonly http: {
            readonly help: "true: only those with a failure";
        };
        readonly mcp: {
            readonly help: "True for only those with a failure.";
        };
    };
    /** Only conversations with an open approval or interrupt. */
    readonly waiting: {
        readonly kind: "flag";
        readonly help: "only those with an open approval or interrupt";
        readonly isCounted: false;
        readonly http: {
            readonly help: "true: only those with an open approval or interrupt";
        };
        readonly mcp: {
            readonly help: "True for only those that wait for a person.";
        };
    };
    readonly flagged: {
        readonly kind: "flag";
        readonly field: false;
        readonly help: "only those with a thumb down or a note";
        readonly only: readonly ["command"];
        readonly isCounted: false;
    };
    /** `flagged`, `any`, `up`, `down`, `note`, or a test of a score such as `relevance<0.5`. */
    readonly feedback: {
        readonly kind: "text";
        readonly help: "only those with such feedback: any, up, down, note, or a score as in 'relevance<0.5'";
        readonly refusesEmpty: readonly ["command"];
        readonly isCounted: false;
        readonly command: {
            readonly placeholder: "TEST";
        };
        readonly http: {
            readonly help: "flagged, any, up, down, note, or a test of a score such as `relevance<0.5`";
            readonly guesses: readonly ["flagged"];
            readonly before: "failed";
        };
        readonly mcp: {
            readonly help: "flagged, any, up, down, note, or like relevance<0.5.";
            readonly before: "text";
        };
    };
    /** An application, a service or a named agent, as `countConversations` lists them. */
    readonly agent: {
        readonly kind: "text";
        readonly help: "only those of this application, service or named agent";
        readonly refusesEmpty: readonly ["command"];
        readonly command: {
            readonly placeholder: "NAME";
        };
        readonly http: {
            readonly guesses: readonly ["service"];
        };
        readonly mcp: {
            readonly help: "An application, service or named agent.";
        };
    };
    /** Only conversations with a turn that has all these labels, such as `release=1.5`. Failures, thumbs and calls must be in such a turn. */
    readonly label: {
        readonly kind: "repeated";
        readonly field: "labels";
        readonly help: "only turns with this label, such as release=1.5, or with release= those without one; repeat it for all of several";
        readonly command: {
            readonly placeholder: "NAME=VALUE";
        };
        readonly http: {
            readonly guesses: readonly ["labels", "environment", "release", "tag"];
        };
        readonly mcp: {
            readonly help: "Only turns with all these labels, like release=1.5.";
            readonly maxItems: 8;
        };
    };
    /** Only conversations with a step, within `during`, that has this tool, and also `model` and `error`. */
    readonly tool: {
        readonly kind: "text";
        readonly help: "only those with a call of this tool";
        readonly refusesEmpty: readonly ["command"];
        readonly command: {
            readonly placeholder: "NAME";
        };
        readonly http: {
            readonly help: "only those with a call of this tool, within during";
        };
        readonly mcp: {
            readonly help: "Only those that called this tool.";
        };
    };
    /** Like `tool`, for the model of the step. */
    readonly model: {
        readonly kind: "text";
        readonly help: "only those with a call of this model";
        readonly refusesEmpty: readonly ["command"];
        readonly command: {
            readonly placeholder: "NAME";
        };
        readonly http: {
            readonly help: "only those with a call of this model, within during";
        };
        readonly mcp: {
            readonly help: "Only those that called this model.";
        };
    };
    /** Like `tool`, for the error of the step as a usage report words it. */
    readonly error: {
        readonly kind: "text";
        readonly help: 'only those with this error, as "converge-ledger usage" words it';
        readonly refusesEmpty: readonly ["command"];
        readonly command: {
            readonly placeholder: "TEXT";
        };
        readonly http: {
            readonly help: "only those with this error, as /v1/usage words it";
        };
        readonly mcp: {
            readonly help: "An error as the tool usage words it.";
        };
    };
    /** The kind of the step that `tool`, `model` and `error` describe: `model`, `tool`, `retrieval` or `run`. `model` must then be the exact name. */
    readonly stepKind: {
        readonly kind: "text";
        readonly help: "the kind of the step that tool, model and error describe; model must then be the exact name";
        readonly only: readonly ["javascript"];
    };
    /** The `prefix` of one of `senders()`, followed by its `service`. A dash stands for the empty prefix. */
    readonly sender: {
        readonly kind: "text";
        readonly help: "only those of this sender: its prefix and its service, such as otel/shop";
        readonly only: readonly ["javascript"];
    };
    /** Only conversations with an answer, within `during`, that has ended so: `length`, `filtered`, `refused` or `empty`. */
    readonly finish: {
        readonly kind: "text";
        readonly help: "only those with an answer that was cut at the token limit (length), filtered, refused or empty";
        readonly choices: readonly string[];
        readonly refusesEmpty: readonly ["command"];
        readonly command: {
            readonly placeholder: "REASON";
        };
        readonly mcp: {
            readonly help: "An answer ended so: length, filtered, refused or empty.";
        };
    };
    /** One message has all these words and "quoted phrases". */
    readonly text: {
        readonly kind: "text";
        readonly help: "only those with a message, a note or a title that has all these words";
        readonly refusesEmpty: readonly ["command"];
        readonly command: {
            readonly placeholder: "WORDS";
        };
        readonly http: {
            readonly guesses: readonly ["q", "query", "search"];
        };
        readonly mcp: {
            readonly help: "One message has all these words.";
            readonly maxLength: 1000;
        };
    };
    /** For a search box over one user's chats: the words of `text` may be unfinished, and in different messages. */
    readonly asTyped: {
        readonly kind: "flag";
        readonly help: "for a search box over one user's chats: the words of text may be unfinished, and spread over the title and the messages";
        readonly only: readonly ["javascript"];
        readonly isCounted: false;
    };
    /** A coding agent's editing tools have changed this file, or one of these. A relative path is the end of a path. */
    readonly changedFile: {
        readonly kind: "texts";
        readonly field: "changedFiles";
        readonly help: "only those in which a coding agent changed this file, other than by a shell command: an absolute path, or its end";
        readonly refusesEmpty: readonly ["command"];
        readonly command: {
            readonly placeholder: "PATH";
            readonly help: "only those in which a coding agent changed this file: /PATH or ./PATH in any worktree, or else the end of a path";
        };
        readonly http: {
            readonly guesses: readonly ["file", "path", "changed"];
        };
        readonly mcp: {
            readonly help: "Only those in which a coding agent changed this file: an absolute path, which covers all worktrees, or the end of one, such as src/main.ts.";
            readonly maxLength: 1000;
            readonly before: "user";
        };
    };
    readonly project: {
        readonly kind: "text";
        readonly field: false;
        readonly help: "only those of coding agents in this folder's repository, with its worktrees and subfolders";
        readonly only: readonly ["command", "mcp"];
        readonly refusesEmpty: readonly ["command"];
        readonly command: {
            readonly placeholder: "FOLDER";
        };
        readonly mcp: {
            readonly help: "Only coding agents' conversations in the repository of this folder, with its worktrees and subfolders: an absolute path, or . for the current one.";
            readonly maxLength: 1000;
            readonly before: "changedFile";
        };
    };
    /** Only the ids that also begin with one of these. Empty for all. */
    readonly prefixes: {
        readonly kind: "list";
        readonly help: "only those whose ids also begin with one of these";
        readonly only: readonly ["javascript"];
    };
    /** Sets `running` in each conversation whose last message is recent, and whose answer is due or is being streamed. */
    readonly markRunning: {
        readonly kind: "flag";
        readonly help: "sets running in each conversation whose answer is still due";
        readonly only: readonly ["javascript"];
        readonly isCounted: false;
    };
    /** False lists each half of a chat that is stored and traced by itself. */
    readonly joinTwins: {
        readonly kind: "flag";
        readonly help: "false lists a stored chat and its traces separately";
        readonly only: readonly ["javascript"];
        readonly default: true;
    };
    /** For polls: accepts figures of running chats that are a few seconds old. `behind.changed` then counts their contexts. */
    readonly allowStale: {
        readonly kind: "flag";
        readonly help: "for polls: accepts figures of running chats that are a few seconds old; behind then counts them";
        readonly only: readonly ["http", "javascript", "python"];
    };
};
export declare const conversationOrders: {
    /** The highest first: `changed` (the default), `time` of the last message, `duration`, `tokens` or `cost`. */
    readonly sort: {
        readonly kind: "text";
        readonly help: "the highest first: by last change (the default), time of the last message, duration, tokens or cost";
        readonly choices: readonly ["changed", "time", "duration", "tokens", "cost"];
        readonly command: {
            readonly placeholder: "ORDER";
        };
        readonly http: {
            readonly help: "the highest first; time is that of the last message";
        };
        readonly mcp: {
            readonly help: "time, duration, tokens or cost, highest first. Empty: last change.";
        };
    };
    /** Lists in the order of ids, which misses no conversation that grows meanwhile. */
    readonly byId: {
        readonly kind: "flag";
        readonly help: "by id, which misses no conversation that grows between two pages";
        readonly only: readonly ["http", "javascript", "python"];
        readonly http: {
            readonly name: "order";
            readonly words: readonly ["recent", "id"];
            readonly help: "id: by id, which misses no conversation that grows between two pages";
        };
    };
};
/** All that a list takes, but for its size and page, which each interface has in its own way. */
export declare const listFilters: {
    /** Only the ids that begin with this. */
    readonly prefix: {
        readonly kind: "text";
        readonly help: "only conversations whose ids begin with this";
        readonly command: {
            readonly isArgument: true;
        };
        readonly mcp: {
            readonly help: "Only ids that begin with this. Empty for all.";
        };
    };
    /** Only the conversations of this user. */
    readonly user: {
        readonly kind: "text";
        readonly help: "only those of this user";
        readonly refusesEmpty: readonly ["command", "http", "javascript"];
        readonly wanted: "a user's id";
        readonly command: {
            readonly placeholder: "ID";
        };
        readonly http: {
            readonly guesses: readonly ["user_id", "userId"];
        };
        readonly mcp: {
            readonly help: "Only those of this user id.";
            readonly maxLength: 1000;
        };
    };
    /** `langgraph`, `openai-agents`, `claude`, `pydantic-ai`, `adk`, `ai-sdk`, `codex`, `gemini`, `plain` or `otel`. */
    readonly source: {
        readonly kind: "text";
        readonly help: "only those of this source, such as langgraph or otel";
        readonly command: {
            readonly placeholder: "SOURCE";
            readonly help: "only those of this source, as the list names it: langgraph, claude, otel, plain and so on";
        };
    };
    /** Something was said or failed in this period: `7d`, `1w`, `yesterday`, `2026-03`, a day, or `A..B`, which ends before B. */
    readonly during: {
        readonly kind: "text";
        readonly help: "only those in which something was said or failed in 7d, 1w, today, yesterday, 2026-03, 2026-03-14, or A..B, which ends before B and may lack one end";
        readonly refusesEmpty: readonly ["http", "javascript"];
        readonly wanted: "a period such as 7d";
        readonly command: {
            readonly placeholder: "PERIOD";
        };
        readonly http: {
            readonly guesses: readonly ["period"];
        };
        readonly mcp: {
            readonly help: "When something was said or failed, in UTC: 7d, yesterday, 2026-03, 2026-03-14, or A..B, without B.";
        };
    };
    /** Of `during`, such as `Europe/Berlin`. UTC unless given. */
    readonly timeZone: {
        readonly kind: "text";
        readonly help: "of during, such as Europe/Berlin; UTC by default";
        readonly only: readonly ["command", "http", "javascript", "python"];
        readonly command: {
            readonly placeholder: "ZONE";
            readonly help: "of --during, such as Europe/Berlin or +05:30; UTC by default";
        };
        readonly http: {
            readonly guesses: readonly ["tz", "timezone", "zone"];
        };
    };
    /** The lower bound of `updated`, inclusive. */
    readonly since: {
        readonly kind: "time";
        readonly field: "sinceNs";
        readonly help: "only those last changed since 2d ago, or a time like 2026-12-24T18:30";
        readonly command: {
            readonly placeholder: "TIME";
            readonly help: "only those last changed since 2d, today or a time like 2026-12-24T18:30";
        };
        readonly mcp: {
            readonly help: "Only those last stored or imported since: 2h ago, or 2026-12-24T14:00 in UTC.";
        };
    };
    /** The upper bound of `updated`, exclusive. */
    readonly until: {
        readonly kind: "time";
        readonly field: "untilNs";
        readonly help: "only those last changed before this time";
        readonly command: {
            readonly placeholder: "TIME";
        };
        readonly mcp: {
            readonly help: "Only those last changed before a time, written like since.";
        };
    };
    /** Only conversations with a failure. */
    readonly failed: {
        readonly kind: "flag";
        readonly help: "only those in which a tool call, a model call or a run has failed";
        readonly isCounted: false;
        readonly http: {
            readonly help: "true: only those with a failure";
        };
        readonly mcp: {
            readonly help: "True for only those with a failure.";
        };
    };
    /** Only conversations with an open approval or interrupt. */
    readonly waiting: {
        readonly kind: "flag";
        readonly help: "only those with an open approval or interrupt";
        readonly isCounted: false;
        readonly http: {
            readonly help: "true: only those with an open approval or interrupt";
        };
        readonly mcp: {
            readonly help: "True for only those that wait for a person.";
        };
    };
    readonly flagged: {
        readonly kind: "flag";
        readonly field: false;
        readonly help: "only those with a thumb down or a note";
        readonly only: readonly ["command"];
        readonly isCounted: false;
    };
    /** `flagged`, `any`, `up`, `down`, `note`, or a test of a score such as `relevance<0.5`. */
    readonly feedback: {
        readonly kind: "text";
        readonly help: "only those with such feedback: any, up, down, note, or a score as in 'relevance<0.5'";
        readonly refusesEmpty: readonly ["command"];
        readonly isCounted: false;
        readonly command: {
            readonly placeholder: "TEST";
        };
        readonly http: {
            readonly help: "flagged, any, up, down, note, or a test of a score such as `relevance<0.5`";
            readonly guesses: readonly ["flagged"];
            readonly before: "failed";
        };
        readonly mcp: {
            readonly help: "flagged, any, up, down, note, or like relevance<0.5.";
            readonly before: "text";
        };
    };
    /** An application, a service or a named agent, as `countConversations` lists them. */
    readonly agent: {
        readonly kind: "text";
        readonly help: "only those of this application, service or named agent";
        readonly refusesEmpty: readonly ["command"];
        readonly command: {
            readonly placeholder: "NAME";
        };
        readonly http: {
            readonly guesses: readonly ["service"];
        };
        readonly mcp: {
            readonly help: "An application, service or named agent.";
        };
    };
    /** Only conversations with a turn that has all these labels, such as `release=1.5`. Failures, thumbs and calls must be in such a turn. */
    readonly label: {
        readonly kind: "repeated";
        readonly field: "labels";
        readonly help: "only turns with this label, such as release=1.5, or with release= those without one; repeat it for all of several";
        readonly command: {
            readonly placeholder: "NAME=VALUE";
        };
        readonly http: {
            readonly guesses: readonly ["labels", "environment", "release", "tag"];
        };
        readonly mcp: {
            readonly help: "Only turns with all these labels, like release=1.5.";
            readonly maxItems: 8;
        };
    };
    /** Only conversations with a step, within `during`, that has this tool, and also `model` and `error`. */
    readonly tool: {
        readonly kind: "text";
        readonly help: "only those with a call of this tool";
        readonly refusesEmpty: readonly ["command"];
        readonly command: {
            readonly placeholder: "NAME";
        };
        readonly http: {
            readonly help: "only those with a call of this tool, within during";
        };
        readonly mcp: {
            readonly help: "Only those that called this tool.";
        };
    };
    /** Like `tool`, for the model of the step. */
    readonly model: {
        readonly kind: "text";
        readonly help: "only those with a call of this model";
        readonly refusesEmpty: readonly ["command"];
        readonly command: {
            readonly placeholder: "NAME";
        };
        readonly http: {
            readonly help: "only those with a call of this model, within during";
        };
        readonly mcp: {
            readonly help: "Only those that called this model.";
        };
    };
    /** Like `tool`, for the error of the step as a usage report words it. */
    readonly error: {
        readonly kind: "text";
        readonly help: 'only those with this error, as "converge-ledger usage" words it';
        readonly refusesEmpty: readonly ["command"];
        readonly command: {
            readonly placeholder: "TEXT";
        };
        readonly http: {
            readonly help: "only those with this error, as /v1/usage words it";
        };
        readonly mcp: {
            readonly help: "An error as the tool usage words it.";
        };
    };
    /** The kind of the step that `tool`, `model` and `error` describe: `model`, `tool`, `retrieval` or `run`. `model` must then be the exact name. */
    readonly stepKind: {
        readonly kind: "text";
        readonly help: "the kind of the step that tool, model and error describe; model must then be the exact name";
        readonly only: readonly ["javascript"];
    };
    /** The `prefix` of one of `senders()`, followed by its `service`. A dash stands for the empty prefix. */
    readonly sender: {
        readonly kind: "text";
        readonly help: "only those of this sender: its prefix and its service, such as otel/shop";
        readonly only: readonly ["javascript"];
    };
    /** Only conversations with an answer, within `during`, that has ended so: `length`, `filtered`, `refused` or `empty`. */
    readonly finish: {
        readonly kind: "text";
        readonly help: "only those with an answer that was cut at the token limit (length), filtered, refused or empty";
        readonly choices: readonly string[];
        readonly refusesEmpty: readonly ["command"];
        readonly command: {
            readonly placeholder: "REASON";
        };
        readonly mcp: {
            readonly help: "An answer ended so: length, filtered, refused or empty.";
        };
    };
    /** One message has all these words and "quoted phrases". */
    readonly text: {
        readonly kind: "text";
        readonly help: "only those with a message, a note or a title that has all these words";
        readonly refusesEmpty: readonly ["command"];
        readonly command: {
            readonly placeholder: "WORDS";
        };
        readonly http: {
            readonly guesses: readonly ["q", "query", "search"];
        };
        readonly mcp: {
            readonly help: "One message has all these words.";
            readonly maxLength: 1000;
        };
    };
    /** For a search box over one user's chats: the words of `text` may be unfinished, and in different messages. */
    readonly asTyped: {
        readonly kind: "flag";
        readonly help: "for a search box over one user's chats: the words of text may be unfinished, and spread over the title and the messages";
        readonly only: readonly ["javascript"];
        readonly isCounted: false;
    };
    /** A coding agent's editing tools have changed this file, or one of these. A relative path is the end of a path. */
    readonly changedFile: {
        readonly kind: "texts";
        readonly field: "changedFiles";
        readonly help: "only those in which a coding agent changed this file, other than by a shell command: an absolute path, or its end";
        readonly refusesEmpty: readonly ["command"];
        readonly command: {
            readonly placeholder: "PATH";
            readonly help: "only those in which a coding agent changed this file: /PATH or ./PATH in any worktree, or else the end of a path";
        };
        readonly http: {
            readonly guesses: readonly ["file", "path", "changed"];
        };
        readonly mcp: {
            readonly help: "Only those in which a coding agent changed this file: an absolute path, which covers all worktrees, or the end of one, such as src/main.ts.";
            readonly maxLength: 1000;
            readonly before: "user";
        };
    };
    readonly project: {
        readonly kind: "text";
        readonly field: false;
        readonly help: "only those of coding agents in this folder's repository, with its worktrees and subfolders";
        readonly only: readonly ["command", "mcp"];
        readonly refusesEmpty: readonly ["command"];
        readonly command: {
            readonly placeholder: "FOLDER";
        };
        readonly mcp: {
            readonly help: "Only coding agents' conversations in the repository of this folder, with its worktrees and subfolders: an absolute path, or . for the current one.";
            readonly maxLength: 1000;
            readonly before: "changedFile";
        };
    };
    /** Only the ids that also begin with one of these. Empty for all. */
    readonly prefixes: {
        readonly kind: "list";
        readonly help: "only those whose ids also begin with one of these";
        readonly only: readonly ["javascript"];
    };
    /** Sets `running` in each conversation whose last message is recent, and whose answer is due or is being streamed. */
    readonly markRunning: {
        readonly kind: "flag";
        readonly help: "sets running in each conversation whose answer is still due";
        readonly only: readonly ["javascript"];
        readonly isCounted: false;
    };
    /** False lists each half of a chat that is stored and traced by itself. */
    readonly joinTwins: {
        readonly kind: "flag";
        readonly help: "false lists a stored chat and its traces separately";
        readonly only: readonly ["javascript"];
        readonly default: true;
    };
    /** For polls: accepts figures of running chats that are a few seconds old. `behind.changed` then counts their contexts. */
    readonly allowStale: {
        readonly kind: "flag";
        readonly help: "for polls: accepts figures of running chats that are a few seconds old; behind then counts them";
        readonly only: readonly ["http", "javascript", "python"];
    };
    /** The highest first: `changed` (the default), `time` of the last message, `duration`, `tokens` or `cost`. */
    readonly sort: {
        readonly kind: "text";
        readonly help: "the highest first: by last change (the default), time of the last message, duration, tokens or cost";
        readonly choices: readonly ["changed", "time", "duration", "tokens", "cost"];
        readonly command: {
            readonly placeholder: "ORDER";
        };
        readonly http: {
            readonly help: "the highest first; time is that of the last message";
        };
        readonly mcp: {
            readonly help: "time, duration, tokens or cost, highest first. Empty: last change.";
        };
    };
    /** Lists in the order of ids, which misses no conversation that grows meanwhile. */
    readonly byId: {
        readonly kind: "flag";
        readonly help: "by id, which misses no conversation that grows between two pages";
        readonly only: readonly ["http", "javascript", "python"];
        readonly http: {
            readonly name: "order";
            readonly words: readonly ["recent", "id"];
            readonly help: "id: by id, which misses no conversation that grows between two pages";
        };
    };
};
export declare const countFilters: Without<typeof conversationFilters, {
    isCounted: false;
}>;
export declare const usageFilters: {
    /** The period: `7d`, `1w`, `yesterday`, `2026-03`, a day, or `A..B`, which ends before B. All time unless given. */
    readonly during: {
        readonly kind: "text";
        readonly help: "7d, 1w, today, yesterday, 2026-03, 2026-03-14, or A..B, which ends before B and may lack one end";
        readonly refusesEmpty: readonly ["http", "javascript"];
        readonly command: {
            readonly placeholder: "PERIOD";
            readonly help: "all, 7d, 1w, today, yesterday, 2026-03, 2026-03-14, or A..B, which ends before B and may lack one end; by default 7d, or all if those have nothing";
        };
        readonly http: {
            readonly help: "7d, 1w, today, yesterday, 2026-03, 2026-03-14, or A..B, which ends before B and may lack one end; all time by default";
            readonly guesses: readonly ["period", "since", "until"];
        };
        readonly mcp: {
            readonly help: "all, 24h, yesterday, 2026-03, 2026-03-14, or A..B, without B. Empty for 7d.";
        };
    };
    /** Of `during` and the days, such as `Europe/Berlin`. UTC unless given. */
    readonly timeZone: {
        readonly kind: "text";
        readonly help: "of during and the days, such as Europe/Berlin; UTC by default";
        readonly command: {
            readonly placeholder: "ZONE";
            readonly help: "of --during, days and times, such as Europe/Berlin or +05:30; UTC by default";
        };
        readonly http: {
            readonly guesses: readonly ["tz", "timezone", "zone"];
        };
        readonly mcp: {
            readonly help: "Such as Europe/Berlin. Empty for UTC.";
        };
    };
    /** Only the conversations whose ids begin with this. */
    readonly prefix: {
        readonly kind: "text";
        readonly help: "only conversations whose ids begin with this";
        readonly command: {
            readonly isArgument: true;
        };
        readonly mcp: {
            readonly help: "Only ids that begin with this. Empty for all.";
        };
    };
    /** Only the turns of this user. */
    readonly user: {
        readonly kind: "text";
        readonly help: "only the turns of this user";
        readonly refusesEmpty: readonly ["command", "http", "javascript"];
        readonly command: {
            readonly placeholder: "ID";
        };
        readonly http: {
            readonly help: "only the conversations of this user";
            readonly guesses: readonly ["user_id", "userId"];
        };
        readonly mcp: {
            readonly help: "Only this user id.";
            readonly maxLength: 1000;
        };
    };
    /** An application, a service or a named agent, as `countConversations` lists them. */
    readonly agent: {
        readonly kind: "text";
        readonly help: "only the conversations of this application or agent";
        readonly refusesEmpty: readonly ["command", "http", "javascript"];
        readonly command: {
            readonly placeholder: "NAME";
        };
        readonly mcp: {
            readonly help: "Only this application or agent. Empty for all.";
        };
    };
    /** Only the turns that have all these labels, such as `release=1.5`. */
    readonly label: {
        readonly kind: "repeated";
        readonly field: "labels";
        readonly help: "only turns with this label, such as release=1.5, or with release= those without one; repeat it for all of several";
        readonly command: {
            readonly placeholder: "NAME=VALUE";
        };
        readonly http: {
            readonly guesses: readonly ["labels", "environment", "release", "tag"];
        };
        readonly mcp: {
            readonly help: "Only turns with all these labels, like release=1.5.";
            readonly maxItems: 8;
        };
    };
    /** The name of a label, whose values `comparison` then lists. `labelNames` of a report has the names. */
    readonly compareBy: {
        readonly kind: "text";
        readonly help: "compare the values of this label; by default release, if there are two";
        readonly refusesEmpty: readonly ["command", "http", "javascript"];
        readonly wanted: "a label's name such as release";
        readonly command: {
            readonly placeholder: "LABEL";
        };
        readonly http: {
            readonly guesses: readonly ["by", "compare", "group_by"];
        };
        readonly mcp: {
            readonly help: "One of label_names. Empty for release.";
        };
    };
    /** For polls: accepts figures of running chats that are a few seconds old. `behind.changed` then counts their contexts. */
    readonly allowStale: {
        readonly kind: "flag";
        readonly help: "for polls: accepts figures of running chats that are a few seconds old; behind then counts them";
        readonly only: readonly ["http", "javascript", "python"];
    };
};
