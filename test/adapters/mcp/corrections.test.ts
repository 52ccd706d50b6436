import { afterAll, expect, setDefaultTimeout, test } from "bun:test";
import { limits } from "../../../src/core/limits.ts";
import { startGuarded } from "../../access/guarded-server.ts";
import { found } from "../../search/search-checks.ts";
import { callTool } from "../../support/mcp-call.ts";
import { patienceMs } from "../../support/until.ts";

interface Answer {
  readonly ref: string;
  readonly entries: { ref: string; replaced_by?: string; retired_by?: string; newest_of_key?: object }[];
  readonly next?: object;
}

setDefaultTimeout(4 * patienceMs);
const server = await startGuarded();
afterAll(() => server[Symbol.asyncDispose]());
const { url, admin, adminToken } = server;
const call = async (name: string, given: object, token = adminToken): Promise<Answer> =>
  JSON.parse(await callTool({ url, token }, name, given)) as Answer;
const remember = async (context: string, text: string, more: object = {}): Promise<string> =>
  (await call("remember", { context, text, ...more })).ref;

async function recall(given: object, token = adminToken): Promise<string[]> {
  const { entries } = await call("recall", given, token);
  return entries.map(({ ref, replaced_by: replaced, retired_by: retired }) =>
    [ref, replaced && `replaced by ${replaced}`, retired && `retired by ${retired}`]
      .filter(Boolean)
      .join(" "),
  );
}

test("a chain of notes leads to its end, on every page, also after one in the middle is erased", async () => {
  const first = await remember("chain", "The database runs on alder.");
  const other = await remember("chain", "Birch is faster.");
  const second = await remember("chain", "It is on birch.", { replaces: [first], causes: [other] });
  await remember("chain", "It is on cedar.", { replaces: second });
  const expected = ["chain@4", "chain@1 replaced by chain@4"];
  expect(await recall({ query: "database" })).toEqual(expected);
  expect(await recall({ query: "faster" })).toEqual([other]);
  const { entries, next = {} } = await call("recall", { query: "database", limit: 1 });
  expect([...entries.map(({ ref }) => ref), ...(await recall(next))]).toEqual(expected);
  await admin.erase("chain", 3);
  expect(await recall({ query: "database" })).toEqual(expected);
  await remember("chain", "It is on elm.", { replaces: ["chain@4"] });
  expect(await recall({ query: "database" })).toEqual(["chain@6", "chain@1 replaced by chain@6"]);
});

test("a retired note stays stored, and comes after the reason", async () => {
  const note = await remember("retired", "The office has a parrot.");
  await remember("retired", "That was a joke.", { replaces: [note], retire: true });
  expect(await recall({ query: "parrot" })).toEqual(["retired@2", "retired@1 retired by retired@2"]);
  expect(await recall({ prefix: "retired" })).toEqual(["retired@2", "retired@1 retired by retired@2"]);
  const answer = await fetch(`${url}/v1/search?q=parrot&current=true`, {
    headers: { authorization: `Bearer ${adminToken}` },
  });
  expect(await answer.json()).toMatchObject({ hits: [{}, { replaced_by: "retired@2", retired: true }] });
  const refusal = (more: object): Promise<string> =>
    callTool({ url, token: adminToken }, "remember", { text: "No.", ...more });
  expect(await refusal({ retire: true })).toContain("retire needs replaces");
  expect(await refusal({ replaces: ["parrot"] })).toContain("CONTEXT@SEQUENCE");
  expect(await refusal({ replaces: ["retired@9"] })).toContain("CAUSE_UNKNOWN");
});

test("a corrected entry is no neighbour, and a note among other hits has none", async () => {
  await remember("mixed/notes", "The kettle is blue.");
  await remember("mixed/notes", "A quokka is a marsupial.");
  await admin.append("mixed/chat", "drink", "Likes tea.");
  await admin.append("mixed/chat", "message", "I saw a quokka.");
  await admin.append("mixed/chat", "message", "Where?");
  await remember("elsewhere", "No longer true.", { replaces: ["mixed/chat@1"], retire: true });
  const { entries } = await call("recall", { query: "quokka", prefix: "mixed/" });
  expect(entries).toHaveLength(2);
  expect(JSON.stringify(entries)).toContain("Where?");
  expect(JSON.stringify(entries)).not.toContain("Likes tea");
  expect(JSON.stringify(entries)).not.toContain("kettle");
  const { hits } = await admin.search("quokka", { context: "mixed/chat", around: 1 });
  expect(hits[0]?.before).toHaveLength(1);
});

test("with newest, a note is still replaced only by its correction", async () => {
  const old = await remember("exempt", "The pantry has quinces.");
  await remember("exempt", "It has figs.", { replaces: [old] });
  await remember("exempt", "The bus is late.");
  expect(await found(admin, { text: "quinces", current: true, newest: true })).toEqual(["exempt@2", old]);
});

test("a cause alone replaces nothing, and a shared key alone is only a hint", async () => {
  for (const key of ["note", "message"]) {
    const question = await remember(`plain/${key}`, "Who has the stapler?", { key });
    await remember(`plain/${key}`, "I do.", { key, causes: [question] });
    expect(await recall({ query: "stapler", context: `plain/${key}` })).toEqual([question]);
  }
  await remember("likes", "Likes oolong.", { key: "likes" });
  await remember("likes", "Likes cycling.", { key: "likes" });
  expect(await recall({ query: "oolong" })).toEqual(["likes@1"]);
  const { entries } = await call("recall", { query: "oolong" });
  expect(entries[0]?.newest_of_key).toEqual({ ref: "likes@2", text: "Likes cycling." });
  expect(await found(admin, { text: "oolong", current: true, newest: true })).toEqual(["likes@2", "likes@1"]);
});

test("a plain list marks corrected entries", async () => {
  const [first, joke] = [await remember("list", "It is on alder."), await remember("list", "A parrot.")];
  await remember("list", "It is on birch.", { replaces: [first] });
  await remember("list", "No bird.", { replaces: [joke], retire: true });
  await remember("list", "It is on cedar.", { replaces: ["list@3"] });
  expect(await recall({ context: "list" })).toEqual([
    "list@5",
    "list@4",
    "list@3 replaced by list@5",
    "list@2 retired by list@4",
    "list@1 replaced by list@5",
  ]);
  expect(await recall({ context: "list", words: "alder" })).toEqual(["list@1 replaced by list@5"]);
});

test("an entry is marked however it is read, wherever its correction is", async () => {
  const context = "reads";
  const [day, bird] = [
    await remember(context, "We deploy on Tuesdays.", { key: "day" }),
    await remember(context, "A parrot.", { key: "bird" }),
  ];
  await remember("reads/other", "We deploy on Fridays.", { replaces: [day] });
  await remember(context, "No bird.", { replaces: [bird], retire: true });
  const [replaced, retired] = ["reads@1 replaced by reads/other@1", "reads@2 retired by reads@3"];
  expect(await recall({ context, key: "bird", limit: 1 })).toEqual([retired]);
  expect(await recall({ context, before: 3 })).toEqual([retired, replaced]);
  expect(await recall({ context, from_start: true })).toEqual([replaced, retired, "reads@3"]);
  expect(await recall({ context, sequence: 1 })).toEqual([replaced]);
});

test("a page that its marks make too large continues on the next", async () => {
  const entries = Array.from({ length: 60 }, () => ({ key: "note", payload: "Old." }));
  await admin.appendBatch("marked", entries);
  const replaces = entries.map((_, at) => `marked@${at + 1}`);
  const context = "m".repeat(900);
  await remember(context, "New.", { replaces });
  const seen: string[] = [];
  for (let given: object | undefined = { context: "marked", from_start: true, limit: 200 }; given;) {
    const answer = await call("recall", given);
    expect(JSON.stringify(answer).length).toBeLessThan(limits.mcpAnswerBytesMax);
    seen.push(
      ...answer.entries.map(({ ref, replaced_by: by }) => (by === `${context}@1` ? ref : "unmarked")),
    );
    given = answer.next;
  }
  expect(seen).toEqual(replaces);
});

test("a retirement that is too large to be shown whole still retires", async () => {
  const note = await remember("large", "The cellar has a newt.");
  await remember("large", "No. ".repeat(20_000), { replaces: [note], retire: true });
  expect(await recall({ query: "newt" })).toEqual(["large@2", "large@1 retired by large@2"]);
});

test("erasing the newest version of a key makes the one before it current again", async () => {
  const old = await remember("home", "Lives in Tromsø.", { key: "town" });
  await remember("home", "Has moved to Turku.", { key: "town", replaces: [old] });
  expect(await found(admin, { text: "Tromsø", newest: true })).toEqual([]);
  await admin.erase("home", 2);
  expect(await recall({ query: "Tromsø" })).toEqual([old]);
  for (const current of [false, true])
    expect(await found(admin, { text: "Tromsø", newest: true, current })).toEqual([old]);
});

test("recall compares, and an exclusion holds for a value that is found by a part", async () => {
  for (const total of [5, 10]) await remember("sums", JSON.stringify({ total }));
  expect(await recall({ context: "sums", where: "json.total > 5" })).toEqual(["sums@2"]);
  expect(await recall({ context: "sums", where: "json.total!=10" })).toEqual(["sums@1"]);
  await admin.put("split", "draft", `walrus ${" ".repeat(limits.payloadBytesMax)}`);
  const without = (key: string): Promise<string[]> =>
    found(admin, { text: "walrus", where: { key: { "!=": key } } });
  expect([(await without("other")).length, await without("draft")]).toEqual([1, []]);
  await expect(admin.search({ where: { "json.total": {} } })).rejects.toThrow("no operator");
  for (const bound of [Infinity, NaN])
    await expect(admin.search({ where: { "json.total": { "<": bound } } })).rejects.toThrow(
      "no finite bound",
    );
});

test("a correction in a context that the caller may not read changes nothing for it", async () => {
  const { token } = await admin.access.issue("reader", ["read:open"]);
  const note = await remember("open", "The gate code is tulip.");
  const before = await call("recall", { query: "tulip" }, token);
  await remember("closed", "It is orchid.", { replaces: [note] });
  expect(await call("recall", { query: "tulip" }, token)).toEqual(before);
  expect(await recall({ query: "tulip", context: "open" })).toEqual([
    "closed@1",
    "open@1 replaced by closed@1",
  ]);
});

test("a key that is too long for the index still leads to its correction", async () => {
  const key = "k".repeat(200);
  const old = await remember("wide", "The ferry leaves at six.", { key });
  await remember("wide", "Now at nine.", { key, causes: [old] });
  expect(await found(admin, { text: "ferry", current: true })).toEqual(["wide@2", old]);
  await remember("wide", "Now at ten.", { key, replaces: [old] });
  expect(await recall({ query: "ferry" })).toEqual(["wide@3", "wide@1 replaced by wide@3"]);
});

test("a long chain under one key leads to its end", async () => {
  await admin.append("long", "count", "The abacus shows 1.");
  for (let at = 1; at < 70; at += 1) await admin.append("long", "count", "More.", { causes: [`long@${at}`] });
  expect(await found(admin, { text: "abacus", current: true })).toEqual(["long@70", "long@1"]);
});

test("recall selects imported history by its own time", async () => {
  for (const time of ["2023-05-08T10:00:00Z", "2024-05-08T10:00:00Z"])
    await admin.append("imported", "message", "We went hiking.", { metadata: { time } });
  const question = { query: "hiking", until: "2024-01-01T00:00" };
  expect(await recall(question)).toEqual([]);
  expect(await recall({ ...question, time_field: "meta.time" })).toEqual(["imported@1"]);
});
