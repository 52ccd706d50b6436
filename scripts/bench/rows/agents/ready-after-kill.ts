import type { Line } from "../../line.ts";
import { type Ledger, startDefaultLedger } from "../../peers/ledger.ts";
import type { Bench } from "../../run/bench.ts";
import { checkStoredEntries } from "./ledger-state.ts";
import { agentLoad } from "./load.ts";
import type { Templates } from "./templates.ts";

export interface LoadedLedger {
  readonly ledger: Ledger;
  readonly directory: string;
  readonly templates: Templates;
  /** Entries in the contexts of the load. */
  readonly entries: number;
}

/**
 * Kills a server right after full load and starts it again, once a round. Returns the seconds of each start.
 * Throws unless the server then has every acknowledged entry.
 */
export async function restartSeconds(bench: Bench, loaded: LoadedLedger): Promise<readonly number[]> {
  await using restarted = new AsyncDisposableStack();
  const { directory, templates } = loaded;
  let { ledger, entries } = loaded;
  const times: number[] = [];
  for (let round = 0; round < bench.rounds; round++) {
    // Loads of different lengths end at different stages of a merge.
    const seconds = bench.agentSeconds * (0.3 + (0.6 * round) / bench.rounds);
    const port = ledger.ports.grpc;
    entries += (await agentLoad(bench, { port, templates, contexts: bench.agentContexts, seconds })).entries;
    process.kill(ledger.pid, "SIGKILL");
    await ledger[Symbol.asyncDispose]();
    ledger = restarted.use(await startDefaultLedger(bench, directory));
    times.push(ledger.readyMs / 1000);
  }
  await checkStoredEntries(ledger, entries);
  return times;
}

export async function readyAfterKill(bench: Bench, loaded: LoadedLedger): Promise<Line> {
  const times = await restartSeconds(bench, loaded);
  const ours = { value: Math.max(...times), unit: "s" } as const;
  return {
    what: "ready after kill -9",
    ours,
    bar: { score: ours, better: "less", atLeast: 1, aim: 0.3 },
    note: `slowest of ${times.length}`,
  };
}
