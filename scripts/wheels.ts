/**
 * Builds the Python wheels: the client's, and the server's with the executable in it. Prints their paths.
 *
 *   npm run wheels                       for this machine
 *   npm run wheels -- --target NAME      for a platform of scripts/build.ts, or for `all`
 *   npm run wheels -- --out FOLDER       writes to FOLDER and not to dist
 *
 * @module
 */

import { relative, resolve } from "node:path";
import { parseArgs } from "node:util";
import { chosenTargets, executableName } from "./build.ts";
import { manualFiles } from "./release/shipped-files.ts";
import { writeClientWheel } from "./steps/client-wheel.ts";
import { executable } from "./steps/executable.ts";
import { isFresh } from "./steps/fresh.ts";
import { bun, projectRoot } from "./steps/project.ts";
import { findPython, needsPython } from "./steps/python-environment.ts";
import { mustRun } from "./steps/run.ts";
import { writeServerWheel } from "./steps/server-wheel.ts";
import { readStamp } from "./steps/stamp.ts";

const { values } = parseArgs({
  args: Bun.argv.slice(2),
  options: { target: { type: "string" }, out: { type: "string" } },
});
const targets = chosenTargets(values.target ?? thisPlatform());
const folder = resolve(values.out ?? `${projectRoot}/dist`);
const { version, commit } = await readStamp();

if ((await findPython()) === undefined) {
  console.error(`no Python on the PATH fits: building the client's wheel ${needsPython}`);
  process.exit(1);
}
printPath(await writeClientWheel(folder));

if (values.target !== undefined) await mustRun([bun, "scripts/build.ts", "--target", values.target]);
else if (!(await isFresh(executable))) await mustRun([bun, "scripts/build.ts"]);
// Git lists the files of the manual.
const manual = commit === "unknown" ? [] : await manualFiles();
for (const target of targets) {
  const file =
    values.target === undefined ? executable : `${projectRoot}/dist/${executableName(version, target)}`;
  printPath(await writeServerWheel({ version, target, file, manual, folder }));
}

/** Returns the name of this machine among the targets. */
function thisPlatform(): string {
  const system = process.platform === "win32" ? "windows" : process.platform;
  const { header } = process.report.getReport() as { header: { glibcVersionRuntime?: string } };
  const isMusl = system === "linux" && header.glibcVersionRuntime === undefined;
  return `${system}-${process.arch}${isMusl ? "-musl" : ""}`;
}

function printPath(path: string): void {
  console.log(values.out === undefined ? relative(projectRoot, path) : path);
}
