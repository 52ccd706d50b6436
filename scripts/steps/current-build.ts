import { executable } from "./executable.ts";
import { isFresh } from "./fresh.ts";
import { bun } from "./project.ts";
import { capture, mustRun } from "./run.ts";
import { readStamp } from "./stamp.ts";

/** A second run on the same sources and commit uses the executable of the first. */
export async function buildUnlessCurrent(): Promise<void> {
  const version = (await isFresh(executable)) ? (await capture([executable, "--version"])).out : "";
  if (!version.includes(`(${(await readStamp()).commit})`)) await mustRun([bun, "scripts/build.ts"]);
}
