import { capture } from "../steps/run.ts";

/** Its tests must pass with this checkout's programs, and there must be a way back to it. */
export const lastRelease = { version: "0.6.0", commit: "125057affa48a316ec0875fd10913a27025f8996" };

/** Returns the full hash of a commit or tag; undefined without git, or if the history lacks it. */
export async function findCommit(name: string): Promise<string | undefined> {
  if (Bun.which("git") === null) return undefined;
  const command = ["git", "rev-parse", "--verify", "--end-of-options", `${name}^{commit}`];
  const { exitCode, out } = await capture(command);
  return exitCode === 0 ? out.trim() : undefined;
}
