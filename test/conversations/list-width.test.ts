/** The command `conversations` in terminals of several widths. */

import { afterAll, expect, test } from "bun:test";
import { runCli } from "../../src/cli/cli.ts";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import { clientTools } from "../cli/client-tools.ts";
import { startInProcessServer } from "../support/in-process-server.ts";
import { memoryIo } from "../support/memory-io.ts";

const server = await startInProcessServer(new URL("../../src/server/store-writer.ts", import.meta.url));
afterAll(() => server[Symbol.asyncDispose]());
const client = createLedgerClient({ url: server.url });

const longId = `long/${crypto.randomUUID()}/${crypto.randomUUID()}`;
const alike = ["1", "2"].map((middle) => `alike/${"a".repeat(50)}${middle}${"z".repeat(50)}`);
for (const id of ["own/1", "own/東京", longId, ...alike]) {
  const content = `${"東京の天気 👩‍👩‍👧 ".repeat(12)} kettle ${"and so on ".repeat(20)}`;
  await client.append(id, "message", { role: "user", content, user_id: `利用者-${crypto.randomUUID()}` });
  await client.append(id, "message", { role: "assistant", content: `Of ${id}. ${"Sunny. ".repeat(30)}` });
}

async function cli(columns: number, ...args: string[]): Promise<string[]> {
  const io = memoryIo({ env: { CONVERGE_LEDGER_URL: server.url }, isTerminal: true, columns });
  await runCli(args, io, clientTools);
  return (io.written.out() + io.written.err()).split("\n");
}

test.each([40, 60, 80, 100, 200])("no line is wider than %d columns", async (columns) => {
  for (const args of [[], ["own/"], ["-n", "1"], ["--text", "kettle"], ["none/"]]) {
    const lines = await cli(columns, "conversations", ...args);
    expect(lines.length).toBeGreaterThan(1);
    expect(lines.filter((line) => Bun.stringWidth(line) > columns)).toEqual([]);
  }
});

test("minor columns give way first, except that of the order", async () => {
  const headingOf = async (columns: number, ...args: string[]): Promise<string | undefined> =>
    (await cli(columns, "conversations", "own/", ...args))[0]?.replaceAll(/ +/g, " ");
  expect(await headingOf(200)).toBe("CONVERSATION STARTED DURATION SOURCE USER TURNS TOKENS FAILURES COST");
  expect(await headingOf(80)).toBe("CONVERSATION STARTED USER TURNS TOKENS FAILURES COST");
  expect(await headingOf(80, "--sort", "duration")).toContain("DURATION");
  expect((await cli(60, "conversations", "own/", "--text", "kettle")).join("\n")).toContain("kettle");
});

test("an id is whole if a line has room for it, and show takes a shortened one", async () => {
  expect(await cli(80, "conversations", "long/")).toContain(longId);
  const shortened = (await cli(60, "conversations", "long/")).find((line) => line.startsWith("long/")) ?? "";
  expect(shortened).toContain("…");
  expect(await cli(60, "show", shortened)).toEqual(await cli(60, "show", longId));
});

test("show does not choose among ids that are shortened alike", async () => {
  const shortened =
    (await cli(60, "conversations", "alike/")).find((line) => line.startsWith("alike/")) ?? "";
  expect((await cli(60, "show", shortened)).join("\n")).toContain(`such as ${alike.join(", ")}`);
});
