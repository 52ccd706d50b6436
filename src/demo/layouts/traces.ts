/**
 * Exports a trace for each run of a conversation, with OpenTelemetry's conventions for generative AI.
 *
 * @module
 */

import { agents, type Step } from "../agents.ts";
import type { Conversation, Reply, Run, ToolCall } from "../conversation.ts";
import type { SeededRandom } from "../random.ts";

type Attributes = Readonly<Record<string, string | number>>;

interface Span {
  readonly name: string;
  readonly kind: number;
  readonly startMs: number;
  readonly endMs: number;
  readonly attributes: Attributes;
  readonly error?: string;
}

const spanKinds = { internal: 1, client: 3 } as const;
const errorStatus = 2;

export function traceSteps(conversation: Conversation, random: SeededRandom): Step[] {
  const { agent, id, runs } = conversation;
  const resource = {
    attributes: keyValues({ "service.name": `${agent}-agent`, "deployment.environment.name": "demo" }),
  };
  const history: object[] = [];
  return runs.map((run) => {
    const [traceId, rootId] = [random.hex(32), random.hex(16)];
    history.push(textMessage("user", run.question));
    const children = run.replies.flatMap((reply) => {
      const span = modelSpan(conversation, reply, history);
      history.push(outputMessage(reply), ...reply.calls.map(resultMessage));
      return [span, ...reply.calls.map(toolSpan)];
    });
    const spans = [
      ...children.map((span) => ({
        ...otlpSpan(span, id),
        traceId,
        spanId: random.hex(16),
        parentSpanId: rootId,
      })),
      { ...otlpSpan(agentSpan(conversation, run), id), traceId, spanId: rootId },
    ];
    const request = {
      resourceSpans: [{ resource, scopeSpans: [{ scope: { name: "shop-agents" }, spans }] }],
    };
    return { atMs: run.endMs, run: (shop) => shop[agent].exportTraces(request) };
  });
}

function agentSpan({ agent, user }: Conversation, { startMs, endMs }: Run): Span {
  const attributes = {
    "gen_ai.operation.name": "invoke_agent",
    "gen_ai.agent.name": agent,
    ...(user !== undefined && { "user.id": user }),
  };
  return { name: `invoke_agent ${agent}`, kind: spanKinds.internal, startMs, endMs, attributes };
}

function modelSpan({ agent }: Conversation, reply: Reply, history: readonly object[]): Span {
  const { model, instructions } = agents[agent];
  const output = { ...outputMessage(reply), finish_reason: reply.calls.length > 0 ? "tool_call" : "stop" };
  const attributes = {
    "gen_ai.operation.name": "chat",
    "gen_ai.provider.name": "demo",
    "gen_ai.request.model": model,
    "gen_ai.response.model": model,
    "gen_ai.system_instructions": JSON.stringify([{ type: "text", content: instructions }]),
    "gen_ai.input.messages": JSON.stringify(history),
    "gen_ai.output.messages": JSON.stringify([output]),
    "gen_ai.usage.input_tokens": reply.inputTokens,
    "gen_ai.usage.output_tokens": reply.outputTokens,
  };
  return {
    name: `chat ${model}`,
    kind: spanKinds.client,
    startMs: reply.startMs,
    endMs: reply.endMs,
    attributes,
  };
}

function toolSpan({ id, name, args, output, hasFailed, startMs, endMs }: ToolCall): Span {
  const attributes = {
    "gen_ai.operation.name": "execute_tool",
    "gen_ai.tool.name": name,
    "gen_ai.tool.call.id": id,
    "gen_ai.tool.call.arguments": JSON.stringify(args),
    ...(hasFailed ? { "error.type": output.replace(/\W.*/, "") } : { "gen_ai.tool.call.result": output }),
  };
  return {
    name: `execute_tool ${name}`,
    kind: spanKinds.internal,
    startMs,
    endMs,
    attributes,
    ...(hasFailed && { error: output }),
  };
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

function otlpSpan({ name, kind, startMs, endMs, attributes, error }: Span, conversationId: string): object {
  return {
    name,
    kind,
    startTimeUnixNano: `${startMs}000000`,
    endTimeUnixNano: `${endMs}000000`,
    attributes: keyValues({ ...attributes, "gen_ai.conversation.id": conversationId }),
    ...(error !== undefined && { status: { code: errorStatus, message: error } }),
  };
}

function keyValues(attributes: Attributes): object[] {
  return Object.entries(attributes).map(([key, value]) => ({
    key,
    value: typeof value === "string" ? { stringValue: value } : { intValue: value },
  }));
}
