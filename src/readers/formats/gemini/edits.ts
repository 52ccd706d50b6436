/**
 * The files that Gemini CLI's editing tools have changed.
 *
 * @module
 */

import { asObject, firstText, type JsonObject } from "../../../core/json-values.ts";
import { objectsIn } from "../words.ts";

const editingTools: ReadonlySet<unknown> = new Set(["replace", "write_file"]);

/** The argument may be relative to a folder that the transcript does not name, so the path of the shown diff is preferred. */
export function editedPathsOf({ toolCalls }: JsonObject): string[] {
  return objectsIn(toolCalls)
    .filter((call) => editingTools.has(call["name"]) && call["status"] === "success" && !hasError(call))
    .flatMap(
      ({ resultDisplay, args }) =>
        firstText(asObject(resultDisplay)["filePath"], asObject(args)["file_path"]) ?? [],
    );
}

function hasError({ id, result }: JsonObject): boolean {
  return objectsIn(result)
    .map((block) => asObject(block["functionResponse"]))
    .some((answer) => (answer["id"] ?? id) === id && "error" in asObject(answer["response"]));
}
