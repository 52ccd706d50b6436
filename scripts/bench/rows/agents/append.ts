import type { Line } from "../../line.ts";
import { highestResidentBytes } from "../../measure/resident-bytes.ts";
import { waitForIndex } from "../../measure/search-index.ts";
import { median } from "../../measure/statistics.ts";
import { startEtcd } from "../../peers/etcd.ts";
import { type Ledger, startDefaultLedger } from "../../peers/ledger.ts";
import { startRedis } from "../../peers/redis.ts";
import { type Bench, type Row, scratchDirectory } from "../../run/bench.ts";
import { Contestant, type Target, type Turn } from "./contestant.ts";
import { checkStoredEntries, fillLedger } from "./ledger-state.ts";
import { agentLoad } from "./load.ts";
import { agentMessages } from "./messages.ts";
import { readyAfterKill } from "./ready-after-kill.ts";
import { rateLine, runRounds } from "./rounds.ts";
import { appendTemplates, putTemplates, type Templates, xaddTemplates } from "./templates.ts";

const fewContexts = 100;
const openLoopRate = 1000;
/** At that rate a merge begins every 66 s, which seven turns of 10 s cover. */
const openLoopTurns = { ledger: 7, etcd: 3 } as const;

/** Appends as agents make them, against one context, etcd and Redis; and the latency, writes, memory and recovery of that load. */
export const appendAgents: Row = {
  name: "append-agents",
  needs: ["gcc", "etcd", "redis-server"],
  run: async (bench): Promise<readonly Line[]> => {
    const templates = await appendTemplates(bench, agentMessages());
    await using data = await scratchDirectory(bench, "agents");
    await using ledger = await startDefaultLedger(bench, data.path);
    const filled = await fillLedger(bench, ledger, bench.agentContexts);
    const { lines, acknowledged } = await compare(bench, ledger, templates);
    const entries = filled + acknowledged;
    return [...lines, await readyAfterKill(bench, { ledger, directory: data.path, templates, entries })];
  },
};

async function compare(
  bench: Bench,
  ledger: Ledger,
  templates: Templates,
): Promise<{ lines: readonly Line[]; acknowledged: number }> {
  const contexts = bench.agentContexts;
  const count = contexts.toLocaleString("en");
  const messages = agentMessages();
  using toMany = new Contestant(bench, ledgerTarget(ledger, templates, contexts));
  await using ledgerOfOne = await startDefaultLedger(bench);
  using toOne = new Contestant(bench, ledgerTarget(ledgerOfOne, templates, 1));
  await using ledgerOfFew = await startDefaultLedger(bench);
  using toFew = new Contestant(bench, ledgerTarget(ledgerOfFew, templates, fewContexts));
  await using etcd = await startEtcd(bench);
  using toEtcd = await filledPeer(bench, "etcd", etcd, await putTemplates(bench, messages));
  await using redis = await startRedis(bench);
  using toRedis = await filledPeer(bench, "Redis", redis, await xaddTemplates(bench, messages));

  const [few, one, ours, puts, xadds] = await runRounds(bench, [toFew, toOne, toMany, toEtcd, toRedis]);
  const peakBytes = await highestResidentBytes(ledger.pid);
  await toMany.whileRunning(() => waitForIndex(ledger));
  const latency = await latencyLine(bench, toMany, toEtcd);

  await toOne.whileRunning(() => checkStoredEntries(ledgerOfOne, toOne.acknowledged));
  await toFew.whileRunning(() => checkStoredEntries(ledgerOfFew, toFew.acknowledged));
  // An empty etcd has revision 1.
  const revisions = (await toEtcd.whileRunning(() => etcd.revision())) - 1 - contexts;
  if (revisions !== toEtcd.acknowledged)
    throw new Error(`${toEtcd.acknowledged} puts were acknowledged, ${revisions} revisions are stored`);

  const what = `agents' Append to ${count} contexts`;
  const whatOfFew = `agents' Append to ${fewContexts} contexts`;
  const lines = [
    rateLine({ what: whatOfFew, ours: few, against: "to one", theirs: one, atLeast: 0.9, aim: 1 }),
    rateLine({ what, ours, against: "to one", theirs: one, atLeast: 0.6, aim: 0.8 }),
    rateLine({ what, ours, against: "etcd Put", theirs: puts, atLeast: 0.9, aim: 1.5 }),
    rateLine({ what, ours, against: "Redis XADD", theirs: xadds, atLeast: 0.27, aim: 0.5 }),
    writtenLine(ours),
    latency,
    memoryLine(peakBytes),
  ];
  return { lines, acknowledged: toMany.acknowledged };
}

function ledgerTarget({ pid, ports }: Ledger, templates: Templates, contexts: number): Target {
  return {
    name: contexts === 1 ? "1 context" : `${contexts} contexts`,
    pid,
    port: ports.grpc,
    templates,
    contexts,
  };
}

/** Gives a peer as many keys as the ledger has contexts. */
async function filledPeer(
  bench: Bench,
  name: string,
  { pid, port }: Pick<Target, "pid" | "port">,
  templates: Templates,
): Promise<Contestant> {
  const contexts = bench.agentContexts;
  await agentLoad(bench, { port, templates, contexts, seconds: "each-context" });
  return new Contestant(bench, { name, pid, port, templates, contexts });
}

async function latencyLine(bench: Bench, ledger: Contestant, etcd: Contestant): Promise<Line> {
  const p99Ms = async (contestant: Contestant, turns: number): Promise<number> => {
    // This turn takes the work that the full load has left.
    await contestant.turn(bench.agentSeconds / 2, openLoopRate);
    return (await contestant.turn(bench.agentSeconds * turns, openLoopRate)).p99_us / 1000;
  };
  const [ours, theirs] = [await p99Ms(ledger, openLoopTurns.ledger), await p99Ms(etcd, openLoopTurns.etcd)];
  return {
    what: "p99 at 1,000 appends a second",
    ours: { value: ours, unit: "ms" },
    against: { name: "etcd Put", value: theirs, unit: "ms" },
    bar: { score: { value: ours / theirs, unit: "x" }, better: "less", atLeast: 2, aim: 1 },
  };
}

function writtenLine(turns: readonly Turn[]): Line {
  const written = median(turns.map((turn) => turn.writtenBytes / turn.done));
  const payload = median(turns.map((turn) => turn.payload_bytes / turn.done));
  // A file system in memory counts no writes, which must not pass for a good figure.
  const ratio = written === 0 ? Number.NaN : written / payload;
  return {
    what: "written to the disk for one append",
    ours: { value: written, unit: "B" },
    against: { name: "its payload", value: payload, unit: "B" },
    bar: { score: { value: ratio, unit: "x" }, better: "less", atLeast: 5, aim: 2 },
  };
}

function memoryLine(peakBytes: number): Line {
  const ours = { value: peakBytes / 1e6, unit: "MB" } as const;
  return {
    what: "peak memory under that load",
    ours,
    bar: { score: ours, better: "less", atLeast: 450, aim: 250 },
  };
}
