/**
 * The argument `project` of `recall` and `conversations`.
 *
 * @module
 */

import { isAbsolutePath } from "../../readers/files/paths.ts";
import { distantProject, prefixesOfProject } from "../../readers/files/project.ts";
import { quote } from "../../core/errors.ts";
import { conversationFilters } from "../../core/filters/tables.ts";
import { type Call, wrongArgument } from "./tool.ts";

const { maxLength, help } = conversationFilters.project.mcp;

export const projectParameter = { type: "string", maxLength, description: help } as const;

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
