/**
 * Samples a server's memory and the lag of its catalog, and judges them by the rule of the benchmark's `live-endurance`.
 *
 * @module
 */

import { appendFileSync } from "node:fs";
import type { Line } from "../bench/line.ts";
import { catalogLag } from "../bench/measure/catalog-lag.ts";
import { highestResidentBytes, residentBytes } from "../bench/measure/resident-bytes.ts";
import { growthLine } from "../bench/rows/live/growth.ts";
import type { Options } from "./options.ts";
import { pause } from "./pause.ts";
import type { Server } from "./servers.ts";

const sampleMs = 1000;

/** In less time a new process still compiles code and fills its caches, so its growth is reported but not judged. */
const judgedSecondsMin = 600;

export interface Levels {
  readonly name: string;
  readonly seconds: number;
  readonly lags: readonly number[];
  readonly megabytes: readonly number[];
  readonly peakMegabytes: number;
}

/** The server must run until `closing` aborts. */
export async function sampleLevels({ name, url, pid, data }: Server, closing: AbortSignal): Promise<Levels> {
  if (pid === undefined) throw new Error(`${name} is down`);
  const metrics = async (): Promise<string> => await (await fetch(`${url}/metrics`)).text();
  const [lags, megabytes]: [number[], number[]] = [[], []];
  const startMs = Date.now();
  do {
    const [lag, mb] = [await catalogLag({ metrics }), (await residentBytes(pid)) / 1e6];
    lags.push(lag);
    megabytes.push(mb);
    appendFileSync(`${data}-levels.tsv`, `${new Date().toISOString()}\t${lag}\t${mb.toFixed(0)}\n`);
    await pause(sampleMs, closing);
  } while (!closing.aborted);
  const peakMegabytes = (await highestResidentBytes(pid)) / 1e6;
  return { name, seconds: (Date.now() - startMs) / 1000, lags, megabytes, peakMegabytes };
}

export function levelLines(
  { name, seconds, lags, megabytes, peakMegabytes }: Levels,
  { chats, memoryMib }: Pick<Options, "chats" | "memoryMib">,
): Line[] {
  const growths = [
    growthLine({ what: `${name}: the catalog's lag`, unit: "", samples: lags, floor: chats, growthMax: 1.5 }),
    growthLine({ what: `${name}: memory`, unit: "MB", samples: megabytes, floor: 0, growthMax: 1.1 }),
  ];
  const peak = { value: peakMegabytes, unit: "MB" } as const;
  return [
    ...growths.map(({ bar, ...line }) =>
      seconds >= judgedSecondsMin && bar !== undefined
        ? { ...line, bar }
        : { ...line, note: "too short to judge" },
    ),
    {
      what: `${name}: peak memory`,
      ours: peak,
      bar: { score: peak, better: "less", atLeast: (memoryMib * 2 ** 20) / 1e6 },
    },
  ];
}
