/** A doubt stops an import before its first write, and the flag that the message names settles it. */

import { afterAll, expect, setDefaultTimeout, test } from "bun:test";
import { hash } from "node:crypto";
import { runCli } from "../../../src/cli/cli.ts";
import { createLedgerClient } from "../../../src/client/index.ts";
import { temporaryDirectory } from "../../store/temporary-directory.ts";
import { startInProcessServer } from "../../support/in-process-server.ts";
import { memoryIo } from "../../support/memory-io.ts";
import { patienceMs, until } from "../../support/until.ts";
import { clientTools } from "../client-tools.ts";

setDefaultTimeout(patienceMs);
const held = new AsyncDisposableStack();
const folder = held.use(temporaryDirectory()).path;
const { url } = held.use(
  await startInProcessServer(new URL("../../../src/server/store-writer.ts", import.meta.url)),
);
const client = createLedgerClient({ url });
afterAll(() => held.disposeAsync());

/** A prefix and a folder of its own. The lines of a file are separated by ` / `. */
class Desk {
  readonly prefix = `${crypto.randomUUID()}/`;

  /** Returns all that the command said. */
  async import(files: Record<string, string>, ...flags: string[]): Promise<string> {
    const paths = Object.keys(files).map((name) => `${folder}/${this.prefix}${name}`);
    for (const [name, text] of Object.entries(files))
      await Bun.write(`${folder}/${this.prefix}${name}`, text.replaceAll(" / ", "\n"));
    return await this.pipe(async function* () {}, ...paths, ...flags);
  }

  async pipe(texts: () => AsyncIterable<string>, ...flags: string[]): Promise<string> {
    const io = memoryIo({ env: { CONVERGE_LEDGER_URL: url } });
    async function* bytes(): AsyncGenerator<Uint8Array, void> {
      for await (const text of texts()) yield Buffer.from(text);
    }
    const stdin = { ...io.stdin, isFile: false, bytes };
    await runCli(["import", "--prefix", this.prefix, ...flags], { ...io, stdin }, clientTools);
    return io.written.err() + io.written.out();
  }

  /** Returns the payloads of each context. */
  async stored(): Promise<string[][]> {
    const contexts = await Array.fromAsync(client.list({ prefix: this.prefix }));
    return await Promise.all(
      contexts.map(({ contextId }) => Array.fromAsync(client.get(contextId), (entry) => entry.text())),
    );
  }

  async sizes(): Promise<number[]> {
    return (await this.stored()).map(({ length }) => length);
  }

  /** Stores records as version 0.7.0 stored those of the input with the name `t`. `first` is its first record. */
  async storeEarlier(
    context: string,
    first: object,
    entries: [key: string, payload: object, metadata?: Record<string, string>][],
  ): Promise<void> {
    const sourceId = hash("sha256", `t\0${JSON.stringify(first)}\0`).slice(0, 32);
    for (const [at, [key, payload, metadata = {}]] of entries.entries())
      await client.append(this.prefix + context, key, payload, {
        idempotencyKey: `import:${sourceId}:${at + 1}`,
        metadata,
      });
  }
}

const twoCustomers = "chat_id,user_id,role,content / 1,c1,user,Hi / 1,c1,assistant,Yes / 1,c2,user,Ho";
const message = (more: object): string =>
  JSON.stringify({ chat_id: 7, role: "user", content: "Hi", ...more });
const wholeChat = (content: string, more: object = {}): string =>
  JSON.stringify({ ...more, messages: [{ role: "user", content }] });

test.each([
  ["t.csv", twoCustomers, "--conversation-field chat_id,user_id", [2, 1]],
  ["t.csv", twoCustomers, "--merge", [3]],
  ["t.jsonl", `${wholeChat("Hi", { chat_id: 1 })} / ${wholeChat("Ho", { chat_id: 1 })}`, "--merge", [4]],
  ["t.csv", "Ref,role,content / 1,user,Hi / 1,assistant,Yes / 2,user,Ho", "--conversation-field Ref", [2, 1]],
  ["t.csv", "chat,sender,text / 1,user,Hi / 1,bot,Yes / ,user,Ho", "--merge", [2, 1]],
  ["t.csv", "chat,sender,text / 1,user,Hi / 1,bot,Yes / 1,Boss,No", "--assistant-role Boss", [3]],
  ["t.csv", "chat,sender,text,date / 1,user,Hi,04/03/2026 / 1,bot,Yes,", "--date-order dmy", [2]],
  ["t.csv", "chat,sender,text,date / 1,user,Hi,Ostern 2026 / 1,bot,Yes,", "--ignore-field date", [2]],
  [
    "t.jsonl",
    JSON.stringify({ messages: [{ role: "user", content: "Hi", time: "noon" }] }),
    "--ignore-field time",
    [1],
  ],
  ["t.csv", `n,date / ${"1,2026-01-01 / ".repeat(1200)}2,04/03/2026`, "--date-order mdy", [1201]],
  ["t.csv", `a;b / x;1.250 / ${"y;1 / ".repeat(1200)}z;0,5`, "--decimal comma", [1202]],
  ["t.csv", "a,b / x,1 / y,2 / Total,9", "--shape records", [3]],
])("doubt %# stores nothing of any file", async (name, text, flagText, sizes) => {
  const [desk, flags] = [new Desk(), flagText.split(" ")];
  expect(await desk.import({ "first.jsonl": '{"a":1}', [name]: text })).toMatch(
    new RegExp(`^error: .*${flags[0]}`),
  );
  expect(await desk.stored()).toEqual([]);
  await desk.import({ [name]: text }, ...flags);
  expect(await desk.import({ [name]: text }, ...flags)).toContain("0 entries added");
  expect((await desk.sizes()).toSorted((a, b) => b - a)).toEqual(sizes);
});

test("a later date tells the order of the earlier ones, and none may contradict it", async () => {
  const desk = new Desk();
  expect(await desk.import({ "t.csv": "date / 25/03/2026 / 03/25/2026" })).toContain("line 3");
  await desk.import({ "t.csv": "date / 03/04/2026 / 03/25/2026" });
  const times = await Array.fromAsync(client.get(`${desk.prefix}t`), ({ metadata }) => metadata["time"]);
  expect(times).toEqual(["2026-03-04", "2026-03-25"]);
});

test.each([
  ["copied", "a,n / x,1 / y,2 / z,3", 3],
  ["sorted anew", "a,n / z,3 / y,2 / x,1", 3],
  ["moved and grown", "a,n / w,0 / x,1 / y,2 / z,3 / z,3", 5],
])("records without ids are not stored again from a file that is %s", async (_, text, size) => {
  const desk = new Desk();
  await desk.import({ "a/t.csv": "a,n / x,1 / y,2 / z,3" });
  expect(await desk.import({ "b/t.csv": text })).toMatch(/^error: .*--merge.*--source/);
  for (let run = 0; run < 2; run += 1) await desk.import({ "b/t.csv": text }, "--merge");
  expect(await desk.sizes()).toEqual([size]);
  expect(await desk.import({ "c/t.csv": "a,n / y,2 / x,1" }, "--source", "c/t")).toContain("2 entries added");
});

test("logs that share a line are all stored, and two copies of one are refused", async () => {
  const desk = new Desk();
  expect(await desk.import({ "a/t.jsonl": "1 / 2", "b/t.jsonl": "1 / 2" })).toContain("the same records");
  for (const day of [1, 2]) await desk.import({ [`${day}/t.jsonl`]: `${day}0 / "ok" / ${day}1` });
  expect(await desk.sizes()).toEqual([6]);
});

test("a moved log of messages is refused, and the next log continues its chats", async () => {
  const desk = new Desk();
  const log = (...texts: string[]): string =>
    texts.map((content) => message({ user: "u", content })).join("\n");
  await desk.import({ "a.jsonl": log("Hi", "Yes") });
  expect(await desk.import({ "b.jsonl": log("Hi", "Yes", "Bye") })).toContain("--merge");
  await desk.import({ "b.jsonl": log("Hi", "Yes", "Bye") }, "--merge");
  await desk.import({ "c.jsonl": log("Yes") });
  await desk.import({ "d.jsonl": log("Bye") }, "--merge");
  expect(await desk.sizes()).toEqual([5]);
});

test("numbered chats are not stored again from a moved file", async () => {
  const desk = new Desk();
  await desk.import({ "a/t.jsonl": wholeChat("Hi") });
  const moved = { "b/t.jsonl": `${wholeChat("Hi")} / ${wholeChat("Ho")}` };
  expect(await desk.import(moved)).toContain("--source with its former full path");
  expect(await desk.import(moved, "--source", `${folder}/${desk.prefix}a/t.jsonl`)).toContain(
    "1 already present",
  );
  expect(await desk.import({ "c/t.jsonl": wholeChat("Bye") })).toContain("1 entry added");
});

test("another export does not bring back an erased record", async () => {
  const desk = new Desk();
  await desk.import({ "a/t.csv": "id,a,date / 1,x,2020-01-01 / 2,y,2020-01-02" });
  await client.erase(`${desk.prefix}t`, { from: 1n, to: 1n });
  expect(await desk.import({ "b/t.csv": "id,a,date / 2,y,2020-01-02 / 1,x,2020-01-01" })).toMatch(
    /^error: .*erased.*--merge/,
  );
  expect(await desk.import({ "b/t.csv": "id,a,date / 2,y,2020-01-02 / 3,z,2100-01-01" })).toContain(
    "1 entry added",
  );
});

test("the rows of a table with totals that 0.7.0 stored keep their places", async () => {
  const desk = new Desk();
  const rows = [
    { a: "x", n: "1" },
    { a: "Subtotal", n: "1" },
    { a: "y", n: "2" },
  ];
  await desk.storeEarlier(
    "t",
    { a: "x", n: "1" },
    rows.map((row) => ["record", row]),
  );
  const table = "a,n / x,1 / Subtotal,1 / y,2 / z,3 / Total,6";
  expect(await desk.import({ "t.csv": table }, "--source", "t")).toContain(
    "1 entry added, 2 already present",
  );
});

test("a table whose title 0.7.0 took for the header is not stored again", async () => {
  const desk = new Desk();
  await client.append(`${desk.prefix}t`, "record", { Made: "a", today: "b", column_3: "n" });
  expect(await desk.import({ "t.csv": "Made,today / a,b,n / x,y,1" })).toContain(
    "took the title for the header",
  );
});

test.each([[{}], [{ id: "1" }]])(
  "an answer %j that 0.7.0 stored without its cached tokens is present",
  async (id) => {
    const desk = new Desk();
    const row = {
      ...id,
      chat_id: "7",
      role: "assistant",
      content: "Yes",
      input_tokens: "90",
      cached_tokens: "60",
    };
    await desk.storeEarlier("7", row, [["assistant", { ...row, usage: { input_tokens: 90 } }, id]]);
    const table = `${Object.keys(row).join()} / ${Object.values(row).join()}`;
    expect(await desk.import({ "t.csv": table }, "--source", "t")).toContain(
      "0 entries added, 1 already present",
    );
  },
);

test("a row that 0.7.0 stored without its doubtful date is present", async () => {
  const desk = new Desk();
  const row = { chat_id: "7", role: "user", content: "Hi", date: "04/03/2026" };
  await desk.storeEarlier("7", {}, [["user", row, { written_time: row.date }]]);
  const table = "chat_id,role,content,date / 7,user,Hi,04/03/2026";
  expect(await desk.import({ "t.csv": table }, "--date-order", "dmy")).toContain("1 already present");
});

test("a piped log that ends is sorted like a file", async () => {
  const desk = new Desk();
  const lines = ["2026-01-02", "2026-01-01"].map((time) => message({ time }));
  await desk.pipe(async function* () {
    yield lines.join("\n");
  });
  expect(await desk.stored()).toEqual([lines.toReversed()]);
});

test.each([
  [{ user: "other" }, /stopped with 1 entry added, 0 already present\n.*several users/],
  [{ time: "04/03/2026" }, /line 2: .*--date-order/],
])("a pipe that stays open is stored as it arrives, and stops before %j", async (doubtful, cause) => {
  const desk = new Desk();
  const first = message({ user: "u" });
  const said = await desk.pipe(async function* () {
    yield `${first}\n`;
    await until("the first message", async () => (await desk.sizes()).length > 0);
    yield `${message(doubtful)}\n`;
  });
  expect(said).toMatch(cause);
  expect(await desk.stored()).toEqual([[first]]);
});

test("the report of a dump counts its traces as that of their export does", async () => {
  const desk = new Desk();
  const attributes = Object.entries({
    "gen_ai.operation.name": "chat",
    "session.id": "s",
    "user.id": "u",
  }).map(([key, stringValue]) => ({ key, value: { stringValue } }));
  const spans = ["a", "b"].map((digit) => ({
    traceId: digit.repeat(32),
    spanId: digit.repeat(16),
    attributes,
  }));
  const request = JSON.stringify({ resourceSpans: [{ scopeSpans: [{ spans }] }] });
  expect(await desk.import({ "t.json": request })).toStartWith("1 conversation, 1 user\n");
  const io = memoryIo({ env: { CONVERGE_LEDGER_URL: url } });
  await runCli(["dump", `${desk.prefix}*`], io, clientTools);
  expect(await new Desk().import({ "dump.jsonl": io.written.out() })).toStartWith("1 conversation, 1 user\n");
});
