import { witnessLine } from "../../../test/support/witnessed-ledger.ts";
import type { Line } from "../line.ts";
import { alternate } from "../measure/alternate.ts";
import { type Ledger, startLedger } from "../peers/ledger.ts";
import { type Row, scratchDirectory, scratchFile } from "../run/bench.ts";
import { runChild } from "../run/child.ts";
import { unaryLoad } from "../run/load.ts";
import { appendBody, paths } from "../run/requests.ts";

/** Appends to a ledger that is cosigned every second, against those to one that is not. */
export const appendWithWitness: Row = {
  name: "append-with-witness",
  needs: ["gcc"],
  run: async (bench): Promise<readonly Line[]> => {
    await using data = await scratchDirectory(bench, "witnessed");
    const name = ["--node-name", "bench"];
    const logs = await scratchFile(
      bench,
      await runChild([...bench.server, "keygen", "--data", data.path, ...name]),
    );
    await using witness = await startLedger(bench, undefined, ["--witness-logs", logs]);
    const policy = await scratchFile(bench, `${await witnessLine("w", witness.url)}quorum w\n`);
    await using cosigned = await startLedger(bench, data.path, [
      ...name,
      "--witness-policy",
      policy,
      "--witness-interval-ms",
      "1000",
    ]);
    await using plain = await startLedger(bench);
    const calls = {
      path: paths.append,
      bodies: [appendBody("c")],
      connections: 8,
      streams: 16,
      seconds: bench.seconds,
    };
    const rate = async ({ ports }: Ledger): Promise<number> => {
      const { done, seconds } = await unaryLoad(bench, { ...calls, protocol: "grpc", port: ports.grpc });
      return done / seconds;
    };
    const { ours, theirs, ratio } = await alternate(
      bench.rounds,
      () => rate(cosigned),
      () => rate(plain),
    );
    if (!/^converge_ledger_cosigned_size [1-9]/m.test(await cosigned.metrics()))
      throw new Error("nothing was cosigned");
    return [
      {
        what: "Append, gRPC, 8x16 in flight, cosigned every second",
        ours: { value: ours, unit: "/s" },
        against: { name: "without", value: theirs, unit: "/s" },
        bar: { score: { value: ratio * 100, unit: "%" }, better: "more", atLeast: 95, aim: 98 },
      },
    ];
  },
};
