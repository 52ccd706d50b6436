import type { Line } from "../../line.ts";
import { cpuSeconds } from "../../measure/cpu-seconds.ts";
import { waitForIndex } from "../../measure/search-index.ts";
import { type Ledger, startDefaultLedger } from "../../peers/ledger.ts";
import { type Bench, type Row, scratchDirectory } from "../../run/bench.ts";
import { fillLoggedContexts } from "../../run/fill-contexts.ts";
import { cursorLines } from "./cursor.ts";
import { updateLogOfLogs } from "./ledger-state.ts";
import { contextPrefix } from "./templates.ts";

/** A ledger with ten times the contexts of the load: its processor time without calls, and the cursor of a watch of all contexts. */
export const agentsIdle: Row = {
  name: "agents-idle",
  needs: [],
  run: async (bench): Promise<readonly Line[]> => {
    const contexts = 10 * bench.agentContexts;
    await using data = await scratchDirectory(bench, "idle");
    await using ledger = await startIdleLedger(bench, data.path, contexts);
    // The server finishes the merges of the fill, and the JIT compiles the scrub.
    await Bun.sleep(4 * bench.agentSeconds * 1000);
    const { percent, scrubRate } = await idleCost(ledger, bench.rounds * bench.agentSeconds);
    const note = `it scrubs ${scrubRate.toLocaleString("en")} entries a second`;
    return [{ ...idleLine(contexts, percent), note }, ...(await cursorLines(ledger, contexts))];
  },
};

/** As with the ids of threads, neighbours in a list are far apart in the file. */
function scatteredId(index: number): string {
  return contextPrefix + Bun.MD5.hash(String(index), "hex");
}

/** Fills `directory` with contexts of one entry, and starts a server with default settings. Returns when its index has caught up. */
export async function startIdleLedger(bench: Bench, directory: string, contexts: number): Promise<Ledger> {
  const beganMs = performance.now();
  await fillLoggedContexts(directory, contexts, scatteredId);
  const ledger = await startDefaultLedger(bench, directory);
  try {
    await updateLogOfLogs(ledger);
    await waitForIndex(ledger);
  } catch (error) {
    await ledger[Symbol.asyncDispose]();
    throw error;
  }
  bench.log(`filled ${contexts} contexts in ${((performance.now() - beganMs) / 1000).toFixed(1)} s`);
  return ledger;
}

/** Waits, and returns the server's share of one core and the entries that it has scrubbed a second. */
export async function idleCost(
  ledger: Ledger,
  waitSeconds: number,
): Promise<{ percent: number; scrubRate: number }> {
  const scrubbedBefore = await scrubbedEntries(ledger);
  const [cpuBefore, beganMs] = [await cpuSeconds(ledger.pid), performance.now()];
  await Bun.sleep(waitSeconds * 1000);
  const cpu = (await cpuSeconds(ledger.pid)) - cpuBefore;
  const seconds = (performance.now() - beganMs) / 1000;
  const scrubRate = Math.round(((await scrubbedEntries(ledger)) - scrubbedBefore) / seconds);
  return { percent: (100 * cpu) / seconds, scrubRate };
}

export function idleLine(contexts: number, percent: number): Line {
  const ours = { value: percent, unit: "%" } as const;
  return {
    what: `an idle server with ${contexts.toLocaleString("en")} contexts, of one core`,
    ours,
    bar: { score: ours, better: "less", atLeast: 3, aim: 1 },
  };
}

async function scrubbedEntries(ledger: Ledger): Promise<number> {
  const entries = /^converge_ledger_scrub_entries_total (\S+)$/m.exec(await ledger.metrics())?.[1];
  if (entries === undefined) throw new Error("the metrics do not have converge_ledger_scrub_entries_total");
  return Number(entries);
}
