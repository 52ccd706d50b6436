/**
 * The argument `project` of `recall` and `conversations`.
 *
 * @module
 */

import { isAbsolutePath } from "../../readers/files/paths.ts";
import { distantProject, prefixesOfProject } from "../../readers/files/project.ts";
import { quote } from "../../core/errors.ts";
import { type Call, wrongArgument } from "./tool.ts";

export const projectParameter = {
  type: "string",
  maxLength: 1000,
  description:
    "Only coding agents' conversations in the repository of this folder, with its worktrees and subfolders: an absolute path, or . for the current one.",
} as const;

export async function prefixesOf(call: Call, folder: string | undefined): Promise<string[] | undefined> {
  if (folder === undefined) return undefined;
  if (call.disk === undefined && !isAbsolutePath(folder))
    throw wrongArgument(
      "project",
      `is ${quote(folder)}`,
      "over HTTP, give the absolute path of the repository",
    );
  return await prefixesOfProject(call, call.disk?.projectOf(folder) ?? distantProject(folder));
}
