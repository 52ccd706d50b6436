import { projectRoot } from "../steps/project.ts";
import { capture, outputOf } from "../steps/run.ts";
import { ReleaseRefusal } from "./refusal.ts";

export interface Checkout {
  /** The abbreviated commit, followed by "-dirty" if files differ from it or are untracked. */
  readonly commit: string;
  readonly committedAt: Date;
}

/** Describes the checkout. Refuses one that differs from its commit, unless `allowDirty` is set. */
export async function readCheckout(allowDirty: boolean, cwd: string = projectRoot): Promise<Checkout> {
  const log = ["git", "log", "-1", "--no-show-signature", "--format=%H %ct"];
  const head = Bun.which("git") === null ? undefined : await capture(log, { cwd });
  if (head?.exitCode !== 0)
    throw new ReleaseRefusal("a release is built from a commit: run this in a git clone");
  const [hash = "", seconds] = head.out.trim().split(" ");
  const changes = await outputOf(["git", "status", "--porcelain", "--untracked-files=normal"], { cwd });
  if (changes !== "" && !allowDirty)
    throw new ReleaseRefusal(
      `these changes are not committed; commit them, or pass --allow-dirty for a trial build:\n${changes.trimEnd()}`,
    );
  return {
    commit: `${hash.slice(0, 12)}${changes === "" ? "" : "-dirty"}`,
    committedAt: new Date(Number(seconds) * 1000),
  };
}
