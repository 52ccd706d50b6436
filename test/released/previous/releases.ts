/**
 * The previous release, built from the git history, and this checkout.
 *
 * @module
 */

import { existsSync, mkdirSync, rmSync } from "node:fs";
import { version } from "../../../package.json";
import { Release } from "../../../scripts/record-release/release.ts";
import { exclusively } from "../../../scripts/steps/exclusively.ts";
import { bun, projectRoot } from "../../../scripts/steps/project.ts";
import { capture, outputOf } from "../../../scripts/steps/run.ts";
import { builtExecutable } from "../../support/built-executable.ts";

const released = { version: "0.3.0", commit: "e21632ecbadea1133f2cacb5e9721a98d44a43c2" };

const checkout = `${projectRoot}/dist/.releases/${released.commit}`;

export const previous: Release = new Release(released.version, checkout, `${checkout}/dist/converge-ledger`);
export const current: Release = new Release(version, projectRoot, await builtExecutable());

export const lacksPrevious: boolean =
  Bun.which("git") === null || (await capture(["git", "cat-file", "-e", released.commit])).exitCode !== 0;
/** Ends the name of a block that is skipped without the previous release. */
export const needsPrevious: string = `(needs git, and commit ${released.commit.slice(0, 7)} in the history)`;

if (!lacksPrevious) await buildPrevious();

/** A build ends by renaming its executable, so a folder without one is unfinished. */
async function buildPrevious(): Promise<void> {
  mkdirSync(`${projectRoot}/dist/.releases`, { recursive: true });
  await exclusively(`${checkout}.lock`, async () => {
    if (existsSync(previous.executable)) return;
    rmSync(checkout, { recursive: true, force: true });
    await outputOf(["git", "clone", "--shared", "--no-checkout", projectRoot, checkout]);
    await outputOf(["git", "checkout", "--detach", released.commit], { cwd: checkout });
    await outputOf([bun, "scripts/build.ts"], { cwd: checkout });
  });
}
