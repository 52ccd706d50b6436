/**
 * The repository around a folder of this machine. It reads Git's files, so Git need not be installed.
 *
 * @module
 */

import { existsSync, readdirSync, readFileSync, realpathSync } from "node:fs";
import { homedir } from "node:os";
import { basename, dirname, isAbsolute, join, relative, resolve } from "node:path";
import { normalPath, projectNameOf } from "../readers/files/paths.ts";
import { distantProject, type Project } from "../readers/files/project.ts";
import { unlessThrown } from "../core/unless-thrown.ts";

export function localProject(given: string): Project {
  const folder = resolve(given);
  const checkout = checkoutAround(folder);
  if (checkout === undefined)
    return existsSync(folder)
      ? { roots: [normalPath(folder)], hasSubfolders: false, hasFolderNamed: () => false }
      : distantProject(folder);
  const gitFolder = commonGitFolderOf(checkout);
  const folders = [
    mainWorktreeOf(checkout),
    checkout,
    realpathSync(checkout),
    ...linkedWorktreesOf(gitFolder),
  ];
  const roots = [...new Set(folders.map((root) => normalPath(root)))];
  return {
    roots,
    hasSubfolders: true,
    origin: /^\[remote "origin"\][^[]*?\burl *= *(.+)/m.exec(textOf(join(gitFolder, "config")))?.[1],
    hasFolderNamed: (name) => roots.some((root) => leadsTo(root, name)),
  };
}

/** Returns the paths of a file in all worktrees, if it is absolute or begins with `./` or `../`. Any other is the end of a path. */
export function pathsInWorktrees(given: string): string[] {
  if (given.endsWith("/") || !(isAbsolute(given) || /^\.\.?[/\\]/.test(given))) return [given];
  const path = resolve(given);
  const checkout = checkoutAround(dirname(path));
  if (checkout === undefined) return [path];
  return localProject(checkout).roots.map((root) => join(root, relative(checkout, path)));
}

/** Returns the same path if it is in no linked worktree. */
export function pathInMainWorktree(folder: string): string {
  const checkout = checkoutAround(folder);
  return checkout === undefined ? folder : join(mainWorktreeOf(checkout), relative(checkout, folder));
}

function mainWorktreeOf(checkout: string): string {
  const gitFolder = commonGitFolderOf(checkout);
  return basename(gitFolder) === ".git" ? dirname(gitFolder) : checkout;
}

/** A repository of dotfiles does not make one project of the whole home folder. */
function checkoutAround(folder: string): string | undefined {
  if (folder === homedir() || folder === dirname(folder)) return undefined;
  return existsSync(join(folder, ".git")) ? folder : checkoutAround(dirname(folder));
}

/** In a linked worktree or a submodule, `.git` is a file that names the folder. */
function commonGitFolderOf(checkout: string): string {
  const own = resolve(checkout, /^gitdir: (.+)/.exec(textOf(join(checkout, ".git")))?.[1] ?? ".git");
  return resolve(own, textOf(join(own, "commondir")));
}

function linkedWorktreesOf(gitFolder: string): string[] {
  return subfoldersOf(join(gitFolder, "worktrees")).flatMap((folder) => {
    const link = textOf(join(folder, "gitdir"));
    return link === "" ? [] : dirname(resolve(folder, link));
  });
}

/** Tells if the folder, or one below it, has this name in ids. */
function leadsTo(folder: string, name: string): boolean {
  const own = projectNameOf(folder);
  return (
    name === own || (name.startsWith(`${own}-`) && subfoldersOf(folder).some((each) => leadsTo(each, name)))
  );
}

function subfoldersOf(folder: string): string[] {
  const entries = unlessThrown(() => readdirSync(folder, { withFileTypes: true })) ?? [];
  return entries.filter((entry) => entry.isDirectory()).map(({ name }) => join(folder, name));
}

function textOf(path: string): string {
  return unlessThrown(() => readFileSync(path, "utf8").trim()) ?? "";
}
