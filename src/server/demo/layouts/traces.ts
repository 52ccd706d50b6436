/**
 * Exports a trace for each run of a conversation, with OpenTelemetry's conventions for generative AI.
 *
 * @module
 */

import { agents, type Step } from "../agents.ts";
import type { Conversation, Reply, Run, Timed, ToolCall } from "../conversation.ts";
import type { SeededRandom } from "../random.ts";
import { type Attributes, otlpRequest, otlpSpan } from "./otlp.ts";

export function traceSteps(conversation: Conversation, random: SeededRandom): Step[] {
  const { agent, runs } = conversation;
  const resource = { "service.name": `${agent}-agent`, "deployment.environment.name": "production" };
  const history: object[] = [];
  return runs.map((run) => {
    const [traceId, rootId] = [random.hex(32), random.hex(16)];
    history.push(textMessage("user", run.question));
    const children = run.replies.flatMap((reply) => {
      const span = modelSpan(conversation, reply, history);
      history.push(outputMessage(reply), ...reply.calls.map(resultMessage));
      return [span, ...reply.calls.map((call) => toolSpan(conversation, call))];
    });
    const spans = [
      ...children.map((span) => ({ ...span, traceId, spanId: random.hex(16), parentSpanId: rootId })),
      { ...agentSpan(conversation, run), traceId, spanId: rootId },
    ];
    const request = otlpRequest(resource, "shop-agents", spans);
    return { atMs: run.endMs, run: (shop) => shop[agent].exportTraces(request) };
  });
}

function agentSpan(conversation: Conversation, run: Run): object {
  const { agent, user } = conversation;
  return spanOf(conversation, `invoke_agent ${agent}`, run, {
    "gen_ai.operation.name": "invoke_agent",
    "gen_ai.agent.name": agent,
    ...(user !== undefined && { "user.id": user }),
  });
}

function modelSpan(conversation: Conversation, reply: Reply, history: readonly object[]): object {
  const { provider, model, instructions } = agents[conversation.agent];
  const output = { ...outputMessage(reply), finish_reason: reply.calls.length > 0 ? "tool_call" : "stop" };
  return spanOf(conversation, `chat ${model}`, reply, {
    "gen_ai.operation.name": "chat",
    "gen_ai.provider.name": provider,
    "gen_ai.request.model": model,
    "gen_ai.response.model": model,
    "gen_ai.system_instructions": JSON.stringify([{ type: "text", content: instructions }]),
    "gen_ai.input.messages": JSON.stringify(history),
    "gen_ai.output.messages": JSON.stringify([output]),
    "gen_ai.usage.input_tokens": reply.inputTokens,
    "gen_ai.usage.output_tokens": reply.outputTokens,
  });
}

function toolSpan(conversation: Conversation, call: ToolCall): object {
  const { id, name, args, output, hasFailed } = call;
  const attributes = {
    "gen_ai.operation.name": "execute_tool",
    "gen_ai.tool.name": name,
    "gen_ai.tool.call.id": id,
    "gen_ai.tool.call.arguments": JSON.stringify(args),
    ...(hasFailed ? { "error.type": output.replace(/\W.*/, "") } : { "gen_ai.tool.call.result": output }),
  };
  return spanOf(conversation, `execute_tool ${name}`, call, attributes, hasFailed ? output : undefined);
}

function textMessage(role: string, content: string): object {
  return { role, parts: [{ type: "text", content }] };
}

function outputMessage({ text, calls }: Reply): object {
  if (calls.length === 0) return textMessage("assistant", text);
  return {
    role: "assistant",
    parts: calls.map(({ id, name, args }) => ({ type: "tool_call", id, name, arguments: args })),
  };
}

function resultMessage({ id, output }: ToolCall): object {
  return { role: "tool", parts: [{ type: "tool_call_response", id, response: output }] };
}

function spanOf(
  { id }: Conversation,
  name: string,
  { startMs, endMs }: Timed,
  attributes: Attributes,
  error?: string,
): object {
  const kind = attributes["gen_ai.operation.name"] === "chat" ? "client" : "internal";
  return otlpSpan({
    name,
    kind,
    startMs,
    endMs,
    attributes: { ...attributes, "gen_ai.conversation.id": id },
    error,
  });
}
