import { capture } from "../steps/run.ts";

/** Its tests must pass with this checkout's programs, and there must be a way back to it. */
export const lastRelease = { version: "0.7.0", commit: "fba63194f77e02c3cb3a36cc319c6a251d3b8ca8" };

/** Returns the full hash of a commit or tag; undefined without git, or if the history lacks it. */
export async function findCommit(name: string): Promise<string | undefined> {
  if (Bun.which("git") === null) return undefined;
  const command = ["git", "rev-parse", "--verify", "--end-of-options", `${name}^{commit}`];
  const { exitCode, out } = await capture(command);
  return exitCode === 0 ? out.trim() : undefined;
}
