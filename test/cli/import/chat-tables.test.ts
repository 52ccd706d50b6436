import { afterAll, expect, test } from "bun:test";
import * as fc from "fast-check";
import { runCli } from "../../../src/cli/cli.ts";
import { RowSorter } from "../../../src/cli/import/tables/row-sorter.ts";
import { rowTimeOf } from "../../../src/cli/import/tables/row-time.ts";
import { createLedgerClient } from "../../../src/client/index.ts";
import { plainFactsOf, messagesIn } from "../../../src/readers/formats/plain/reader.ts";
import { temporaryDirectory } from "../../store/temporary-directory.ts";
import { startListeners } from "../../support/ledger-listeners.ts";
import { memoryIo } from "../../support/memory-io.ts";
import { clientTools } from "../client-tools.ts";
import { exchanges } from "./scripts.ts";

const held = new AsyncDisposableStack();
const folder = held.use(temporaryDirectory()).path;
const url = `http://127.0.0.1:${held.use(await startListeners()).httpPort}`;
const client = createLedgerClient({ url });
afterAll(() => held.disposeAsync());

/** A file, and a prefix of its own. */
class Desk {
  readonly prefix = `${crypto.randomUUID()}/`;
  file = "desk.csv";

  /** The rows of `table` are separated by ` / `. Returns all that the command said. */
  async import(table: string, ...flags: string[]): Promise<string> {
    const path = `${folder}/${this.prefix}${this.file}`;
    await Bun.write(path, table.replaceAll(" / ", "\n"));
    const io = memoryIo({ env: { CONVERGE_LEDGER_URL: url } });
    await runCli(["import", path, "--prefix", this.prefix, ...flags], io, clientTools);
    return io.written.err() + io.written.out();
  }

  /** Returns the users and the messages of each context. */
  async chats(): Promise<string[]> {
    const chats: string[] = [];
    for await (const { contextId } of client.list({ prefix: this.prefix })) {
      const entries = await Array.fromAsync(client.get(contextId));
      const users = new Set(entries.flatMap((entry) => plainFactsOf(entry).user ?? []));
      const said = entries
        .flatMap(({ payload }) => messagesIn(payload))
        .map(({ role, parts: [part] }) => `${role}:${part?.kind === "text" ? part.text : ""}`);
      chats.push([...users, ...said].join(" "));
    }
    return chats.toSorted();
  }
}

const header = "Ticket ID,Customer Email,Sender,Body";
const rows = "7,u1,Customer,Hi / 7,u1,Agent,Yes";
const cell = (value: object): string => `"${JSON.stringify(value).replaceAll('"', '""')}"`;

test.each([
  [`${header} / ${rows}`, ""],
  [`Tickets of May,,, /  / ${header} /  / ${rows}`, ""],
  [`Exported,today / ${header} / ${rows}`, ""],
  ["chat_id,user_id,role,content / 7,u1,user,Hi / 7,bot-1,assistant,Yes", ""],
  ["chat_id,User ID,role,content / 7,u1,User,Hi / 7,u1,BOT,Yes", ""],
  ["THREAD;AUTHOR_ID;DIRECTION;TEXT / 7;u1;inbound;Hi / 7;staff-1;outbound;Yes", ""],
  ["chat,user_id,is_bot,message / 7,u1,FALSE,Hi / 7,staff-1,TRUE,Yes", ""],
  ["session,user_id,Role,message,response / 7,u1,student,Hi,Yes", ""],
  [`${header},Logged / 7,u1,Agent,Yes,2026-05-01 09:01 / 7,u1,Customer,Hi,2026-05-01 09:00`, ""],
  ["conversation_id,sender_type,sender_id,content / 7,Contact,u1,Hi / 7,User,s1,Yes", ""],
  [`${header},Sent / 7,u1,Agent,Yes,1/13/26 9:00 / 7,u1,Customer,Hi,1/12/26 9:00`, ""],
  [
    ['"user","id":"u1"},"body":"Hi"}', '"admin","id":"s1"},"body":"Yes"}']
      .map((rest) => `{"chat":7,"author":{"type":${rest}`)
      .join(" / "),
    "--format jsonl",
  ],
  ["session,user,question,answer / 7,u1,Hi,Yes", ""],
  [
    `id,session_id,user_id,message / 2,7,u1,${cell({ type: "ai", content: "Yes" })} / 1,7,u1,${cell({ type: "human", data: { content: "Hi" } })}`,
    "",
  ],
  [`${header},Date,Time / 7,u1,Agent,Yes,13/05/2026,1:00 PM / 7,u1,Customer,Hi,13/05/2026,9:00 AM`, ""],
  [
    "A,B,C,D / 7,u1,K,Hi / 7,u1,M,Yes",
    "--conversation-field a --user-field B --role-field C --content-field D --user-role k",
  ],
])("%s is a conversation, once", async (table, flagText) => {
  const flags = flagText.split(" ").filter(Boolean);
  for (const [question, answer] of exchanges) {
    const desk = new Desk();
    const said = table.replace("Hi", question).replace("Yes", answer);
    expect(await desk.import(said, ...flags)).toStartWith("1 conversation, 1 user\n2 entries added");
    expect(await desk.import(said, ...flags)).toStartWith("1 conversation, 1 user\n0 entries added");
    expect(await desk.chats()).toEqual([`u1 user:${question} assistant:${answer}`]);
  }
});

test.each(exchanges)(
  "the next export adds %s, wherever its last characters begin",
  async (question, answer) => {
    const desk = new Desk();
    const texts = ["", ".", "..", "..."].flatMap((end) => [question + end, answer + end]);
    const lines = ["id,conversation_id,role,content", ...texts.map((text, at) => `${at},7,user,${text}`)];
    await desk.import(lines.slice(0, 2).join(" / "));
    expect(await desk.import(lines.join(" / "))).toContain("7 entries added, 1 already present");
    expect(await desk.chats()).toEqual([texts.map((text) => `user:${text}`).join(" ")]);
  },
);

test("the next export adds only its new rows, even with the same words", async () => {
  const desk = new Desk();
  const old = "7,u1,Agent,Yes,2026-05-01 09:01,open / 7,u1,Customer,Hi,2026-05-01 09:00,open";
  await desk.import(`${header},Sent,Status / ${old}`);
  await desk.import(
    `${header},Sent,Status / 7,u1,Customer,Hi,2026-05-02 09:00,shut / ${old.replaceAll("open", "shut")}`,
  );
  await desk.import(`${header},Sent,Status / 7,u1,Customer,Hi,2026-05-03 09:00,shut`);
  expect(await desk.chats()).toEqual(["u1 user:Hi assistant:Yes user:Hi user:Hi"]);
});

test("a row is stored once, whether or not its export tells the order of dates", async () => {
  const desk = new Desk();
  for (const days of [["05", "04"], ["06"], ["05", "07", "13"], ["07", "08"]])
    await desk.import(
      [`${header},Sent`, ...days.map((day) => `7,u1,Customer,Hi,${day}/03/2026 09:00`)].join(" / "),
      ...(days.includes("13") ? [] : ["--date-order", "dmy"]),
    );
  expect(await desk.chats()).toEqual([`u1${" user:Hi".repeat(6)}`]);
});

test.each([
  ["csv", "chat_id,sender,message / 1,bot,Welcome / 1,user,WORDS"],
  ["csv", "chat_id,role,content / 1,user,WORDS"],
  ["jsonl", '{"chat_id":1,"messages":[{"role":"user","content":"WORDS"}]}'],
])("two %s files like %s that count from 1 are not joined", async (extension, table) => {
  const desk = new Desk();
  desk.file = `a.${extension}`;
  expect((await desk.import(table)) + (await desk.import(table))).not.toContain("error");
  desk.file = `b.${extension}`;
  const other = table.replace("WORDS", "Ho");
  expect(await desk.import(other, `${folder}/${desk.prefix}a.${extension}`, "--dry-run")).toContain(
    "begin it differently",
  );
  expect(await desk.import(other)).toMatch(/nothing was imported.*--prefix.*--merge/);
  expect((await desk.chats()).join()).not.toContain("Ho");
  await desk.import(other, "--merge");
  expect((await desk.chats()).join()).toEndWith("user:WORDS user:Ho");
});

test("--context keeps the equal rows of different chats", async () => {
  const desk = new Desk();
  for (const chat of [1, 2])
    await desk.import(`chat_id,role,content,date / ${chat},user,Hi,2026-05-01`, "--context", "all");
  expect(await desk.chats()).toEqual(["user:Hi user:Hi"]);
});

test.each([
  ["chat_id,sender,message / 7,user,Hi / 7,bot,Yes", "--context-field chat_id --key-field sender"],
  ["ticket,role,content / 7,user,Hi / 8,user,Ho", "--key-field role"],
])("--shape messages does not double %s as version 0.4.0 stored it", async (table, formerFlags) => {
  const desk = new Desk();
  await desk.import(table, "--shape", "records", ...formerFlags.split(" "));
  expect(await desk.import(table, "--shape", "messages")).toContain("\n0 entries added");
});

test("without a column for conversations, users stay apart", async () => {
  const desk = new Desk();
  await desk.import("user_id,role,content / u1,user,Hi / u2,user,Ho / u1,assistant,Yes");
  expect(await desk.chats()).toEqual(["u1 user:Hi assistant:Yes", "u2 user:Ho"]);
});

test.each(["N/A", "NULL", "1.23457E+17"])("the id %s joins chats only with --merge", async (id) => {
  const desk = new Desk();
  const table = `conversation_id,role,content / 7,user,Hi / ${id},user,Ho / ${id},user,Hey`;
  expect(await desk.import(table)).toContain(`line 3: the conversation's id "${id}"`);
  expect(await desk.chats()).toEqual([]);
  await desk.import(table, "--merge");
  expect(await desk.chats()).toEqual(["user:Hi", "user:Ho user:Hey"]);
});

test("a table whose speakers are all names stops until a flag says what it is", async () => {
  const desk = new Desk();
  const table = "Ticket ID,Author,Body / T1,buyer7,Help / T1,desk2,Sure / T2,buyer8,Broken / T2,desk2,Sorry";
  expect(await desk.import(table)).toMatch(/"Author" tells no side.*--assistant-role.*--shape records/);
  expect(await desk.import(table, "--assistant-role", "desk2")).toContain("4 entries added");
  expect(await desk.chats()).toHaveLength(2);
  expect(await new Desk().import(table, "--shape", "records")).toContain("4 entries added");
});

test("questions and answers of a user's session are a chat, also if they are numbers", async () => {
  const desk = new Desk();
  await desk.import("Session,User,Question,Answer / 7,u1,007,19.90");
  expect(await desk.chats()).toEqual(["u1 user:007 assistant:19.90"]);
});

test("another user in a stored conversation is refused", async () => {
  const desk = new Desk();
  await desk.import(`${header} / ${rows}`);
  expect(await desk.import(`${header} / 7,u2,Customer,Ho`)).toContain("another user");
});

test.each([
  [`${header} / ${rows} / 7,u2,Customer,Ho`, "several users"],
  ["Ref,role,content / 1,user,Hi / 2,user,Ho", "all rows become one conversation"],
  [`${header} / ${rows} / ,,Customer,Ho`, "line 4: the row names no conversation"],
  [`${header} / ${rows} / 7,u1,Agent,`, "1 record became no message"],
  [`${header} / ${rows} / 7,u1,Boss,No`, "--assistant-role"],
  [`${header},Sent / 7,u1,Customer,Hi,04/03/2026`, "--date-order"],
  ["A,B / K,Is it open?", "--role-field"],
])("a dry run of %s says %s, and stores nothing", async (table, words) => {
  const desk = new Desk();
  expect(await desk.import(table, "--dry-run")).toContain(words);
  expect(await desk.chats()).toEqual([]);
});

test.each([
  "Name,Role,Comment / a,User,new / b,Admin,old",
  "session_id,Role,message / 7,admin,signed in",
  "level,session_id,source,message / INFO,7,client,connected / WARN,7,agent,slow",
  "actor_type,action,message / user,login,signed in / admin,delete,removed a page",
  "user,bot / u1,false",
  "question,answer / Sum,Four",
  "session_id,source,message / 7,system,started / 7,agent,stopped",
])("%s stays plain records", async (table) => {
  expect(await new Desk().import(table)).toEndWith("/desk\n");
});

test("a table that is stored as records becomes conversations only on request", async () => {
  const desk = new Desk();
  const table = `${header} / ${rows}`;
  await desk.import(table, "--shape", "records");
  expect(await desk.import(table)).toMatch(/--shape messages.*\n0 entries added/s);
  expect(await desk.import(table, "--shape", "messages")).toMatch(/remain in.*\n2 entries added/s);
});

test.each([
  "Mar 4, 2026 6:30\u202fPM",
  "Wednesday, 4 March 2026 at 18:30",
  "04-Mar-26 18:30",
  "Wed Mar 04 19:30:00 +0100 2026",
  "2026/3/4 18:30",
  "46085.7708333",
])("%s is a time", (text) => {
  expect(rowTimeOf(text, undefined)).toBe("2026-03-04T18:30:00.000Z");
});

test("rows that are newest first come in order, whether or not their ties are reversed", async () => {
  const waits = fc.array(fc.tuple(fc.nat(1), fc.nat(1)), { minLength: 1, maxLength: 8 });
  const property = fc.property(waits, fc.boolean(), (turns, reversesTies) => {
    let time = 0;
    const said = [0, 0, 1, 0, ...turns.flat()].map((wait, line) => ({ line, time: (time += wait) }));
    using sorter = new RowSorter();
    for (const row of reversesTies ? said.toReversed() : said.toSorted((a, b) => b.time - a.time)) {
      const role = row.line % 2 === 0 ? "user" : "assistant";
      sorter.add(
        { line: row.line, json: "{}" },
        { conversation: "7", role, times: { dmy: row.time, mdy: row.time }, number: undefined },
      );
    }
    sorter.sort({ dateOrder: "dmy", hasPositions: false, prefersOwnOrder: false });
    expect(Array.from(sorter.records(), ({ line }) => line)).toEqual(said.map(({ line }) => line));
  });
  await fc.assert(property, { seed: 1, numRuns: 50 });
});

test.each([
  ["Sender;Body", "Cost (USD)", 0.012],
  ["role;content", "cost_usd", 0.012],
  ["Sender;Body", "Cost (EUR)", undefined],
])("answers in %s have their model, tokens, error and %s", async (spoken, costColumn, cost) => {
  const desk = new Desk();
  const table = `Ticket;${spoken};Model;Input tokens;Output tokens;${costColumn};Error / 7;User;Hi;;;;; / 7;Bot;Yes;m1;1.200;80;0,012;FALSE / 7;Bot;;;;;;timeout`;
  await desk.import(table);
  const entries = await Array.fromAsync(client.get(`${desk.prefix}7`));
  expect(entries.flatMap(({ payload }) => messagesIn(payload))).toMatchObject([
    { role: "user" },
    { model: "m1", tokens: { input: 1200, output: 80 }, cost, parts: [{ text: "Yes" }] },
    { role: "assistant", parts: [{ text: "timeout", isError: true }] },
  ]);
  expect(await desk.import(table)).toContain("0 entries added");
});

test.each([
  [
    `${header} / 7,u1,Customer,Hi, where is it? / 7,u1,Agent,Yes`,
    "line 2: the row has 5 cells, but the header names 4",
  ],
  [`${header}, / 7,u1,Agent,Yes, / 7,u1,Customer,So,so`, "line 3: the row has 5 cells"],
  [`${header},Note,Tag / 7,u1,Customer,Hi,there,, / 7,u1,Agent,Yes,,`, "line 2: the row has 7 cells"],
  [`${header} / 7,u1,Customer,Hi / there / 7,u1,Agent,Yes`, "line 3: the row has 1 cell, but"],
  [`${header} / 7,u1,Customer,Hi / 7,Agent,Yes`, 'line 3: the row ends before its cell for "Body"'],
  [`${header},Body / 7,u1,Customer,Hi,a / 7,u1,Agent,Yes,b`, 'the text in "Body_2"'],
])("the irregular table %s is refused", async (table, cause) => {
  const desk = new Desk();
  expect(await desk.import(table)).toContain(cause);
  expect(await desk.chats()).toEqual([]);
});

const callTable = (columns: string, ofQuestion: string, ofAnswer: string): string =>
  `${header},${columns} / 7,u1,Customer,Hi,${ofQuestion} / 7,u1,Agent,Yes,${ofAnswer}`;

test.each([
  ["Tokens", "", "120", "Tokens"],
  ["Input tokens,Output tokens,Total tokens", ",,", "90,10,150", "Total tokens"],
  ["Input tokens,Output tokens", "90,", ",10", "Input tokens"],
  ["Input tokens,Output tokens", ",", "1.2k,10", "Input tokens"],
  ["Input tokens,Cost", ",", "90,about 0.01", "Cost"],
  ["Cost", "", "0.01", "Cost"],
  ["Input tokens,Model family", ",", "90,m1", "Model family"],
  ["Bot Response", "Soon", "", "Bot Response"],
])("%s with %j and %j is refused until %s is ignored", async (columns, ofQuestion, ofAnswer, column) => {
  const [desk, table] = [new Desk(), callTable(columns, ofQuestion, ofAnswer)];
  expect(await desk.import(table)).toContain(`--ignore-field "${column}"`);
  expect(await desk.import(table, "--ignore-field", column)).toContain("2 entries added");
});

test.each([
  ["Input tokens,Cached tokens,Output tokens", "90,60,10", { tokens: { input: 90, cached: 60, output: 10 } }],
  [
    "Tokens (input),Input tokens (cached),Reasoning tokens,Tokens out",
    "90,60,4,10",
    { tokens: { input: 90, cached: 60, reasoning: 4, output: 10 } },
  ],
  [
    "input_tokens,cache_read_input_tokens,cache_creation_input_tokens",
    "90,60,5",
    { tokens: { input: 155, cached: 60, cacheWritten: 5 } },
  ],
  ["prompt_tokens,cache_read_input_tokens", "90,60", { tokens: { input: 90, cached: 60 } }],
  ["usage", cell({ prompt_tokens: 90 }), { tokens: { input: 90 } }],
  ["Input tokens,total_cost,Engine", "90,$0.01,m1", { cost: 0.01, model: "m1" }],
])("an answer has its %s", async (columns, cells, facts) => {
  const desk = new Desk();
  await desk.import(callTable(columns, columns.replaceAll(/[^,]/g, ""), cells));
  const entries = await Array.fromAsync(client.get(`${desk.prefix}7`));
  expect(entries.flatMap(({ payload }) => messagesIn(payload))).toMatchObject([{ role: "user" }, facts]);
});

test.each([
  callTable("Model,Input tokens,Output tokens,Total tokens,Cost", ",,,,", 'm1,"1,200",10,1210,$0.01'),
  callTable("Input tokens,Cached tokens,Max tokens", "n/a,-,", "90,0,4096"),
  callTable("Session token,Cost center,Model", "a81f3c9d2e,4711,Kettle", "a81f3c9d2e,4711,Kettle"),
  callTable("Time to first token,Shipping cost", ",4.90", "350,4.90"),
  callTable("Plain body", "Hi", "Yes"),
  `${header} / 7,u1,Customer,Hi, / 7,u1,Agent,Yes,`,
  `${header},, / ${rows}`,
])("the table %s gets no notice", async (table) => {
  expect(await new Desk().import(table)).toMatch(/^1 conversation, 1 user\n2 entries added.*\n$/);
});

const embeddedRows = (answer: object): string =>
  `session_id,message,Input tokens / 7,${cell({ type: "human", content: "Hi" })}, / 7,${cell({ type: "ai", content: "Yes", ...answer })}`;

test.each([
  "chat,question,answer,Input tokens,Error / 7,Hi,Yes,90,0.0",
  "chat,question,answer,Input tokens,Error / 7,Hi,Yes,90,f",
  "chat,question,answer,Input tokens (cached),Input tokens (total) / 7,Hi,Yes,10,90",
  `${embeddedRows({})},90`,
  `${embeddedRows({ usage: { input_tokens: 90, output_tokens: 1 } })},10`,
])("the answer in %s has 90 input tokens and no error", async (table) => {
  const desk = new Desk();
  await desk.import(table);
  const entries = await Array.fromAsync(client.get(`${desk.prefix}7`));
  expect(entries.flatMap(({ payload }) => messagesIn(payload))).toMatchObject([
    { role: "user" },
    { tokens: { input: 90 }, parts: [{ text: "Yes" }] },
  ]);
});
