/**
 * The parameters of a request. Only known names count: instrumentations also record keys, headers and the ids of single requests.
 *
 * @module
 */

import { asObject, type JsonObject } from "../../core/json-values.ts";
import { asWritten } from "../../core/written-numbers.ts";
import { decoded } from "../../readers/formats/otel/attributes.ts";

/** It keeps its name, because some models refuse `max_tokens`. */
const openAiLimit = "max_completion_tokens";
/** In the order in which they are shown, each with the names of other providers. */
const known: Readonly<Record<string, readonly string[]>> = {
  temperature: [],
  max_tokens: [openAiLimit, "max_output_tokens", "max_new_tokens", "max_tokens_to_sample", "num_predict"],
  top_p: [],
  top_k: [],
  min_p: [],
  frequency_penalty: [],
  presence_penalty: [],
  repetition_penalty: ["repeat_penalty"],
  seed: [],
  stop: ["stop_sequences"],
  n: ["choice_count", "candidate_count"],
  tool_choice: ["tool_config"],
  parallel_tool_calls: [],
  response_format: ["structured_output_schema"],
  response_mime_type: [],
  response_schema: ["response_json_schema"],
  output_type: [],
  output_config: [],
  text: [],
  verbosity: [],
  reasoning_effort: ["reasoning_level"],
  reasoning: [],
  thinking: ["thinking_config"],
  safety_settings: [],
  logit_bias: [],
  service_tier: [],
  truncation: [],
  context_management: [],
  num_ctx: [],
};

const names = new Map(
  Object.entries(known).flatMap(([name, others]) => [name, ...others].map((each) => [each, name] as const)),
);

/** The members in which providers and frameworks nest the parameters. */
const nests = [
  "config",
  "generationConfig",
  "generation_config",
  "inferenceConfig",
  "options",
  "kwargs",
  "model_kwargs",
  "extra_body",
];
/** As instrumentations write a parameter that was not given. */
const unset = /^(?:null|""|\[]|\{}|"(?:null|None|Infinity|NOT_GIVEN|<openai\.\w+ object.*)")$/;
const scalar = /^(?:true|false|-?(?:0|[1-9]\d*)(?:\.\d+)?)$/;

/** The first holder that has a parameter counts. */
export function parametersIn(holders: readonly JsonObject[]): Map<string, string> {
  const found = new Map<string, [name: string, json: string]>();
  for (const holder of holders.flatMap(withNests))
    for (const [written, value] of Object.entries(asWritten(holder))) {
      const name = names.get(snakeCase(written));
      if (name === undefined || found.has(name) || value === undefined) continue;
      // In a provider's own form, a string is one.
      const json = "messages" in holder ? JSON.stringify(value) : jsonOfAttribute(value);
      if (!unset.test(json)) found.set(name, [snakeCase(written) === openAiLimit ? openAiLimit : name, json]);
    }
  return new Map(
    Object.keys(known).flatMap((name) => (found.has(name) ? [found.get(name) as [string, string]] : [])),
  );
}

function jsonOfAttribute(value: unknown): string {
  return typeof value === "string" && scalar.test(value) ? value : JSON.stringify(decoded(value));
}

/** Tells if {@link parametersIn} reads a member of this name. */
export function isParameter(name: string): boolean {
  return names.has(snakeCase(name)) || nests.includes(name);
}

export function withNests(holder: JsonObject): JsonObject[] {
  return [holder, ...nests.filter((name) => name in holder).map((name) => asObject(holder[name]))];
}

/** Tells if a request continues a history that is stored at the provider. */
export function continuesAtProvider(holders: readonly JsonObject[]): boolean {
  const link = /^(?:previous_(?:response|interaction)_id|conversation|cached_content)$/;
  return holders
    .flatMap(withNests)
    .flatMap((holder) => Object.entries(holder))
    .some(
      ([name, value]) => link.test(snakeCase(name)) && Boolean(value) && !unset.test(JSON.stringify(value)),
    );
}

function snakeCase(name: string): string {
  return name.replaceAll(/(?<=[a-z])(?=[A-Z])|\./g, "_").toLowerCase();
}
