import { deepStrictEqual } from "node:assert";
import { join } from "node:path";
import { createLedgerClient } from "../../../src/client/index.ts";
import { send } from "../../../test/console/recorded-traces.ts";
import type { Line } from "../line.ts";
import { alternate } from "../measure/alternate.ts";
import { cpuMsPerCall } from "../measure/cpu-per-call.ts";
import { startDefaultLedger } from "../peers/ledger.ts";
import { phoenixPrograms, startPhoenix } from "../peers/phoenix.ts";
import type { Row } from "../run/bench.ts";
import { untilIdle } from "./catalog/filled-month.ts";
import { questions } from "./phoenix/questions.ts";
import { fillPhoenix, spanBatchesOf, tracedMonth } from "./phoenix/traced-month.ts";

/** The server's CPU for the console's questions, against Arize Phoenix with the same spans. */
export const phoenix: Row = {
  name: "phoenix",
  needs: phoenixPrograms,
  onRequest: true,
  run: async (bench): Promise<readonly Line[]> => {
    const month = tracedMonth(bench);
    const { dataFolder = bench.scratch } = bench.catalog;
    await using peer = await startPhoenix(join(dataFolder, `phoenix-${month.conversations}`));
    await fillPhoenix(bench, peer, month);
    await using ledger = await startDefaultLedger(bench, undefined, ["--scrub-rate", "0"]);
    for (const spans of spanBatchesOf(month)) await send(ledger.url, spans);
    await untilIdle(ledger);
    const client = createLedgerClient({ url: ledger.url });
    const lines: Line[] = [];
    for (const { what, askLedger, askPhoenix } of questions) {
      deepStrictEqual(await askLedger(client), await askPhoenix(peer));
      const { ours, theirs, ratio } = await alternate(
        bench.rounds,
        () => cpuMsPerCall(ledger.pid, () => askLedger(client)),
        () => cpuMsPerCall(peer.pid, () => askPhoenix(peer)),
      );
      lines.push({
        what: `server CPU among ${month.conversations.toLocaleString("en")}: ${what}`,
        ours: { value: ours, unit: "ms" },
        against: { name: "Phoenix", value: theirs, unit: "ms" },
        bar: { score: { value: ratio, unit: "x" }, better: "less", atLeast: 1, aim: 0.3 },
      });
    }
    return lines;
  },
};
