import type { Line } from "../../line.ts";
import { alternate } from "../../measure/alternate.ts";
import { indexProgress, waitForIndex } from "../../measure/search-index.ts";
import { type Ledger, startDefaultLedger, startLedger } from "../../peers/ledger.ts";
import type { Bench, Row } from "../../run/bench.ts";
import { Contestant } from "./contestant.ts";
import { fillLedger } from "./ledger-state.ts";
import { agentMessages } from "./messages.ts";
import { rateLine, runRounds } from "./rounds.ts";
import { appendTemplates } from "./templates.ts";

const openLoopRate = 2000;
/** Of the usual turn, because the time of catching up comes on top. */
const turnShare = 0.7;
const against = "with --index none";

interface Pair {
  readonly indexed: Ledger;
  readonly toIndexed: Contestant;
  readonly toPlain: Contestant;
}

/** The load of agents with the search index, against the same without it. */
export const appendIndexed: Row = {
  name: "append-indexed",
  needs: ["gcc"],
  run: async (given): Promise<readonly Line[]> => {
    const bench = { ...given, agentSeconds: given.agentSeconds * turnShare };
    const contexts = bench.agentContexts;
    const templates = await appendTemplates(bench, agentMessages());
    const contestant = (name: string, { pid, ports }: Ledger): Contestant =>
      new Contestant(bench, { name, pid, port: ports.grpc, templates, contexts });
    await using indexed = await startDefaultLedger(bench);
    await waitForIndex(indexed, await fillLedger(bench, indexed, contexts));
    using toIndexed = contestant("with the index", indexed);
    await using plain = await startLedger(bench);
    await fillLedger(bench, plain, contexts);
    using toPlain = contestant("without", plain);

    const latency = await latencyLine(bench, { indexed, toIndexed, toPlain });
    const [ours, theirs] = await runRounds(bench, [toIndexed, toPlain]);
    const what = "agents' Append with the index, at full speed";
    return [
      latency,
      rateLine({ what, ours, against, theirs, atLeast: 0.9, aim: 0.97 }),
      await toIndexed.whileRunning(() => catchUpLine(indexed, contexts + toIndexed.acknowledged)),
    ];
  },
};

async function latencyLine(
  { rounds, agentSeconds }: Bench,
  { indexed, toIndexed, toPlain }: Pair,
): Promise<Line> {
  let lagMax = 0;
  // The server would take a suspension in the middle of a step for a long step, and rest as long in its next turn.
  const catchUp = async (): Promise<void> => {
    lagMax = Math.max(lagMax, (await indexProgress(indexed)).lag);
    await waitForIndex(indexed);
  };
  const { ours, theirs, ratio } = await alternate(
    rounds,
    async () => (await toIndexed.turn(agentSeconds, openLoopRate, catchUp)).p99_us / 1000,
    async () => (await toPlain.turn(agentSeconds, openLoopRate)).p99_us / 1000,
  );
  return {
    what: "p99 with the index, at 2,000 appends a second",
    ours: { value: ours, unit: "ms" },
    against: { name: against, value: theirs, unit: "ms" },
    bar: { score: { value: ratio, unit: "x" }, better: "less", atLeast: 1.3, aim: 1.1 },
    note: `up to ${lagMax.toLocaleString("en")} entries behind after a turn`,
  };
}

async function catchUpLine(ledger: Ledger, entries: number): Promise<Line> {
  const { lag } = await indexProgress(ledger);
  return {
    what: "the index catches up after full speed",
    ours: { value: await waitForIndex(ledger, entries), unit: "s" },
    note: `${lag.toLocaleString("en")} entries`,
  };
}
