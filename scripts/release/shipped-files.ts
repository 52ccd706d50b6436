/**
 * The files of the checkout that go into packages: those that `files` in package.json selects and git does not ignore,
 * except the pages for contributors.
 *
 * @module
 */

import { existsSync } from "node:fs";
import { stat } from "node:fs/promises";
import { type ArchiveMember, textMember } from "../steps/archive-member.ts";
import { manifest } from "../steps/manifest.ts";
import { projectRoot } from "../steps/project.ts";
import { outputOf } from "../steps/run.ts";
import { contributorsPages } from "./contributors-pages.ts";
import { repositoryUrl } from "./repository.ts";
import { withShippedLinks } from "./shipped-links.ts";

/** A release has the server as an executable or a bundle. */
const serverSources = ["src", "console", "frozen"];

/** Returns README.md, CHANGELOG.md, LICENSE, the manual, and the examples, deployment files and schemas that it links to. */
export async function manualFiles(): Promise<ArchiveMember[]> {
  return await shippedFiles([...serverSources, "bin", "lib"]);
}

/** Returns the manual's files, the client and the launcher. */
export async function npmFiles(): Promise<ArchiveMember[]> {
  return await shippedFiles(serverSources);
}

/** Returns LICENSE, and the JavaScript and types of the client. */
export async function clientFiles(): Promise<ArchiveMember[]> {
  return (await npmFiles()).filter(({ path }) => matchesAny(["LICENSE", "lib"], path));
}

async function shippedFiles(leftOut: readonly string[]): Promise<ArchiveMember[]> {
  const included = ["README.md", "LICENSE", ...manifest.files.filter((pattern) => !pattern.startsWith("!"))];
  const excluded = manifest.files.filter((pattern) => pattern.startsWith("!")).map((each) => each.slice(1));
  const unshipped = [...excluded, ...leftOut, ...(await contributorsPages())];
  const listed = await outputOf(["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"]);
  const paths = listed
    .split("\0")
    .filter((path) => matchesAny(included, path) && !matchesAny(unshipped, path))
    .filter((path) => existsSync(`${projectRoot}/${path}`));
  const repository = repositoryUrl(manifest);
  const sourceUrl = repository === undefined ? undefined : `${repository}/blob/v${manifest.version}`;
  return await Promise.all(
    paths.map(async (path) => {
      const file = Bun.file(`${projectRoot}/${path}`);
      if (path.endsWith(".md"))
        return textMember(path, withShippedLinks(await file.text(), path, { paths, sourceUrl }));
      // Git records this bit alone; the others depend on the umask.
      const isExecutable = ((await stat(`${projectRoot}/${path}`)).mode & 0o100) !== 0;
      return { path, bytes: await file.bytes(), mode: isExecutable ? 0o755 : 0o644 };
    }),
  );
}

function matchesAny(patterns: readonly string[], path: string): boolean {
  return patterns.some((pattern) => path.startsWith(`${pattern}/`) || new Bun.Glob(pattern).match(path));
}
