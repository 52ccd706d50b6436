/**
 * The paths in transcripts. They may be of another machine, so nothing here looks at a disk.
 *
 * @module
 */

/** A worktree in one of the usual folders within its repository. */
const innerWorktree = /\/(?:\.worktrees|\.(?:claude|gemini)\/worktrees)\/[^/]+/;
/** Codex's app keeps worktrees in its own folder. The name of the repository follows. */
const codexWorktrees = /^.*\/\.codex\/worktrees\/[^/]+(?=\/)/;

export function isAbsolutePath(path: string): boolean {
  return /^(?:[a-z]:)?[/\\]/i.test(path);
}

/** Returns the path with forward slashes, and without `.` and `..`. A relative one is joined to `folder`. */
export function normalPath(path: string, folder = ""): string {
  const whole = folder === "" || isAbsolutePath(path) ? path : `${folder}/${path}`;
  const names: string[] = [];
  for (const name of whole.split(/[/\\]/)) {
    if (name === "..") names.pop();
    else if (name !== "" && name !== ".") names.push(name);
  }
  const joined = names.join("/").normalize();
  return /^[/\\]/.test(whole) ? `/${joined}` : joined.replace(/^[a-z]:\//, (drive) => drive.toUpperCase());
}

export function fileNameOf(path: string): string {
  return path.slice(path.lastIndexOf("/") + 1);
}

export function isInFolder(path: string, folder: string): boolean {
  return path === folder || path.startsWith(`${folder}/`);
}

/** Returns the repository around a worktree; undefined if the path is in no such worktree. */
export function repositoryAround(path: string): string | undefined {
  const at = path.search(innerWorktree);
  return at < 0 ? undefined : path.slice(0, at);
}

export function withoutWorktree(path: string): string {
  return path.replace(innerWorktree, "");
}

/** Returns the name that stands for a folder in the ids of contexts. Several folders can have the same. */
export function projectNameOf(folder: string): string {
  return folder.replaceAll(/[^a-zA-Z\d]/g, "-");
}

/** Takes normal paths. A relative `wanted` is the end of a path. A relative `changed` is in the folder that the id names. */
export function isSameFile(wanted: string, changed: string, conversationId: string): boolean {
  if (!isAbsolutePath(changed) && wanted.endsWith(`/${changed}`))
    return conversationId.includes(`${projectNameOf(wanted.slice(0, -changed.length - 1))}/`);
  if (!isAbsolutePath(wanted)) return `/${changed}`.endsWith(`/${wanted}`);
  const [one, other] = [withoutWorktree(wanted), withoutWorktree(changed)];
  return one === other || isCodexCopy(one, other) || isCodexCopy(other, one);
}

function isCodexCopy(copy: string, original: string): boolean {
  return codexWorktrees.test(copy) && original.endsWith(copy.replace(codexWorktrees, ""));
}
