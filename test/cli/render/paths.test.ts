import { expect, test } from "bun:test";
import { escapePaths } from "../../../src/cli/text.ts";

test("a Windows path is printed as it is typed, and control characters are still escaped", () => {
  expect(escapePaths("cannot read \\\\nas\\new\\a\u001B[2J\n", "win32")).toBe(
    "cannot read \\\\nas\\new\\a\\u{1b}[2J\\n",
  );
});

test.each(["linux", "darwin"])("on %s a backslash in a path is escaped", (platform) => {
  expect(escapePaths("a\\new\n", platform)).toBe("a\\\\new\\n");
});
