import type { Line } from "../../line.ts";
import { compare } from "../../measure/alternate.ts";
import { startDefaultLedger } from "../../peers/ledger.ts";
import type { Row } from "../../run/bench.ts";
import { SpanMix } from "../phoenix/span-mix.ts";
import { ledgerRates, type SpanRates } from "../phoenix-spans.ts";

/** Spans a second, until questions find them. Both executables begin empty, and get one round that is not counted. */
export const spanRate: Row = {
  name: "span-rate",
  needs: [],
  onRequest: true,
  run: async (bench): Promise<readonly Line[]> => {
    if (bench.olderServer === undefined) throw new Error("give the older executable with --older-server");
    await using current = await startDefaultLedger(bench);
    await using older = await startDefaultLedger({ ...bench, server: [bench.olderServer] });
    const [currentMix, olderMix] = [new SpanMix(), new SpanMix()];
    const longChats = Math.ceil(bench.agentSeconds);
    const rounds: (readonly [SpanRates, SpanRates])[] = [];
    while (rounds.length <= bench.rounds)
      rounds.push([
        await ledgerRates(current, currentMix, longChats),
        await ledgerRates(older, olderMix, longChats),
      ]);
    const lineOf = (what: string, rate: keyof SpanRates): Line => {
      const { ours, theirs, ratio } = compare(
        rounds.slice(1).map(([ofCurrent, ofOlder]) => [ofCurrent[rate], ofOlder[rate]]),
      );
      return {
        what: `spans with index and catalog, ${what}`,
        ours: { value: ours, unit: "/s" },
        against: { name: "the older server", value: theirs, unit: "/s" },
        bar: { score: { value: ratio, unit: "x" }, better: "more", atLeast: 1.2, aim: 2 },
      };
    };
    return [lineOf("by the server's CPU", "spanCpuRate"), lineOf("by the clock", "spanRate")];
  },
};
