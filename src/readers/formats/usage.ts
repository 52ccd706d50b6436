/**
 * The usage objects of providers and frameworks as tokens. `response/response.ts` finds them in a response.
 *
 * @module
 */

import { asObject, isJsonObject } from "../../core/json-values.ts";
import type { ExtraCounts, Tokens, VisualCounts } from "../message.ts";
import { enumWordOf } from "./response/enum-word.ts";

/** The members that hold each count. A kind that ends in `Apart` is not included in the provider's input or output. A name in brackets stands for the item of a list that has this modality or lifetime. */
const paths = {
  input: `input_tokens inputTokens inputTokens.total input_token_count inputTokenCount request_tokens prompt_token_count
    promptTokenCount prompt_eval_count tokens.input_tokens`,
  // Gateways put Anthropic's counts of the cache beside this one, which includes them.
  wholeInput: "prompt_tokens promptTokens",
  toolInputApart: "tool_use_prompt_token_count toolUsePromptTokenCount",
  output: `output_tokens outputTokens outputTokens.total completion_tokens completionTokens output_token_count
    outputTokenCount response_tokens candidates_token_count candidatesTokenCount eval_count tokens.output_tokens`,
  total: "total_tokens totalTokens",
  cached: `cache_read_tokens cached_tokens cached_input_tokens cachedInputTokens cached_prompt_tokens prompt_cache_hit_tokens
    cached_content_token_count cachedContentTokenCount cache_read_input_token_count input_token_details.cache_read
    input_tokens_details.cached_tokens inputTokensDetails.cached_tokens prompt_tokens_details.cached_tokens
    inputTokenDetails.cacheReadTokens inputTokens.cacheRead inputDetails.cacheRead input_token_details.cached_tokens
    input_token_details.priority_cache_read input_token_details.flex_cache_read`,
  cachedApart: "cache_read_input_tokens cacheReadInputTokens",
  cacheWritten: `cache_write_tokens cache_creation_tokens cache_write_input_tokens cache_creation_input_token_count
    input_token_details.cache_creation input_tokens_details.cache_write_tokens prompt_tokens_details.cache_write_tokens
    prompt_tokens_details.cache_creation_tokens inputTokenDetails.cacheWriteTokens inputTokens.cacheWrite
    inputDetails.cacheWrite`,
  // LangChain has these in place of their sum.
  writtenForMinutes: "input_token_details.ephemeral_5m_input_tokens",
  writtenForAnHour: `input_token_details.ephemeral_1h_input_tokens cache_creation.ephemeral_1h_input_tokens
    cache_write_1h_tokens details.ephemeral_1h_input_tokens cacheDetails.[1h]`,
  cacheWrittenApart: "cache_creation_input_tokens cacheCreationInputTokens cacheWriteInputTokens",
  reasoning: `reasoning_tokens reasoningTokens reasoning_output_tokens reasoning_output_token_count
    output_token_details.reasoning output_tokens_details.reasoning_tokens output_tokens_details.thinking_tokens
    outputTokensDetails.reasoning_tokens completion_tokens_details.reasoning_tokens outputTokenDetails.reasoningTokens
    outputTokens.reasoning outputDetails.reasoning details.reasoning_tokens details.thoughts_tokens details.thinking_tokens
    output_token_details.priority_reasoning output_token_details.flex_reasoning`,
  reasoningApart: "thoughts_token_count thoughtsTokenCount",
  audioInput: `${inputPaths("audio")} input_token_details.audio`,
  audioCached: cachedPaths("audio"),
  audioOutput: `${outputPaths("audio")} output_token_details.audio`,
  imageInput: inputPaths("image"),
  imageCached: cachedPaths("image"),
  imageOutput: outputPaths("image"),
  // Google bills the pages of documents as images.
  documentInput: inputPaths("document"),
  documentCached: cachedPaths("document"),
  videoInput: inputPaths("video"),
  videoCached: cachedPaths("video"),
  videoOutput: outputPaths("video"),
  webSearches: `web_searches server_tool_use.web_search_requests details.web_search_requests num_search_queries
    server_side_tool_usage_details.web_search_calls`,
};

type Kind = keyof typeof paths;
type Counts = Partial<Record<Kind, number>>;

interface Member {
  kind?: Kind;
  readonly members: Map<string, Member>;
}

type RareCounts = {
  readonly [Name in Exclude<keyof ExtraCounts, "visual"> | keyof VisualCounts]?: number | undefined;
};

const root = treeOfPaths();
const decimalText = /^ *\d+(?:\.\d+)? *$/;

/** Returns undefined if nothing is counted. */
export function tokensOf(usage: unknown): Tokens | undefined {
  const counts: Counts = {};
  collect(usage, root, counts);
  const { wholeInput, total, toolInputApart = 0, cachedApart = 0, cacheWrittenApart = 0 } = counts;
  const { reasoningApart = 0, writtenForMinutes = 0, writtenForAnHour = 0 } = counts;
  const cached = counts.cached ?? cachedApart;
  const cacheWritten = counts.cacheWritten ?? (cacheWrittenApart || writtenForMinutes + writtenForAnHour);
  const reasoning = counts.reasoning ?? reasoningApart;
  let input = (wholeInput ?? counts.input ?? 0) + toolInputApart;
  let output = (counts.output ?? 0) + reasoningApart;
  // Frameworks use one provider's names for another's counts. The total tells what these include.
  const cacheApart = cachedApart + cacheWrittenApart;
  const includesCache = input >= cacheApart && (wholeInput !== undefined || total === input + output);
  if (!includesCache) input += cacheApart;
  if (total === input + output + reasoning) output += reasoning;
  if (input + output === 0) return undefined;
  const extras = extrasOf({
    ...counts,
    imageInput: (counts.imageInput ?? 0) + (counts.documentInput ?? 0),
    imageCached: (counts.imageCached ?? 0) + (counts.documentCached ?? 0),
  });
  return {
    input,
    output,
    ...(cached > 0 && { cached }),
    ...(cacheWritten > 0 && { cacheWritten }),
    ...(reasoning > 0 && { reasoning }),
    ...(extras && { extras }),
  };
}

/** Returns undefined if all are 0. */
export function extrasOf(counts: RareCounts): ExtraCounts | undefined {
  const { writtenForAnHour = 0, audioInput = 0, audioCached = 0, audioOutput = 0, webSearches = 0 } = counts;
  const {
    imageInput = 0,
    imageCached = 0,
    imageOutput = 0,
    videoInput = 0,
    videoCached = 0,
    videoOutput = 0,
  } = counts;
  const extras = { writtenForAnHour, audioInput, audioCached, audioOutput, webSearches };
  if (imageInput + imageCached + imageOutput + videoInput + videoCached + videoOutput > 0)
    return {
      ...extras,
      visual: { imageInput, imageCached, imageOutput, videoInput, videoCached, videoOutput },
    };
  return writtenForAnHour + audioInput + audioCached + audioOutput + webSearches === 0 ? undefined : extras;
}

/** Each count comes from the first that has it. */
export function joinedExtras(
  one: ExtraCounts | undefined,
  other: ExtraCounts | undefined,
): ExtraCounts | undefined {
  if (one === undefined || other === undefined) return one ?? other;
  const counted = Object.entries({ ...one, ...one.visual }).filter(([, count]) => count !== 0);
  return extrasOf({ ...other, ...other.visual, ...Object.fromEntries(counted) });
}

/** Adds the details that another count of the same call has. A count of another input is ignored. */
export function withDetailsOf(tokens: Tokens, other: Tokens): Tokens {
  if (tokens.input !== other.input) return tokens;
  const { cached = other.cached, cacheWritten = other.cacheWritten, reasoning = other.reasoning } = tokens;
  const { tier = other.tier } = tokens;
  const extras = joinedExtras(tokens.extras, other.extras);
  return {
    ...tokens,
    ...(cached && { cached }),
    ...(cacheWritten && { cacheWritten }),
    ...(reasoning && reasoning <= tokens.output && { reasoning }),
    ...(extras && { extras }),
    ...(tier && { tier }),
  };
}

function inputPaths(modality: string): string {
  return `input_${modality}_tokens prompt_tokens_details.${modality}_tokens input_token_details.${modality}_tokens
    input_tokens_details.${modality}_tokens prompt_tokens_details.[${modality}] promptTokensDetails.[${modality}]`;
}

function cachedPaths(modality: string): string {
  return `cache_${modality}_read_tokens input_token_details.cached_tokens_details.${modality}_tokens
    cache_tokens_details.[${modality}] cacheTokensDetails.[${modality}]`;
}

function outputPaths(modality: string): string {
  return `output_${modality}_tokens completion_tokens_details.${modality}_tokens output_token_details.${modality}_tokens
    output_tokens_details.${modality}_tokens candidates_tokens_details.[${modality}] candidatesTokensDetails.[${modality}]
    response_tokens_details.[${modality}] responseTokensDetails.[${modality}]`;
}

function collect(value: unknown, { kind, members }: Member, counts: Counts): void {
  // Database drivers return large integers as text.
  if (typeof value === "number" || (typeof value === "string" && decimalText.test(value))) {
    const count = Number(value);
    if (kind !== undefined && Number.isSafeInteger(count) && count > 0) counts[kind] ??= count;
  } else if (Array.isArray(value))
    for (const item of value) {
      const { modality, ttl, token_count, tokenCount, inputTokens } = asObject(item);
      const member = members.get(`[${ttl === "1h" ? ttl : enumWordOf(modality)}]`);
      if (member !== undefined) collect(token_count ?? tokenCount ?? inputTokens, member, counts);
    }
  else if (isJsonObject(value))
    for (const name in value) {
      const member = members.get(name);
      if (member !== undefined) collect(value[name], member, counts);
    }
}

function treeOfPaths(): Member {
  const tree: Member = { members: new Map() };
  for (const [kind, list] of Object.entries(paths))
    for (const path of list.split(/\s+/)) {
      let parent = tree;
      for (const name of path.split(".")) {
        const member = parent.members.get(name) ?? { members: new Map() };
        parent.members.set(name, member);
        parent = member;
      }
      parent.kind = kind as Kind;
    }
  return tree;
}
