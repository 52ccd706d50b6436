import { type Line, noneAllowed } from "../../line.ts";
import { alternate } from "../../measure/alternate.ts";
import { median } from "../../measure/statistics.ts";
import { startDatabase, startLedgerOn } from "../../peers/postgres.ts";
import type { Bench } from "../../run/bench.ts";
import { fallibleUnaryLoad } from "../../run/load.ts";
import { appends, rateOf } from "./loads.ts";

const streams = 4;

/** Two servers append to the same contexts, against each to its own. */
export async function contentionLines(bench: Bench): Promise<readonly Line[]> {
  await using database = await startDatabase(bench);
  await using first = await startLedgerOn(bench, database);
  await using second = await startLedgerOn(bench, database);
  const shares: number[] = [];
  let [done, failed] = [0, 0];
  const rate = async (ofFirst: string, ofSecond: string): Promise<number> => {
    const [a, b] = await Promise.all([
      fallibleUnaryLoad(bench, appends(first, ofFirst, streams, bench.seconds)),
      fallibleUnaryLoad(bench, appends(second, ofSecond, streams, bench.seconds)),
    ]);
    done += a.done + b.done;
    failed += a.failed + b.failed;
    if (ofFirst === ofSecond) shares.push((100 * Math.min(a.done, b.done)) / (a.done + b.done));
    return rateOf(a) + rateOf(b);
  };
  const { ours, theirs, ratio } = await alternate(
    bench.rounds,
    async () => await rate("shared", "shared"),
    async () => await rate("first", "second"),
  );
  return [
    {
      what: `PostgreSQL: two servers append to the same 16 contexts, 16x${streams} in flight each`,
      ours: { value: ours, unit: "/s" },
      against: { name: "contexts of their own", value: theirs, unit: "/s" },
      bar: { score: { value: ratio, unit: "x" }, better: "more", atLeast: 0.35 },
    },
    {
      what: "the smaller share of one server",
      ours: { value: median(shares.slice(-bench.rounds)), unit: "%" },
    },
    noneAllowed("calls that failed, with HEAD_MOVED or otherwise", failed, `${done} measured`),
  ];
}
