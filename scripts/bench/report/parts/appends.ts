import { type AgentLoad, agentLoad, type AgentLoadResult, type Concurrency } from "../../rows/agents/load.ts";
import { agentMessages } from "../../rows/agents/messages.ts";
import { smallMessage } from "../../rows/agents/templates.ts";
import type { Bench } from "../../run/bench.ts";
import type { AppendTarget } from "../stores/store.ts";

export const oneCaller: Concurrency = { connections: 1, streams: 1 };

/** The length of the trial of one concurrency, as a share of `--agent-seconds`. */
const trialShare = 0.2;

/** Creates the contexts with one small entry each, and returns the load of agents on them. */
export async function fillTarget(
  bench: Bench,
  target: AppendTarget,
  contexts: number,
): Promise<Omit<AgentLoad, "seconds">> {
  const load = { port: target.port, contexts, concurrency: target.concurrencies[0] };
  await agentLoad(bench, {
    ...load,
    templates: await target.appends([smallMessage]),
    seconds: "each-context",
  });
  return { ...load, templates: await target.appends(agentMessages()) };
}

/** Returns the load with the concurrency that the target is fastest with. */
export async function fastestLoad(
  bench: Bench,
  { concurrencies }: AppendTarget,
  load: Omit<AgentLoad, "seconds">,
): Promise<Omit<AgentLoad, "seconds">> {
  if (concurrencies.length === 1) return load;
  let best = { load, rate: 0 };
  for (const concurrency of concurrencies) {
    const rate = rateOf(
      await agentLoad(bench, { ...load, concurrency, seconds: bench.agentSeconds * trialShare }),
    );
    bench.log(`${concurrency.connections} connections: ${rate.toFixed(0)}/s`);
    if (rate > best.rate) best = { load: { ...load, concurrency }, rate };
  }
  return best.load;
}

export function rateOf({ done, seconds }: AgentLoadResult): number {
  return done / seconds;
}
