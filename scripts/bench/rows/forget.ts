/**
 * What it costs to forget a user or a chat. See docs/internals/benchmarking.md.
 *
 * @module
 */

import { postgresProgram } from "../peers/postgres.ts";
import type { Row } from "../run/bench.ts";
import { crowdLines } from "./forget/crowd.ts";
import { fillAll } from "./forget/fills.ts";
import { growthLines } from "./forget/growth.ts";
import type { Engine } from "./forget/kept-ledger.ts";
import { userLines } from "./forget/user.ts";

const engines: readonly Engine[] = ["file", "postgres"];
const needsOf = (engine: Engine): string[] => (engine === "file" ? [] : [postgresProgram("initdb")]);

/** `--record` puts their lines into the report. */
export const forgetRows: readonly Row[] = engines.flatMap((engine) =>
  Object.entries({ crowd: crowdLines, user: userLines, growth: growthLines }).map(([name, measure]): Row => ({
    name: `forget-${name}-${engine}`,
    group: "forget",
    needs: needsOf(engine),
    onRequest: true,
    run: (bench) => measure(bench, engine),
  })),
);

/** These measure nothing, and so need no quiet machine. */
export const forgetFillRows: readonly Row[] = engines.map((engine) => ({
  name: `forget-fill-${engine}`,
  group: "forget-fill",
  needs: needsOf(engine),
  onRequest: true,
  async run(bench) {
    await fillAll(bench, engine);
    return [];
  },
}));
