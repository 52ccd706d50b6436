import type { Bench } from "../../run/bench.ts";
import { allAnswered, finished, heads, type LoadResult } from "../../run/load.ts";
import type { Templates, Wire } from "./templates.ts";

/** How the calls in flight are spread. */
export interface Concurrency {
  readonly connections: number;
  /** Calls in flight on each connection. */
  readonly streams: number;
}

export const manyCallers: Concurrency = { connections: 8, streams: 16 };

/** Among so many contexts, none is drawn twice. */
export const alwaysNewContexts: number = 2 ** 50;

export interface AgentLoad {
  readonly port: number;
  readonly templates: Templates;
  readonly contexts: number;
  /** How long calls go to contexts drawn at random, or how many do, or "each-context" for `callsEach` calls to each. */
  readonly seconds: number | { readonly calls: number } | "each-context";
  /** Load before `seconds` that is not timed. New connections to PostgreSQL are slow until they have mapped its buffers. */
  readonly warmSeconds?: number;
  /** 1 by default. */
  readonly callsEach?: number;
  /** {@link manyCallers} by default. */
  readonly concurrency?: Concurrency;
  /** A shorter answer counts as refused. */
  readonly answerBytesMin?: number;
  /** True to count refused calls and go on, as long as any call is answered. */
  readonly mayBeRefused?: boolean;
  /** Calls a second, in an open loop; without it each answer is followed by the next call. */
  readonly rate?: number | undefined;
}

export interface AgentLoadResult extends LoadResult {
  readonly entries: number;
  readonly payload_bytes: number;
}

/** Sends calls, and awaits all of them. Throws if any was refused, unless it `mayBeRefused`. */
export async function agentLoad(bench: Bench, load: AgentLoad): Promise<AgentLoadResult> {
  const { port, templates, contexts, seconds, rate = 0, callsEach = 1, concurrency = manyCallers } = load;
  const result = await finished(bench, [
    "agents",
    `transport=${templates.wire.transport}`,
    ...(await wireOptions(bench, templates.wire, port)),
    ...(seconds === "each-context"
      ? ["in_order=1", `total=${contexts * callsEach}`]
      : [
          typeof seconds === "number" ? `measure_ms=${Math.round(seconds * 1000)}` : `total=${seconds.calls}`,
        ]),
    `may_be_refused=${load.mayBeRefused === true ? 1 : 0}`,
    `warm_ms=${Math.round((load.warmSeconds ?? 0) * 1000)}`,
    `templates=${templates.file}`,
    `contexts=${contexts}`,
    `rate=${rate}`,
    `connections=${concurrency.connections}`,
    `streams=${concurrency.streams}`,
    `answer_min=${load.answerBytesMin ?? 0}`,
  ]);
  return (load.mayBeRefused === true && result.done > 0 ? result : allAnswered(result)) as AgentLoadResult;
}

async function wireOptions(bench: Bench, wire: Wire, port: number): Promise<readonly string[]> {
  if (wire.transport === "grpc") return await heads(bench, "grpc", "unary", port, wire.method);
  return [`port=${port}`, ...(wire.transport === "postgres" ? [`greeting=${wire.greetingFile}`] : [])];
}
