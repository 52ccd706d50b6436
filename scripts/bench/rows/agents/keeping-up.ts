import type { Line } from "../../line.ts";
import { compare } from "../../measure/alternate.ts";
import { waitForCatalog } from "../../measure/catalog-lag.ts";
import { cpuSeconds } from "../../measure/cpu-seconds.ts";
import { waitForIndex } from "../../measure/search-index.ts";
import { type Ledger, releaseOf, startDefaultLedger } from "../../peers/ledger.ts";
import type { Bench, Row } from "../../run/bench.ts";
import { Suspension } from "../../run/suspension.ts";
import { fillLedger } from "./ledger-state.ts";
import { agentLoad } from "./load.ts";
import { agentMessages } from "./messages.ts";
import { appendTemplates, batchTemplates, type Templates } from "./templates.ts";

/** A burst has this part of the number of contexts as its entries, so few calls meet the same context. */
const burstShare = 0.1;
const turnEntries = 4;

interface Side {
  readonly ledger: Ledger;
  readonly suspension: Suspension;
}

interface Burst {
  readonly perSecond: number;
  readonly cpuUs: number;
}

/** Bursts of the load of agents, each counted until index and catalog have caught up. */
export const indexedAgainstOlder: Row = {
  name: "indexed-against-older",
  needs: ["gcc"],
  onRequest: true,
  run: async (bench): Promise<readonly Line[]> => {
    const { olderServer, agentContexts } = bench;
    if (olderServer === undefined) throw new Error("give the older executable with --older-server");
    await using stack = new AsyncDisposableStack();
    const ours = await filledSide(bench, stack);
    const theirs = await filledSide({ ...bench, server: [olderServer] }, stack);
    const name = await releaseOf(olderServer);

    const linesOf = async (what: string, templates: Templates, entriesEach: number): Promise<Line[]> => {
      const calls = Math.ceil((agentContexts * burstShare) / entriesEach);
      const rounds: (readonly [Burst, Burst])[] = [];
      for (let round = 0; round < bench.rounds; round++)
        rounds.push([
          await burst(bench, ours, templates, calls),
          await burst(bench, theirs, templates, calls),
        ]);
      const rate = compare(rounds.map(([own, other]) => [own.perSecond, other.perSecond]));
      const cpu = compare(rounds.map(([own, other]) => [own.cpuUs, other.cpuUs]));
      const score = { value: rate.ratio, unit: "x" } as const;
      return [
        {
          what: `${what}, with index and catalog keeping up`,
          ours: { value: rate.ours, unit: "/s" },
          against: { name, value: rate.theirs, unit: "/s" },
          ...(entriesEach === 1 && { bar: { score, better: "more", atLeast: 1.3, aim: 3 } }),
        },
        {
          what: "CPU for each of them",
          ours: { value: cpu.ours, unit: "µs" },
          against: { name, value: cpu.theirs, unit: "µs" },
        },
      ];
    };
    const messages = agentMessages();
    const turns = Array.from({ length: messages.length / turnEntries }, (_, at) =>
      messages.slice(at * turnEntries, (at + 1) * turnEntries),
    );
    return [
      ...(await linesOf("single messages", await appendTemplates(bench, messages), 1)),
      ...(await linesOf(
        `messages in turns of ${turnEntries}`,
        await batchTemplates(bench, turns),
        turnEntries,
      )),
    ];
  },
};

/** The rows of the first entries also warm the server. It is suspended between its bursts. */
async function filledSide(bench: Bench, stack: AsyncDisposableStack): Promise<Side> {
  const ledger = stack.use(await startDefaultLedger(bench));
  await waitForIndex(ledger, await fillLedger(bench, ledger, bench.agentContexts));
  await waitForCatalog(ledger);
  return { ledger, suspension: stack.use(new Suspension(ledger.pid)) };
}

async function burst(bench: Bench, side: Side, templates: Templates, calls: number): Promise<Burst> {
  const { ledger, suspension } = side;
  const load = { port: ledger.ports.grpc, templates, contexts: bench.agentContexts, seconds: { calls } };
  return await suspension.whileRunning(async () => {
    const cpuBefore = await cpuSeconds(ledger.pid);
    const { entries, seconds } = await agentLoad(bench, load);
    const endedMs = performance.now();
    await waitForIndex(ledger);
    await waitForCatalog(ledger);
    const perSecond = entries / (seconds + (performance.now() - endedMs) / 1000);
    const cpuUs = (((await cpuSeconds(ledger.pid)) - cpuBefore) * 1e6) / entries;
    bench.log(`${entries} entries: ${perSecond.toFixed(0)}/s, ${cpuUs.toFixed(0)} µs of CPU each`);
    return { perSecond, cpuUs };
  });
}
