import { expect, test } from "bun:test";
import { bun } from "../../scripts/steps/project.ts";
import { outputOf } from "../../scripts/steps/run.ts";
import { readAllowedSkips } from "../../scripts/steps/skipped-tests.ts";
import { samplesOf } from "../../scripts/steps/test-samples.ts";
import { quickTierMs, runsIn, testFiles, tierPatterns, tiersBy } from "../../scripts/steps/test-tiers.ts";
import { recordedMs } from "../../scripts/steps/test-timings.ts";

const files = testFiles();
const unrecordedMax = 30;

test("every timing is of a test file that exists", () => {
  expect([...recordedMs.keys()].filter((path) => !files.includes(path))).toEqual([]);
});

test("few files lack a timing; `npm test -- PATTERN --update-timings` records one", () => {
  const unrecorded = files.filter((path) => runsIn("long", path) && !recordedMs.has(path));
  expect(unrecorded.length > unrecordedMax ? unrecorded : []).toEqual([]);
});

test("the quick tier has the essential files, new files, and the shortest others that fit", () => {
  const shares = {
    "ledger/append": 0.6,
    "a/longer": 0.25,
    "a/shorter": 0.2,
    "postgres/a": 0.01,
    "bench/a": 9,
  };
  const pathOf = (name: string): string => `test/${name}.test.ts`;
  const tierOf = tiersBy(
    new Map(Object.entries(shares).map(([name, share]) => [pathOf(name), share * quickTierMs])),
  );
  expect(Object.groupBy([...Object.keys(shares), "a/new"], (name) => tierOf(pathOf(name)))).toEqual({
    quick: ["ledger/append", "a/shorter", "a/new"],
    long: ["a/longer", "postgres/a"],
    release: ["bench/a"],
  });
});

test("every pattern of a tier matches a test file", () => {
  const patterns = Object.values(tierPatterns).flat();
  expect(patterns.filter((pattern) => !files.some((path) => new Bun.Glob(pattern).match(path)))).toEqual([]);
});

test.each([
  ["test/project/tiers.test.ts", ["quick", "long", "release"]],
  ["test/package/package.test.ts", ["long", "release"]],
  ["test/sim/ledger/mutants/mutants.test.ts", ["release"]],
  ["test/bench/table.test.ts", ["release"]],
])("%s runs in the tiers %j", (file, tiers) => {
  expect<string[]>((["quick", "long", "release"] as const).filter((tier) => runsIn(tier, file))).toEqual(
    tiers,
  );
});

test("every allowed skip is of a test file that exists, and has a reason", async () => {
  const allowed = await readAllowedSkips();
  expect(allowed.filter(({ file, reason }) => !files.includes(file) || reason === "")).toEqual([]);
});

test("only the release tier has the large samples, with a new seed that it names", () => {
  for (const tier of ["quick", "long"] as const) expect(samplesOf(tier, {}).env).toEqual({});
  const runs = [1, 2, 3].map(() => samplesOf("release", {}));
  for (const { env, note } of runs) {
    expect(env["CONVERGE_LEDGER_TEST_LONG"]).toBe("1");
    expect(note).toEndWith(`CONVERGE_LEDGER_TEST_SEED=${env["CONVERGE_LEDGER_TEST_SEED"]}`);
  }
  expect(new Set(runs.map(({ note }) => note)).size).toBeGreaterThan(1);
});

test("the seed that is given to the release tier reaches the property tests", async () => {
  const { env } = samplesOf("release", { CONVERGE_LEDGER_TEST_SEED: "77" });
  const script = 'console.log(`${(await import("fast-check")).readConfigureGlobal().seed}`)';
  const preload = ["--preload", "./test/support/seeded-properties.ts"];
  expect(await outputOf([bun, ...preload, "--eval", script], { env })).toBe("77\n");
});
