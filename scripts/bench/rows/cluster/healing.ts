import type { Line } from "../../line.ts";
import { cpuShare, totalCpuMs } from "../../measure/quiet.ts";
import { releaseOf } from "../../peers/ledger.ts";
import type { Bench } from "../../run/bench.ts";
import { table } from "../../table.ts";
import { agentLoad, alwaysNewContexts } from "../agents/load.ts";
import { agentMessages, proseWriter } from "../agents/messages.ts";
import { appendTemplates } from "../agents/templates.ts";
import { ThreeNodes } from "./three-nodes.ts";

/** Releases up to 0.6.0 would take an hour of CPU for 100,000. */
const olderContextsMax = 3000;

/** The CPU time of replacing one of three nodes, and of idling afterwards. One cluster grows through all sizes. */
export async function healingLines(bench: Bench): Promise<readonly Line[]> {
  const against = bench.olderServer === undefined ? undefined : await olderCost(bench, bench.olderServer);
  await using nodes = await ThreeNodes.start(bench);
  const lines: Line[] = [];
  for (const contexts of bench.clusterContexts) {
    await growTo(bench, nodes, contexts);
    const { seconds, cpuBeforeMs } = await nodes.replaceLast();
    await nodes.atRest();
    const cpuMs = ((await totalCpuMs(nodes.pids)) - cpuBeforeMs) / contexts;
    const size = contexts.toLocaleString("en-US");
    lines.push(
      {
        what: `CPU of three nodes for healing one of ${size} small contexts`,
        ours: { value: cpuMs, unit: "ms" },
        ...(against && {
          against,
          bar: { score: { value: cpuMs / against.value, unit: "x" }, better: "less", atLeast: 0.3, aim: 0.1 },
        }),
        note: `balanced after ${Math.round(seconds)} s`,
      },
      {
        what: `an idle node of three with ${size} contexts, of one core`,
        ours: { value: 100 * (await cpuShare(nodes.pids, 3 * bench.agentSeconds)), unit: "%" },
      },
    );
    bench.log(table(lines.slice(-2), "text"));
  }
  return lines;
}

/** Waits for no comparison: over so few contexts, the CPU of idling would count against the earlier release. */
async function olderCost(bench: Bench, executable: string): Promise<NonNullable<Line["against"]>> {
  const contexts = Math.min(olderContextsMax, ...bench.clusterContexts);
  await using nodes = await ThreeNodes.start(bench, executable);
  await growTo(bench, nodes, contexts);
  const { cpuBeforeMs } = await nodes.replaceLast();
  await nodes.quiet();
  const value = ((await totalCpuMs(nodes.pids)) - cpuBeforeMs) / contexts;
  return {
    name: `${await releaseOf(executable)} with ${contexts.toLocaleString("en-US")} contexts`,
    value,
    unit: "ms",
  };
}

/** Adds contexts of one note. They are no conversations, so that the row measures replication and not the building of a catalog. */
async function growTo(bench: Bench, nodes: ThreeNodes, contexts: number): Promise<void> {
  const prose = proseWriter();
  const notes = agentMessages().map(({ payload }) => ({
    key: "note",
    payload: Buffer.from(prose(payload.length)),
  }));
  const templates = await appendTemplates(bench, notes);
  const load = { port: nodes.port, templates, contexts: alwaysNewContexts, mayBeRefused: true };
  for (let calls = contexts - Math.max(...(await nodes.metric("contexts"))); calls > 0;)
    calls -= (await agentLoad(bench, { ...load, seconds: { calls } })).done;
  await nodes.stored(contexts);
  await nodes.quiet();
}
