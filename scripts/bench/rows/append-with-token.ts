import { createLedgerClient } from "../../../src/client/ledger-client.ts";
import type { Line } from "../line.ts";
import { alternate } from "../measure/alternate.ts";
import { startLedger } from "../peers/ledger.ts";
import type { Row } from "../run/bench.ts";
import { type LoadResult, pipeLoad, unaryLoad } from "../run/load.ts";
import type { Protocol } from "../run/protocol.ts";
import { appendBody, appendStreamMessage, paths } from "../run/requests.ts";

type Rate = (token?: string) => Promise<number>;

/** Appends with a token, which also stores an author, against appends without. A server on loopback takes both. */
export const appendWithToken: Row = {
  name: "append-with-token",
  needs: ["gcc"],
  run: async (bench): Promise<readonly Line[]> => {
    await using ledger = await startLedger(bench);
    const { ports, url } = ledger;
    const { seconds } = bench;
    const issued = await createLedgerClient({ url }).access.issue("bench", ["read:team/*", "append:team/*"]);
    const calls = {
      path: paths.append,
      bodies: [appendBody("team/a")],
      connections: 8,
      streams: 16,
      seconds,
    };
    const unary =
      (protocol: Protocol): Rate =>
      async (token) =>
        perSecond(await unaryLoad(bench, { ...calls, protocol, port: ports[protocol], token }));
    const messages = {
      message: appendStreamMessage("team/b", 16),
      connections: 4,
      streams: 2,
      inFlight: 16,
      seconds,
    };
    const stream: Rate = async (token) =>
      16 * perSecond(await pipeLoad(bench, { ...messages, protocol: "connect", port: ports.connect, token }));
    const lines: Line[] = [];
    for (const [what, rate] of [
      ["Append, Connect h2, 8x16 in flight", unary("connect")],
      ["Append, gRPC, 8x16 in flight", unary("grpc")],
      ["AppendStream, Connect h2, 16 entries a message", stream],
    ] as const) {
      const compared = await alternate(
        bench.rounds,
        () => rate(issued.token),
        () => rate(),
      );
      lines.push({
        what: `${what}, with a token`,
        ours: { value: compared.ours, unit: "/s" },
        against: { name: "without", value: compared.theirs, unit: "/s" },
        bar: { score: { value: compared.ratio * 100, unit: "%" }, better: "more", atLeast: 95, aim: 98 },
      });
    }
    return lines;
  },
};

function perSecond({ done, seconds }: LoadResult): number {
  return done / seconds;
}
