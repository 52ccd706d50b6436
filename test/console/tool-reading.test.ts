import { expect, test } from "bun:test";
import { type DiffLine, diffOf } from "../../console/chat/tools/diff.ts";
import { type CallReading, readCall, readOutput } from "../../console/chat/tools/reading.ts";
import { jsonOf } from "../../src/readers/message.ts";

const signs = { kept: " ", added: "+", removed: "-", heading: "#" };
const patch = "*** Begin Patch\n*** Update File: a.txt\n@@\n one\n-two\n+2\n*** End Patch";
const patched = "#Update File: a.txt|#@@| one|-two|+2";
const edit = { old_string: "one\ntwo", new_string: "one\n2" };

const read = (name: string, value: unknown): CallReading => readCall({ name, arguments: jsonOf(value) });
const written = (lines: readonly DiffLine[]): string =>
  lines.map(({ kind, text }) => signs[kind] + text).join("|");

test.each<[string, unknown, string]>([
  ["Edit", { file_path: "a.txt", ...edit, replace_all: false }, " one|-two|+2"],
  ["replace", { file_path: "a.txt", instruction: "Use a digit", ...edit }, " one|-two|+2"],
  [
    "edit_file",
    JSON.stringify({ file_path: "a.txt", ...edit, replace_all: true }),
    "#Every occurrence| one|-two|+2",
  ],
  ["MultiEdit", { file_path: "a.txt", edits: [edit, edit] }, " one|-two|+2|#@@| one|-two|+2"],
  ["Write", { file_path: "a.txt", content: "one\n" }, "+one"],
  ["apply_patch", patch, patched],
  ["apply_patch", { input: patch }, patched],
  ["apply_patch_call", { operation: { path: "a.txt", diff: "-two\n+2" } }, "-two|+2"],
  ["shell", { command: ["apply_patch", patch] }, patched],
  ["exec_command", { cmd: `apply_patch <<'EOF'\n${patch}\nEOF` }, patched],
])("a call of %s is a diff", (name, value, lines) => {
  const reading = read(name, value);
  expect([reading.gist, reading.kind === "edit" && written(reading.lines)]).toEqual(["a.txt", lines]);
});

test.each<[string, unknown]>([
  ["Bash", { command: "ls 'a b'", description: "List" }],
  ["run_shell_command", { command: "ls 'a b'" }],
  ["execute", { command: "ls 'a b'" }],
  ["shell", { command: ["bash", "-lc", "ls 'a b'"] }],
  ["local_shell_call", { type: "exec", command: ["ls", "a b"] }],
])("a call of %s is a command", (name, value) => {
  expect(read(name, value)).toMatchObject({ kind: "command", command: "ls 'a b'" });
});

test.each<[string, unknown, string]>([
  ["get_order", { id: 57417 }, "57417"],
  ["refund", { order: 7, why: "lost" }, "order: 7, why: lost"],
  ["hand_over", {}, ""],
  ["Bash", { command: 7 }, "7"],
  ["Edit", { file_path: "a.txt", edits: [1] }, "file_path: a.txt, edits: [1]"],
])("a call of %s with other arguments names them", (name, value, gist) => {
  expect(read(name, value)).toEqual({ kind: "other", gist });
});

test("output loses the agent's wrapping, and keeps JSON that the command printed", () => {
  const failed = { text: "no", exitCode: "2" };
  expect(readOutput(jsonOf("Exit code: 2\nWall time: 0 seconds\nOutput:\nno"))).toEqual(failed);
  expect(readOutput(jsonOf('{"output":"no","metadata":{"exit_code":2}}'))).toEqual(failed);
  expect(readOutput(jsonOf({ output: "no" }))).toEqual({ text: "no" });
  expect(readOutput(jsonOf('{"error":"no","id":1}'))).toEqual({ text: '{"error":"no","id":1}' });
});

test("a diff keeps common lines, and gives up aligning large changes", () => {
  expect(written(diffOf("a\nb\nc\nd", "x\nb\nd\ne"))).toBe("-a|+x| b|-c| d|+e");
  expect(written(diffOf("a\n", "a"))).toBe(" a|-");
  expect(diffOf("a\n".repeat(50_000), "b\n".repeat(50_000))).toHaveLength(100_000);
  expect(read("Write", { file_path: "a.txt", content: "a\n".repeat(500_000) }).kind).toBe("other");
});
