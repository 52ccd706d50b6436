// Replies and undeclared versions come with a hit of recall, and never take its place.
import { afterAll, expect, setDefaultTimeout, test } from "bun:test";
import { startGuarded } from "../../access/guarded-server.ts";
import { found } from "../../search/search-checks.ts";
import { callTool } from "../../support/mcp-call.ts";
import { startServerProcess } from "../../support/server-process.ts";
import { patienceMs } from "../../support/until.ts";

interface Brief {
  readonly ref: string;
  readonly text?: string;
  readonly read_on?: object;
  readonly replaced_by?: string;
  readonly retired_by?: string;
}

interface Hit extends Brief {
  readonly after?: Brief[];
  readonly later?: Brief[];
  readonly more_later?: boolean;
  readonly newest_of_key?: Brief;
}

interface Answer {
  readonly ref: string;
  readonly entries: Hit[];
  readonly next?: object;
  readonly note?: string;
}

setDefaultTimeout(4 * patienceMs);
const server = await startGuarded();
afterAll(() => server[Symbol.asyncDispose]());
const { url, admin, adminToken } = server;
const call = async (name: string, given: object, token = adminToken): Promise<Answer> =>
  JSON.parse(await callTool({ url, token }, name, given)) as Answer;
const remember = async (context: string, text: string, more: object = {}): Promise<string> =>
  (await call("remember", { context, text, ...more })).ref;
const recall = async (given: object, token = adminToken): Promise<Hit[]> =>
  (await call("recall", given, token)).entries;
const refs = (entries: readonly Brief[] = []): string[] => entries.map(({ ref }) => ref);
const turns = ["Which locker is mine?", "Number 58.", "What is for lunch?", "Lentil soup."];

/** Fills an empty context with entries, each of which has the one before as its cause. */
async function talk(context: string, key: string, texts: readonly string[]): Promise<void> {
  for (const [at, text] of texts.entries())
    await admin.append(context, key, text, { causes: at === 0 ? [] : [`${context}@${at}`] });
}

async function pages(question: object): Promise<string[][]> {
  const { entries, next } = await call("recall", question);
  return [refs(entries), ...(next === undefined ? [] : await pages(next))];
}

test.each(["turn", "note", "message"])("replies under the key %s come with the match", async (key) => {
  const context = `talk/${key}`;
  await talk(context, key, turns);
  const [reply, last] = [
    { ref: `${context}@2`, text: "Number 58." },
    { ref: `${context}@4`, text: "Lentil soup." },
  ];
  for (const more of [{ query: "locker" }, { query: "locker", limit: 1 }, { query: "locker", key }]) {
    const [hit, ...others] = await recall({ context, ...more });
    expect([hit?.ref, hit?.replaced_by, hit?.more_later]).toEqual([`${context}@1`, undefined, true]);
    expect(others).toEqual([]);
    expect([hit?.later, hit?.newest_of_key]).toEqual(
      key === "turn" ? [[reply], last] : [[reply, last], undefined],
    );
    expect(refs(hit?.after)).toEqual(key === "note" ? [] : [reply.ref]);
  }
  expect(JSON.stringify(await recall({ prefix: context }))).not.toContain("replaced_by");
  const current = await found(admin, { context, text: "locker", current: true });
  expect(current).toEqual(key === "turn" ? [last.ref, `${context}@1`] : [`${context}@1`]);
});

test("a long talk leads to its reply and its end, in each of several contexts", async () => {
  const texts = ["Where is the zither?", "In the attic.", ...Array<string>(100).fill("Go on."), "Bye."];
  await Promise.all(["a", "b"].map((name) => talk(`long/${name}`, "note", texts)));
  const { entries, note } = await call("recall", { query: "zither" });
  expect(refs(entries).sort()).toEqual(["long/a@1", "long/b@1"]);
  for (const { later = [] } of entries)
    expect(later.map(({ text }) => text)).toEqual(["In the attic.", "Bye."]);
  expect(note).toBeUndefined();
});

test("an undeclared version comes from among other notes, in JSON and without its topic's key", async () => {
  const old = await remember("gym", '{"opens":"six"}', { key: "hours" });
  await remember("gym", "The bus is late.");
  const second = await remember("gym", '{"now":"seven"}', { key: "hours", causes: [old] });
  await remember("gym", "Bring a towel.", { key: "packing", causes: [old] });
  await remember("gym/other", "Go early.", { key: "hours", causes: [old] });
  await remember("gym", "It is eight.", { causes: [second] });
  await remember("gym", "The tram is late.");
  const [hit] = await recall({ query: "six", context: "gym" });
  expect(hit?.later).toEqual([
    { ref: second, text: '{"now":"seven"}' },
    { ref: "gym@5", text: "It is eight." },
  ]);
  expect([hit?.ref, hit?.more_later, hit?.newest_of_key]).toEqual([old, undefined, undefined]);
});

test("of many replies, the first and the newest come", async () => {
  const question = await remember("many", "Who has the theremin?");
  for (let count = 0; count < 6; count += 1) await remember("many", "Not me.", { causes: [question] });
  const [hit] = await recall({ query: "theremin" });
  expect([refs(hit?.later), hit?.more_later]).toEqual([["many@2", "many@5", "many@6", "many@7"], true]);
});

test("replies neither hide a declared correction nor take its place", async () => {
  const key = "ferry";
  const old = await remember("declared", "The catamaran leaves at six.", { key });
  const current = await remember("declared", "At nine.", { key, replaces: [old] });
  await remember("declared", "So early?", { key, causes: [old] });
  await remember("declared", "Thanks.", { key, causes: [current] });
  expect(await recall({ query: "catamaran" })).toMatchObject([
    { ref: current, newest_of_key: { text: "Thanks." } },
    { ref: old, replaced_by: current, later: [{ text: "So early?" }] },
  ]);
});

test("a later entry that is replaced, retired or erased does not pass for current", async () => {
  await talk("fate", "note", ["The sauna is at five.", "At six."]);
  const laterOf = async (): Promise<Brief[] | undefined> => (await recall({ query: "sauna" }))[0]?.later;
  const third = await remember("fate/other", "At seven.", { replaces: ["fate@2"] });
  expect(await laterOf()).toEqual([{ ref: third, text: "At seven." }]);
  await remember("fate/other", "A joke.", { replaces: [third], retire: true });
  expect(await laterOf()).toBeUndefined();
  await remember("fate", "At eight.", { causes: ["fate@1"] });
  expect(refs(await laterOf())).toEqual(["fate@3"]);
  await admin.erase("fate", 3);
  expect(await laterOf()).toBeUndefined();

  await talk("fate/topic", "pool", ["The lido is open.", "It is shut.", "It is gone."]);
  await admin.erase("fate/topic", 3);
  const reason = await remember("fate/other", "A rumour.", { replaces: ["fate/topic@2"], retire: true });
  const [hit] = await recall({ query: "lido" });
  expect([hit?.later, hit?.after]).toEqual([undefined, undefined]);
  expect(hit?.newest_of_key).toEqual({ ref: "fate/topic@2", text: "It is shut.", retired_by: reason });
});

test("a token sees replies, and no correction from a context that it may not read", async () => {
  const token = await server.issue("read:part/open");
  await talk("part/open", "note", ["What is the passphrase?", "Tulip."]);
  const before = await call("recall", { query: "passphrase" }, token);
  expect(before.entries).toMatchObject([{ later: [{ text: "Tulip." }] }]);
  await remember("part/closed", "Orchid.", { replaces: ["part/open@2"] });
  expect(await call("recall", { query: "passphrase" }, token)).toEqual(before);
});

test("long later entries are cut before a match is, and can be read on", async () => {
  const reply = `Yes ${"ü".repeat(40_000)}`;
  for (let at = 0; at < 20; at += 1) await talk(`wide/${at}`, "note", ["Is it a gazebo?", reply]);
  const hits = await recall({ query: "gazebo" });
  expect(hits.map(({ later }) => later?.[0]?.text?.slice(0, 5))).toEqual(Array(20).fill("Yes ü"));
  const [hit] = await recall({ query: "gazebo", limit: 1 });
  const { text = "", read_on: readOn = {} } = hit?.later?.[0] ?? {};
  const [rest] = await recall(readOn);
  expect(text.length).toBeGreaterThan(400);
  expect(readOn).toMatchObject({ offset: Buffer.byteLength(text) });
  expect(rest?.text).toStartWith("üü");
});

test("a full answer has the end of a talk once, and all its matches", async () => {
  await talk(
    "full",
    "turn",
    Array<string>(22)
      .fill(`A marimba? ${"Yes. ".repeat(36)}`)
      .concat("Farewell. ".repeat(30)),
  );
  const hits = await recall({ query: "marimba" });
  expect(hits.map((hit) => hit.newest_of_key?.ref)).toEqual(Array(20).fill("full@23"));
  const texts = hits.flatMap(({ after = [], newest_of_key: newest }) => [after[0]?.text, newest?.text]);
  expect(texts.filter((text) => text?.startsWith("Farewell."))).toHaveLength(1);
});

test("pages of any size have the order of the option current, and each entry once", async () => {
  const texts = [
    "yak yak yak",
    "yak yak and a hen",
    "yak and a few of the geese",
    "a yak in a very long list of many animals",
  ];
  for (const text of texts) await remember("paged", text);
  await remember("paged", "one yak is left of all the animals that we had on the farm", {
    replaces: ["paged@2"],
  });
  await remember("paged", "none", { replaces: ["paged@1", "paged@4"] });
  const expected = await found(admin, { text: "yak", current: true, near: false });
  expect(expected).toHaveLength(6);
  for (const limit of [1, 2, 3, 4, 6]) {
    const all = await pages({ query: "yak", limit });
    expect(all.flat()).toEqual(expected);
    expect(all[0]).toHaveLength(limit);
  }
});

test("a chain of corrections that is too long to follow is reported", async () => {
  const metadata = { correction: "replaces" };
  await admin.append("endless", "count", "The odometer shows 1.");
  for (let at = 1; at < 205; at += 1)
    await admin.append("endless", "count", "More.", { causes: [`endless@${at}`], metadata });
  const { entries, note } = await call("recall", { query: "odometer" });
  expect(entries).toMatchObject([
    { newest_of_key: { ref: "endless@205" } },
    { replaced_by: entries[0]?.ref },
  ]);
  expect(note).toContain("may have a later version");
});

test("a context outside the index has its replies and corrections", async () => {
  await using partial = await startServerProcess({ flags: ["--index", "other"] });
  for (const more of [{ text: "A kayak?" }, { text: "No.", replaces: "n@1" }, { text: "Oh.", causes: "n@2" }])
    await callTool(partial, "remember", { context: "n", ...more });
  const answer = JSON.parse(await callTool(partial, "recall", { context: "n", query: "kayak" })) as Answer;
  expect(answer.entries).toMatchObject([{ ref: "n@2", later: [{ ref: "n@3" }] }, { replaced_by: "n@2" }]);
  expect(answer.note).toContain("corrections may be missing");
});
