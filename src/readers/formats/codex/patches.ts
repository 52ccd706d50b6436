/**
 * The files that Codex's patches have changed. Events tell them, if the transcript keeps these. Otherwise the patch is read from
 * the call of `apply_patch`, of a shell or of a script.
 *
 * @module
 */

import { asList, asObject, firstText, type JsonObject } from "../../../core/json-values.ts";
import { jsonIfValid } from "../../../core/unless-thrown.ts";
import { ChangedFiles, changedFilesMax, isPath } from "../../files/changed-files.ts";
import { fileNameOf, isAbsolutePath } from "../../files/paths.ts";
import { copyOfData } from "../otel/plain-data.ts";
import { statusOfOutput } from "./messages.ts";

/** The paths of one patch. */
type Patch = readonly string[];

const patchStart = "*** Begin Patch";
const patchEnd = /^\*\*\* End Patch/m;
const fileHeader = /^\*\*\* (?:(?:Add|Update|Delete) File|Move to): (.+)/gm;
const patchingTools =
  /^(?:apply_patch|exec|exec_command|shell|shell_command|local_shell_call|container\.exec)$/;
const invocation = /(?:^|[;&|(]|tools\.|cmd"?: ?["'`])[ \t]{0,40}apply_?patch\b/m;
const folderChange = /(?:^|[;&(])[ \t]{0,40}cd +(?:"([^"\n]+)"|'([^'\n]+)'|([^\s;&]+))/gm;
const successText = "Success. Updated the following files:";
/** A later command of the same call may hide the exit code. */
const failureText =
  /Failed to (?:find|read|write|delete) |Invalid patch|verification failed|patch rejected|apply_?patch: (?:command )?not found|not found: apply_?patch/;

export class Patches {
  readonly files = new ChangedFiles();
  /** Of the calls that have no result yet, by the id of the call. */
  readonly #open = new Map<unknown, readonly Patch[]>();
  #lastScriptId: unknown;

  add({ type }: JsonObject, payload: JsonObject): void {
    if (type === "session_meta" || type === "turn_context") this.files.enter(payload["cwd"]);
    if (type === "event_msg")
      this.#addEvent(payload["type"] === "item_completed" ? asObject(payload["item"]) : payload);
    if (type !== "response_item") return;
    if ("output" in payload) this.#addResult(payload);
    else this.#addCall(payload);
  }

  #addEvent({ type, call_id: callId, id = callId, success, status, changes }: JsonObject): void {
    if (type !== "patch_apply_end" && type !== "FileChange") return;
    const isApplied = success === true || (success === undefined && status === "completed");
    // Older events do not name the files.
    if (isApplied && changes === undefined) return;
    // A patch within a script has an id of its own.
    if (!this.#open.delete(id)) this.#open.delete(this.#lastScriptId);
    if (!isApplied) return;
    for (const [path, change] of Object.entries(asObject(changes))) {
      this.files.add(path);
      this.files.add(asObject(change)["move_path"]);
    }
  }

  #addCall(call: JsonObject): void {
    const tool = firstText(call["name"], call["type"]) ?? "";
    if (!patchingTools.test(tool)) return;
    if (tool === "exec") this.#lastScriptId = call["call_id"];
    const patches = patchesOfCall(tool, call);
    if (patches.length > 0) this.#open.set(call["call_id"], copyOfData(patches));
  }

  #addResult({ call_id: id, output }: JsonObject): void {
    const patches = this.#open.get(id);
    if (patches === undefined) return;
    this.#open.delete(id);
    for (const path of appliedAmong(patches, output).flat()) this.files.add(path);
  }
}

function patchesOfCall(tool: string, call: JsonObject): Patch[] {
  const json = firstText(call["arguments"]);
  if (json?.includes(patchStart) === false) return [];
  const given = asObject(json === undefined ? (call["action"] ?? call) : jsonIfValid(json));
  const words = [given["input"], given["patch"], given["cmd"], given["command"]].flat();
  const command = words.filter((word) => typeof word === "string").join("\n");
  if (tool !== "apply_patch" && !invocation.test(command)) return [];
  return patchesIn(command, firstText(given["workdir"], given["working_directory"]) ?? ".");
}

function patchesIn(command: string, workdir: string): Patch[] {
  const patches: Patch[] = [];
  const [opening = "", ...pieces] = command.split(/(?<!^[+-])\*\*\* Begin Patch/m, changedFilesMax);
  let folder = folderAfter(opening, workdir);
  for (const piece of pieces) {
    const [body = "", rest = ""] = (piece.startsWith("\\n") ? unescaped(piece) : piece).split(patchEnd);
    const headers = body.matchAll(fileHeader).take(changedFilesMax);
    patches.push(Array.from(headers, ([, path = ""]) => joined(folder, path.trim())).filter(isPath));
    folder = folderAfter(rest, folder);
  }
  return patches;
}

/** Takes the contents of a string in a script. */
function unescaped(text: string): string {
  return text.replaceAll(/\\([n\\"'])/g, (_, char: string) => (char === "n" ? "\n" : char));
}

function folderAfter(commands: string, start: string): string {
  return commands
    .matchAll(folderChange)
    .reduce((folder, [, ...spellings]) => joined(folder, firstText(...spellings) ?? "."), start);
}

function joined(folder: string, path: string): string {
  return isAbsolutePath(path) ? path : `${folder}/${path}`;
}

/** A call can fail after it has applied a patch. The output then lists that patch's files. */
function appliedAmong(patches: readonly Patch[], output: unknown): readonly Patch[] {
  const text =
    firstText(output) ??
    asList(output)
      .map((block) => firstText(asObject(block)["text"]))
      .join("\n");
  const reports = text.split(successText).slice(1);
  if (reports.length >= patches.length) return patches;
  if (statusOfOutput(output) === "ok" && !failureText.test(text)) return patches;
  const listed = new Set(
    unescaped(reports.join("\n"))
      .match(/(?<=^[AMD] ).+/gm)
      ?.map(fileNameOf),
  );
  return patches.filter((paths) => paths.some((path) => listed.has(fileNameOf(path))));
}
