import { readdirSync, readFileSync } from "node:fs";
import type { Line } from "../line.ts";
import { type Ledger, startLedger } from "../peers/ledger.ts";
import type { Bench, Row } from "../run/bench.ts";
import { h2load } from "../run/h2load.ts";
import { pipeLoad } from "../run/load.ts";
import { contentHeaders, envelope, type Protocol } from "../run/protocol.ts";
import { appendBody, appendStreamMessage, paths } from "../run/requests.ts";

const contextId = "costs";

type Load = (bench: Bench, ledger: Ledger) => Promise<unknown>;

const loads: Readonly<Record<string, Load>> = {
  "AppendStream, gRPC, 16 entries a message": stream(16),
  "AppendStream, gRPC, 1 entry a message": stream(1),
  "Append, gRPC, 8x16 in flight": unary("grpc", 8, 16),
  "Append, Connect h2, 8x16 in flight": unary("connect", 8, 16),
  "Append, Connect h2, one client": unary("connect", 1, 1),
};

/** The processor time that each thread of the server takes for an entry, as Linux counts it. */
export const appendCosts: Row = {
  name: "append-costs",
  needs: ["gcc", "h2load"],
  run: async (bench): Promise<readonly Line[]> => {
    await using ledger = await startLedger(bench);
    const lines: Line[] = [];
    for (const [what, load] of Object.entries(loads)) {
      await load(bench, ledger);
      const before = await used(ledger);
      for (let round = 0; round < bench.rounds; round += 1) await load(bench, ledger);
      const after = await used(ledger);
      const each = (part: keyof Used): number =>
        (after[part] - before[part]) / (after.entries - before.entries);
      lines.push({
        what: `${what}: main thread`,
        ours: { value: each("main"), unit: "µs" },
        against: { name: "the writer", value: each("writer"), unit: "µs" },
        note: `other threads ${each("others").toFixed(1)} µs; commits of ${Math.round(1 / each("commits"))}`,
      });
    }
    return lines;
  },
};

/** Microseconds of threads, and what they have written. */
type Used = Record<"main" | "writer" | "others" | "entries" | "commits", number>;

async function used(ledger: Ledger): Promise<Used> {
  const commits = Number(/commit_entries_count (\d+)/.exec(await ledger.metrics())?.[1]);
  const sums = { main: 0, writer: 0, others: 0, entries: await ledger.latestSequence(contextId), commits };
  const threads = `/proc/${ledger.pid}/task`;
  for (const id of readdirSync(threads)) {
    try {
      const other = readFileSync(`${threads}/${id}/comm`, "utf8").startsWith("Worker") ? "writer" : "others";
      const ns = Number.parseInt(readFileSync(`${threads}/${id}/schedstat`, "utf8"), 10);
      sums[Number(id) === ledger.pid ? "main" : other] += ns / 1000;
    } catch {
      // The thread has ended.
    }
  }
  return sums;
}

function stream(entries: number): Load {
  const message = appendStreamMessage(contextId, entries);
  const shape = { message, connections: 4, streams: 2, inFlight: 256 / entries };
  return (bench, { ports }) =>
    pipeLoad(bench, { ...shape, protocol: "grpc", port: ports.grpc, seconds: bench.seconds });
}

function unary(protocol: Protocol, connections: number, streams: number): Load {
  const body = protocol === "grpc" ? envelope(appendBody(contextId)) : appendBody(contextId);
  const shape = {
    body,
    connections,
    streams,
    headers: Object.fromEntries(contentHeaders(protocol, "unary")),
  };
  return (bench, { ports }) =>
    h2load(bench, {
      ...shape,
      url: `http://127.0.0.1:${ports[protocol]}${paths.append}`,
      seconds: bench.seconds,
    });
}
