import { projectRoot } from "./project.ts";
import { capture, type Captured, outputOf } from "./run.ts";

export interface Changes {
  /** The reference and its common ancestor with HEAD, for people. */
  readonly base: string;
  /** From the project's root. A renamed file has both of its paths. */
  readonly paths: readonly string[];
}

const defaultRefs = ["main", "origin/main"];

/** Returns the files of the working tree that differ from the commit at which HEAD left `ref`. Throws if git cannot tell. */
export async function changedFiles(ref: string | undefined, cwd: string = projectRoot): Promise<Changes> {
  const git = (...args: string[]): Promise<Captured> => capture(["git", ...args], { cwd });
  const remedy = "Name the tests instead: npm test -- PATTERN";
  if (Bun.which("git") === null) throw new Error(`git is not on the PATH. ${remedy}`);
  // Also fails in an unpacked archive that lies within another repository.
  const tracked = await git("ls-files", "--error-unmatch", "package.json");
  if (tracked.exitCode !== 0) throw new Error(`${cwd} is not a git checkout. ${remedy}\n${tracked.report}`);

  const candidates = ref === undefined ? defaultRefs : [ref];
  for (const candidate of candidates) {
    const { exitCode, out } = await git("merge-base", "--end-of-options", candidate, "HEAD");
    if (exitCode === 0)
      return { base: `${candidate} (${out.slice(0, 8)})`, paths: await pathsSince(out.trim(), cwd) };
  }
  const names = candidates.map((name) => JSON.stringify(name)).join(" or ");
  throw new Error(`HEAD shares no commit with ${names}. Name a branch or commit: --changed=REF`);
}

async function pathsSince(commit: string, cwd: string): Promise<string[]> {
  const lists = await Promise.all([
    outputOf(["git", "diff", "-z", "--name-only", "--no-renames", "--relative", commit, "--"], { cwd }),
    outputOf(["git", "ls-files", "-z", "--others", "--exclude-standard"], { cwd }),
  ]);
  return [...new Set(lists.join("").split("\0"))].filter((path) => path !== "").toSorted();
}
