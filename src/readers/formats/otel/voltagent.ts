/**
 * VoltAgent's attributes have names such as `input` and `span.type`, which mean other things elsewhere. So they count only in its scope.
 *
 * @module
 */

import type { JsonObject } from "../../../core/json-values.ts";

export const voltAgentScope = "@voltagent/core";

/** Returns the attributes together with their names in known dialects. */
export function withVoltAgentNames(attributes: JsonObject): JsonObject {
  const known = Object.entries(knownNamesOf(attributes)).filter(([, value]) => value !== undefined);
  return { ...Object.fromEntries(known), ...attributes };
}

function knownNamesOf(attributes: JsonObject): JsonObject {
  switch (attributes["span.type"] ?? attributes["entity.type"]) {
    case "agent":
      return {
        "gen_ai.operation.name": "invoke_agent",
        "gen_ai.agent.name": attributes["entity.name"],
        "gen_ai.request.model": attributes["ai.model.name"],
        "gen_ai.usage.input_tokens": attributes["usage.prompt_tokens"],
        "gen_ai.usage.output_tokens": attributes["usage.completion_tokens"],
        "gen_ai.usage.cache_read.input_tokens": attributes["usage.cached_tokens"],
        "gen_ai.usage.reasoning.output_tokens": attributes["usage.reasoning_tokens"],
        "input.value": attributes["agent.messages"] ?? attributes["input"],
        "output.value": attributes["output"],
      };
    case "tool":
      return {
        "gen_ai.operation.name": "execute_tool",
        "gen_ai.tool.call.id": attributes["tool.call.id"],
        "input.value": attributes["input"],
        "output.value": attributes["output"],
      };
    case "llm":
      // It lasts for all steps of the agent, but has only the usage of the last. The agent's span has the sum.
      return attributes["entity.type"] === "agent" ? { "gen_ai.operation.name": "agent_step" } : {};
    default:
      return {};
  }
}
