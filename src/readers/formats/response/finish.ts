/**
 * Why a call of a model has ended, in the same words for all providers.
 *
 * @module
 */

import { asList, asObject, firstText, type JsonObject } from "../../../core/json-values.ts";
import type { Finish } from "../../message.ts";
import { enumWordOf } from "./enum-word.ts";

const reasons: Readonly<Record<Exclude<Finish, "other" | "empty">, string>> = {
  stop: "stop end_turn stop_sequence complete completed eos eos_token",
  tool_calls: "tool_calls tool_call tool_use function_call",
  length: "length max_tokens max_output_tokens model_length model_context_window_exceeded",
  filtered: `content_filter content_filtered guardrail_intervened safety recitation blocklist prohibited_content spii model_armor
    image_safety image_prohibited_content image_recitation error_toxic`,
  refused: "refusal",
  error:
    "error failed malformed_function_call malformed_tool_use malformed_model_output unexpected_tool_call",
};
const finishByReason = new Map(
  Object.entries(reasons).flatMap(([finish, list]) =>
    list.split(/\s+/).map((word) => [word, finish as Finish]),
  ),
);
const noReason = /^(?:unknown|none|null|(?:\w+_)?unspecified)$/;

/** Takes the objects of a response. A refusal ends with `stop` at OpenAI and with `content_filter` in Pydantic AI, so it is looked for in all of them. */
export function finishIn(holders: readonly JsonObject[]): Finish | undefined {
  let finish: Finish | undefined;
  for (const holder of holders) {
    const own = finishOfHolder(holder);
    if (own === "refused" || isRefusal(holder)) return "refused";
    finish ??= own;
  }
  return finish;
}

/** Takes a provider's reason, or a list of one for each choice. */
export function finishNamed(reason: unknown): Finish | undefined {
  const word = enumWordOf(Array.isArray(reason) ? reason[0] : (asObject(reason)["unified"] ?? reason));
  return word === undefined || noReason.test(word) ? undefined : (finishByReason.get(word) ?? "other");
}

function finishOfHolder(holder: JsonObject): Finish | undefined {
  const { finish_reason, finishReason, stop_reason, stopReason, done_reason } = holder;
  const named = finishNamed(finish_reason ?? finishReason ?? stop_reason ?? stopReason ?? done_reason);
  const { object, status, incomplete_details, output } = holder;
  // LangChain gives the status of an incomplete response as its reason.
  const detail = finishNamed(asObject(incomplete_details)["reason"]);
  if ((detail ?? named) !== undefined) return detail ?? named;
  const { block_reason, blockReason } = asObject(holder["prompt_feedback"] ?? holder["promptFeedback"]);
  if (finishNamed(block_reason ?? blockReason) !== undefined) return "filtered";
  // The Responses API has a status in place of a reason.
  if (object !== "response" || status === "in_progress" || status === "queued") return undefined;
  if (status === "completed" && asList(output).some((item) => asObject(item)["type"] === "function_call"))
    return "tool_calls";
  return finishNamed(status);
}

function isRefusal({ refusal, additional_kwargs, content, parts, output }: JsonObject): boolean {
  return (
    firstText(refusal, asObject(additional_kwargs)["refusal"]) !== undefined ||
    hasRefusalBlock(content ?? parts) ||
    asList(output).some((item) => hasRefusalBlock(asObject(item)["content"]))
  );
}

function hasRefusalBlock(content: unknown): boolean {
  return asList(content).some((block) => asObject(block)["type"] === "refusal");
}
