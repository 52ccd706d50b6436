import { afterAll, expect, spyOn, test } from "bun:test";
import { runCli } from "../../../src/cli/cli.ts";
import { ContextIndex, ContextIndexes } from "../../../src/cli/import/context-index.ts";
import { createLedgerClient } from "../../../src/client/index.ts";
import { temporaryDirectory } from "../../store/temporary-directory.ts";
import { memoryIo } from "../../support/memory-io.ts";
import { startServerProcess } from "../../support/server-process.ts";
import { clientTools } from "../client-tools.ts";

const held = new AsyncDisposableStack();
const { url } = held.use(await startServerProcess({ data: `${held.use(temporaryDirectory()).path}/data` }));
const client = createLedgerClient({ url });
afterAll(() => held.disposeAsync());

async function importChat(uuid: string, source: string, texts: readonly string[], more = {}): Promise<void> {
  const messages = texts.map((text) => ({ uuid: text, sender: "human", text, ...more }));
  const io = memoryIo({
    env: { CONVERGE_LEDGER_URL: url },
    input: JSON.stringify({ uuid, chat_messages: messages }),
  });
  expect(await runCli(["import", "--source", source], io, clientTools)).toBe(0);
}

async function textsOf(uuid: string): Promise<string[]> {
  const entries = await Array.fromAsync(client.get(`chats/${uuid}`, { key: "human" }));
  return entries.map((entry) => entry.json<{ text: string }>().text);
}

test.each([
  ["message", 2, ["はい", "نعم"]],
  ["chat", "all" as const, ["نعم"]],
])("the next export does not bring back an erased %s", async (uuid, erased, expected) => {
  await importChat(uuid, "march", ["да", "はい"]);
  await client.erase(`chats/${uuid}`, erased);
  for (const source of ["april", "march"]) await importChat(uuid, source, ["да", "はい", "نعم"]);
  expect(await textsOf(uuid)).toEqual(expected);
});

test("a message that is younger than an erased one is added in its place", async () => {
  await importChat("young", "march", ["a"]);
  await client.erase("chats/young", 2);
  await importChat("young", "april", ["later"], { created_at: "9000-01-01" });
  expect(await textsOf("young")).toEqual(["later"]);
});

test.each([
  ["local", new Date(Date.now() + 5 * 3_600_000).toISOString().slice(0, 19)],
  ["future", "9999-01-01"],
])("a second run does not bring back an erased message with a %s time", async (uuid, time) => {
  await importChat(uuid, "march", ["a", "b"], { created_at: time });
  await client.erase(`chats/${uuid}`, 2);
  await importChat(uuid, "march", ["a", "b"], { created_at: time });
  expect(await textsOf(uuid)).toEqual(["b"]);
});

test("the erased edit of a message does not come back", async () => {
  await importChat("edit", "march", ["a"]);
  await importChat("edit", "april", ["secret"], { uuid: "a" });
  await client.erase("chats/edit", 3);
  for (const source of ["april", "may"]) await importChat("edit", source, ["secret"], { uuid: "a" });
  expect(await textsOf("edit")).toEqual(["a"]);
});

test("a row in the place of an erased one is left out with a notice", async () => {
  const importRows = async (input: string): Promise<string> => {
    const io = memoryIo({ env: { CONVERGE_LEDGER_URL: url }, input });
    await runCli(["import", "--context", "rows"], io, clientTools);
    return io.written.err();
  };
  await importRows("id,s\n1,a\n2,b\n");
  await client.erase("rows", 2);
  expect(await importRows("id,s\n1,a\n3,c\n")).toContain("in the place of erased entries");
});

test("many files into one context read each entry at most twice, and see what earlier files added", async () => {
  using folder = temporaryDirectory();
  const files = Array.from({ length: 20 }, (_, number) => `${folder.path}/${number}.jsonl`);
  // Each file repeats five records of the one before.
  for (const [number, file] of files.entries())
    await Bun.write(file, Array.from({ length: 10 }, (_, at) => `{"id":${5 * number + at}}\n`).join(""));
  const reads = spyOn(ContextIndex.prototype, "readOn");
  const io = memoryIo({ env: { CONVERGE_LEDGER_URL: url } });
  try {
    expect(await runCli(["import", ...files, "--context", "many"], io, clientTools)).toBe(0);
    expect(new Set(reads.mock.contexts).size).toBe(2);
  } finally {
    reads.mockRestore();
  }
  const ids = (await Array.fromAsync(client.get("many"))).map(({ metadata }) => Number(metadata["id"]));
  expect(ids).toEqual(Array.from({ length: 105 }, (_, id) => id));
});

test("a kept index reads only new entries, and is built again after an erasure or a fork", async () => {
  let [contextId, read] = ["kept", 0];
  const indexes = new ContextIndexes({
    read: (_, entry) => client.read(contextId, entry),
    async *get(_, options) {
      for await (const entry of client.get(contextId, options)) {
        read += 1;
        yield entry;
      }
    },
  });
  const put = (context: string, ids: readonly string[]): Promise<unknown> =>
    client.putBatch(
      context,
      ids.map((id) => ({ key: "k", payload: "{}", metadata: { id } })),
    );
  const known = async (): Promise<string> => {
    const index = await indexes.read("kept", "record", new AbortController().signal);
    return "abcdefx"
      .split("")
      .filter((id) => index.hasRecordId(id))
      .join("");
  };
  await put("kept", "abcde".split(""));
  expect([await known(), await known(), read]).toEqual(["abcde", "abcde", 10]);
  await put("kept", ["f"]);
  expect([await known(), read]).toEqual(["abcdef", 12]);
  await client.erase("kept", 2);
  expect(await known()).toBe("acdef");
  contextId = "other-branch";
  await put(contextId, "axxxxxxx".split(""));
  expect(await known()).toBe("ax");
});

/** The rows of `table` are separated by ` / `. Returns all that the command said. */
async function importTable(table: string, flags: string, token?: string): Promise<string> {
  const env = { CONVERGE_LEDGER_URL: url, ...(token && { CONVERGE_LEDGER_TOKEN: token }) };
  const io = memoryIo({ env, input: table.replaceAll(" / ", "\n") });
  await runCli(["import", "--format", "csv", ...flags.split(" ")], io, clientTools);
  return io.written.err() + io.written.out();
}

test("rows that were erased as records do not come back as messages", async () => {
  const [header, rows] = ["ticket,sender,body", "T-7,customer,Hi / T-7,agent,Yes"];
  await importTable(`${header} / ${rows}`, "--source desk --shape records");
  await client.erase("desk", 1);
  const flags = "--source desk --shape messages";
  expect(await importTable(`${header} / T-8,customer,Ho / ${rows}`, flags)).toContain("could bring back");
  expect(await importTable(`${header} / ${rows}`, flags)).toContain("\n1 entry added");
});

test("a token that may only append stores a table of messages as it is", async () => {
  const { token } = await client.access.issue("importer", ["append:*"]);
  const table = "chat_id,role,content,time / T-9,bot,Yes,2026-05-02 / T-9,user,Hi,2026-05-01";
  expect(await importTable(table, "--source shop", token)).toMatch(/as they are.*\n2 entries added/s);
});

test.each([
  ["append:shop read:shop", "shop"],
  ["append:*", "kiosk"],
])(
  "a token with only %s puts all chats of a table into one context only if asked to",
  async (scopes, source) => {
    const { token } = await client.access.issue("importer", scopes.split(" "));
    const table = "ticket,sender,body / T-10,customer,Hi / T-11,agent,Yes";
    expect(await importTable(table, `--source ${source}`, token)).toMatch(
      /the token may not .* or --shape records/,
    );
    expect(await client.last(source)).toEqual([]);
    expect(await importTable(table, `--source ${source} --shape records`, token)).toContain(
      "2 entries added",
    );
  },
);
