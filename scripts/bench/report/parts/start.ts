import { settledResidentBytes } from "../../measure/resident-bytes.ts";
import { startDefaultLedger } from "../../peers/ledger.ts";
import { storedEntries } from "../../rows/agents/ledger-state.ts";
import { agentMessages } from "../../rows/agents/messages.ts";
import { restartSeconds } from "../../rows/agents/ready-after-kill.ts";
import { appendTemplates } from "../../rows/agents/templates.ts";
import type { Bench } from "../../run/bench.ts";
import type { Recorder } from "../recorder.ts";

/** Start time and memory of an empty server, and the start after kill -9 with the filled ledger in `directory`. */
export async function measureStarts(bench: Bench, recorder: Recorder, directory: string): Promise<void> {
  for (let round = 0; round < bench.rounds; round++) {
    await using empty = await startDefaultLedger(bench);
    recorder.add("ledger", {
      emptyStart: empty.readyMs,
      idleMemory: (await settledResidentBytes(empty.pid)) / 1e6,
    });
  }
  await using ledger = await startDefaultLedger(bench, directory);
  const templates = await appendTemplates(bench, agentMessages());
  const entries = await storedEntries(ledger.url);
  for (const seconds of await restartSeconds(bench, { ledger, directory, templates, entries }))
    recorder.add("ledger", { restart: seconds * 1000 });
}
