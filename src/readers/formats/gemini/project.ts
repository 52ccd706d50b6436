/**
 * The folder of a session. Gemini CLI names it only in the text that it puts before the first question.
 *
 * @module
 */

import { firstText, type JsonObject } from "../../../core/json-values.ts";
import { isPath, projectOfFolder } from "../../files/changed-files.ts";
import { normalPath } from "../../files/paths.ts";
import { copyOfData } from "../otel/plain-data.ts";
import { objectsIn } from "../words.ts";

const firstWorkspace = /^- \*\*Workspace Directories:\*\*\n {2}- (.+)/m;

export function projectIn({ type, content }: JsonObject): string | undefined {
  const text = type === "user" ? firstText(content, objectsIn(content)[0]?.["text"]) : undefined;
  const folder = text?.startsWith("<session_context>") ? firstWorkspace.exec(text)?.[1] : undefined;
  return isPath(folder) ? copyOfData(projectOfFolder(normalPath(folder))) : undefined;
}
