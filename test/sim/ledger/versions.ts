/**
 * The programs of a simulated cluster: this checkout, and a release whose sources are taken from the git history.
 *
 * @module
 */

import { existsSync } from "node:fs";
import { mkdir, rename, rm } from "node:fs/promises";
import { exclusively } from "../../../scripts/steps/exclusively.ts";
import { projectRoot } from "../../../scripts/steps/project.ts";
import { outputOf } from "../../../scripts/steps/run.ts";
import { findCommit, lastRelease } from "../../../scripts/test-released/last-release.ts";
import { assert } from "../../../src/core/assert.ts";
import { currentProgram, type Program } from "./program.ts";

/** With "mixed", each start of a node draws its version, so restarts are also upgrades and downgrades. */
export type Versions = "current" | "mixed" | "released";

const { commit } = lastRelease;

/** Ends the name of a test that is skipped without the release. */
export const needsRelease: string = `(needs git, and commit ${commit.slice(0, 7)} in the history)`;

/** Where the release has the parts of a {@link Program}. */
const modules: readonly string[] = [
  "src/cluster/forwarding/cluster-ledger.ts",
  "src/cluster/forwarding/cluster-parts.ts",
  "src/cluster/peers/codec.ts",
  "src/cluster/peers/hello.ts",
  "src/cluster/peers/peers.ts",
  "src/cluster/peers/silence-detector.ts",
  "src/cluster/replication/gossip-view.ts",
  "src/cluster/replication/placed-copies.ts",
  "src/cluster/replication/replication.ts",
  "src/cluster/shared-ledger.ts",
  "src/cluster/store/tables.ts",
  "src/record/ledger/store-port.ts",
  "test/support/memory-store.ts",
];

let released: Promise<Program> | undefined;

export async function lacksRelease(): Promise<boolean> {
  return (await findCommit(commit)) === undefined;
}

export async function programsOf(versions: Versions): Promise<readonly Program[]> {
  if (versions === "current") return [currentProgram];
  released ??= loadRelease();
  return versions === "mixed" ? [currentProgram, await released] : [await released];
}

async function loadRelease(): Promise<Program> {
  assert(!(await lacksRelease()), `the sources of ${lastRelease.version} are there ${needsRelease}`);
  const folder = `${projectRoot}/dist/.releases/${commit}-sources`;
  await mkdir(`${projectRoot}/dist/.releases`, { recursive: true });
  await exclusively(`${folder}.lock`, async () => {
    if (!existsSync(folder)) await extract(folder);
  });
  const program = {};
  for (const path of modules) Object.assign(program, await import(`${folder}/${path}`));
  return program as Program;
}

/** The folder appears only once it is complete. Its sources use the packages of this checkout. */
async function extract(folder: string): Promise<void> {
  const archive = `${folder}.tar`;
  await outputOf(["git", "archive", `--output=${archive}`, commit, "package.json", "src", "test/support"]);
  await new Bun.Archive(await Bun.file(archive).bytes()).extract(`${folder}.new`);
  await rm(archive);
  await rename(`${folder}.new`, folder);
}
