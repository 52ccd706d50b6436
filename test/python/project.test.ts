import { expect, test } from "bun:test";
import { readdirSync } from "node:fs";
import { projectRoot } from "../../scripts/steps/project.ts";
import { lockFile, packageSets, pytestFolders, pythonFolder } from "../../scripts/steps/python-project.ts";
import { testFileOf } from "./pytest-folder.ts";

test.each(pytestFolders())("python/tests/%s is run by a file of test/python", async (folder) => {
  const text = await Bun.file(`${projectRoot}/${testFileOf(folder)}`).text();
  expect(text).toContain(`await testPytestFolder("${folder}"`);
});

test("python/tests has no tests outside its folders", () => {
  expect(readdirSync(`${pythonFolder}/tests`).filter((name) => /^test_|_test\.py$/.test(name))).toEqual([]);
});

test("the Python package has the project's licence", async () => {
  expect(await Bun.file(`${pythonFolder}/LICENSE`).text()).toBe(
    await Bun.file(`${projectRoot}/LICENSE`).text(),
  );
});

test.each([...packageSets])(
  "the %s lock file has only exact versions, and names no registry",
  async (set) => {
    const lines = (await Bun.file(lockFile(set)).text()).trim().split("\n");
    expect(lines).toContainEqual(expect.stringMatching(/^pytest==/));
    const allowed = /^#|^[a-z0-9-]+==[\w.]+(?: ; .+)?$/;
    expect(lines.filter((line) => !allowed.test(line) || line.includes("://"))).toEqual([]);
  },
);
