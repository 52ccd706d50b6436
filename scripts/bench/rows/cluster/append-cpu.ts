import type { Line } from "../../line.ts";
import { totalCpuMs, waitUntilQuiet } from "../../measure/quiet.ts";
import { startEtcd } from "../../peers/etcd.ts";
import { releaseOf } from "../../peers/ledger.ts";
import type { Bench } from "../../run/bench.ts";
import { formatQuantity } from "../../table.ts";
import { agentLoad, alwaysNewContexts } from "../agents/load.ts";
import { agentMessages } from "../agents/messages.ts";
import { appendTemplates, putTemplates, type Templates } from "../agents/templates.ts";
import { ThreeNodes } from "./three-nodes.ts";

interface Target {
  readonly port: number;
  readonly pids: readonly number[];
  readonly templates: Templates;
  readonly warmCalls: number;
  /** Waits until the work of so many acknowledged entries is done. */
  finish(entries: number): Promise<void>;
}

interface Cost {
  /** Of all three servers for one append, until they are at rest. */
  readonly cpuUs: number;
  readonly note: string;
}

type Costs = Readonly<Record<"known" | "new", Cost>>;

const bars = { known: { atLeast: 4, aim: 2 }, new: { atLeast: 11, aim: 4 } } as const;

/** The CPU time of an append to three nodes, with all work that they put off, against three etcd members and an earlier release. */
export async function appendCpuLines(bench: Bench): Promise<readonly Line[]> {
  const { olderServer } = bench;
  const sides: [name: string, Costs][] = [["", await ledgerCosts(bench)]];
  const etcd = await etcdCosts(bench);
  if (olderServer !== undefined)
    sides.push([`, ${await releaseOf(olderServer)}`, await ledgerCosts(bench, olderServer)]);
  const names = { known: knownContexts(bench).toLocaleString("en-US"), new: "new" };
  return (["known", "new"] as const).flatMap((load) =>
    sides.map(
      ([
        name,
        {
          [load]: { cpuUs, note },
        },
      ]): Line => {
        const score = { value: cpuUs / etcd[load].cpuUs, unit: "x" } as const;
        return {
          what: `CPU of three nodes for an append to ${names[load]} contexts${name}`,
          ours: { value: cpuUs, unit: "µs" },
          against: { name: "three etcd members", value: etcd[load].cpuUs, unit: "µs" },
          ...(name === "" ? { bar: { score, better: "less", ...bars[load] } } : {}),
          note,
        };
      },
    ),
  );
}

function knownContexts({ agentContexts }: Bench): number {
  return Math.min(1000, agentContexts);
}

async function ledgerCosts(bench: Bench, executable?: string): Promise<Costs> {
  await using nodes = await ThreeNodes.start(bench, executable);
  return await costsOf(bench, {
    port: nodes.port,
    pids: nodes.pids,
    templates: await appendTemplates(bench, agentMessages()),
    // The compiler of each node needs tens of thousands of appends.
    warmCalls: Math.ceil(4000 * bench.agentSeconds),
    finish: async (entries) => {
      await nodes.stored(entries);
      await nodes.atRest();
    },
  });
}

async function etcdCosts(bench: Bench): Promise<Costs> {
  await using etcd = await startEtcd(bench, 3);
  return await costsOf(bench, {
    port: etcd.port,
    pids: etcd.pids,
    templates: await putTemplates(bench, agentMessages()),
    warmCalls: Math.ceil(800 * bench.agentSeconds),
    finish: async (entries) => {
      if ((await etcd.revision()) <= entries) throw new Error("etcd lacks values that it has acknowledged");
      await waitUntilQuiet(bench, etcd.pids);
    },
  });
}

async function costsOf(bench: Bench, target: Target): Promise<Costs> {
  const { port, pids, templates, warmCalls } = target;
  const load = { port, templates, contexts: knownContexts(bench), mayBeRefused: true };
  let entries = 0;
  for (const seconds of ["each-context", { calls: warmCalls }] as const)
    entries += (await agentLoad(bench, { ...load, seconds })).entries;
  await waitUntilQuiet(bench, pids);
  const measure = async (contexts: number): Promise<Cost> => {
    const beforeMs = await totalCpuMs(pids);
    const { done, failed, seconds } = await agentLoad(bench, {
      ...load,
      contexts,
      seconds: bench.agentSeconds,
    });
    const usEach = async (): Promise<number> => (1000 * ((await totalCpuMs(pids)) - beforeMs)) / done;
    const note = [
      formatQuantity({ value: done / seconds, unit: "/s" }),
      `${formatQuantity({ value: await usEach(), unit: "µs" })} until the last answer`,
      ...(failed > 0 ? [`${failed} refused`] : []),
    ].join(", ");
    bench.log(note);
    entries += done;
    await target.finish(entries);
    return { cpuUs: await usEach(), note };
  };
  return { known: await measure(load.contexts), new: await measure(alwaysNewContexts) };
}
