/**
 * Changes the names and the ids in a recording.
 *
 * @module
 */

import { asObject, isJsonObject, type JsonObject } from "../../../src/core/json-values.ts";
import { type Change, changedRecords, changedValues, type Contexts } from "./records.ts";

export const toolPrefix = "shop_tools.";

const date = "-2026-03-17";
const answeringModelNames = [
  "gen_ai.response.model",
  "ai.response.model",
  "llm.response.model_name",
  "llm.model_name",
];
const toolNames = [
  "gen_ai.tool.name",
  "ai.toolCall.name",
  "tool.name",
  "traceloop.entity.name",
  "spring.ai.tool.definition.name",
];
const countNames = {
  input: /^(?:gen_ai\.usage\.(?:input|prompt)_tokens|llm\.token_count\.prompt|ai\.usage\.inputTokens)$/,
  output:
    /^(?:gen_ai\.usage\.(?:output|completion)_tokens|llm\.token_count\.completion|ai\.usage\.outputTokens)$/,
  cached: /^(?:gen_ai\.usage\.cache_read[._]input_tokens|llm\.token_count\.prompt_details\.cache_read)$/,
};

export type Spelling = Readonly<Record<keyof typeof countNames, string>>;

/** A call that has failed keeps the name that was asked for. */
export function withDatedModel(contexts: Contexts): Contexts {
  return changedRecords(contexts, (record) => {
    if (asObject(record["status"])["code"] === 2) return record;
    return changedAttributes(record, ([name, value]) => [
      name,
      answeringModelNames.includes(name) && typeof value === "string" ? value + date : value,
    ]);
  });
}

/** `tools` has the name of the tool by the id of its span. The model's messages keep the bare name. */
export function withToolPrefix(contexts: Contexts, tools: ReadonlyMap<unknown, string>): Contexts {
  return changedRecords(contexts, (record) => {
    const tool = tools.get(record["spanId"]);
    const { name: spanName } = record;
    if (tool === undefined || typeof spanName !== "string") return record;
    return changedAttributes(
      { ...record, name: spanName.replace(tool, toolPrefix + tool) },
      ([name, value]) => [name, toolNames.includes(name) && value === tool ? toolPrefix + tool : value],
    );
  });
}

export function withoutIds(contexts: Contexts, ids: ReadonlySet<unknown>): Contexts {
  return changedRecords(contexts, (record) =>
    asObject(changedValues(record, (value) => (ids.has(value) ? undefined : value))),
  );
}

export function withSpelling(contexts: Contexts, spelling: Spelling): Contexts {
  const counts = Object.keys(countNames) as (keyof Spelling)[];
  return changedRecords(contexts, (record) =>
    changedAttributes(record, ([name, value]) => {
      const count = counts.find((each) => countNames[each].test(name));
      return [count === undefined ? name : spelling[count], value];
    }),
  );
}

const responseSpellings: Readonly<Record<string, string>> = {
  prompt_tokens: "promptTokens",
  completion_tokens: "completionTokens",
  total_tokens: "totalTokens",
  prompt_tokens_details: "promptTokensDetails",
  completion_tokens_details: "completionTokensDetails",
  cached_tokens: "cacheHitTokens",
  reasoning_tokens: "thinkingTokens",
};

/** Renames the members of each usage in OpenAI's form that a recorded response has. */
export function withResponseSpelling(contexts: Contexts): Contexts {
  const renamed = (usage: unknown): unknown =>
    isJsonObject(usage)
      ? Object.fromEntries(
          Object.entries(usage).map(([name, value]) => [responseSpellings[name] ?? name, renamed(value)]),
        )
      : usage;
  const change = (value: unknown): unknown => ("prompt_tokens" in asObject(value) ? renamed(value) : value);
  return changedRecords(contexts, (record) => asObject(changedValues(record, change)));
}

function changedAttributes(record: JsonObject, change: Change<[string, unknown]>): JsonObject {
  const attributes = asObject(record["attributes"]);
  const changed = Object.entries(attributes).map(change);
  return changed.every(([name, value]) => attributes[name] === value)
    ? record
    : { ...record, attributes: Object.fromEntries(changed) };
}
