import type { Line } from "../line.ts";
import { alternate } from "../measure/alternate.ts";
import { type Ledger, startLedger } from "../peers/ledger.ts";
import type { Row } from "../run/bench.ts";
import { unaryLoad } from "../run/load.ts";
import { appendBody, paths } from "../run/requests.ts";

/** New features must not slow appends. */
export const appendAgainstOlder: Row = {
  name: "append-against-older",
  needs: ["gcc"],
  onRequest: true,
  run: async (bench): Promise<readonly Line[]> => {
    if (bench.olderServer === undefined) throw new Error("give the older executable with --older-server");
    await using current = await startLedger(bench);
    await using older = await startLedger({ ...bench, server: [bench.olderServer] });
    const calls = { path: paths.append, bodies: [appendBody("a")], connections: 8, streams: 16 };
    const lines: Line[] = [];
    for (const [protocol, name] of [
      ["connect", "Connect h2"],
      ["grpc", "gRPC"],
    ] as const) {
      const rateOf =
        ({ ports }: Ledger) =>
        async (): Promise<number> => {
          const load = { ...calls, protocol, port: ports[protocol], seconds: bench.seconds };
          const { done, seconds } = await unaryLoad(bench, load);
          return done / seconds;
        };
      const { ours, theirs, ratio } = await alternate(bench.rounds, rateOf(current), rateOf(older));
      lines.push({
        what: `Append, ${name}, 8x16 in flight`,
        ours: { value: ours, unit: "/s" },
        against: { name: "the older server", value: theirs, unit: "/s" },
        bar: { score: { value: ratio, unit: "x" }, better: "more", atLeast: 0.97, aim: 1 },
      });
    }
    return lines;
  },
};
