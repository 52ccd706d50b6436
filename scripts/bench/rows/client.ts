import type { Line } from "../line.ts";
import { median } from "../measure/statistics.ts";
import { startLedger } from "../peers/ledger.ts";
import { type Row, scratchDirectory } from "../run/bench.ts";
import { runChild } from "../run/child.ts";

/** The reads come last, so that their contexts have entries. */
const loads = [
  { call: "append", inFlight: 16 },
  { call: "append", inFlight: 1 },
  { call: "last", inFlight: 1 },
] as const;

/** The processor time of the JavaScript client for a call, against bare `node:http` with the same message, under Node. */
export const client: Row = {
  name: "client",
  needs: ["node"],
  run: async (bench): Promise<readonly Line[]> => {
    const program = `${bench.scratch}/client-calls.mjs`;
    const entrypoints = [`${import.meta.dir}/../run/client-calls.ts`];
    const { outputs } = await Bun.build({ entrypoints, target: "node" });
    await Bun.write(program, outputs[0] ?? "");
    await using data = await scratchDirectory(bench, "client");
    await using ledger = await startLedger(bench, data.path);
    const lines: Line[] = [];
    for (const { call, inFlight } of loads) {
      const printed = await runChild(["node", program, ledger.url, call, String(inFlight)]);
      const rounds = JSON.parse(printed) as [ours: number, bare: number][];
      const ratio = median(rounds.map(([ours, bare]) => ours / bare));
      lines.push({
        what: `the client's processor time for ${call}, ${inFlight} in flight`,
        ours: { value: median(rounds.map(([ours]) => ours)), unit: "µs" },
        against: { name: "node:http", value: median(rounds.map(([, bare]) => bare)), unit: "µs" },
        bar: { score: { value: ratio, unit: "x" }, better: "less", atLeast: 2, aim: 1.3 },
      });
    }
    return lines;
  },
};
