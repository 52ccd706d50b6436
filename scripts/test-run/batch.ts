/**
 * Runs some test files in one process of `bun test`, which then reads their common modules once.
 *
 * @module
 */

import { mkdtemp, open, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { cleanUpAtEnd } from "../steps/clean-up.ts";
import { labelOf, resultsOf, type TestResult } from "../steps/junit.ts";
import { bun } from "../steps/project.ts";
import { readTimings } from "../steps/test-timings.ts";
import { failureMessage } from "./failure-messages.ts";
import { say } from "./say.ts";

export interface BatchSettings {
  readonly cwd: string;
  /** For `bun test`. */
  readonly args: readonly string[];
  /** Added to this process's environment. */
  readonly env: Readonly<Record<string, string>>;
}

export interface FileResult {
  readonly file: string;
  readonly ms: number;
  readonly passed: number;
  /** The names of tests, or what went wrong outside them. */
  readonly failed: readonly string[];
  /** What the failures have said, shortened. */
  readonly messages: readonly string[];
  readonly skipped: readonly string[];
  /** Set if it has failed, and has then run alone. */
  readonly passesAlone?: boolean;
}

interface Attempt {
  readonly results: FileResult[];
  /** A failure that the report gives to no test, such as a crash. */
  readonly fault: string | undefined;
  /** Empty if the output was printed as it came. */
  readonly printed: string;
}

/** Returns a result for each file. Prints their output in one piece, at the end. */
export async function runBatch(files: readonly string[], settings: BatchSettings): Promise<FileResult[]> {
  const { results, fault, printed } = await attempt(files, settings, false);
  if (fault === undefined || files.length === 1) return blameFirst(results, fault, printed);
  say(`\n${fault}; running each of its ${files.length} files in a process of its own`);
  const apart: FileResult[] = [];
  for (const file of files) apart.push(...(await runBatch([file], settings)));
  const isFound = apart.some(({ failed }) => failed.length > 0);
  // A test that has failed once stays failed.
  const kept = apart.map((result, at) => (results[at]?.failed.length ? results[at] : result));
  return isFound ? kept : blameFirst(kept, `${fault}, in one of ${files.join(" ")}`, printed);
}

/** Runs a file while no other runs, and so prints its output as it comes. */
export async function runAlone(file: string, settings: BatchSettings): Promise<FileResult[]> {
  const { results, fault, printed } = await attempt([file], settings, true);
  return blameFirst(results, results[0]?.failed.length ? undefined : fault, printed);
}

function blameFirst(results: FileResult[], fault: string | undefined, printed: string): FileResult[] {
  const [first, ...others] = results;
  if (first === undefined || fault === undefined) return results;
  const heading = labelOf({ file: first.file, name: fault });
  const output = withoutFrame(printed).replaceAll(/^\((?:pass|skip)\) .*/gm, "");
  const messages = output === "" ? first.messages : [...first.messages, failureMessage(heading, output)];
  return [{ ...first, failed: [...first.failed, fault], messages }, ...others];
}

async function attempt(files: readonly string[], settings: BatchSettings, isLive: boolean): Promise<Attempt> {
  const folder = await mkdtemp(`${tmpdir()}/converge-ledger-report-`);
  await using held = new AsyncDisposableStack();
  // A run that is ended because a test hangs still shows where.
  await Bun.write(`${folder}/unfinished`, `\nunfinished: ${files.join(" ")}\n`);
  held.use(cleanUpAtEnd('cat "$1/unfinished" && cat "$1/output"; rm -rf "$1"', folder));
  const [report, timings, log] = [`${folder}/junit.xml`, `${folder}/timings.json`, `${folder}/output`];
  // A file, because a pipe would stay open as long as any process that a test left behind.
  await using logFile = await open(log, "a");
  const output = isLive ? "inherit" : logFile.fd;
  const reports = [
    "--reporter=junit",
    `--reporter-outfile=${report}`,
    `--timings=${timings}`,
    "--update-timings",
  ];
  // Every file gets its own globals and modules: files that share them have been seen to leak into each other.
  const command = [bun, "test", "--isolate", "--pass-with-no-tests", ...reports, ...settings.args];
  const child = Bun.spawn([...command, ...files.map((file) => `./${file}`)], {
    cwd: settings.cwd,
    env: { ...process.env, ...settings.env },
    stdio: ["ignore", output, output],
    detached: true,
  });
  held.use(cleanUpAtEnd('kill -9 "-$1"', String(child.pid)));
  const exitCode = await child.exited;
  await rm(`${folder}/unfinished`);

  const printed = await Bun.file(log).text();
  if (withoutFrame(printed) !== "") say(`${withoutFrame(printed)}\n`);
  const tests = await testsIn(report);
  const durations = readTimings(timings);
  const results = files.map((file) => resultOf(file, tests ?? [], durations.get(file) ?? 0));
  const hasFinished = tests !== undefined && files.every((file) => durations.has(file));
  const isExplained = exitCode === 0 || results.some(({ failed }) => failed.length > 0);
  const ending = child.signalCode ?? `exit code ${exitCode}`;
  if (!hasFinished) return { results, printed, fault: `a process ended early, with ${ending}` };
  return {
    results,
    printed,
    fault: isExplained ? undefined : `a process failed outside its tests, with ${ending}`,
  };
}

/** Returns undefined if the report is cut off. Files without any test have none. */
async function testsIn(report: string): Promise<TestResult[] | undefined> {
  if (!(await Bun.file(report).exists())) return [];
  return await Bun.file(report)
    .text()
    .then(resultsOf)
    .catch(() => undefined);
}

/** Leaves out the heading and the counts of one process. */
function withoutFrame(printed: string): string {
  return printed
    .replace(/^bun test v.*\n/, "")
    .replace(/\n ?\d+ pass\n(?:.+\n){1,8}$/, "")
    .trim();
}

function resultOf(file: string, tests: readonly TestResult[], ms: number): FileResult {
  const named = (outcome: TestResult["outcome"]): string[] =>
    tests.filter((test) => test.file === file && test.outcome === outcome).map(({ name }) => name);
  const messages = tests
    .filter((test) => test.file === file && test.outcome === "failed")
    .map((test) => failureMessage(labelOf(test), test.message ?? ""));
  return {
    file,
    ms,
    passed: named("passed").length,
    failed: named("failed"),
    messages,
    skipped: named("skipped"),
  };
}
