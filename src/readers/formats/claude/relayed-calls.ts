/**
 * Some versions of Claude Code repeat a subagent's answers in `progress` lines of the main transcript. Their tokens are all that a
 * sum can have if the subagent's own transcript is missing.
 *
 * @module
 */

import { asObject, type JsonObject } from "../../../core/json-values.ts";
import type { Source, StoredMessage } from "../../message.ts";
import { globalId } from "../coding-agents.ts";
import { answerFactsOf } from "../message-of.ts";
import { timeNsOf } from "../values.ts";

/** Returns the call without its words. */
export function relayedCallOf(
  line: JsonObject,
  { sequence, alsoIn, timeNs }: Source,
): StoredMessage | undefined {
  if (line["type"] !== "progress") return undefined;
  const { type, message, timestamp } = asObject(asObject(line["data"])["message"]);
  const responseId = globalId(asObject(message)["id"]);
  if (type !== "assistant" || responseId === undefined) return undefined;
  const { tokens, model } = answerFactsOf(asObject(message));
  if (tokens === undefined) return undefined;
  return {
    role: "assistant",
    agent: "subagent",
    parts: [],
    tokens,
    model,
    responseId,
    originId: responseId,
    sequence,
    alsoIn,
    timeNs: timeNsOf(timestamp) ?? timeNs,
  };
}
