/**
 * Checks the project's files without running the project: format, types, lint, protobuf rules and
 * compatibility, generated code, links, and the same for Python. Says what is wrong and ends with 1 if anything is.
 *
 * @module
 */

import { checks } from "./steps/checks.ts";
import { installDependencies, installFrameworks } from "./steps/install.ts";
import { bun } from "./steps/project.ts";
import { pythonChecks } from "./steps/python-checks.ts";
import { findPython, needsPython } from "./steps/python-environment.ts";
import { mustRun } from "./steps/run.ts";

await installDependencies();
await installFrameworks();
await mustRun([bun, "scripts/wasm.ts"]);

const hasPython = (await findPython()) !== undefined;
if (!hasPython) for (const { name } of pythonChecks) console.error(`skip  ${name} (${needsPython})`);

const results = await Promise.all(
  [...checks, ...(hasPython ? pythonChecks : [])].map(async ({ name, findings }) => ({
    name,
    found: await findings(),
  })),
);

for (const { name, found } of results)
  console.log(found === "" ? `ok    ${name}` : `FAIL  ${name}\n${found}\n`);
process.exit(results.every(({ found }) => found === "") ? 0 : 1);
