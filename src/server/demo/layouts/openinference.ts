/**
 * Exports a trace for each turn of the support chat, as OpenInference does for an application that calls OpenAI's SDK.
 *
 * @module
 */

import { agents, type Step } from "../agents.ts";
import {
  charactersPerToken,
  endOfCalls,
  playScript,
  type Reply,
  tokensOf,
  type ToolCall,
} from "../conversation.ts";
import type { SeededRandom } from "../random.ts";
import { type Release, temperature, toolDefinitions } from "../release/releases.ts";
import type { Article, ChatTurn } from "../release/turns.ts";
import { type Attributes, otlpRequest, otlpSpan, type SpanFields } from "./otlp.ts";

/** Turns that follow each other without a long pause. */
export interface Visit {
  readonly atMs: number;
  readonly release: Release;
  readonly turns: readonly ChatTurn[];
  /** On the last answer. */
  readonly thumb?: "up" | "down" | undefined;
}

export interface Chat {
  readonly id: string;
  readonly user: string;
  readonly environment: string;
  readonly tags: readonly string[];
  readonly metadata: object;
  readonly visits: readonly Visit[];
}

/** The attributes of a message, without the prefix of its place in a list. */
type ChatMessage = Readonly<Record<string, string>>;
type Span = Omit<SpanFields, "kind">;

/** A turn as it ran. */
interface TracedTurn {
  readonly root: Span;
  readonly children: readonly Span[];
  /** The messages that the application adds to the chat's history. */
  readonly messages: readonly ChatMessage[];
}

const chatService = "support-chat";
const thumbGapMs = 6000;
const { provider, model } = agents.support;
const toolAttributes = listed(
  "llm.tools",
  toolDefinitions.map((definition) => ({ "tool.json_schema": JSON.stringify(definition) })),
);

/** Each visit is exported in one request, which makes the fill quicker. */
export function chatSteps(chat: Chat, random: SeededRandom): Step[] {
  const history: (readonly ChatMessage[])[] = [];
  return chat.visits.flatMap(({ atMs, release, turns, thumb }) => {
    let endMs = atMs;
    const spans = turns.flatMap((turn) => {
      const earlier = history.slice(-release.earlierTurnsMax).flat();
      const traced = traceTurn(
        turn,
        { release, earlier, startMs: endMs + random.integer(6000, 40_000) },
        random,
      );
      history.push(traced.messages);
      endMs = traced.root.endMs;
      return spansOf(traced, sessionAttributes(chat, release), random);
    });
    const resource = {
      "service.name": chatService,
      "service.version": release.version,
      "deployment.environment.name": chat.environment,
    };
    const request = otlpRequest(resource, "shop-agents", spans);
    const exported: Step = { atMs: endMs, run: ({ support }) => support.exportTraces(request) };
    const rated: Step = {
      atMs: endMs + thumbGapMs,
      run: ({ support }) => support.ledger.addFeedback(`otel/${chatService}/${chat.id}`, { thumb }),
    };
    return thumb === undefined ? [exported] : [exported, rated];
  });
}

/** OpenInference's `using_attributes` puts these on every span. */
function sessionAttributes({ id, user, tags, metadata }: Chat, release: Release): Attributes {
  return {
    "session.id": id,
    "user.id": user,
    "tag.tags": tags,
    metadata: JSON.stringify(metadata),
    "llm.prompt_template.version": release.promptVersion,
  };
}

function spansOf({ root, children }: TracedTurn, session: Attributes, random: SeededRandom): object[] {
  const [traceId, rootId] = [random.hex(32), random.hex(16)];
  const encoded = (span: Span): object =>
    otlpSpan({ ...span, kind: "internal", attributes: { ...span.attributes, ...session } });
  return [
    ...children.map((span) => ({ ...encoded(span), traceId, spanId: random.hex(16), parentSpanId: rootId })),
    { ...encoded(root), traceId, spanId: rootId },
  ];
}

interface TurnSetting {
  readonly release: Release;
  /** The messages of earlier turns that the model gets. */
  readonly earlier: readonly ChatMessage[];
  readonly startMs: number;
}

function traceTurn(
  turn: ChatTurn,
  { release, earlier, startMs }: TurnSetting,
  random: SeededRandom,
): TracedTurn {
  const { question, articles = [], ending } = turn;
  const retrievedMs = articles.length === 0 ? startMs : startMs + random.integer(40, 140);
  const retrieval = {
    name: "search_help",
    startMs,
    endMs: retrievedMs,
    attributes: retrieverAttributes(question, articles, random),
  };
  const children: Span[] = articles.length === 0 ? [] : [retrieval];
  const sources = articles.map(({ content }) => content).join("\n");
  const prompt = [
    textMessage("system", release.instructions),
    ...earlier,
    textMessage("user", sources === "" ? question : `Documents:\n${sources}\n\nQuestion: ${question}`),
  ];
  const answer = turn.answer.slice(0, release.outputTokensMax * charactersPerToken);
  const lastReason = ending === "filtered" ? "content_filter" : answer === turn.answer ? "stop" : "length";
  const replies = repliesOf({ ...turn, answer }, retrievedMs, random);
  const added: ChatMessage[] = [];
  for (const reply of replies) {
    const reason = reply.calls.length > 0 ? "tool_calls" : lastReason;
    children.push(modelSpan(reply, [...prompt, ...added], release, reason), ...reply.calls.map(toolSpan));
    added.push(outputMessage(reply), ...reply.calls.map(resultMessage));
  }
  const error = ending === "raised" ? children.at(-1)?.error : undefined;
  const attributes = {
    "openinference.span.kind": "CHAIN",
    "input.value": question,
    ...(ending === undefined && { "output.value": answer }),
  };
  const endMs = Math.max(...replies.map(endOfCalls)) + random.integer(3, 12);
  const root = { name: "answer_customer", startMs, endMs, attributes, error };
  return { root, children, messages: [textMessage("user", question), ...added] };
}

function repliesOf(turn: ChatTurn, startMs: number, random: SeededRandom): readonly Reply[] {
  const replies = playScript({ agent: "support", turns: [turn] }, startMs, random).runs.flatMap(
    (run) => run.replies,
  );
  if (turn.ending !== "raised") return replies;
  return replies
    .slice(0, -1)
    .map((reply) => (reply === replies.at(-2) ? { ...reply, text: turn.answer } : reply));
}

function retrieverAttributes(query: string, articles: readonly Article[], random: SeededRandom): Attributes {
  const documents = articles.map(({ id, content }, rank) => ({
    "document.id": id,
    "document.content": content,
    "document.score": (random.integer(78, 93) - 35 * rank) / 100,
  }));
  return {
    "openinference.span.kind": "RETRIEVER",
    "input.value": query,
    ...listed("retrieval.documents", documents),
  };
}

function modelSpan(reply: Reply, input: readonly ChatMessage[], release: Release, reason: string): Span {
  const prompt = tokensOf(JSON.stringify([toolDefinitions, input]));
  const completion =
    reason === "length" ? release.outputTokensMax : Math.min(reply.outputTokens, release.outputTokensMax - 1);
  const attributes = {
    "openinference.span.kind": "LLM",
    "llm.system": provider,
    "llm.model_name": model,
    "llm.invocation_parameters": JSON.stringify({ model, temperature, max_tokens: release.outputTokensMax }),
    ...toolAttributes,
    ...listed("llm.input_messages", input),
    ...listed("llm.output_messages", [outputMessage(reply)]),
    "llm.finish_reason": reason,
    "llm.token_count.prompt": prompt,
    "llm.token_count.completion": completion,
    "llm.token_count.total": prompt + completion,
  };
  return { name: "ChatCompletion", startMs: reply.startMs, endMs: reply.endMs, attributes };
}

function toolSpan({ name, args, output, hasFailed, startMs, endMs }: ToolCall): Span {
  const attributes = {
    "openinference.span.kind": "TOOL",
    "tool.name": name,
    "input.value": JSON.stringify(args),
    "input.mime_type": "application/json",
    ...(!hasFailed && { "output.value": output, "output.mime_type": "application/json" }),
  };
  return { name, startMs, endMs, attributes, error: hasFailed ? output : undefined };
}

function textMessage(role: string, content: string): ChatMessage {
  return { "message.role": role, ...(content !== "" && { "message.content": content }) };
}

function outputMessage({ text, calls }: Reply): ChatMessage {
  const asked = calls.map(({ id, name, args }) => ({
    "tool_call.id": id,
    "tool_call.function.name": name,
    "tool_call.function.arguments": JSON.stringify(args),
  }));
  return { ...textMessage("assistant", text), ...listed("message.tool_calls", asked) };
}

function resultMessage({ id, output }: ToolCall): ChatMessage {
  return { ...textMessage("tool", output), "message.tool_call_id": id };
}

/** Spreads a list over attributes such as `NAME.0.FIELD`. */
function listed<Value>(
  name: string,
  items: readonly Readonly<Record<string, Value>>[],
): Record<string, Value> {
  return Object.fromEntries(
    items.flatMap((item, index) =>
      Object.entries(item).map(([field, value]) => [`${name}.${index}.${field}`, value]),
    ),
  );
}
