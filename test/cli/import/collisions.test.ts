/** An import checks its conversations before the first write. */

import { afterAll, expect, setDefaultTimeout, test } from "bun:test";
import { createLedgerClient } from "../../../src/client/index.ts";
import { startWithTokens } from "../../console/signed-in.ts";
import { cli, type Ran, store } from "../../conversations/erasing.ts";
import { temporaryDirectory } from "../../store/temporary-directory.ts";
import { freePort } from "../../support/free-port.ts";
import { startInProcessServer } from "../../support/in-process-server.ts";
import { patienceMs } from "../../support/until.ts";

setDefaultTimeout(patienceMs);
const held = new AsyncDisposableStack();
const folder = held.use(temporaryDirectory()).path;
const { url } = held.use(
  await startInProcessServer(new URL("../../../src/server/store-writer.ts", import.meta.url)),
);
const client = createLedgerClient({ url });
afterAll(() => held.disposeAsync());

const table = (...rows: string[]): string => ["Ticket ID,Customer ID,Sender,Body", ...rows].join("\n");
const lines = (...records: object[]): string => records.map((record) => JSON.stringify(record)).join("\n");
const parrot = { role: "user", content: "Мой попугай чихает." };
const tickets = table("6,bo,Customer,Hello", "7,bo,Customer,Мой попугай чихает.", "7,bo,Agent,Come at ten.");

/** A prefix and a folder of its own. */
class Desk {
  readonly prefix = `${crypto.randomUUID()}/`;

  async chat(id: string, user?: string, content = "フェレットが足を引きずっています。"): Promise<void> {
    await client.append(this.prefix + id, "message", { role: "user", content, user });
  }

  async import(files: Record<string, string>, ...flags: string[]): Promise<Ran> {
    const paths = Object.keys(files).map((name) => `${folder}/${this.prefix}${name}`);
    for (const [name, text] of Object.entries(files))
      await Bun.write(`${folder}/${this.prefix}${name}`, text);
    return await cli(url, ["import", ...paths, "--prefix", this.prefix, ...flags]);
  }

  pipe(input: string): Promise<Ran> {
    return cli(url, ["import", "--prefix", this.prefix], { input });
  }

  /** Returns the size of each context. */
  async sizes(): Promise<Record<string, number>> {
    const contexts = await Array.fromAsync(client.list({ prefix: this.prefix }));
    return Object.fromEntries(
      contexts.map(({ contextId, latestSequence }) => [
        contextId.slice(this.prefix.length),
        Number(latestSequence),
      ]),
    );
  }
}

const refusal = (words: string): Ran => ({
  code: 1,
  out: "",
  err: expect.stringMatching(new RegExp(`nothing was imported.*${words}.*--prefix`)),
});

test.each([
  ["a.csv", tickets, "ann", "another user"],
  ["a.csv", tickets, undefined, "an application"],
  ["a.csv", "chat_id,role,content\n6,user,Hi\n7,user,Ho", "ann", "an application"],
  [
    "a.jsonl",
    lines({ ...parrot, chat_id: 6 }, { ...parrot, chat_id: 7, user_id: "bo" }),
    "ann",
    "another user",
  ],
  ["a.jsonl", lines({ chat_id: 7, user_id: "bo", messages: [parrot] }), "ann", "another user"],
  ["a.jsonl", lines({ chat_id: 7, messages: [parrot] }), undefined, "an application"],
  [
    "a.json",
    `[${lines({ uuid: "7", account: { uuid: "bo" }, chat_messages: [{ sender: "human", text: "Hi" }] })}]`,
    "ann",
    "another user",
  ],
])("%s with %j adds nothing beside a live chat of %p", async (name, text, user, words) => {
  const desk = new Desk();
  await desk.chat("7", user);
  for (const flags of [["--dry-run"], []])
    expect(await desk.import({ "first.csv": table("1,cy,Customer,Hi"), [name]: text }, ...flags)).toEqual(
      refusal(`/7" \\(.*${words}`),
    );
  expect(await desk.sizes()).toEqual({ 7: 1 });
});

test("a framework's chat gets no rows", async () => {
  const desk = new Desk();
  await store(client, "langgraph-python", `${desk.prefix}7`, "fern");
  expect(await desk.import({ "a.csv": tickets })).toEqual(refusal('/7"'));
});

test("--context collects the chats of imports, but joins no live chat of another user", async () => {
  const desk = new Desk();
  await desk.chat("live", "ann");
  const of = (user: string): Record<string, string> => ({ [`${user}.jsonl`]: lines({ ...parrot, user }) });
  for (const user of ["bo", "cy"]) expect((await desk.import(of(user), "--context", "all")).code).toBe(0);
  expect(await desk.import(of("bo"), "--context", "live")).toEqual(refusal("another user"));
});

test.each([
  ["--key", "line"],
  ["--key-field", "topic"],
  ["--key-prefix", "log:"],
])("--context with %s collects files whose records have different members", async (flag, value) => {
  const desk = new Desk();
  const of = (user: string): Record<string, string> => ({
    [`${user}.jsonl`]: lines({ ...parrot, user, topic: "birds", [user]: 1 }),
  });
  await desk.import(of("bo"), "--context", "all", flag, value);
  expect((await desk.import(of("cy"), "--context", "all", flag, value)).code).toBe(0);
});

test("two files that give one id to different users are both refused", async () => {
  const desk = new Desk();
  expect(await desk.import({ "a.csv": tickets, "b.csv": table("7,cy,Customer,Hi") })).toEqual(
    refusal("a.csv and .*b.csv give it to different users"),
  );
  expect(await desk.sizes()).toEqual({});
});

test("the refusal names a few conversations, and counts all", async () => {
  const desk = new Desk();
  const ids = Array.from({ length: 40 }, (_, at) => `${at + 10}`);
  await Promise.all(ids.map((id) => desk.chat(id, "ann")));
  expect(await desk.import({ "a.csv": table(...ids.map((id) => `${id},bo,Customer,Hi`)) })).toEqual(
    refusal('40 conversations.*/14" [^"]* and 35 more'),
  );
});

test.each([
  ["the same user", "bo", undefined],
  ["the same beginning", undefined, parrot.content],
])("a live chat with %s is continued", async (_, user, content) => {
  const desk = new Desk();
  await desk.chat("7", user, content);
  expect((await desk.import({ "a.csv": tickets })).code).toBe(0);
});

test("an equal greeting is no sign of the same chat", async () => {
  const desk = new Desk();
  await client.append(`${desk.prefix}7`, "message", { role: "assistant", content: "Welcome" });
  expect(await desk.import({ "a.csv": table("7,bo,Agent,Welcome", "7,bo,Customer,Hi") })).toEqual(
    refusal("an application"),
  );
});

test("a further user does not join a live chat that begins otherwise", async () => {
  const desk = new Desk();
  await desk.chat("7", "bo");
  expect(await desk.import({ "a.csv": `${tickets}\n7,cy,Customer,Hi` }, "--merge")).toEqual(
    refusal("another user"),
  );
});

test("a table is imported again, when it has grown, and in its next export", async () => {
  const desk = new Desk();
  await desk.import({ "a.csv": tickets });
  await desk.chat("7", "bo");
  const grown = `${tickets}\n7,cy,Customer,Mine too.`;
  for (const files of [{ "a.csv": tickets }, { "a.csv": grown }, { "b.csv": table("6,bo,Customer,Yes") }])
    expect((await desk.import(files, "--merge")).code).toBe(0);
  expect(await desk.sizes()).toEqual({ 6: 2, 7: 4 });
});

test("a table is imported again after its chat was erased and the id went to another user", async () => {
  const desk = new Desk();
  await desk.import({ "a.csv": tickets });
  await client.erase(`${desk.prefix}7`, "all");
  await desk.chat("7", "ann");
  expect((await desk.import({ "a.csv": tickets })).out).toStartWith("0 entries added");
  expect(await desk.import({ "a.csv": `${tickets}\n7,bo,Customer,Thanks` })).toEqual(refusal("another user"));
});

test("a piped table is checked whole, and then stored whole", async () => {
  const desk = new Desk();
  await desk.chat("7", "ann");
  expect(await desk.pipe(tickets)).toEqual(refusal("another user"));
  expect(await desk.sizes()).toEqual({ 7: 1 });
  expect((await desk.pipe(tickets.replaceAll("\n7", "\n8"))).out).toStartWith("3 entries added");
});

test("a piped log is refused before another user's conversation", async () => {
  const desk = new Desk();
  await desk.chat("7", "ann");
  const { code, err } = await desk.pipe(lines({ ...parrot, chat_id: 7, user_id: "bo" }));
  expect([code, err]).toEqual([1, expect.stringMatching(/nothing was imported.*another user.*--prefix/)]);
  expect((await desk.pipe(lines({ ...parrot, chat_id: 7 }))).code).toBe(0);
  expect(await desk.sizes()).toEqual({ 7: 2 });
});

test("a dry run without a server says that it has not checked", async () => {
  const { code, err } = await cli(`http://127.0.0.1:${await freePort()}`, ["import", "--dry-run"], {
    input: tickets,
  });
  expect([code, err]).toEqual([0, expect.stringMatching(/not checked.*\n2 conversations/)]);
});

test("a dry run without a server still compares its files", async () => {
  const paths = ["bo", "cy"].map((user) => `${folder}/offline-${user}.csv`);
  for (const [at, path] of paths.entries()) await Bun.write(path, table(`7,user-${at},Customer,Hi`));
  const { code, err } = await cli(`http://127.0.0.1:${await freePort()}`, ["import", "--dry-run", ...paths]);
  expect([code, err]).toEqual([1, expect.stringContaining("give it to different users")]);
});

test("a token that may only append imports as before, and is told what was not checked", async () => {
  await using server = await startWithTokens();
  const env = {
    CONVERGE_LEDGER_TOKEN: (await server.admin.access.issue("loader", ["append:chats/*"])).token,
  };
  await Bun.write(`${folder}/blind.jsonl`, lines({ chat_id: 7, user_id: "bo", messages: [parrot] }));
  expect(await cli(server.url, ["import", `${folder}/blind.jsonl`], { env })).toEqual({
    code: 0,
    out: expect.stringMatching(/^2 entries added/),
    err: expect.stringMatching(/not checked .* 1 conversation that the token may not read/),
  });
});
