/**
 * Puts the ledger through a working day of real applications, and compares it with the truth: see docs/internals/contributing.md.
 * Ends with 1 after a difference, and with 2 if it cannot begin.
 *
 * @module
 */

import { chmodSync, mkdirSync, mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { builtExecutable } from "../test/support/built-executable.ts";
import { chromiumPath } from "../test/support/chromium.ts";
import { lacksPostgres } from "../test/support/postgres-server.ts";
import { install, installDependencies } from "./steps/install.ts";
import { lastRelease } from "./test-released/last-release.ts";
import { type Options, parseOptions, usage } from "./working-day/options.ts";

const options = checkedOptions();
await installDependencies();
// These modules import packages.
const { applicationsFolder } = await import("./working-day/applications.ts");
const { runDay } = await import("./working-day/day.ts");
await install(applicationsFolder);
const from = options.from ?? (await previousRelease());
const to = options.to ?? (await builtExecutable());
const folder = options.folder ?? mkdtempSync(`${tmpdir()}/working-day-`);
mkdirSync(folder, { recursive: true });
// Under root, PostgreSQL runs as another user.
if (options.onPostgres) chmodSync(folder, 0o711);
process.exit(await runDay({ ...options, from, to, folder }));

function checkedOptions(): Options {
  try {
    const parsed = parseOptions(Bun.argv.slice(2));
    if (process.platform !== "linux") refuse("The working day reads /proc, and so needs Linux");
    if (chromiumPath === undefined) refuse("Chromium is missing; install it, or run npm run setup:peers");
    if (parsed.onPostgres && lacksPostgres)
      refuse("PostgreSQL is missing; install it, or put its initdb on the PATH");
    return parsed;
  } catch (error) {
    refuse(`${(error as Error).message}\nusage: ${usage}`);
  }
}

async function previousRelease(): Promise<string> {
  const { builtRelease } = await import("../test/released/previous/built-release.ts");
  const { release, isLacking } = await builtRelease(lastRelease);
  if (isLacking)
    refuse(
      `The git history lacks version ${lastRelease.version}; fetch it, or give its executable to --from`,
    );
  return release.executable;
}

function refuse(message: string): never {
  console.error(message);
  process.exit(2);
}
