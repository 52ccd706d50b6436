import { afterEach, beforeEach, describe, expect, test } from "bun:test";
import { hash } from "node:crypto";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { LedgerSessionStore } from "../../../src/adapters/claude-agent/index.ts";
import { runCli } from "../../../src/cli/cli.ts";
import { createLedgerClient, type LedgerClient } from "../../../src/client/index.ts";
import { limits } from "../../../src/core/limits.ts";
import { type Listening, startListeners } from "../../support/ledger-listeners.ts";
import { memoryIo } from "../../support/memory-io.ts";
import { clientTools } from "../client-tools.ts";

let server: Listening;
let url: string;
let client: LedgerClient;
let folder: string;

beforeEach(async () => {
  server = await startListeners();
  url = `http://127.0.0.1:${server.httpPort}`;
  client = createLedgerClient({ url });
  folder = await mkdtemp(`${tmpdir()}/converge-ledger-import-`);
});
afterEach(async () => {
  await server[Symbol.asyncDispose]();
  await rm(folder, { recursive: true });
});

interface Outcome {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

async function cli(args: readonly string[], input = ""): Promise<Outcome> {
  const io = memoryIo({ env: { CONVERGE_LEDGER_URL: url }, input });
  const code = await runCli(args, io, clientTools);
  return { code, out: io.written.out(), err: io.written.err() };
}

async function importFile(name: string, text: string, ...flags: string[]): Promise<Outcome> {
  await Bun.write(`${folder}/${name}`, text);
  return await cli(["import", `${folder}/${name}`, ...flags]);
}

function linesOf(...records: readonly unknown[]): string {
  return records.map((record) => `${JSON.stringify(record)}\n`).join("");
}

/** Returns context, key and payload of each entry, by context. */
async function stored(prefix = ""): Promise<string[]> {
  const lines: string[] = [];
  for await (const { contextId } of client.list({ prefix }))
    for await (const entry of client.get(contextId)) lines.push(`${contextId} ${entry.key} ${entry.text()}`);
  return lines;
}

describe("records", () => {
  test("keep their digits, ids and times, with context and key from fields", async () => {
    const line = '{"ID":9007199254740993,"created_at":1700000000,"who":{"n":7},"type":"pay","sum":1.50}';
    const flags = ["--context-field", "who.n", "--prefix", "a/", "--key-field", "type", "--key-prefix", "k:"];
    expect(await importFile("e.jsonl", line, ...flags)).toEqual({
      code: 0,
      out: "1 entry added, 0 already present, in a/7\n",
      err: "",
    });
    expect(await stored()).toEqual([`a/7 k:pay ${line}`]);
    expect((await client.last("a/7"))[0]?.metadata).toMatchObject({
      id: "9007199254740993",
      time: "2023-11-14T22:13:20.000Z",
    });
    const until = await cli(["dump", "--time-field", "meta.time", "--until", "2024-01-01"]);
    expect(until.out).toContain('"a/7"');
  });

  test("of CSV go to the context of the file's name", async () => {
    await importFile("orders.csv", "No;Date\n007;01/02/2026\n", "--id-field", "No", "--date-order", "dmy");
    expect(await stored()).toEqual(['orders record {"No":"007","Date":"01/02/2026"}']);
    expect((await client.last("orders"))[0]?.metadata["id"]).toBe("007");
  });

  test("over the limit of a payload are split, once", async () => {
    const line = JSON.stringify({ text: "x".repeat(limits.payloadBytesMax) });
    await importFile("big.jsonl", line);
    expect((await importFile("big.jsonl", line)).out).toStartWith("0 entries added, 1 already present");
    const [entry] = await client.last("big", { key: "record" });
    expect((await client.read("big", entry ?? 0).text()) === line).toBe(true);
  });

  test.each([
    [[], 1, "standard input, line 1: the record has no context"],
    [
      ["--context-field", "b"],
      1,
      '--context-field "b" has no text or number in this record, which has the fields "a"',
    ],
    [["--context", "c", "--time-field", "b"], 1, '--time-field "b" has no text'],
    [
      ["--context", "c", "--time-field", "a"],
      1,
      'line 1: "x\\n" cannot be read as a time'.replace("\\", "\\\\"),
    ],
    [["--context-field", "a"], 1, "line 1: context_id has a control character"],
    [["--delimiter", "ab"], 2, "use comma, semicolon, tab or one character"],
    [["--encoding", "none"], 2, "use a name such as"],
    [["a", "b", "--source", "s"], 2, "--source names one input"],
  ])("are refused with %j", async (flags, code, cause) => {
    const outcome = await cli(["import", ...flags], linesOf({ a: "x\n" }));
    expect(outcome).toMatchObject({ code, err: expect.stringContaining(cause) });
    expect(await stored()).toEqual([]);
  });
});

describe("a second run", () => {
  test("continues a grown file, in order and with equal records", async () => {
    const records = Array.from({ length: 2500 }, (_, at) => ({ c: at % 2, n: at >> 2 }));
    const flags = ["--context-field", "c", "--json"];
    const failed = await importFile("e.jsonl", `${linesOf(...records.slice(0, 333))}{"c":`, ...flags);
    expect(failed.code).toBe(1);
    expect(failed.err).toContain("e.jsonl, line 334: the JSON is not valid");
    expect(await stored()).toEqual([]);
    await importFile("e.jsonl", linesOf(...records.slice(0, 333)), ...flags);
    const { out } = await importFile("e.jsonl", linesOf(...records), ...flags);
    expect(JSON.parse(out)).toEqual({ added: 2167, present: 333, contexts: 2 });
    const sorted = records.toSorted((a, b) => a.c - b.c);
    expect(await stored()).toEqual(sorted.map((record) => `${record.c} record ${JSON.stringify(record)}`));
  });

  test("takes no other file for the first one", async () => {
    await importFile("a/log.jsonl", "1\n2\n");
    await importFile("b/log.jsonl", "1\n2\n", "--source", "b/log");
    await importFile("a/log.jsonl", "3\n2\n");
    const changed = await importFile("a/log.jsonl", "3\n4\n");
    expect(changed.code).toBe(1);
    expect(changed.err).toMatch(/log.jsonl, line 2: an earlier import .* --source NAME/);
    await importFile("a/log.jsonl", "3\n4\n", "--source", "other", "--context", "log");
    expect((await stored()).map((line) => line.at(-1)).join("")).toBe("12123234");
  });
});

describe("the next export", () => {
  const yes = "はい、明日の午前中に届きます";
  const chat = (uuid: string, texts: readonly string[], more = {}): object => ({
    uuid,
    updated_at: texts.length,
    chat_messages: texts.map((text, at) => ({ uuid: `${uuid}${at}`, sender: "human", text, ...more })),
  });
  const texts = async (context: string): Promise<unknown[]> =>
    (await Array.fromAsync(client.get(context, { key: "human" }))).map(
      (entry) => entry.json<{ text: string }>().text,
    );

  test.each(["a/all.json", "b/other.json"])("as %s adds only new and edited messages", async (name) => {
    await importFile("a/all.json", linesOf(chat("x", [yes, "Где сейчас мой зкааз?"]), chat("y", [yes])));
    const next = linesOf(
      chat("x", [yes, "Где сейчас мой заказ?", yes], { files: [] }),
      chat("z", ["नमस्ते"]),
      chat("y", [yes]),
    );
    const { out, err } = await importFile(name, next);
    expect(out).toStartWith("4 entries added, 4 already present");
    expect(err).toContain('such as "x1" in "chats/x"');
    expect(await texts("chats/x")).toEqual([yes, "Где сейчас мой зкааз?", "Где сейчас мой заказ?", yes]);
    expect((await importFile("c/all.json", next)).out).toStartWith("0 entries added");
  });

  test("continues a conversation that has only an id, and messages without any", async () => {
    const talk = (...words: string[]): string =>
      linesOf({
        id: "11111111-2222-4333-8444-555555555555",
        messages: words.map((text) => ({ role: "human", text })),
      });
    await importFile("march.json", talk(yes, "لا، ليس بعد"));
    await importFile("april.json", talk(yes, "لا، ليس بعد", yes));
    expect(await stored()).toHaveLength(4);
  });

  test("of a table may be sorted anew, and keeps equal and changed rows", async () => {
    await importFile("a/t.csv", "id,n\n1,a\n2,b\n2,b\n");
    await importFile("a/t.csv", "id,n\n1,a\n3,c\n2,b\n2,b\n2,b\n");
    await importFile("b/t.csv", "id,n\n3,c\n2,b\n1,d\n");
    expect((await stored()).map((line) => line.at(-3)).join("")).toBe("abbcbd");
  });

  test.each([
    [[], "1 entry added, 1 already present", "its own --source"],
    [["--source", "february"], "2 entries added", ""],
    [["--key", "february"], "2 entries added", ""],
  ])("of a table that counts its ids from 1 again, with %j", async (flags, result, notice) => {
    await importFile("january.csv", "id,n\n1,a\n2,b\n", "--context", "t");
    const { out, err } = await importFile("february.csv", "id,n\n1,a\n2,c\n", "--context", "t", ...flags);
    expect(out).toStartWith(result);
    expect(err).toContain(notice);
  });

  test("may hold only the further messages of a conversation", async () => {
    const talk = (...words: string[]): string =>
      linesOf({ session_id: "s", messages: words.map((text) => ({ role: "human", text })) });
    await importFile("monday.json", talk("नमस्ते", yes));
    for (let run = 0; run < 2; run++) await importFile("tuesday.json", talk(yes, "🚚"), "--merge");
    expect(await texts("chats/s")).toEqual(["नमस्ते", yes, yes, "🚚"]);
  });

  test.each([
    ["a, b\n1, x\n2, y\n", '{"a":"1","b":" x"}'],
    ["a,start_time\n1,2026-03-04\n2,2026-03-05\n", '{"a":"1","start_time":"2026-03-04"}'],
    ["a,date\n1,04.03.2026\n2,05.03.2026\n", '{"a":"1","date":"04.03.2026"}'],
  ])("continues %j as 0.3.0 stored it", async (text, json) => {
    const idempotencyKey = `import:${hash("sha256", `t\0${json}\0`).slice(0, 32)}:1`;
    await client.append("t", "record", json, { idempotencyKey });
    expect((await importFile("t.csv", text, "--source", "t")).out).toStartWith(
      "1 entry added, 1 already present",
    );
  });

  test("continues the contexts that 0.3.0 named after cells with their spaces", async () => {
    const json = '{"a":"1","b":" x"}';
    const idempotencyKey = `import:${hash("sha256", `t\0${json}\0`).slice(0, 32)}:1`;
    await client.append(" x", "record", json, { idempotencyKey });
    await importFile("t.csv", "a, b\n1, x\n2, x\n", "--source", "t", "--context-field", "b");
    expect(await stored()).toEqual([` x record ${json}`, ' x record {"a":"2","b":" x"}']);
  });
});

test.each([
  ["start_time\n2026-03-04\n", []],
  ["startTime\n04.03.2026\n", []],
  ["date\n46085\n", []],
  ["date\n4 March 2026\n", []],
  ["date\n3/4/26\n", ["--date-order", "mdy"]],
  ["date\n04/03/2026\n", ["--date-order", "dmy"]],
])("the time of %j is read", async (text, flags) => {
  await importFile("t.csv", text, ...flags);
  expect((await client.last("t"))[0]?.metadata["time"]).toMatch(/^2026-03-04(?:T00:00:00.000Z)?$/);
});

test.each([
  ["t.jsonl", '{"n": NaN}', "line 1: JSON has no NaN"],
  ["t.csv", "a,b\nx,1\nTotal,1\n", "line 3: rows that add up the others"],
  ["t.csv", "a;b\nx;1,5\n", "--decimal comma"],
])("%s with %j is imported with a notice", async (name, text, notice) => {
  expect(await importFile(name, text)).toMatchObject({ code: 0, err: expect.stringContaining(notice) });
});

describe("shapes", () => {
  const [question, answer] = [
    { role: "user", content: "안녕하세요, Καλημέρα" },
    { role: "assistant", content: null, tool_calls: [] },
  ];
  const chat = [`user ${JSON.stringify(question)}`, `assistant ${JSON.stringify(answer)}`];

  test.each([linesOf(question, answer), JSON.stringify([question, answer], null, 2)])(
    "messages %#",
    async (text) => {
      await importFile("talk.json", text);
      expect(await stored()).toEqual(chat.map((line) => `chats/talk ${line}`));
    },
  );

  test("conversations get a context each, and lose no field", async () => {
    await importFile(
      "train.jsonl",
      linesOf({ messages: [question, answer] }, { messages: [question], tools: [1] }),
    );
    expect((await stored()).map((line) => line.replace(/^chats\/train-\w{8}\//, ""))).toEqual([
      `1 ${chat[0]}`,
      `1 ${chat[1]}`,
      '2 conversation {"tools":[1]}',
      `2 ${chat[0]}`,
    ]);
  });

  test("conversations are not doubled when the first one gains its first messages", async () => {
    const other = { uuid: "b", chat_messages: [question] };
    for (const messages of [[], [question], [question, answer]])
      await importFile("all.jsonl", linesOf({ uuid: "a", chat_messages: messages }, other));
    expect(await stored("chats/b")).toEqual(['chats/b conversation {"uuid":"b"}', `chats/b ${chat[0]}`]);
    expect(await stored("chats/a")).toHaveLength(3);
  });

  const sessionId = "11111111-2222-4333-8444-555555555555";
  const turn = {
    type: "user",
    uuid: "u",
    parentUuid: null,
    sessionId,
    cwd: "/home/my.app",
    message: question,
  };

  test.each([
    ["copy.jsonl", { projectKey: "-home-my-app", sessionId }],
    [`projects/-p/${sessionId}.jsonl`, { projectKey: "-p", sessionId }],
    [
      `projects/-p/${sessionId}/subagents/agent-1.jsonl`,
      { projectKey: "-p", sessionId, subpath: "subagents/agent-1" },
    ],
  ])("the session store loads the transcript %s", async (name, key) => {
    const lines = [{ type: "file-history-snapshot", messageId: "u" }, turn];
    await importFile(name, linesOf(...lines));
    expect(await new LedgerSessionStore({ url }).load(key)).toEqual(lines);
  });
});

test("a transcript that the session store has recorded is not stored again", async () => {
  const sessionId = crypto.randomUUID();
  const turn = { type: "user", parentUuid: null, sessionId, message: { role: "user", content: "Hi" } };
  const lines = [
    { type: "queue-operation", sessionId },
    { ...turn, uuid: "a" },
    { ...turn, uuid: "b" },
  ];
  const [store, key] = [new LedgerSessionStore({ url }), { projectKey: "-p", sessionId }];
  await store.append(key, lines.slice(0, 2));
  await importFile(`projects/-p/${sessionId}.jsonl`, linesOf(...lines));
  expect(await store.load(key)).toEqual(lines);
});

test.each(['{"role":"user"}\n', "[\n{}\n]", "a;b\n1;2\n"])(
  "append --json-lines names import for %j",
  async (input) => {
    expect((await cli(["append", "c", "k", "--json-lines"], input)).err).toContain("converge-ledger import");
  },
);
