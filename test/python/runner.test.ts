import { describe, expect, test } from "bun:test";
import { type PytestCase, runPytest } from "../../scripts/steps/pytest.ts";
import { findPython, needsPython, pythonEnvironment } from "../../scripts/steps/python-environment.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";

async function casesOf(files: Record<string, string>, timeoutMs = 100_000): Promise<PytestCase[]> {
  using directory = temporaryDirectory();
  for (const [name, text] of Object.entries(files)) await Bun.write(`${directory.path}/${name}`, text);
  const env = { PYTEST_DISABLE_PLUGIN_AUTOLOAD: "1" };
  return await runPytest(await pythonEnvironment("quick"), ["."], { cwd: directory.path, env, timeoutMs });
}

function failed(name: string, detail: RegExp): PytestCase {
  return { name, outcome: "failed", detail: expect.stringMatching(detail) };
}

const everyOutcome = `
import pytest

@pytest.fixture
def leaky():
    yield
    raise OSError("left open")

def test_passes(): pass
def test_fails():
    print("a clue")
    assert 1 + 1 == 3
def test_teardown_fails(leaky): pass
@pytest.mark.skip(reason="needs a peer")
def test_skipped(): pass
@pytest.mark.xfail(reason="a known fault")
def test_known(): assert False
`;

describe.skipIf((await findPython()) === undefined)(`runPytest() (${needsPython})`, () => {
  test("returns each case, with the cause of a failure or a skip", async () => {
    const cases = await casesOf({
      "test_a.py": "import no_such_module",
      "test_b.py": 'import pytest\npytest.skip("needs Node", allow_module_level=True)',
      "test_c.py": everyOutcome,
    });
    expect(cases).toEqual([
      failed("test_a.py", /No module named 'no_such_module'/),
      { name: "test_b.py", outcome: "skipped", detail: "needs Node" },
      { name: "test_c.py::test_passes", outcome: "passed", detail: "" },
      failed("test_c.py::test_fails", /assert \(1 \+ 1\) == 3[^]*a clue/),
      failed("test_c.py::test_teardown_fails", /OSError: left open/),
      { name: "test_c.py::test_skipped", outcome: "skipped", detail: "needs a peer" },
      { name: "test_c.py::test_known", outcome: "skipped", detail: "expected to fail: a known fault" },
    ]);
  });

  test("fails a folder without tests", async () => {
    expect(await casesOf({})).toEqual([failed("pytest .", /exit code 5/)]);
  });

  test.each([0, 1, 3])("fails a run that a case ends with exit code %d, and names the case", async (code) => {
    const cases = await casesOf({
      "test_a.py": `import os\ndef test_a(): pass\ndef test_b(): os._exit(${code})`,
    });
    expect(cases).toEqual([
      { name: "test_a.py::test_a", outcome: "passed", detail: "" },
      failed("pytest .", /exit code[^]*test_b/),
    ]);
  });

  test("interrupts a run that exceeds its time", async () => {
    const cases = await casesOf({ "test_a.py": "import time\ndef test_a(): time.sleep(100)" }, 300);
    expect(cases.at(-1)).toEqual(failed("pytest .", /interrupted after 300 ms/));
  });
});
