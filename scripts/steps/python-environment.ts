/**
 * The virtual environments of tests, checks and benchmarks, in python/.venvs. Each is installed on first use, and again when its
 * lock file or the machine's Python changes. Any number of processes may ask for one at once.
 *
 * @module
 */

import { existsSync } from "node:fs";
import { mkdir, rm } from "node:fs/promises";
import { exclusively } from "./exclusively.ts";
import { lockFile, oldestPython, type PackageSet, pythonFolder } from "./python-project.ts";
import { capture, outputOf } from "./run.ts";

const uvRequirement = "uv==0.14.1";
const environments = `${pythonFolder}/.venvs`;

/** For the names of skipped tests and checks. */
export const needsPython = `needs Python ${oldestPython} or later, with venv`;

let found: string | undefined;

/** Returns the path of a Python that is new enough and has venv and pip: CONVERGE_LEDGER_TEST_PYTHON, or one on the PATH. */
export async function findPython(): Promise<string | undefined> {
  return (found ??= await searchPath());
}

async function searchPath(): Promise<string | undefined> {
  const isNewEnough = `sys.version_info >= (${oldestPython.replace(".", ", ")})`;
  const probe = `import ensurepip, os, sys; ${isNewEnough} and print(os.path.realpath(sys.executable))`;
  // macOS has an old python3, and a newer one under its version.
  const usual = ["python3", "python", `python${oldestPython}`];
  const chosen = process.env["CONVERGE_LEDGER_TEST_PYTHON"];
  for (const name of chosen === undefined ? usual : [chosen]) {
    if (Bun.which(name) === null) continue;
    const { exitCode, out } = await capture([name, "-I", "-c", probe]);
    if (exitCode === 0 && out.trim() !== "") return out.trim();
  }
  return undefined;
}

/**
 * Returns the path of a Python that has a set of packages, and imports `converge_ledger` from python/src.
 * Throws if the installation fails, or if `findPython` finds no Python.
 */
export async function pythonEnvironment(set: PackageSet): Promise<string> {
  return await environmentWith(set, [lockFile(set)]);
}

/** Like `pythonEnvironment`, with the packages that some files pin. */
export async function environmentWith(name: string, lockFiles: readonly string[]): Promise<string> {
  const sources = `${pythonFolder}/src`;
  const pins = (await Promise.all(lockFiles.map((file) => Bun.file(file).text()))).join("\n");
  return await ensureEnvironment(`${environments}/${name}`, `${sources}\n${pins}`, async (folder, base) => {
    console.error(`installing Python packages (${name})`);
    const [installer, python] = [await uv(), programOf(folder, "python")];
    await outputOf([installer, "venv", "--no-project", "--python", base, folder]);
    await outputOf([installer, "pip", "sync", "--python", python, ...lockFiles]);
    const packages = await outputOf([python, "-c", "import sysconfig; print(sysconfig.get_path('purelib'))"]);
    await Bun.write(`${packages.trim()}/converge_ledger.pth`, `${sources}\n`);
  });
}

/** Returns the path of the pinned uv. Throws as `pythonEnvironment` does. */
export async function uv(): Promise<string> {
  const folder = `${environments}/uv`;
  await ensureEnvironment(folder, uvRequirement, async (_, base) => {
    await outputOf([base, "-m", "venv", folder]);
    await outputOf([programOf(folder, "python"), "-m", "pip", "install", "--no-compile", uvRequirement]);
  });
  return programOf(folder, "uv");
}

/** Returns the path of a program in a virtual environment. */
export function programOf(environment: string, name: string): string {
  return process.platform === "win32" ? `${environment}/Scripts/${name}.exe` : `${environment}/bin/${name}`;
}

/** Calls `install` unless the folder has a complete installation of the same `contents`. Returns the environment's Python. */
export async function ensureEnvironment(
  folder: string,
  contents: string,
  install: (folder: string, basePython: string) => Promise<void>,
): Promise<string> {
  const base = await findPython();
  if (base === undefined) throw new Error(`No Python on the PATH fits: this step ${needsPython}.`);
  const [python, stampFile] = [programOf(folder, "python"), `${folder}/installed.txt`];
  // Scripts in an environment have its path in their first line, so a moved one is installed again.
  const stamp = [base, folder, contents].join("\n");
  await mkdir(folder, { recursive: true });
  await exclusively(`${folder}.lock`, async () => {
    if (existsSync(python) && existsSync(stampFile) && (await Bun.file(stampFile).text()) === stamp) return;
    await rm(folder, { recursive: true, force: true });
    await install(folder, base);
    await Bun.write(stampFile, stamp);
  });
  return python;
}
