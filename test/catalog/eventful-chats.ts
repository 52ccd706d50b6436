/**
 * Running chats whose turns have failures, retries, side calls and subagents.
 *
 * @module
 */

import type { ModelStep, Step } from "../../scripts/bench/rows/catalog/month.ts";
import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import type { Arrival } from "./arrivals.ts";
import { type ChatKind, entryOf, ForkingChat } from "./forking-chats.ts";

export type Json = Record<string, unknown>;

/** Returns the entries of one or more turns. */
export type Happening = (chat: ForkingChat) => Arrival[];

export interface Aside {
  readonly instructions: string;
  readonly request?: string;
  readonly answer: string;
  /** After the question. */
  readonly startMs: number;
  /** Without it, the span of the turn. */
  readonly within?: "tool" | "guardrail";
}

export const turnMs = 60_000;
export const startMs = Date.UTC(2026, 0);
const failed = { code: 2, message: "The model is overloaded." };

/** A turn in which the model calls a tool at 2 s, and answers at 8 s. It ends early if it has fewer than four steps. */
export function turn(chat: ForkingChat, length = 4, asked?: string): Arrival[] {
  return chat.next((steps) => {
    const [question, answer] = [steps[0] as Step, steps.at(-1) as ModelStep];
    const timeMs = startMs + turnMs * chat.turnsMade;
    const idOf = (digit: number): string => `${answer.id.slice(0, -2)}0${digit}`;
    const call = { id: `call_${answer.id}`, tool: "plans", input: { query: `plan ${timeMs}` } };
    const all: Step[] = [
      { ...question, timeMs, text: asked ?? question.text },
      { ...answer, id: idOf(1), timeMs: timeMs + 2000, text: "", call },
      { kind: "tool", id: idOf(2), timeMs: timeMs + 4000, text: `Found ${timeMs}`, call, hasFailed: false },
      { ...answer, id: idOf(3), timeMs: timeMs + 8000 },
    ];
    return all.slice(0, length);
  });
}

export function jsonIn({ payload }: Entry): Json {
  return JSON.parse(new TextDecoder().decode(payload)) as Json;
}

/** `change` gets the spans of the first call, the tool, the last call and the turn. */
export function withSpans(arrivals: readonly Arrival[], change: (spans: Json[]) => Json[]): Arrival[] {
  const [traceId = ""] = arrivals[0] ?? [];
  const spans = change(arrivals.slice(0, -1).map(([, entry]) => jsonIn(entry)));
  return [...spans.map((span): Arrival => [traceId, entryOf("span", span)]), ...arrivals.slice(-1)];
}

function placed(root: Json, afterMs: number, durationMs: number): Json {
  const startNs = BigInt(String(root["startTimeUnixNano"])) + BigInt(afterMs) * 1_000_000n;
  return {
    ...root,
    spanId: `${afterMs}f${durationMs}`.padStart(16, "a"),
    parentSpanId: root["spanId"],
    startTimeUnixNano: String(startNs),
    endTimeUnixNano: String(startNs + BigInt(durationMs) * 1_000_000n),
  };
}

function failedAttempt([call = {}, , , root = {}]: readonly Json[]): Json {
  const sent = Object.entries(call["attributes"] as Json).filter(
    ([name]) => !/output|usage|response/.test(name),
  );
  return {
    ...placed(root, 1000, 300),
    name: call["name"],
    attributes: Object.fromEntries(sent),
    status: failed,
  };
}

export function turnWith(chat: ForkingChat, ...asides: readonly Aside[]): Arrival[] {
  const arrivals = turn(chat);
  const question = chat.turns.at(-1)?.steps[0]?.text ?? "";
  const said = (role: string, content: string): Json => ({ role, parts: [{ type: "text", content }] });
  return withSpans(arrivals, (spans) => {
    const [, tool = {}, , root = {}] = spans;
    const added = asides.flatMap(({ instructions, request = question, answer, startMs: afterMs, within }) => {
      const guard: Json = {
        ...placed(root, afterMs, 200),
        name: "guard",
        attributes: { "openinference.span.kind": "GUARDRAIL" },
      };
      const parent = within === undefined ? root : { tool, guardrail: guard }[within];
      const attributes = {
        "gen_ai.operation.name": "chat",
        "gen_ai.request.model": "small",
        "gen_ai.usage.input_tokens": 20,
        "gen_ai.usage.output_tokens": 3,
        "gen_ai.input.messages": JSON.stringify([said("system", instructions), said("user", request)]),
        "gen_ai.output.messages": JSON.stringify([said("assistant", answer)]),
        ...(within === "tool" && { "gen_ai.agent.name": `expert ${chat.turnsMade % 3}` }),
      };
      const call = {
        ...placed(root, afterMs, 100),
        parentSpanId: parent["spanId"],
        name: "chat small",
        attributes,
      };
      return within === "guardrail" ? [call, guard] : [call];
    });
    return [...added, ...spans];
  });
}

/** The application keeps the question in its history. */
function failedTrace(chat: ForkingChat): Arrival[] {
  const arrivals = withSpans(turn(chat), (spans) => [failedAttempt(spans), { ...spans[3], status: failed }]);
  chat.turns = chat.turns.map((each) =>
    each === chat.turns.at(-1) ? { ...each, steps: each.steps.slice(0, 1) } : each,
  );
  return arrivals;
}

function errorWrite(chat: ForkingChat, arrivals: readonly Arrival[], node: string): Arrival {
  const id = arrivals.findLast(([, { key }]) => key === "checkpoint:")?.[1].metadata["id"];
  const metadata = {
    task: `failed ${id}`,
    call: "failed/1",
    path: `~__pregel_pull, ${node}`,
    channel: "__error__",
    idx: "-1",
  };
  return [chat.id, entryOf(`write::${id}`, { name: "Error", message: failed.message }, metadata)];
}

/** The tool's task runs a graph, which has a question and an answer. */
function turnWithSubgraph(chat: ForkingChat): Arrival[] {
  const arrivals = turn(chat);
  const at = arrivals.findIndex(([, { metadata }]) => metadata["path"]?.endsWith("tools") === true);
  const { key: callerKey = "", metadata: { task = "" } = {} } = arrivals[at]?.[1] ?? {};
  const [caller, namespace] = [callerKey.slice("write::".length), `tools:${task}`];
  const inner = new ForkingChat("thread", 100 + chat.turnsMade);
  const renamed = (id = ""): string => `${caller.slice(0, 9)}${id.slice(4, 8)}${caller.slice(13)}`;
  const entries = inner
    .next((steps) => [0, -1].flatMap((nth) => steps.at(nth) ?? []))
    .map(([, entry]): Arrival => {
      const [kind = "", , ...rest] = entry.key.split(":");
      const { id, parent } = entry.metadata;
      const subject = kind === "write" ? [renamed(rest[0])] : rest;
      const key = [kind, encodeURIComponent(namespace), ...subject].join(":");
      const json = jsonIn(entry);
      if (kind !== "checkpoint") return [chat.id, entryOf(key, json, entry.metadata)];
      const values = JSON.stringify(json["values"]).replaceAll(
        "value::",
        `value:${encodeURIComponent(namespace)}:`,
      );
      const metadata = { ...(json["metadata"] as Json), parents: { "": caller }, user_id: undefined };
      const record = { ...json, checkpoint_ns: namespace, metadata, values: JSON.parse(values) as Json };
      return [chat.id, entryOf(key, record, { id: renamed(id), ...(parent && { parent: renamed(parent) }) })];
    });
  return arrivals.toSpliced(at, 0, ...entries);
}

function withAnswer(arrivals: readonly Arrival[], change: (answer: Json) => Json): Arrival[] {
  return arrivals.map(([contextId, entry], at) => [
    contextId,
    at === arrivals.length - 1 ? entryOf(entry.key, change(jsonIn(entry)), entry.metadata) : entry,
  ]);
}

function endedAs(ending: string): (answer: Json) => Json {
  return (answer) => ({ ...answer, parts: [{ type: "text", text: "So" }], run: { ending, firstPart: 0 } });
}

export const guardrail: Aside = { instructions: "Say whether this is safe.", answer: "safe", startMs: 500 };

/** Each has the words that the steps of a row have only with it. */
export const happenings: Record<ChatKind, Record<string, readonly [Happening, sign: string]>> = {
  traced: {
    "a call that fails and is retried": [
      (chat) => withSpans(turn(chat), (spans) => [failedAttempt(spans), ...spans]),
      failed.message,
    ],
    "a turn that fails": [failedTrace, failed.message],
    "a turn that fails and is asked again": [
      (chat) => [...failedTrace(chat), ...turn(chat, 4, chat.turns.pop()?.steps[0]?.text)],
      failed.message,
    ],
    "a side call before the answer": [(chat) => turnWith(chat, guardrail), "small"],
    "a guardrail's span": [(chat) => turnWith(chat, { ...guardrail, within: "guardrail" }), "guard"],
    "a call that makes a title": [
      (chat) =>
        turnWith(chat, { instructions: "Write a title for this chat.", answer: "Plans", startMs: 8300 }),
      "small",
    ],
    "a subagent": [
      (chat) =>
        turnWith(chat, {
          instructions: "Find the plan.",
          request: "Which plan?",
          answer: "The small one.",
          startMs: 4100,
          within: "tool",
        }),
      "small",
    ],
  },
  thread: {
    "a model that fails": [
      (chat) => {
        const arrivals = turn(chat, 1);
        return [...arrivals, errorWrite(chat, arrivals, "model")];
      },
      failed.message,
    ],
    "a tool that raises": [
      (chat) => {
        const arrivals = turn(chat, 2);
        return [...arrivals, errorWrite(chat, arrivals, "tools")];
      },
      failed.message,
    ],
    "a run that fails and goes on": [
      (chat) => {
        const arrivals = turn(chat);
        const at = arrivals.findIndex(([, { metadata }]) => metadata["path"]?.endsWith("model") === true);
        return arrivals.toSpliced(at, 0, errorWrite(chat, arrivals.slice(0, at), "model"));
      },
      failed.message,
    ],
    "a subagent": [turnWithSubgraph, '"agent":"tools"'],
  },
  "chat store": {
    "an answer that fails": [(chat) => withAnswer(turn(chat), endedAs("failed")), "broke off"],
    "an answer that is stopped": [(chat) => withAnswer(turn(chat), endedAs("stopped")), "isStopped"],
    "an answer that fails and is regenerated": [
      (chat) => {
        const arrivals = turn(chat);
        const answer = arrivals.findLast(([, { key }]) => key === "message")?.[1];
        const place = { ...answer?.metadata, node: String(chat.turnsMade).padStart(16, "0") };
        const first = entryOf("message", endedAs("failed")({ id: place.node, role: "assistant" }), place);
        return arrivals.toSpliced(1, 0, [chat.id, first]).filter(([, { key }]) => key !== "chunks");
      },
      "broke off",
    ],
  },
};
