import { existsSync, mkdirSync, rmSync } from "node:fs";
import { Release } from "../../../scripts/record-release/release.ts";
import { exclusively } from "../../../scripts/steps/exclusively.ts";
import { projectRoot } from "../../../scripts/steps/project.ts";
import { outputOf } from "../../../scripts/steps/run.ts";
import { findCommit } from "../../../scripts/test-released/last-release.ts";

export interface BuiltRelease {
  readonly release: Release;
  readonly isLacking: boolean;
  /** Ends the name of a block that is skipped without the release. */
  readonly needs: string;
}

/** Builds a release from the git history, once. */
export async function builtRelease({
  version,
  commit,
}: {
  version: string;
  commit: string;
}): Promise<BuiltRelease> {
  const checkout = `${projectRoot}/dist/.releases/${commit}`;
  const release = new Release(version, checkout, `${checkout}/dist/converge-ledger`);
  const isLacking = (await findCommit(commit)) === undefined;
  if (!isLacking) await build(release, commit);
  return { release, isLacking, needs: `(needs git, and commit ${commit.slice(0, 7)} in the history)` };
}

/** A build ends by renaming its executable, so a folder without one is unfinished. */
async function build({ checkout, executable }: Release, commit: string): Promise<void> {
  mkdirSync(`${projectRoot}/dist/.releases`, { recursive: true });
  await exclusively(`${checkout}.lock`, async () => {
    if (existsSync(executable)) return;
    rmSync(checkout, { recursive: true, force: true });
    await outputOf(["git", "clone", "--shared", "--no-checkout", projectRoot, checkout]);
    await outputOf(["git", "checkout", "--detach", commit], { cwd: checkout });
    // The executable contains the Bun that builds it, and the script names the release's own.
    await outputOf(["npm", "run", "build"], { cwd: checkout });
  });
}
