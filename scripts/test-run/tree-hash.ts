import { readlink } from "node:fs/promises";
import { capture } from "../steps/run.ts";
import { timingsFile } from "../steps/test-timings.ts";

/**
 * Returns a hash of the names and contents of all files that git does not ignore, committed or not; undefined outside a checkout. It
 * leaves out the recorded durations, which a run may write.
 */
export async function treeHash(cwd: string): Promise<string | undefined> {
  if (Bun.which("git") === null) return undefined;
  const list = async (...flags: string[]): Promise<string[]> =>
    (await capture(["git", "ls-files", "-z", ...flags], { cwd })).out.split("\0").slice(0, -1);
  const [staged, edited] = await Promise.all([
    list("--stage"),
    list("--modified", "--others", "--exclude-standard"),
  ]);
  if (staged.length === 0) return undefined;
  const blobs = new Map(staged.map((line) => [line.slice(line.indexOf("\t") + 1), line.split(" ")[1]]));
  for (const path of edited) blobs.set(path, await blobId(`${cwd}/${path}`));
  blobs.delete(timingsFile);
  const lines = [...blobs].flatMap(([path, id]) => (id === undefined ? [] : [`${id} ${path}`]));
  return Bun.SHA256.hash(lines.toSorted().join("\0"), "hex");
}

/** Returns the id that git would give to a file, so that a commit changes nothing; undefined if there is no file. */
async function blobId(path: string): Promise<string | undefined> {
  const bytes = await readlink(path, "buffer")
    .catch(() => Bun.file(path).bytes())
    .catch(() => undefined);
  return bytes && new Bun.SHA1().update(`blob ${bytes.length}\0`).update(bytes).digest("hex");
}
