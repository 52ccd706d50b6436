/**
 * What keeps this process from a file that it may not use: whose it is, and what would let this process in.
 *
 * @module
 */

import { accessSync, constants, existsSync, readlinkSync, statSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { errorCode, systemErrorText } from "../core/errors.ts";
import { unlessThrown } from "../core/unless-thrown.ts";

/** Why a file cannot be read, for a message that names it. */
export interface ReadingFailure {
  readonly why: string;
  /** The command that helps; undefined if no permission is missing. */
  readonly remedy?: string;
}

/** Returns what to say of a file that is there for this process, and could not be read. */
export function readingFailure(path: string, error: unknown): ReadingFailure {
  const obstacle = obstacleFor(error, path, constants.R_OK);
  const why = whyText(error, path, obstacle);
  if (obstacle === undefined) return { why };
  if (statSync(obstacle).isDirectory()) return { why, remedy: openFolder(obstacle) };
  const command = `chown ${ownIds()}`;
  return { why, remedy: remedyFor(obstacle, "chmod u+r", { command, path: obstacle }) };
}

/** Returns why a file that a user has chosen could not be read, and what to do if it is somebody else's. */
export function whyUnreadable(path: string, error: unknown): string {
  const obstacle = obstacleFor(error, path, constants.R_OK);
  const remedy = obstacle === undefined ? "" : "; name a file that this user may read";
  return `${whyText(error, path, obstacle)}${remedy}`;
}

/** Returns why a file could not be made or written, and what to do if it is for its folder. */
export function whyNotWritten(path: string, error: unknown): string {
  const folder = dirname(resolve(path));
  const obstacle = obstacleFor(error, folder, constants.W_OK | constants.X_OK);
  const why = whyText(error, path, obstacle);
  if (obstacle !== undefined) return `${why}; name a file in a folder that this user may write to`;
  return existsSync(folder) ? why : `${why}; make the folder ${folder} first`;
}

function obstacleFor(error: unknown, path: string, wanted: number): string | undefined {
  return isRefused(error) ? obstacleTo(resolve(path), wanted) : undefined;
}

function whyText(error: unknown, path: string, obstacle: string | undefined): string {
  const said = systemErrorText(error);
  if (obstacle === undefined) return said;
  return `${said}; ${obstacle === resolve(path) ? "it" : obstacle} ${ownerText(obstacle)}`;
}

/** Returns the first thing on the way to `path`, itself included, that this process may not pass or use; links are followed. */
export function obstacleTo(path: string, wanted: number, linksMax = 40): string | undefined {
  const parent = dirname(path);
  const before = parent === path ? undefined : obstacleTo(parent, constants.X_OK, linksMax);
  if (before !== undefined || linksMax === 0) return before;
  const target = unlessThrown(() => readlinkSync(path));
  if (target !== undefined) return obstacleTo(resolve(parent, target), wanted, linksMax - 1);
  return isDenied(path, wanted) ? path : undefined;
}

function isDenied(path: string, wanted: number): boolean {
  try {
    accessSync(path, wanted);
    return false;
  } catch (error) {
    return isRefused(error);
  }
}

function isRefused(error: unknown): boolean {
  return ["EACCES", "EPERM"].includes(errorCode(error));
}

/** Returns whose a file is and who asks for it. */
export function ownerText(path: string): string {
  const { uid, mode } = statSync(path);
  const permissions = (mode & 0o7777).toString(8).padStart(4, "0");
  return `belongs to ${userText(uid)} with mode ${permissions}, and this program runs as ${userText(process.getuid?.())}`;
}

function userText(uid: number | undefined): string {
  return uid === 0 ? "root" : `user ${uid}`;
}

/** Returns the command that lets this process pass a folder. */
export function openFolder(path: string): string {
  return remedyFor(path, "chmod u+rwX", { command: "chmod a+x", path });
}

/** Returns what the owner of `path` runs, if that is who asks, or else what root runs. */
export function remedyFor(
  path: string,
  ownCommand: string,
  root: { readonly command: string; readonly path: string },
): string {
  if (statSync(path).uid === process.getuid?.()) return `run: ${ownCommand} ${shellWord(path)}`;
  return `run as root: ${root.command} ${shellWord(root.path)}`;
}

/** Returns user and group of this process, as chown takes them. */
export function ownIds(): string {
  return `${process.getuid?.()}:${process.getgid?.()}`;
}

function shellWord(path: string): string {
  return /^[\w@%+=:,./-]+$/.test(path) ? path : `'${path.replaceAll("'", "'\\''")}'`;
}

/** Returns a text that changes when a file does, or when its path leads to another one; empty unless it is a regular file. */
export function fileStamp(path: string): string {
  const stats = unlessThrown(() => statSync(path));
  return stats?.isFile() ? `${stats.dev} ${stats.ino} ${stats.size} ${stats.ctimeMs};` : "";
}

/** For the `catch` of a read: returns undefined if there is no such file, and throws every other error again. */
export function unlessMissing(error: unknown): undefined {
  if (errorCode(error) === "ENOENT") return undefined;
  throw error;
}
