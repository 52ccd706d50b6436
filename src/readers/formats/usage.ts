/**
 * The usage objects of providers and frameworks as tokens.
 *
 * @module
 */

import { isJsonObject } from "../../core/json-values.ts";
import type { ExtraCounts, Tokens } from "../message.ts";

/** The members that hold each count. A kind that ends in `Apart` is not included in the provider's input or output. */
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
    inputTokenDetails.cacheReadTokens inputTokens.cacheRead inputDetails.cacheRead input_token_details.cached_tokens`,
  cachedApart: "cache_read_input_tokens cacheReadInputTokens",
  cacheWritten: `cache_write_tokens cache_creation_tokens cache_write_input_tokens cache_creation_input_token_count
    input_token_details.cache_creation input_tokens_details.cache_write_tokens prompt_tokens_details.cache_write_tokens
    prompt_tokens_details.cache_creation_tokens inputTokenDetails.cacheWriteTokens inputTokens.cacheWrite
    inputDetails.cacheWrite`,
  // LangChain has these in place of their sum.
  writtenForMinutes: "input_token_details.ephemeral_5m_input_tokens",
  writtenForAnHour: `input_token_details.ephemeral_1h_input_tokens cache_creation.ephemeral_1h_input_tokens
    cache_write_1h_tokens`,
  cacheWrittenApart: "cache_creation_input_tokens cacheCreationInputTokens cacheWriteInputTokens",
  reasoning: `reasoning_tokens reasoningTokens reasoning_output_tokens reasoning_output_token_count
    output_token_details.reasoning output_tokens_details.reasoning_tokens output_tokens_details.thinking_tokens
    outputTokensDetails.reasoning_tokens completion_tokens_details.reasoning_tokens outputTokenDetails.reasoningTokens
    outputTokens.reasoning outputDetails.reasoning details.reasoning_tokens details.thoughts_tokens details.thinking_tokens`,
  reasoningApart: "thoughts_token_count thoughtsTokenCount",
  audioInput:
    "input_audio_tokens prompt_tokens_details.audio_tokens input_token_details.audio input_token_details.audio_tokens",
  audioCached: "cache_audio_read_tokens input_token_details.cached_tokens_details.audio_tokens",
  audioOutput: `output_audio_tokens completion_tokens_details.audio_tokens output_token_details.audio
    output_token_details.audio_tokens`,
  webSearches: "web_searches server_tool_use.web_search_requests",
};

type Kind = keyof typeof paths;
type Counts = Partial<Record<Kind, number>>;

interface Member {
  kind?: Kind;
  readonly members: Map<string, Member>;
}

const root = treeOfPaths();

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
  const extras = extrasOf(counts);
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
export function extrasOf(counts: { readonly [Name in keyof ExtraCounts]?: number | undefined }):
  ExtraCounts | undefined {
  const { writtenForAnHour = 0, audioInput = 0, audioCached = 0, audioOutput = 0, webSearches = 0 } = counts;
  if (writtenForAnHour + audioInput + audioCached + audioOutput + webSearches === 0) return undefined;
  return { writtenForAnHour, audioInput, audioCached, audioOutput, webSearches };
}

function collect(value: unknown, { kind, members }: Member, counts: Counts): void {
  if (typeof value === "number") {
    if (kind !== undefined && Number.isSafeInteger(value) && value > 0) counts[kind] ??= value;
  } else if (isJsonObject(value))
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
