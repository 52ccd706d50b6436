import { expect, test } from "bun:test";
import { decodeLine, emptyLine, encodeLine } from "../../src/indexes/catalog/line.ts";
import { isSameFile, normalPath } from "../../src/readers/files/paths.ts";
import type { JsonObject } from "../../src/core/json-values.ts";
import { claudeCall, readLines } from "./lines.ts";

const success = "Success. Updated the following files:\nM a.ts\n";

function patchOf(path: string): string {
  return `*** Begin Patch\n*** Update File: ${path}\n@@\n+*** Add File: quoted.ts\n*** End Patch`;
}

function heredocOf(path: string): string {
  return `apply_patch <<'EOF'\n${patchOf(path)}\nEOF\n`;
}

async function changedByCodex(
  name: string,
  given: string | object,
  output: string,
  ...events: JsonObject[]
): Promise<readonly string[]> {
  const call =
    typeof given === "string"
      ? { type: "custom_tool_call", input: given }
      : { type: "function_call", arguments: JSON.stringify(given) };
  const { changedFiles = [] } = await readLines("codex-line", [
    { type: "session_meta", payload: { id: "1", cwd: "/shop" } },
    { type: "response_item", payload: { ...call, name, call_id: "c" } },
    ...events.map((payload) => ({ type: "event_msg", payload })),
    { type: "response_item", payload: { type: `${call.type}_output`, call_id: "c", output } },
  ]);
  return changedFiles;
}

test("Claude's edits count once they have succeeded, also those of subagents", async () => {
  const main = [
    ...claudeCall("Edit", { file_path: "/shop/edit" }),
    ...claudeCall("NotebookEdit", { notebook_path: "/shop/notebook" }),
    ...claudeCall("Read", { file_path: "/shop/read" }),
    ...claudeCall("Edit", { file_path: "/shop/failed" }, { is_error: true }),
    ...claudeCall("Write", { file_path: "/shop/waiting" }).slice(0, 1),
    ...claudeCall("MultiEdit", { file_path: "progress" }).map((message) => ({
      type: "progress",
      cwd: "/shop",
      data: { message },
    })),
  ];
  const { changedFiles } = await readLines("line", main, claudeCall("Write", { file_path: "/shop/sub" }));
  expect(changedFiles).toEqual(["/shop/edit", "/shop/notebook", "/shop/progress", "/shop/sub"]);
});

test("the name of a worktree may have slashes", async () => {
  const cwd = "/shop/.worktrees/fix/cart";
  const lines = claudeCall("Edit", { file_path: `${cwd}/a.ts` }).map((line) => ({ ...line, cwd }));
  expect((await readLines("line", lines)).changedFiles).toContain("/shop/a.ts");
});

test.each<[string, string | object, string, string[]]>([
  ["apply_patch", patchOf("a.ts\n*** Move to: b.ts"), success, ["/shop/a.ts", "/shop/b.ts"]],
  ["apply_patch", { input: patchOf("a.ts") }, "patch rejected by user", []],
  ["apply_patch", patchOf("a.ts"), "apply_patch verification failed: no", []],
  ["shell", { command: ["apply_patch", patchOf("a.ts")], workdir: "/b" }, success, ["/b/a.ts"]],
  ["shell", { command: ["bash", "-lc", `cd 'b c' && ${heredocOf("a.ts")}`] }, success, ["/shop/b c/a.ts"]],
  [
    "exec_command",
    { cmd: heredocOf("a.ts") + heredocOf("b.ts") },
    `Exit code: 1\n${success}`,
    ["/shop/a.ts"],
  ],
  [
    "shell_command",
    { command: `${heredocOf("a.ts")}true` },
    "Exit code: 0\nFailed to find expected lines",
    [],
  ],
  ["exec_command", { cmd: `cat <<EOF\n${patchOf("a.ts")}\nEOF` }, "Exit code: 0", []],
  ["exec", `await tools.apply_patch(${JSON.stringify(patchOf("a.ts"))})`, "Script completed", ["/shop/a.ts"]],
])("Codex's patch %# in %s", async (name, given, output, expected) => {
  expect(await changedByCodex(name, given, output)).toEqual(expected);
});

test("Codex's events are preferred to the text of a script", async () => {
  const script = `await tools.apply_patch(${JSON.stringify(patchOf("a.ts"))})`;
  const refused = {
    type: "patch_apply_end",
    call_id: "exec-1",
    success: false,
    changes: { "/shop/a.ts": {} },
  };
  const item = { type: "FileChange", id: "exec-2", status: "completed", changes: { "/shop/b.ts": {} } };
  expect(await changedByCodex("exec", script, "", refused, { type: "item_completed", item })).toEqual([
    "/shop/b.ts",
  ]);
});

test("Gemini's edits count if they have succeeded", async () => {
  const toolCalls = [
    { name: "replace", status: "success", args: { file_path: "a" }, resultDisplay: { filePath: "/shop/a" } },
    { name: "write_file", status: "success", args: { file_path: "b" } },
    { name: "write_file", status: "cancelled", args: { file_path: "c" } },
    { name: "read_file", status: "success", args: { file_path: "d" } },
  ];
  const { changedFiles } = await readLines("gemini-line", [
    { id: "1", type: "gemini", content: "", toolCalls },
  ]);
  expect(changedFiles).toEqual(["/shop/a", "b"]);
});

test.each([
  ["src/a.ts", "/shop/src/a.ts", true],
  ["a.ts", "/shop/data.ts", false],
  ["/shop/a.ts", "/shop/src/a.ts", false],
  ["/shop/a.ts", "/shop-2/a.ts", false],
  ["/shop/.worktrees/1/a.ts", "/shop/.claude/worktrees/2/a.ts", true],
  ["/work/shop/a.ts", "/home/.codex/worktrees/4f2a/shop/a.ts", true],
  ["/shop/src/a.ts", "src/a.ts", true],
  ["/garden/src/a.ts", "src/a.ts", false],
  ["c:/shop/a.ts", String.raw`C:\shop\src\..\a.ts`, true],
])("%s is %s: %p", (wanted, changed, expected) => {
  expect(isSameFile(normalPath(wanted), normalPath(changed), "gemini/-shop/1")).toBe(expected);
});

test("any path comes through a patch, a script and the catalog's line", async () => {
  const pieces = ["a", "/b", "ü", "😀", "😁", " c", '"', "'", "$(d)", `/${"0f".repeat(16)}`];
  let seed = 64;
  const piece = (): string | undefined => pieces[(seed = (seed * 48_271) % 2_147_483_647) % pieces.length];
  const changedFiles = Array.from(
    { length: 60 },
    () => `/shop${Array.from({ length: 4 }, piece).join("")}`,
  ).sort();
  for (const path of changedFiles) {
    expect(await changedByCodex("exec_command", { cmd: heredocOf(path) }, success)).toEqual([path]);
    expect(await changedByCodex("exec", `tools.apply_patch(${JSON.stringify(patchOf(path))})`, "")).toEqual([
      path,
    ]);
  }
  const line = { ...emptyLine("chat"), changedFiles };
  expect(decodeLine("chat", encodeLine(line))).toEqual(line);
});
