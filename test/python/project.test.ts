import { expect, test } from "bun:test";
import { readdirSync } from "node:fs";
import { projectRoot } from "../../scripts/steps/project.ts";
import {
  lockFile,
  packageSets,
  pytestFolders,
  pythonFolder,
  pythonProject,
} from "../../scripts/steps/python-project.ts";
import { serverWheelVersion } from "../../scripts/steps/server-wheel.ts";
import { readStamp } from "../../scripts/steps/stamp.ts";
import { testFileOf } from "./pytest-folder.ts";

const { version } = await readStamp();

test.each(pytestFolders())("python/tests/%s is run by a file of test/python", async (folder) => {
  const text = await Bun.file(`${projectRoot}/${testFileOf(folder)}`).text();
  expect(text).toContain(`await testPytestFolder("${folder}");`);
});

test("python/tests has no tests outside its folders", () => {
  expect(readdirSync(`${pythonFolder}/tests`).filter((name) => /^test_|_test\.py$/.test(name))).toEqual([]);
});

test("the client's wheel has the version of package.json, and asks for the server's wheel of that version", () => {
  expect(pythonProject.version).toBe(version);
  expect(pythonProject["optional-dependencies"]["server"]).toEqual([
    `converge-ledger-server==${serverWheelVersion(version)}`,
  ]);
});

test("the pages name wheels of this version", async () => {
  const paths = ["README.md", "python/README.md", ...new Bun.Glob("docs/*.md").scanSync(projectRoot)];
  const texts = await Promise.all(paths.map((path) => Bun.file(`${projectRoot}/${path}`).text()));
  const named = texts.join("\n").matchAll(/\bconverge_ledger(?:_server)?-(\d+\.\d+\.\d+)/g);
  expect(new Set([...named].map((match) => match[1]))).toEqual(new Set([version]));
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
