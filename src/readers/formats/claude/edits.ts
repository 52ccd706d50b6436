/**
 * The files that Claude's editing tools have changed.
 *
 * @module
 */

import { asObject, type JsonObject } from "../../../core/json-values.ts";
import { ChangedFiles, isPath } from "../../files/changed-files.ts";
import { objectsIn } from "../words.ts";

const editingTools: ReadonlySet<unknown> = new Set(["Edit", "MultiEdit", "Write", "NotebookEdit"]);

export class Edits {
  readonly files = new ChangedFiles();
  /** The paths of the calls that have no result yet, by the id of the call. */
  readonly #open = new Map<unknown, string>();

  add(line: JsonObject): void {
    this.files.enter(line["cwd"]);
    // Some versions copy a subagent's lines into lines of progress, which count if its own transcript is lost.
    const { message, normalizedMessages } = asObject(line["data"]);
    const lines =
      line["type"] === "progress" ? [...objectsIn(normalizedMessages), asObject(message)] : [line];
    for (const each of lines)
      for (const block of objectsIn(asObject(each["message"])["content"])) this.#addBlock(block);
  }

  #addBlock({ type, id, name, input, tool_use_id: callId, is_error: isError }: JsonObject): void {
    if (type === "tool_use" && editingTools.has(name)) {
      const { notebook_path: notebook, file_path: path = notebook } = asObject(input);
      if (isPath(path)) this.#open.set(id, path);
    } else if (type === "tool_result") {
      if (isError !== true) this.files.add(this.#open.get(callId));
      this.#open.delete(callId);
    }
  }
}
