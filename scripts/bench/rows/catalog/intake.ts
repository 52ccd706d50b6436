/**
 * The CPU and the disk that a month takes until the index and the catalog have it, against an older server. Both take the same
 * conversations at the same time, so that other work on the machine slows them alike.
 *
 * @module
 */

import { mkdtemp } from "node:fs/promises";
import { join } from "node:path";
import type { Line } from "../../line.ts";
import { cpuSeconds } from "../../measure/cpu-seconds.ts";
import { ledgerFileBytes } from "../../measure/ledger-file-bytes.ts";
import type { Bench } from "../../run/bench.ts";
import { startOn, storeMonth, untilIdle } from "./filled-month.ts";
import { type Month, monthUntilToday } from "./month.ts";

interface Costs {
  readonly cpuSeconds: number;
  readonly megabytes: number;
}

export async function* intakeLines(bench: Bench, older: Bench, olderName: string): AsyncGenerator<Line> {
  const month = monthUntilToday(bench.catalog.conversations);
  const [ours, theirs] = await Promise.all([costsOf(bench, month), costsOf(older, month)]);
  const figures = [
    ["CPU", "s", ours.cpuSeconds, theirs.cpuSeconds],
    ["disk", "MB", ours.megabytes, theirs.megabytes],
  ] as const;
  for (const [name, unit, value, olderValue] of figures)
    yield {
      what: `${name} for the intake of ${month.conversations.toLocaleString("en")} conversations`,
      ours: { value, unit },
      against: { name: olderName, value: olderValue, unit },
      bar: { score: { value: value / olderValue, unit: "x" }, better: "less", atLeast: 1.05, aim: 1 },
    };
}

async function costsOf(bench: Bench, month: Month): Promise<Costs> {
  const data = await mkdtemp(join(bench.scratch, "intake-"));
  await using ledger = await startOn({ ...month, bench, data });
  const before = await cpuSeconds(ledger.pid);
  await storeMonth(bench, ledger, month);
  await untilIdle(ledger);
  return { cpuSeconds: (await cpuSeconds(ledger.pid)) - before, megabytes: ledgerFileBytes(data) / 1e6 };
}
