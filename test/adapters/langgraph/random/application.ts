/**
 * Answers the requests of protocol.ts with the saver of a checkout, as application.py does.
 *
 *   bun application.ts CHECKOUT
 *
 * @module
 */

import { BaseMessage } from "@langchain/core/messages";
import type { RunnableConfig } from "@langchain/core/runnables";
import { Command, EmptyInputError, type StateSnapshot } from "@langchain/langgraph";
import type { BaseCheckpointSaver, CheckpointTuple } from "@langchain/langgraph-checkpoint";
import { PostgresSaver } from "@langchain/langgraph-checkpoint-postgres";
import { lines } from "../../../support/lines.ts";
import { importFrom } from "../../released/scenario.ts";
import { mayLoseHandOver } from "./graph-plan.ts";
import { buildGraph, digest, type Graph, PlannedError, question, type Values } from "./graph.ts";
import type { Answer, Invocation, Request, SaverPlan } from "./protocol.ts";

/** The savers' calls that store something. */
class Calls {
  readonly #running = new Set<Promise<unknown>>();
  #kill: Invocation["kill"];
  #returned = 0;

  planKill(kill: Invocation["kill"]): void {
    this.#kill = kill;
    this.#returned = 0;
  }

  killNow(): void {
    for (const pid of this.#kill?.pids ?? []) process.kill(pid, "SIGKILL");
    this.#kill = undefined;
  }

  wait(): Promise<unknown> {
    return Promise.allSettled(this.#running);
  }

  track(saver: BaseCheckpointSaver): void {
    const [put, putWrites] = [saver.put.bind(saver), saver.putWrites.bind(saver)];
    saver.put = (...given) => this.#tracked(put(...given), true);
    saver.putWrites = (...given) => this.#tracked(putWrites(...given), false);
  }

  #tracked<Result>(call: Promise<Result>, isPut: boolean): Promise<Result> {
    this.#running.add(call);
    return call.finally(() => {
      this.#running.delete(call);
      if (isPut || this.#returned > 0) this.#returned++;
      if (this.#returned === this.#kill?.afterCalls) this.killNow();
    });
  }
}

const { LedgerSaver } = await importFrom(process.argv[2] ?? "", "adapters/langgraph");
const calls = new Calls();
const savers = new Map<string, BaseCheckpointSaver>();

async function saverOf({ name, ...options }: SaverPlan, prefix: string): Promise<BaseCheckpointSaver> {
  const isPostgres = options.url.startsWith("postgres");
  const key = isPostgres ? options.url : JSON.stringify([name, options, prefix]);
  const known = savers.get(key);
  if (known !== undefined) return known;
  const saver = isPostgres
    ? PostgresSaver.fromConnString(options.url)
    : new LedgerSaver({ ...options, prefix });
  if (saver instanceof PostgresSaver) await saver.setup();
  calls.track(saver);
  savers.set(key, saver);
  return saver;
}

function summary(value: unknown): unknown {
  if (typeof value === "string" && value.length > 100) return digest(value);
  if (typeof value !== "object" || value === null) return value;
  if (BaseMessage.isInstance(value)) return `${value.type} ${value.id} ${digest(value.text)}`;
  if (Array.isArray(value)) return value.map(summary);
  const fields = Object.entries(value).toSorted(([left], [right]) => left.localeCompare(right));
  return Object.fromEntries(fields.map(([key, each]) => [key, summary(each)]));
}

function stateOf({ config, metadata, values, next, tasks }: StateSnapshot): object {
  return {
    id: config.configurable?.["checkpoint_id"],
    step: metadata?.step,
    values,
    next,
    tasks: tasks.map(({ name, interrupts, state }) => ({
      name,
      interrupts,
      state: state !== undefined && "values" in state ? stateOf(state) : null,
    })),
  };
}

function checkpointOf({ config, metadata, checkpoint, pendingWrites }: CheckpointTuple): object {
  return {
    namespace: config.configurable?.["checkpoint_ns"],
    step: metadata?.step,
    source: metadata?.source,
    values: checkpoint.channel_values,
    writes: pendingWrites,
  };
}

function inputOf({ say, answer = [] }: Invocation): Parameters<Graph["invoke"]>[0] {
  if (say !== undefined) return { messages: say.map(question) };
  if (answer.length === 0) return null;
  return new Command({ resume: Object.fromEntries(answer.map((id) => [id, "yes"])) });
}

async function invoke(graph: Graph, config: RunnableConfig, invocation: Invocation): Promise<unknown> {
  calls.planKill(invocation.kill);
  try {
    const values = await graph.invoke(inputOf(invocation), { ...config, durability: invocation.durability });
    return (values as Values).messages;
  } catch (error) {
    if (error instanceof PlannedError) return "failed";
    // LangGraph cannot run again from every checkpoint, on any saver.
    if (error instanceof EmptyInputError && invocation.checkpointId !== undefined) return "no input";
    throw error;
  } finally {
    await calls.wait();
    calls.killNow();
  }
}

async function perform(request: Request): Promise<unknown> {
  const { operation, thread } = request;
  const saver = await saverOf(request.saver, request.prefix);
  const run = {
    fails: operation.kind === "invoke" && operation.fails === true,
    // With another durability, LangGraph hands a checkpoint to the saver after later nodes have begun.
    // If the root gets no write, `PostgresSaver` loses an edit in place that `invoke` returns.
    editsInPlace:
      operation.kind === "invoke" && operation.durability === "sync" && !mayLoseHandOver(request.graph),
    retried: new Set<string>(),
    waitForSaver: () => calls.wait(),
  };
  const graph = buildGraph(request.graph, run, saver);
  const place =
    "checkpointId" in operation ? { checkpoint_ns: "", checkpoint_id: operation.checkpointId } : {};
  const config = { configurable: { thread_id: thread, ...place } };
  switch (operation.kind) {
    case "invoke":
      return await invoke(graph, config, operation);
    case "state":
      return stateOf(await graph.getState(config, { subgraphs: true }));
    case "history":
      return await Array.fromAsync(graph.getStateHistory(config, { limit: operation.limit }), stateOf);
    case "checkpoints":
      return await Array.fromAsync(saver.list(config), checkpointOf);
    case "update": {
      const { messages = [] } = (await graph.getState(config)).values as Partial<Values>;
      await graph.updateState(config, { messages: [...messages, question(operation.say)] }, operation.asNode);
      return null;
    }
    case "prune":
      return await (saver as InstanceType<typeof LedgerSaver>).prune([thread]);
    case "delete":
      return await saver.deleteThread(thread);
    case "copy":
    case "move":
      throw new Error(`Only Python can ${operation.kind} a thread`);
  }
}

for await (const line of lines(Bun.stdin.stream())) {
  const answer: Answer = await perform(JSON.parse(line) as Request).then(
    (result) => ({ result: summary(result) ?? null }),
    (error: unknown) => ({
      error: error instanceof Error ? `${error.message}\n${error.stack}` : String(error),
    }),
  );
  await Bun.write(Bun.stdout, `${JSON.stringify(answer)}\n`);
}
