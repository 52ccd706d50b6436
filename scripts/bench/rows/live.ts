/**
 * The main load: chats that are running, with a sidebar and a console asking. See docs/internals/benchmarking.md.
 *
 * @module
 */

import type { Line } from "../line.ts";
import { phoenixPrograms } from "../peers/phoenix.ts";
import type { Bench, Row } from "../run/bench.ts";
import { measureBesidePhoenix } from "./live/beside-phoenix.ts";
import { measureDownload } from "./live/console-download.ts";
import { measureCrowd } from "./live/crowd-costs.ts";
import { enduranceLines, hourLines } from "./live/endurance.ts";
import { liveLines, type Round } from "./live/lines.ts";
import { measureShow } from "./live/show.ts";

export interface LiveMeasurement extends Pick<Row, "name" | "needs"> {
  /** Its name in the report. */
  readonly title: string;
  /** Throws if an answer is wrong. */
  readonly measure: (bench: Bench) => AsyncIterable<Round>;
}

export const liveMeasurements: readonly LiveMeasurement[] = [
  { name: "live-crowd", title: "Running chats", needs: [], measure: measureCrowd },
  { name: "live-show", title: "A long running chat", needs: ["gcc"], measure: measureShow },
  { name: "live-download", title: "The console's download", needs: ["chromium"], measure: measureDownload },
  {
    name: "live-phoenix",
    title: "Running chats beside Phoenix",
    needs: phoenixPrograms,
    measure: measureBesidePhoenix,
  },
];

export const liveRows: readonly Row[] = [
  ...liveMeasurements.map(({ name, needs, measure }): Row => ({
    name,
    group: "live",
    needs,
    async run(bench): Promise<readonly Line[]> {
      return liveLines(await Array.fromAsync(measure(bench)));
    },
  })),
  { name: "live-endurance", needs: [], onRequest: true, run: enduranceLines },
  { name: "live-hour", needs: [], onRequest: true, run: hourLines },
];
