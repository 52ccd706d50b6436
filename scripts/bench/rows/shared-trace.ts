import { createLedgerClient } from "../../../src/client/index.ts";
import { type BatchJob, outputTokensPerChat, spansOfJob } from "../../../test/conversations/batch-job.ts";
import { alternate } from "../measure/alternate.ts";
import { cpuDuring } from "../measure/cpu-during.ts";
import { startLedger } from "../peers/ledger.ts";
import type { Bench, Row } from "../run/bench.ts";
import { protobufRequestOf } from "./span-costs/protobuf.ts";

const chats = 1000;

/** The server's CPU time from the export of a batch job to its exact usage report. */
export const sharedTrace: Row = {
  name: "shared-trace",
  needs: [],
  onRequest: true,
  async run(bench) {
    const cpuMsOf = (isOneTrace: boolean) => () =>
      cpuMsUntilReport(bench, { name: "ticket", chats, isOneTrace });
    const { ours, theirs, ratio } = await alternate(bench.rounds, cpuMsOf(true), cpuMsOf(false));
    return [
      {
        what: "CPU for 1,000 chats in one trace, from the export to the usage report",
        ours: { value: ours, unit: "ms" },
        against: { name: "in 1,000 traces", value: theirs, unit: "ms" },
        bar: { score: { value: ratio, unit: "x" }, better: "less", atLeast: 1.5, aim: 1 },
      },
    ];
  },
};

async function cpuMsUntilReport(bench: Bench, job: BatchJob): Promise<number> {
  await using ledger = await startLedger(bench, undefined, ["--scrub-rate", "0"]);
  const client = createLedgerClient({ url: ledger.url });
  const headers = { "content-type": "application/x-protobuf" };
  const body = protobufRequestOf(spansOfJob(job));
  const { allMs } = await cpuDuring(ledger.pid, async () => {
    const response = await fetch(`${ledger.url}/v1/traces`, { method: "POST", headers, body });
    const refusal = await response.text();
    if (!response.ok || refusal !== "") throw new Error(`spans were refused: ${refusal}`);
    const { totals } = await client.usage();
    if (totals.conversations !== chats || totals.outputTokens !== chats * outputTokensPerChat)
      throw new Error(`the report is wrong: ${JSON.stringify(totals)}`);
  });
  return allMs;
}
