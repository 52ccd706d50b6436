import type { Line } from "../line.ts";
import { alternate } from "../measure/alternate.ts";
import { startLedger } from "../peers/ledger.ts";
import type { Bench, Row } from "../run/bench.ts";
import { h2load } from "../run/h2load.ts";
import { contentHeaders } from "../run/protocol.ts";
import { key, newestBody, paths } from "../run/requests.ts";

const large = 1_000_000;
const small = 1000;
const newest = 20;

/** Asking for the newest entries must not cost more the more there are. */
export const getNewest: Row = {
  name: "get-newest",
  needs: ["h2load"],
  run: async (bench): Promise<readonly Line[]> => {
    await using ledger = await startLedger(bench);
    await ledger.fill("large", large);
    await ledger.fill("small", small);
    const lines: Line[] = [];
    for (const isOfKey of [false, true]) {
      const rate = async (contextId: string): Promise<number> =>
        await getRate(bench, ledger.ports.connect, newestBody(contextId, newest, isOfKey ? key : ""));
      const compared = await alternate(
        bench.rounds,
        async () => await rate("large"),
        async () => await rate("small"),
      );
      lines.push({
        what: `Get the newest ${newest}${isOfKey ? " of a key" : ""} of 1M entries`,
        ours: { value: compared.ours, unit: "/s" },
        against: { name: "of 1,000 entries", value: compared.theirs, unit: "/s" },
        bar: { score: { value: 1 / compared.ratio, unit: "x" }, better: "less", atLeast: 1.3 },
      });
    }
    return lines;
  },
};

async function getRate(bench: Bench, port: number, body: Uint8Array): Promise<number> {
  const { perSecond } = await h2load(bench, {
    url: `http://127.0.0.1:${port}${paths.get}`,
    headers: Object.fromEntries(contentHeaders("connect", "unary")),
    body,
    connections: 8,
    streams: 4,
    seconds: bench.seconds,
  });
  return perSecond;
}
