/**
 * Some senders' attributes have names such as `input` and `user_id`, which mean other things elsewhere. So they count only in their scope.
 *
 * @module
 */

import { asObject, firstText, type JsonObject } from "../../../core/json-values.ts";
import { parsed } from "../../../core/payload.ts";

export const voltAgentScope = "@voltagent/core";

/** By the beginning of a scope's name. */
const translations = Object.entries<(attributes: JsonObject) => JsonObject>({
  [voltAgentScope]: ofVoltAgent,
  "logfire.openai_agents": ofLogfireAgents,
  "opentelemetry.instrumentation.llamaindex": ofLlamaIndex,
  langtrace_python_sdk: (attributes) => ({ "user.id": attributes["user_id"] }),
});

/** Returns the attributes together with their names in known dialects. */
export function withScopedNames(attributes: JsonObject, scope = ""): JsonObject {
  const translate = translations.find(([start]) => scope.startsWith(start))?.[1];
  if (translate === undefined) return attributes;
  const known = Object.entries(translate(attributes)).filter(([, value]) => value !== undefined);
  return { ...Object.fromEntries(known), ...attributes };
}

function ofVoltAgent(attributes: JsonObject): JsonObject {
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

/** Only the template of a span's message tells its kind. The `events` of a call do not say where its answer begins. */
function ofLogfireAgents(attributes: JsonObject): JsonObject {
  const { name, input, output, raw_input, response } = attributes;
  switch (firstText(attributes["logfire.msg_template"])?.split(/[ :]/, 1)[0]) {
    case "Agent":
      return { "gen_ai.operation.name": "invoke_agent", "gen_ai.agent.name": name };
    case "Guardrail":
      return { "openinference.span.kind": "guardrail" };
    case "Function":
      return {
        "openinference.span.kind": "tool",
        "tool.name": name,
        "input.value": input,
        "output.value": output,
      };
    case "Responses":
      return {
        "gen_ai.operation.name": "chat",
        "gen_ai.system_instructions":
          asObject(parsed(firstText(response) ?? ""))["instructions"] ?? undefined,
        "gen_ai.input.messages": raw_input,
        "output.value": response,
      };
    default:
      return {};
  }
}

/** OpenLLMetry calls each step of an agent a task, also the one that runs a tool. */
function ofLlamaIndex({ "tool.arguments": given }: JsonObject): JsonObject {
  return given === undefined ? {} : { "openinference.span.kind": "tool", "input.value": given };
}
