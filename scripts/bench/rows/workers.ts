import type { WorkerTurn } from "../../../test/adapters/workers/bench-worker.ts";
import { createLedgerClient } from "../../../src/client/ledger-client.ts";
import { inLanes } from "../../../src/system/in-lanes.ts";
import { frameworksFolder, installFrameworks } from "../../steps/install.ts";
import { environmentWith } from "../../steps/python-environment.ts";
import { lockFile } from "../../steps/python-project.ts";
import type { Line } from "../line.ts";
import { alternate } from "../measure/alternate.ts";
import { startLedger } from "../peers/ledger.ts";
import { connectNats, type Nats, startNats } from "../peers/nats.ts";
import { pythonPrograms } from "../run/agent-libraries.ts";
import type { Bench, Row } from "../run/bench.ts";
import { runChild } from "../run/child.ts";

const contexts = 1000;
const payload = "x".repeat(256);
const loads = [
  { stream: "slow", entries: 5000, concurrency: 64, handlerMs: 50 },
  { stream: "empty", entries: 50_000, concurrency: 1, handlerMs: 0 },
] as const;

type Load = (typeof loads)[number];

/** `consume` under Node and in Python, against the clients of JetStream with a durable consumer. */
export const workers: Row = {
  name: "workers",
  needs: ["node", "python3", "nats-server"],
  onRequest: true,
  run: async (bench): Promise<readonly Line[]> => {
    const programs = await workerPrograms(bench);
    await using ledger = await startLedger(bench);
    await using nats = await startNats(bench);
    const addresses = { ledger: ledger.url, jetstream: `127.0.0.1:${nats.port}` };
    const lines: Line[] = [];
    for (const load of loads) {
      await fill(ledger.url, nats, load);
      for (const [language, program] of Object.entries(programs)) {
        const rateOf = (system: WorkerTurn["system"]) => async (): Promise<number> => {
          const turn: WorkerTurn = { ...load, system, address: addresses[system] };
          return load.entries / Number(await runChild([...program, JSON.stringify(turn)]));
        };
        const { ours, theirs, ratio } = await alternate(bench.rounds, rateOf("ledger"), rateOf("jetstream"));
        const share = (100 * ours) / ((1000 * load.concurrency) / load.handlerMs);
        lines.push({
          what: `${language}: entries through ${load.handlerMs === 0 ? "an empty handler" : "64 handlers of 50 ms"}`,
          ours: { value: ours, unit: "/s" },
          against: { name: "JetStream", value: theirs, unit: "/s" },
          bar:
            load.handlerMs === 0
              ? { score: { value: ratio, unit: "x" }, better: "more", atLeast: 1, aim: 2 }
              : { score: { value: share, unit: "%" }, better: "more", atLeast: 90, aim: 98 },
          ...(nats.syncsEveryMessage
            ? {}
            : { note: "this version of NATS does not sync its acknowledgements" }),
        });
      }
    }
    return lines;
  },
};

async function workerPrograms({ scratch }: Bench): Promise<Record<string, readonly string[]>> {
  await installFrameworks();
  const { outputs } = await Bun.build({
    entrypoints: [`${frameworksFolder}/workers/bench-worker.ts`],
    target: "node",
  });
  await Bun.write(`${scratch}/worker.mjs`, outputs[0] ?? "");
  const python = await environmentWith("jetstream", [lockFile("quick"), `${pythonPrograms}/jetstream.txt`]);
  return {
    JavaScript: ["node", `${scratch}/worker.mjs`],
    Python: [python, `${pythonPrograms}/worker_turn.py`],
  };
}

/** The contexts take turns, one entry at a time. */
async function fill(url: string, nats: Nats, { stream, entries }: Load): Promise<void> {
  const client = createLedgerClient({ url });
  const indices = Array.from({ length: entries }, (_, index) => index % contexts);
  await inLanes(indices, 256, (index) => client.append(`${stream}/${index}`, "job", payload));
  using connection = connectNats(nats.port);
  const settings = { name: stream, subjects: [`${stream}.*`], storage: "file" };
  await connection.request(`$JS.API.STREAM.CREATE.${stream}`, JSON.stringify(settings));
  for (const index of indices) await connection.request(`${stream}.${index}`, payload);
}
