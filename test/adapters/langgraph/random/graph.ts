/**
 * Builds the graph of a plan, as graph.py does.
 *
 * @module
 */

import { createHash } from "node:crypto";
import { AIMessage, type BaseMessage, HumanMessage, RemoveMessage } from "@langchain/core/messages";
import {
  Annotation,
  Command,
  DeltaChannel,
  interrupt,
  messagesStateReducer,
  REMOVE_ALL_MESSAGES,
  Send,
  START,
  StateGraph,
} from "@langchain/langgraph";
import type { BaseCheckpointSaver } from "@langchain/langgraph-checkpoint";
import type { Action, GraphPlan, NodePlan } from "./graph-plan.ts";

export class PlannedError extends Error {}

export interface Run {
  readonly fails: boolean;
  readonly editsInPlace: boolean;
  readonly retried: Set<string>;
  waitForSaver(): Promise<unknown>;
}

export interface Values {
  messages: BaseMessage[];
  notes: string[];
  archive: BaseMessage[];
}

type Builder = StateGraph<ReturnType<typeof schemaOf>, Values, Partial<Values>, string>;
export type Graph = ReturnType<Builder["compile"]>;

const retryPolicy = { initialInterval: 0, jitter: false, logWarning: false };

export function digest(text: string): string {
  return createHash("sha256").update(text).digest("hex").slice(0, 8);
}

/** One or two such texts are worth sharing. They have JSON's delimiters, and characters of several bytes. */
function textOf(name: string): string {
  return `${name} "],[" \\ é🌱 `.padEnd(300 + (Number.parseInt(digest(name), 16) % 900), ".");
}

export function question(id: string): HumanMessage {
  return new HumanMessage({ id, content: textOf(id) });
}

export function buildGraph(plan: GraphPlan, run: Run, checkpointer?: BaseCheckpointSaver | true): Graph {
  const builder = new StateGraph(schemaOf(plan.snapshotFrequency)) as unknown as Builder;
  let previous: string[] = [START];
  for (const { nodes, sends } of plan.stages) {
    const [first = START] = previous;
    for (const node of nodes) {
      addNode(builder, node, run);
      if (sends === 0) builder.addEdge(previous.length > 1 ? previous : first, node.name);
    }
    const names = nodes.map(({ name }) => name);
    if (sends > 0) builder.addConditionalEdges(first, (state) => packets(state, names, sends), names);
    previous = names;
  }
  return builder.compile(checkpointer === undefined ? {} : { checkpointer });
}

function schemaOf(snapshotFrequency: number) {
  const list = <Item>(reducer: (old: Item[], added: Item[]) => Item[]) =>
    Annotation<Item[]>({ reducer, default: () => [] });
  const addWrites = (messages: BaseMessage[], writes: BaseMessage[][]): BaseMessage[] =>
    writes.reduce((all, write) => messagesStateReducer(all, write), messages);
  return Annotation.Root({
    messages:
      snapshotFrequency > 0
        ? new DeltaChannel(addWrites, { snapshotFrequency })
        : list<BaseMessage>(messagesStateReducer),
    notes: list<string>((old, added) => [...new Set([...old, ...added])]),
    archive: list<BaseMessage>((_, added) => added),
  });
}

function packets(state: Values, names: readonly string[], count: number): Send[] {
  return names.flatMap((name) =>
    Array.from({ length: count }, (_, at) => {
      const messages = [...state.messages, question(`${name}-packet${at}`)];
      return new Send(name, { ...state, messages });
    }),
  );
}

function addNode(builder: Builder, plan: NodePlan, run: Run): void {
  if ("action" in plan) {
    const options = plan.action === "retry" ? { retryPolicy } : {};
    builder.addNode(plan.name, (state: Values) => act(plan.name, plan.action, state, run), options);
    return;
  }
  const subgraph = buildGraph(plan.subgraph, run, plan.subgraph.keepsState || undefined);
  const wrapper = async (state: Values): Promise<Partial<Values>> => {
    const { messages } = (await subgraph.invoke(state)) as Values;
    return { messages: messages.slice(-1) };
  };
  if (plan.isWrapped) builder.addNode(plan.name, wrapper, { subgraphs: [subgraph as never] });
  else builder.addNode(plan.name, subgraph);
}

function copyOf({ type, id = "", text }: BaseMessage): BaseMessage {
  return type === "ai" ? new AIMessage({ id, content: text }) : new HumanMessage({ id, content: text });
}

/** The reply depends on every message, so a wrong input shows in all later states. */
async function act(
  node: string,
  action: Action,
  { messages }: Values,
  run: Run,
): Promise<Partial<Values> | Command> {
  const seen = digest(messages.map(({ id, text }) => `${id}${text}`).join(""));
  const id = `${node}-${seen}`;
  const tokens = textOf(id).length;
  const usage_metadata = { input_tokens: tokens, output_tokens: 1, total_tokens: tokens + 1 };
  const reply = new AIMessage({ id, content: textOf(id), usage_metadata: usage_metadata as never });
  const chosen = messages[Number.parseInt(seen, 16) % messages.length] ?? reply;
  switch (action) {
    case "say":
      return { messages: [reply] };
    case "note":
      return { notes: [textOf(id)] };
    case "archive":
      return { archive: messages.map(copyOf) };
    case "ask":
      return { messages: [new AIMessage({ id, content: textOf(id) + interrupt<string, string>(id) })] };
    case "retry":
      if (run.retried.has(id)) return { messages: [reply] };
      run.retried.add(id);
      throw new PlannedError();
    case "fail":
      if (run.fails) throw new PlannedError();
      return { messages: [reply] };
    case "edit": {
      await run.waitForSaver();
      const edited = run.editsInPlace ? chosen : copyOf(chosen);
      edited.content = edited.text.slice(0, -seen.length) + seen;
      return { messages: [edited] };
    }
    case "remove":
      if (chosen.id === undefined || chosen.id.includes("packet")) return { messages: [reply] };
      return { messages: [new RemoveMessage({ id: chosen.id }), reply] };
    case "trim":
      return { messages: [new RemoveMessage({ id: REMOVE_ALL_MESSAGES }), ...messages.slice(0, -1), reply] };
    case "handOver":
      return new Command({ graph: Command.PARENT, update: { messages: [...messages, reply] } });
  }
}
