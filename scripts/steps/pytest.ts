import { existsSync } from "node:fs";
import { mkdtemp, open, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { delimiter } from "node:path";
import { pythonFolder } from "./python-project.ts";
import type { RunOptions } from "./run.ts";

export interface PytestCase {
  /** pytest's id, which also selects the case on its command line. */
  readonly name: string;
  readonly outcome: "passed" | "failed" | "skipped";
  /** The traceback and output of a failure, or the reason for a skip. */
  readonly detail: string;
}

export interface PytestOptions extends RunOptions {
  /** The folder with pyproject.toml. */
  readonly cwd: string;
  readonly timeoutMs: number;
}

/** Container images often turn bytecode files off. Each process then compiles the frameworks again, which takes seconds. */
export const writesBytecode = { PYTHONDONTWRITEBYTECODE: "" } as const;

/** Returns a PYTHONPATH with a folder, and with settings of the garbage collector that suit short programs. */
export function pythonPathWith(folder: string): string {
  return [folder, `${pythonFolder}/tests/support/startup`].join(delimiter);
}

/** The time that fixtures get to stop their servers after an interrupt. */
const teardownMs = 15_000;

/** Runs pytest and returns its cases. A run that crashes, exceeds its time or finds no test adds a failed case with its output. */
export async function runPytest(
  python: string,
  paths: readonly string[],
  options: PytestOptions,
): Promise<PytestCase[]> {
  const folder = await mkdtemp(`${tmpdir()}/converge-ledger-pytest-`);
  try {
    const { exitCode, isLate } = await runProcess(python, paths, folder, options);
    const cases = await readCases(`${folder}/cases.jsonl`);
    if (!isLate && existsSync(`${folder}/finished`) && isExplained(exitCode, cases)) return cases;
    const ending = isLate
      ? `was interrupted after ${options.timeoutMs} ms`
      : `ended with exit code ${exitCode}`;
    const detail = `pytest ${ending}:\n${await Bun.file(`${folder}/output.txt`).text()}`;
    return [...cases, { name: `pytest ${paths.join(" ")}`, outcome: "failed", detail }];
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

async function runProcess(
  python: string,
  paths: readonly string[],
  folder: string,
  { cwd, env, timeoutMs }: PytestOptions,
): Promise<{ exitCode: number; isLate: boolean }> {
  // A file, because a pipe would stay open as long as any process that a test left behind.
  await using output = await open(`${folder}/output.txt`, "w");
  const settings = ["-p", "pytest_cases", "-p", "no:cacheprovider", "--continue-on-collection-errors"];
  const child = Bun.spawn(
    [python, "-m", "pytest", ...settings, "--verbose", "--tb=short", "--color=no", ...paths],
    {
      cwd,
      env: {
        ...process.env,
        ...writesBytecode,
        ...env,
        PYTHONPATH: pythonPathWith(import.meta.dir),
        PYTEST_CASES_FOLDER: folder,
      },
      stdio: ["ignore", output.fd, output.fd],
      timeout: timeoutMs + teardownMs,
      killSignal: "SIGKILL",
    },
  );
  let isLate = false;
  const timer = setTimeout(() => {
    isLate = true;
    child.kill("SIGINT");
  }, timeoutMs);
  const exitCode = await child.exited;
  clearTimeout(timer);
  return { exitCode, isLate };
}

async function readCases(path: string): Promise<PytestCase[]> {
  const file = Bun.file(path);
  const lines = (await file.exists()) ? (await file.text()).split("\n").slice(0, -1) : [];
  return lines.map((line) => JSON.parse(line) as PytestCase);
}

/** pytest ends with 1 after failed cases, and with 5 if no case ran, which includes that every module was skipped. */
function isExplained(exitCode: number, cases: readonly PytestCase[]): boolean {
  if (exitCode === 1) return cases.some(({ outcome }) => outcome === "failed");
  return (exitCode === 0 || exitCode === 5) && cases.length > 0;
}
