import { beforeAll, expect, test } from "bun:test";
import { projectRoot } from "../../scripts/steps/project.ts";
import { ceilings } from "./ceilings.ts";
import type { Engine } from "./counted-server.ts";
import { measure, type Row } from "./measure.ts";
import { type Counter, counters, type Work } from "./work.ts";

const measureMsMax = 600_000;
const shownEvents = 10;
const shownLabelLength = 160;
/** A ceiling is too high if it leaves more than this multiple of the usual headroom. */
const headroomFactorMax = 3;

/** Declares a test for each row of the engine's ceilings. */
export function testBudgets(engine: Engine): void {
  const listing = `dist/budgets/${engine}.tsv`;
  let measured: Record<Row, Work>;

  beforeAll(async () => {
    measured = await measure(engine);
    await Bun.write(`${projectRoot}/${listing}`, listingOf(measured));
  }, measureMsMax);

  test.each(Object.keys(ceilings[engine]) as Row[])("the work of %s fits its budget", (row) => {
    const work = measured[row];
    const findings = counters.flatMap((counter, column) =>
      findingsOf(work, counter, ceilings[engine][row][column] ?? 0),
    );
    if (findings.length === 0) return;
    const fitting = counters.map((counter) => work.total(counter)).map((count) => count + headroomOf(count));
    const advice = `If this is intended, set the row in test/budgets/ceilings.ts to [${fitting.join(", ")}].`;
    throw new Error([...findings, `${listing} has all counted events.`, advice].join("\n"));
  });

  test("the probe sees every kind of work", () => {
    const isSilent = (counter: Counter): boolean =>
      Object.values(measured).every((work) => work.total(counter) === 0);
    expect(counters.filter(isSilent)).toEqual([]);
  });
}

/** Random ids and races between threads move large counts a little. A tenth of a large one would hide a query for each chat. */
function headroomOf(count: number): number {
  return Math.floor(Math.min(count / 10, 1.5 * Math.sqrt(count)));
}

function findingsOf(work: Work, counter: Counter, ceiling: number): string[] {
  const count = work.total(counter);
  if (count < ceiling - headroomFactorMax * headroomOf(ceiling))
    return [
      `${counter}: only ${count}. Lower the ceiling of ${ceiling}, unless the probe has stopped seeing some.`,
    ];
  if (count <= ceiling) return [];
  const frequent = work.events(counter).slice(0, shownEvents);
  return [
    `${counter}: ${count}, above the ceiling of ${ceiling}. The most frequent:`,
    ...frequent.map(([label, times]) => `${String(times).padStart(7)}  ${label.slice(0, shownLabelLength)}`),
  ];
}

/** Sorted by label, so that `diff` shows what has changed between two runs. */
function listingOf(measured: Record<Row, Work>): string {
  let text = "";
  for (const [row, work] of Object.entries(measured))
    for (const counter of counters)
      for (const [label, times] of work.events(counter).sort(([a], [b]) => a.localeCompare(b)))
        text += `${row}\t${counter}\t${times}\t${label}\n`;
  return text;
}
