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
    const beganMs = performance.now();
    await fillLoggedContexts(data.path, contexts, scatteredId);
    await using ledger = await startDefaultLedger(bench, data.path);
    await updateLogOfLogs(ledger);
    await waitForIndex(ledger);
    bench.log(`filled ${contexts} contexts in ${((performance.now() - beganMs) / 1000).toFixed(1)} s`);
    return [await idleLine(bench, ledger, contexts), ...(await cursorLines(ledger, contexts))];
  },
};

/** As with the ids of threads, neighbours in a list are far apart in the file. */
function scatteredId(index: number): string {
  return contextPrefix + Bun.MD5.hash(String(index), "hex");
}

async function idleLine({ agentSeconds, rounds }: Bench, ledger: Ledger, contexts: number): Promise<Line> {
  // The server finishes the merges of the fill, and the JIT compiles the scrub.
  await Bun.sleep(4 * agentSeconds * 1000);
  const scrubbedBefore = await scrubbedEntries(ledger);
  const [cpuBefore, beganMs] = [await cpuSeconds(ledger.pid), performance.now()];
  await Bun.sleep(rounds * agentSeconds * 1000);
  const cpu = (await cpuSeconds(ledger.pid)) - cpuBefore;
  const seconds = (performance.now() - beganMs) / 1000;
  const scrubRate = Math.round(((await scrubbedEntries(ledger)) - scrubbedBefore) / seconds);
  const ours = { value: (100 * cpu) / seconds, unit: "%" } as const;
  return {
    what: `an idle server with ${contexts.toLocaleString("en")} contexts, of one core`,
    ours,
    bar: { score: ours, better: "less", atLeast: 3, aim: 1 },
    note: `it scrubs ${scrubRate.toLocaleString("en")} entries a second`,
  };
}

async function scrubbedEntries(ledger: Ledger): Promise<number> {
  const entries = /^converge_ledger_scrub_entries_total (\S+)$/m.exec(await ledger.metrics())?.[1];
  if (entries === undefined) throw new Error("the metrics do not have converge_ledger_scrub_entries_total");
  return Number(entries);
}
