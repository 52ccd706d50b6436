/** The names under which senders count tokens. */

import { expect, test } from "bun:test";
import { type Count, countNamed } from "../../src/readers/formats/vocabulary.ts";

/** By sender or provider. A member of JSON is named by its path. */
const spellings: Record<string, Record<string, Count>> = {
  "GenAI conventions": {
    "gen_ai.usage.input_tokens": "input",
    "gen_ai.usage.completion_tokens": "output",
    "gen_ai.usage.cache_read.input_tokens": "cached",
    "gen_ai.usage.cache_creation.input_tokens": "cacheWritten",
    "gen_ai.usage.reasoning.output_tokens": "reasoning",
    "gen_ai.usage.audio.cache_read.input_tokens": "audioCached",
  },
  Sentry: {
    "gen_ai.usage.input_tokens.cached": "cached",
    "gen_ai.usage.input_tokens.cache_write": "cacheWritten",
    "gen_ai.usage.output_tokens.reasoning": "reasoning",
    "ai.completion_tokens.used": "output",
  },
  "Semantic Kernel": {
    "gen_ai.response.prompt_tokens": "input",
    "gen_ai.response.completion_tokens": "output",
    "gen_ai.response.total_tokens": "total",
  },
  LiveKit: {
    "gen_ai.usage.input_cached_tokens": "cached",
    "gen_ai.usage.input_audio_tokens": "audioInput",
    "gen_ai.usage.output_audio_tokens": "audioOutput",
    "gen_ai.usage.input_text_tokens": "detail",
    "lk.llm_metrics.prompt_cached_tokens": "cached",
  },
  OpenInference: {
    "llm.token_count.prompt": "input",
    "llm.token_count.total": "total",
    "llm.token_count.prompt_details.cache_write": "cacheWritten",
    "llm.token_count.completion_details.reasoning": "reasoning",
    "llm.token_count.completion_details.audio": "audioOutput",
  },
  "AI SDK": {
    "ai.usage.promptTokens": "input",
    "usage.outputTokens.total": "output",
    "ai.usage.inputTokenDetails.cacheReadTokens": "cached",
    "ai.usage.inputTokenDetails.noCacheTokens": "uncached",
    "ai.usage.outputTokenDetails.textTokens": "detail",
  },
  "Pydantic AI": {
    "gen_ai.usage.details.thoughts_tokens": "reasoning",
    "gen_ai.usage.details.audio_candidates_tokens": "audioOutput",
    "gen_ai.usage.details.image_cache_tokens": "imageCached",
    "gen_ai.usage.details.video_prompt_tokens": "videoInput",
  },
  OpenAI: {
    "response.usage.total_tokens": "total",
    "output.total_tokens": "total",
    "usage.prompt_tokens_details.cached_tokens": "cached",
    "usage.completion_tokens_details.rejected_prediction_tokens": "detail",
  },
  "Anthropic and Bedrock": {
    "usage.cache_creation.ephemeral_5m_input_tokens": "writtenForMinutes",
    "usage.cacheCreation.ephemeral1hInputTokens": "writtenForAnHour",
    "usage.cacheWriteInputTokens": "cacheWritten",
    "x-amzn-bedrock-input-token-count": "input",
  },
  "Gemini and its CLI": {
    "usageMetadata.promptTokenCount": "input",
    "usageMetadata.candidatesTokenCount": "output",
    "usageMetadata.toolUsePromptTokenCount": "toolInput",
    cached_content_token_count: "cached",
    thoughts_token_count: "reasoning",
  },
  "Ollama and llama.cpp": {
    prompt_eval_count: "input",
    eval_count: "output",
    tokens_evaluated: "input",
    tokens_predicted: "output",
  },
  DeepSeek: { prompt_cache_hit_tokens: "cached", prompt_cache_miss_tokens: "uncached" },
  Langfuse: { "usage.input": "input", "usage.input_priority_cache_read": "cached", "usage.total": "total" },
  applications: {
    "shop.tokens.in": "input",
    llm_call_tokens_out: "output",
    "acme.response.tokens": "output",
    numPromptTokens: "input",
    system_prompt_tokens: "detail",
    "usage.citation_tokens": "unknown",
    "llm.chunk_tokens": "unknown",
  },
};

test.each(Object.entries(spellings))("the counts of %s", (_, names) => {
  expect(Object.fromEntries(Object.keys(names).map((name) => [name, countNamed(name)]))).toEqual(names);
});

test("settings, times, prices and secrets are no counts", () => {
  const names = `gen_ai.request.max_tokens max_output_tokens maxNewTokens thinking.budget_tokens tokens_per_second
    time_to_first_token gen_ai.usage.input_cost llm.cost.prompt prompt_eval_duration x-ratelimit-remaining-tokens
    rate_limit.input_tokens auth.token pageToken memory.usage.total usage.requests gen_ai.request.choice.count`;
  expect(names.split(/\s+/).filter((name) => countNamed(name) !== undefined)).toEqual([]);
});

test("a name is read rightly after more names than are kept", () => {
  for (let number = 0; number < 5000; number += 1) countNamed(`step${number}.tokens`);
  expect([countNamed("step1.input_tokens"), countNamed(`${"a".repeat(1e6)}.tokens`)]).toEqual([
    "input",
    undefined,
  ]);
});

test("the conventions' request has no count of reasoning", () => {
  expect(countNamed("gen_ai.request.thinking_tokens")).toBeUndefined();
});
