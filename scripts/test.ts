/**
 * Runs the tests from a fresh checkout: installs what is missing, and builds the executable they drive. Arguments go to
 * `bun test`: `npm test -- rpc/proofs` runs the files with that in their paths, and builds only what they ask for. The checks of
 * scripts/check.ts are tests too.
 *
 * @module
 */

import { installDependencies, installFrameworks } from "./steps/install.ts";
import { bun } from "./steps/project.ts";
import { mustRun, run } from "./steps/run.ts";
import { testEnvironment } from "./steps/test-environment.ts";

/** More than there are cores in small machines: a test of servers mostly waits for them. */
const workers = 6;
/** How long each file takes, so that the longest begin first. `npm test -- --update-timings` measures them anew. */
const timings = "test/timings.json";

const options = Bun.argv.slice(2);
if (options.every((option) => option.startsWith("-"))) await mustRun([bun, "scripts/build.ts"]);
else {
  await installDependencies();
  await mustRun([bun, "scripts/wasm.ts"]);
}
await installFrameworks();
// Every file gets its own process state: files that share one have been seen to leak into each other.
const settings = [`--parallel=${workers}`, "--timeout=120000", `--timings=${timings}`];
using environment = testEnvironment();
// Ctrl-C reaches the tests too; this process outlives them to remove their files.
process.once("SIGINT", () => {});
process.exitCode = await run([bun, "test", ...settings, ...options], { env: environment.env });
