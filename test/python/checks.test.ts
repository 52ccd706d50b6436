import { describe, expect, setDefaultTimeout, test } from "bun:test";
import { pythonChecks, pythonFiles, ruff } from "../../scripts/steps/python-checks.ts";
import { findPython, needsPython } from "../../scripts/steps/python-environment.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";

/** Without its cache, mypy reads all the frameworks. */
setDefaultTimeout(420_000);

describe.skipIf((await findPython()) === undefined)(`the Python files pass (${needsPython})`, () => {
  test.each(pythonChecks.map((check) => [check.name, check] as const))("%s", async (_, check) => {
    expect(await check.findings()).toBe("");
  });

  test("by the project's rules, also outside python/", async () => {
    using directory = temporaryDirectory();
    const file = `${directory.path}/faulty.py`;
    await Bun.write(file, "def f(items=[]):\n  return items\n");
    expect(await ruff(["check"], [file])).toContain("mutable");
    expect(await ruff(["format", "--check"], [file])).toContain("faulty.py");
  });
});

test("pythonFiles() are those of the package, its tests and the scripts, without installed packages", () => {
  const files = pythonFiles();
  const expected = [
    "python/src/converge_ledger/__init__.py",
    "python/tests/conftest.py",
    "scripts/steps/pytest_cases.py",
  ];
  expect(files).toEqual(expect.arrayContaining(expected));
  expect(files.filter((path) => /node_modules|\.venv/.test(path))).toEqual([]);
});
