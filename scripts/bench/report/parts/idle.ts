import { idleCost, startIdleLedger } from "../../rows/agents/idle.ts";
import type { Bench } from "../../run/bench.ts";
import type { Recorder } from "../recorder.ts";

/** The processor time of a server with ten times the contexts of the load, and without calls. */
export async function measureIdle(bench: Bench, recorder: Recorder, directory: string): Promise<void> {
  await using ledger = await startIdleLedger(bench, directory, 10 * recorder.report.sizes.contexts);
  // The server finishes the merges of the fill, and the JIT compiles the scrub.
  await Bun.sleep(2 * bench.agentSeconds * 1000);
  for (let round = 0; round < bench.rounds; round++) {
    const seconds = 0.7 * bench.agentSeconds;
    // Linux counts in hundredths of a second, so no time at all means less than one of them.
    recorder.add("ledger", { idleShare: Math.max((await idleCost(ledger, seconds)).percent, 1 / seconds) });
  }
}
