import { expect, test } from "bun:test";
import { projectRoot } from "../../scripts/steps/project.ts";
import { longTier, testFiles, timingsFile } from "../../scripts/steps/test-tiers.ts";

const files = testFiles();
const timings: { files: Record<string, number> } = await Bun.file(`${projectRoot}/${timingsFile}`).json();

test("every test file has a timing; `npm test -- --update-timings FILE` adds one", () => {
  expect(files.filter((path) => timings.files[path] === undefined)).toEqual([]);
});

test("every timing is of a test file that exists", () => {
  expect(Object.keys(timings.files).filter((path) => !files.includes(path))).toEqual([]);
});

test("every pattern of the long tier matches a test file", () => {
  expect(longTier.filter((pattern) => !files.some((path) => new Bun.Glob(pattern).match(path)))).toEqual([]);
});
