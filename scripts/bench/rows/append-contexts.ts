import type { Line } from "../line.ts";
import { alternate } from "../measure/alternate.ts";
import { startLedger } from "../peers/ledger.ts";
import { type Row, scratchDirectory } from "../run/bench.ts";
import { fillContexts, filledContextId } from "../run/fill-contexts.ts";
import { unaryLoad } from "../run/load.ts";
import { appendBody, paths } from "../run/requests.ts";

const contexts = 100_000;

/** Appends to contexts that are drawn at random, against appends to one context of the same ledger. */
export const appendContexts: Row = {
  name: "append-contexts",
  needs: ["gcc"],
  run: async (bench): Promise<readonly Line[]> => {
    await using data = await scratchDirectory(bench, "contexts");
    await fillContexts({ directory: data.path, contexts, entriesEach: 1 });
    await using ledger = await startLedger(bench, data.path);
    // The log of logs takes them in first.
    await (await fetch(`${ledger.url}/tlog/node/checkpoint`)).text();
    const bodies = Array.from({ length: contexts }, (_, index) => appendBody(filledContextId(index)));
    const rate = (count: number) => async (): Promise<number> => {
      const { done, seconds } = await unaryLoad(bench, {
        ...{ protocol: "grpc", port: ledger.ports.grpc, path: paths.append, seconds: bench.seconds },
        ...{ bodies: bodies.slice(0, count), isMixed: true, connections: 8, streams: 16 },
      });
      return done / seconds;
    };
    const lines: Line[] = [];
    for (const count of [100, contexts]) {
      const { ours, theirs, ratio } = await alternate(bench.rounds, rate(count), rate(1));
      lines.push({
        what: `Append, gRPC, 8x16 in flight, to any of ${count.toLocaleString("en")} contexts`,
        ours: { value: ours, unit: "/s" },
        against: { name: "to one", value: theirs, unit: "/s" },
        bar: { score: { value: 100 * ratio, unit: "%" }, better: "more", atLeast: 80 },
      });
    }
    return lines;
  },
};
