import type { Bench } from "../../run/bench.ts";
import { allAnswered, finished, heads, type LoadResult } from "../../run/load.ts";
import type { Templates } from "./templates.ts";

export interface AgentLoad {
  readonly port: number;
  readonly templates: Templates;
  readonly contexts: number;
  /** How long calls go to contexts drawn at random, or "each-context" for one call to each. */
  readonly seconds: number | "each-context";
  /** Calls a second, in an open loop; without it each answer is followed by the next call. */
  readonly rate?: number | undefined;
}

export interface AgentLoadResult extends LoadResult {
  readonly entries: number;
  readonly payload_bytes: number;
}

/** Sends calls on 8 connections with at most 16 in flight each, and awaits all of them. Throws if any was refused. */
export async function agentLoad(bench: Bench, load: AgentLoad): Promise<AgentLoadResult> {
  const { port, templates, contexts, seconds, rate = 0 } = load;
  const result = await finished(bench, [
    "agents",
    ...(templates.method === undefined
      ? ["redis=1", `port=${port}`]
      : await heads(bench, "grpc", "unary", port, templates.method)),
    ...(seconds === "each-context"
      ? ["in_order=1", `total=${contexts}`]
      : [`measure_ms=${Math.round(seconds * 1000)}`]),
    `templates=${templates.file}`,
    `contexts=${contexts}`,
    `rate=${rate}`,
    "connections=8",
    "streams=16",
  ]);
  return allAnswered(result) as AgentLoadResult;
}
