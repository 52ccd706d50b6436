import { describe, expect, test } from "bun:test";
import { exclusively, sharedLock } from "../../scripts/steps/exclusively.ts";
import type { TestResult } from "../../scripts/steps/junit.ts";
import { readModules } from "../../scripts/steps/module-graph.ts";
import { blackBoxFiles } from "../../scripts/test-released/chosen-files.ts";
import { runFile } from "../../scripts/test-released/run-file.ts";
import { filesOfShard, parseShard } from "../../scripts/test-released/shards.ts";
import {
  type Difference,
  isAccepted,
  readDifferences,
  reportOf,
  verdictOf,
} from "../../scripts/test-released/verdict.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";

const file = "test/a.test.ts";
const python = "test/python/a.test.ts";
const result = (name: string, outcome: TestResult["outcome"]): TestResult => ({ file, name, outcome });
const listed = (name: string): Difference => ({ file, name, reason: "corrected" });
const [passes, fails, skips] = [result("p", "passed"), result("f", "failed"), result("s", "skipped")];

describe("the verdict", () => {
  test.each<[string, boolean, TestResult[], Difference[]]>([
    ["passes alone", true, [passes], []],
    ["a listed failure", true, [passes, fails], [listed("f")]],
    ["a listed test that is skipped", true, [passes, skips], [listed("s")]],
    ["a varying difference whose test passes", true, [passes], [{ ...listed("p"), varies: true }]],
    ["a varying difference without a test", false, [passes], [{ ...listed("f"), varies: true }]],
    ["an unlisted failure", false, [passes, fails], []],
    [
      "a failure that is listed for another file",
      false,
      [fails],
      [{ ...listed("f"), file: "test/b.test.ts" }],
    ],
    [
      "a failure in Python that is listed without its cause",
      true,
      [{ ...result("f (E id 7)", "failed"), file: python }],
      [{ ...listed("f"), file: python }],
    ],
    ["two failures of one name that is listed once", false, [fails, fails], [listed("f")]],
    ["a listed test that passes", false, [passes], [listed("p")]],
    ["a listed test that does not exist", false, [passes], [listed("gone")]],
    ["skips alone", false, [skips], []],
    ["no tests", false, [], []],
  ])("for %s is %p", (_, accepted, results, differences) => {
    expect(isAccepted(verdictOf(results, differences))).toBe(accepted);
  });

  test("names each test that did not pass, and ends with the counts", () => {
    const results = [passes, fails, skips, result("g", "failed")];
    const report = reportOf(verdictOf(results, [listed("f"), listed("p")]));
    expect(report).toMatch(/^Skipped.*\n.*: s\n\nAllowed.*\n.*: f\n\nListed.*\n.*: p\n\nFailed.*\n.*: g\n\n/);
    expect(report).toEndWith("\n1 passed, 1 failed, 1 skipped; differences: 1 allowed, 1 outdated");
    expect(reportOf(verdictOf([skips], []))).toContain("No test ran.");
  });
});

test("every allowed difference is a corrected result, an addition or a removal", async () => {
  const differences = await readDifferences();
  expect(differences.filter(({ reason }) => !/^(?:Corrected|Added|Removed): \S/.test(reason))).toEqual([]);
});

test.each([
  [
    `describe("d", () => { test("p", () => {}); test("f", () => { throw 1; }); }); test.skip("s", () => {});`,
    ["d > f: failed", "d > p: passed", "s: skipped"],
  ],
  [`import "./missing.ts";`, ["(unhandled error): failed"]],
  [`test("p", () => process.exit(0));`, ["(outside its tests): failed"]],
  [
    `test("f", () => { throw 1; }); describe("d", () => { throw new Error("no tests"); });`,
    ["(unhandled error): failed", "f: failed"],
  ],
])("the results of a file with %s", async (source, expected) => {
  using tree = temporaryDirectory();
  await Bun.write(`${tree.path}/${file}`, `import { describe, test } from "bun:test";\n${source}`);
  const results = await runFile(tree.path, file, {});
  expect(results.map(({ name, outcome }) => `${name}: ${outcome}`).toSorted()).toEqual(expected);
});

test("the rule chooses the tests of the executable, the packages, the manual, erase and import", () => {
  const chosen = blackBoxFiles(readModules()).map((path) => path.replaceAll(/^test\/|\.test\.ts$/g, ""));
  expect(chosen).toContainValues([
    ...["e2e/watch", "examples/delete-chats", "docs/examples", "cli/executable", "python/client"],
    ...["conversations/erase", "conversations/servers/twins", "cli/import/chat-tables", "cli/import/import"],
  ]);
  expect(chosen).not.toContainAnyValues(["store/migrations", "package/package", "server/stop-bound"]);
});

test.each([1, 3, 16])("each file is in exactly one of %d shards", (count) => {
  const files = ["a", "b", "c", "d", "e", "f", "g"];
  const shards = Array.from({ length: count }, (_, at) =>
    filesOfShard(files, parseShard(`${at + 1}/${count}`)),
  );
  expect(shards.flat().toSorted()).toEqual(files);
  expect(Math.max(...shards.map(({ length }) => length))).toBe(Math.ceil(files.length / count));
});

test.each(["", "2", "0/4", "5/4", "1/0", "1.5/4", "1/2/3"])("--shard %p is refused", (text) => {
  expect(() => parseShard(text)).toThrow("--shard must be");
});

test("runs share the lock of a tree, and a change waits for the last of them", async () => {
  using folder = temporaryDirectory();
  const path = `${folder.path}/lock`;
  const locks = [await sharedLock(path), await sharedLock(path)];
  const heldDuringChange = exclusively(path, async () => locks.length);
  while (locks.length > 0) {
    // Gives the change a chance to begin too early.
    await Bun.sleep(100);
    locks.pop()?.[Symbol.dispose]();
  }
  expect(await heldDuringChange).toBe(0);
});
