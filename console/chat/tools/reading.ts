/**
 * Recognises the edits, commands and plans among tool calls, as coding agents write them.
 *
 * @module
 */

import type { ToolCall } from "../../../src/readers/message.ts";
import { isString, type Json, shortened, textOf } from "../../../src/core/json-view.ts";
import { fieldsOf, hasMembers, itemsOf, lineOf, membersOf, unquoted } from "../../payload/json.ts";
import { type DiffLine, diffOf, linesOfPatch } from "./diff.ts";

/** `gist` stands between the parentheses of the call's line. */
export type CallReading = { readonly gist: string } & (
  | { readonly kind: "edit"; readonly lines: readonly DiffLine[] }
  | { readonly kind: "command"; readonly command: string }
  | { readonly kind: "plan"; readonly tasks: readonly Task[] }
  | { readonly kind: "other" }
);

export interface Task {
  readonly text: string;
  readonly status: string;
}

export interface Output {
  readonly text: string;
  readonly exitCode?: string | undefined;
}

type Fields = ReturnType<typeof fieldsOf>;

/** Larger arguments are shown as they are stored. */
const readBytesMax = 2 ** 19;
const itemsMax = 100;
const gistMembersMax = 6;

const commandTools =
  /^(?:bash|powershell|execute|exec_command|container\.exec|(?:local_|run_)?shell(?:_call|_command)?)$/i;
const writeTools = /^(?:write|write_file|create_file)$/i;
const planTools = /^(?:TodoWrite|write_todos|update_plan)$/;
const codexHeader =
  /^(?:(?:Chunk ID:|Wall time:|Exit code:|Process exited|Original token count:|Total output lines:) .*\n){1,6}Output:\n?/;

export function readCall({ name, arguments: stored }: Pick<ToolCall, "name" | "arguments">): CallReading {
  if (stored.length > readBytesMax) return { kind: "other", gist: "…" };
  const json = unquoted(stored);
  const outer = fieldsOf(json);
  // The built-in tools of OpenAI's Responses API wrap their arguments.
  const fields = { ...fieldsOf(outer["action"] ?? outer["operation"]), ...outer };
  let reading: CallReading | undefined;
  if (commandTools.test(name)) reading = commandOf(fields);
  else if (name.startsWith("apply_patch")) reading = patchOf(fields, json);
  else if (planTools.test(name)) reading = planOf(fields);
  else reading = editOf(name, fields);
  return reading ?? { kind: "other", gist: gistOf(json) };
}

/** Returns the text that a command or an edit printed, without the agent's wrapping; undefined for any other value. */
export function readOutput(stored: Json): Output | undefined {
  const fields = fieldsOf(unquoted(stored));
  const exitCode = lineOf(fieldsOf(fields["metadata"])["exitCode"] ?? fields["exitCode"]) || undefined;
  const streams = ["output", "stdout", "stderr", "error"].flatMap((name) => stringOf(fields[name]) ?? []);
  // A command may print JSON of its own, with such names.
  const isWrapped = streams.length > 0 && (!isString(stored) || fields["metadata"] !== undefined);
  if (isWrapped) return { text: streams.filter(Boolean).join("\n"), exitCode };
  const text = stringOf(stored);
  if (text === undefined) return undefined;
  const [header = ""] = codexHeader.exec(text) ?? [];
  return { text: text.slice(header.length), exitCode: /code:? (-?\d+)/.exec(header)?.[1] };
}

function commandOf(fields: Fields): CallReading | undefined {
  const given = fields["command"] ?? fields["cmd"];
  const words = itemsOf(given ?? fields["commands"], itemsMax).map(stringOf);
  if (words.length === 0 || !words.every((word) => word !== undefined)) return undefined;
  if (words.length === 2 && words[0] === "apply_patch") return patchReading(words[1] ?? "");
  const command = given === undefined ? words.join("\n") : scriptOf(words);
  const patch = /^apply_patch <<\s*['"]?(\w+)['"]?\n((?:(?!\n\1\n).)*)\n\1\s*$/s.exec(command)?.[2];
  return patch === undefined ? { kind: "command", gist: shortened(command), command } : patchReading(patch);
}

function scriptOf(words: readonly string[]): string {
  const [program = "", flag = "", script = ""] = words;
  if (words.length === 1) return program;
  if (words.length === 3 && /(?:^|\/)(?:ba|z)?sh$/.test(program) && /^-l?c$/.test(flag)) return script;
  return words
    .map((word) => (/^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`))
    .join(" ");
}

function patchOf(fields: Fields, whole: Json): CallReading | undefined {
  const patch = stringOf(fields["input"] ?? fields["patch"] ?? fields["diff"] ?? whole);
  return patch === undefined ? undefined : patchReading(patch, stringOf(fields["path"]));
}

function patchReading(patch: string, path?: string): CallReading {
  const paths = Array.from(patch.matchAll(/^\*\*\* (?:Add|Update|Delete) File: (.*)/gm), ([, each]) => each);
  return { kind: "edit", gist: shortened(path ?? paths.join(", ")), lines: linesOfPatch(patch) };
}

function editOf(name: string, fields: Fields): CallReading | undefined {
  const path = stringOf(fields["filePath"] ?? fields["path"]);
  if (path === undefined) return undefined;
  const gist = shortened(path);
  const written = stringOf(writeTools.test(name) ? fields["content"] : fields["fileText"]);
  if (written !== undefined) return { kind: "edit", gist, lines: diffOf("", written) };
  const edits = fields["edits"] ? itemsOf(fields["edits"], itemsMax).map(fieldsOf) : [fields];
  const hunks = edits.map((edit, index) => hunkOf(edit, index === 0));
  if (hunks.length === 0 || !hunks.every((hunk) => hunk !== undefined)) return undefined;
  return { kind: "edit", gist, lines: hunks.flat() };
}

function hunkOf(edit: Fields, isFirst: boolean): DiffLine[] | undefined {
  const before = stringOf(edit["oldString"] ?? edit["oldStr"] ?? edit["oldText"]);
  const after = stringOf(edit["newString"] ?? edit["newStr"] ?? edit["newText"]);
  if (before === undefined || after === undefined) return undefined;
  const lines = diffOf(before, after);
  if (lineOf(edit["replaceAll"] ?? edit["allowMultiple"]) === "true")
    return [{ kind: "heading", text: "Every occurrence" }, ...lines];
  return isFirst ? lines : [{ kind: "heading", text: "@@" }, ...lines];
}

function planOf(fields: Fields): CallReading | undefined {
  const tasks = itemsOf(fields["todos"] ?? fields["plan"], itemsMax)
    .map(fieldsOf)
    .map((task) => ({
      text: lineOf(task["content"] ?? task["description"] ?? task["step"]),
      status: lineOf(task["status"]).replaceAll("_", " "),
    }));
  if (tasks.length === 0 || tasks.some(({ text }) => text === "")) return undefined;
  const done = tasks.filter(({ status }) => status === "completed").length;
  return { kind: "plan", gist: `${done} of ${tasks.length} done`, tasks };
}

/** A single argument needs no name. */
function gistOf(json: Json): string {
  if (!hasMembers(json)) return lineOf(json).replace(/^(?:\{\s*\}|null)$/, "");
  const [members, total] = membersOf(json, 0, gistMembersMax);
  const texts = members.map(([name, value]) =>
    name && total > 1 ? `${lineOf(name)}: ${lineOf(value)}` : lineOf(value),
  );
  return shortened([...texts, ...(total > members.length ? ["…"] : [])].join(", "));
}

function stringOf(json: Json | undefined): string | undefined {
  return json && isString(json) ? textOf(json) : undefined;
}
