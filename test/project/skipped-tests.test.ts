import { expect, test } from "bun:test";
import type { Captured } from "../../scripts/steps/run.ts";
import { readAllowedSkips } from "../../scripts/steps/skipped-tests.ts";
import { sampleProject } from "./sample-project.ts";

const [allowed = { file: "", name: "" }] = await readAllowedSkips();
const passing = 'test("passes", () => {});';
const allowedSkip = `test.skip(${JSON.stringify(allowed.name)}, () => {});`;

/** Runs test files of the given contents as `npm test -- --forbid-skips` does. */
async function runFiles(files: Readonly<Record<string, string>>): Promise<Captured> {
  using project = await sampleProject(files);
  return await project.run(["--forbid-skips"]);
}

test("a listed skip passes, and the run ends with its counts", async () => {
  const { exitCode, report } = await runFiles({ [allowed.file]: allowedSkip, "a.test.ts": passing });
  expect(report).toEndWith("\n1 passed, 0 failed, 1 skipped");
  expect(exitCode).toBe(0);
});

test("any other skip fails the run, which names the test and the missing program", async () => {
  const { exitCode, report } = await runFiles({
    [allowed.file]: `${allowedSkip} test.todo("later"); test.if(false)("elsewhere", () => {});`,
    "a.test.ts": `${allowedSkip} describe.skip("<db> (needs postgresql)", () => { describe("inner", () => { ${passing} }); });`,
  });
  expect(report).toContain("skipped: a.test.ts: <db> (needs postgresql) > inner > passes\n");
  expect(report).toContain(`skipped: a.test.ts: ${allowed.name}\n`);
  expect(report).toContain("  needed: postgresql\n");
  expect(report).toEndWith("\n0 passed, 4 failed, 1 skipped");
  expect(exitCode).toBe(1);
});

test.each([
  ["a test fails", 'test("fails", () => { throw new Error("wrong"); });'],
  ["a test hides the others", 'test.only("alone", () => {});'],
  ["a file does not load", 'throw new Error("wrong");'],
])("the run fails if %s", async (_, text) => {
  const { exitCode, report } = await runFiles({ "a.test.ts": passing, "b.test.ts": text });
  expect(report).not.toContain("0 failed");
  expect(exitCode).toBe(1);
});
