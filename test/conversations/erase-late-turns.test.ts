/** A trace that began before the erasure of its chat or user does not stay, and nobody else's is lost. */

import { afterAll, expect, setDefaultTimeout, spyOn, test } from "bun:test";
import { MarkerStore } from "../../src/answers/erasure/late/marker-store.ts";
import { RecentMarkers } from "../../src/answers/erasure/late/recent-markers.ts";
import { firstToken } from "../access/guarded-server.ts";
import { attributes } from "../adapters/otel/requests.ts";
import { startInProcessServer } from "../support/in-process-server.ts";
import { patienceMs } from "../support/until.ts";
import { attributesOf, type Names, nextMillisecond, Shop, spanOf, type TestSpan } from "./late-turns.ts";

setDefaultTimeout(4 * patienceMs);
const workerUrl = new URL("../../src/server/store-writer.ts", import.meta.url);
const server = await startInProcessServer(workerUrl, { auth: "always" });
afterAll(() => server[Symbol.asyncDispose]());
const token = await firstToken(server);
const newShop = (): Shop => new Shop(server.url, token);
const quiet = { complete: true, stays: [] };

/** Returns a shop whose chat `7` of the user `u1` has a turn in both halves. */
async function shopWithChat(names: Names = { chat: "7" }): Promise<Shop> {
  const shop = newShop();
  for (const word of ["first", "second"]) {
    await shop.store("7", word, "u1");
    await shop.export(spanOf(word, names));
  }
  return shop;
}

async function shopWith(of: Shop, ...scopes: string[]): Promise<Shop> {
  return new Shop(server.url, (await of.client.access.issue("backend", scopes)).token, of.name);
}

function orders<Item>(items: readonly Item[]): Item[][] {
  if (items.length === 0) return [[]];
  return items.flatMap((item, at) => orders(items.toSpliced(at, 1)).map((rest) => [item, ...rest]));
}

function ofKind(kind: string, names: Names): object {
  return attributes({ "openinference.span.kind": kind, ...attributesOf(names) });
}

test.each([
  ["the stored half", { chat: "7" }],
  ["both halves", { chat: "7", user: "u1" }],
])("nothing of a turn stays in any order of its spans, with the user in %s", async (_, names) => {
  const shop = await shopWithChat(names);
  const turns = orders([0, 1, 2, 3]).map((order) => {
    const word = `turn${order.join("")}`;
    const root = spanOf(word, names);
    const child = spanOf(word, {}, root);
    const steps = order.map((at) => [root, child, spanOf(word, {}, child)][at]);
    const erasedAt = steps.indexOf(undefined);
    const spansOf = (part: typeof steps): TestSpan[] => part.filter((span) => span !== undefined);
    return { word, child, before: spansOf(steps.slice(0, erasedAt)), after: spansOf(steps.slice(erasedAt)) };
  });
  await Promise.all(turns.map(({ before }) => shop.export(...before)));
  expect(await shop.forget("u1")).toMatchObject({ complete: true });
  await Promise.all(turns.map(({ after }) => shop.export(...after)));
  await Promise.all(turns.map(({ word, child }) => shop.log(word, {}, child)));
  expect(await shop.having("second", ...turns.map(({ word }) => word))).toEqual([]);
  expect(await shop.traced()).toEqual([]);
  await shop.export(spanOf("laterword", names));
  expect(await shop.having("laterword")).toEqual(["laterword"]);
});

test("a late root takes the spans that began after the erasure, with their pointer", async () => {
  const shop = await shopWithChat();
  const root = spanOf("rootword");
  await shop.erase(`/${shop.name}/chats/7`);
  await shop.export(spanOf("childword", { chat: "7" }, root));
  expect(await shop.traced()).toEqual([`otel/${shop.name}/7`]);
  await shop.export(root);
  expect([await shop.having("rootword", "childword"), await shop.traced()]).toEqual([[], []]);
});

test("the pointer to a later turn stays beside that of a late one", async () => {
  const shop = await shopWithChat();
  const root = spanOf("rootword");
  await shop.forget("u1");
  await shop.export(spanOf("childword", { chat: "7" }, root), spanOf("laterword", { chat: "7" }), root);
  const { members } = await shop.client.conversation(`otel/${shop.name}/7`);
  expect([await shop.having("childword", "laterword"), members.length]).toEqual([["laterword"], 2]);
});

test("a first turn is kept out, and the namesakes of another tenant and another user are not", async () => {
  const [shop, other] = [newShop(), newShop()];
  await shop.store("7", "mine", "u1");
  const [mine, tenants] = [spanOf("mine", { chat: "7" }), spanOf("tenants", { chat: "7", user: "u1" })];
  const neighbours = spanOf("neighbours", { chat: "7", user: "u2" });
  expect(await shop.forget("u1")).toMatchObject({ complete: true });
  await shop.export(mine, neighbours);
  await other.export(tenants);
  expect(await shop.having("mine", "neighbours")).toEqual(["neighbours"]);
  expect(await other.having("tenants")).toEqual(["tenants"]);
});

test("a first turn that arrives between the plan and the marks is erased", async () => {
  const shop = newShop();
  await shop.store("7", "mine", "u1");
  const turn = spanOf("mine", { chat: "7" });
  using add = spyOn(MarkerStore.prototype, "add");
  add.mockImplementationOnce(async function (this: MarkerStore, ...call) {
    await shop.export(turn);
    await this.add(...call);
  });
  expect(await shop.forget("u1")).toMatchObject({ complete: true });
  expect([await shop.having("mine"), await shop.traced()]).toEqual([[], []]);
});

test("so is the first trace of a user who had no chat", async () => {
  const shop = newShop();
  const turns = [spanOf("inchat", { chat: "7", user: "u1" }), spanOf("alone", { user: "u1" })];
  using add = spyOn(MarkerStore.prototype, "add");
  add.mockImplementationOnce(async function (this: MarkerStore, ...call) {
    await shop.export(...turns);
    await this.add(...call);
  });
  expect(await shop.forget("u1")).toMatchObject({ complete: true });
  expect([await shop.having("inchat", "alone"), await shop.traced()]).toEqual([[], []]);
});

test("the scores of a trace that is kept out do not stay, in any order", async () => {
  const shop = newShop();
  const score = async (subject: object, word: string): Promise<void> => {
    const body = JSON.stringify({ ...subject, name: "helpful", value: 1, comment: `${shop.name} ${word}` });
    const headers = { authorization: `Bearer ${token}`, "content-type": "application/json" };
    expect((await fetch(`${server.url}/api/public/scores`, { method: "POST", headers, body })).ok).toBe(true);
  };
  const [late, theirs] = [spanOf("late", { chat: shop.name, user: "u1" }), spanOf("theirs", { user: "u2" })];
  await shop.forget("u1");
  await score({ traceId: late.traceId }, "earlyscore");
  await shop.export(late, theirs);
  await score({ traceId: late.traceId }, "laterscore");
  await score({ sessionId: shop.name }, "sessionscore");
  await score({ traceId: theirs.traceId }, "otherscore");
  expect(await shop.having("earlyscore", "laterscore", "sessionscore", "otherscore")).toEqual(["otherscore"]);
  await shop.export(spanOf("back", { chat: shop.name, user: "u1" }));
  await score({ sessionId: shop.name }, "newscore");
  expect(await shop.having("newscore")).toEqual(["newscore"]);
});

test("a user without a stored word loses late traces and log records under the prefix only", async () => {
  const [shop, other] = [newShop(), newShop()];
  const [root, theirs] = [spanOf("rootword", { user: "u1" }), spanOf("theirs", { user: "u1" })];
  const timeMs = Date.now();
  await shop.export(spanOf("childword", { chat: "new" }, root));
  await shop.forget("u1", `otel/${shop.name}/`);
  await shop.export(root);
  await other.export(theirs);
  await shop.log("earlylog", { user: "u1" }, undefined, timeMs);
  await shop.log("laterlog", { user: "u1" });
  expect(await shop.having("rootword", "childword", "earlylog", "laterlog")).toEqual(["laterlog"]);
  expect([await shop.traced(), await other.having("theirs")]).toEqual([[], ["theirs"]]);
});

test("a batch loses only the erased chat's part, in any order", async () => {
  const shop = await shopWithChat();
  const batches = orders([0, 1, 2, 3]).map((order) => {
    const words = ["mine", "mychild", "theirs", "theirchild"].map((word) => word + order.join(""));
    const root = spanOf("");
    const spans = ["7", "8"].flatMap((chat, at) => {
      const turn = spanOf(words[2 * at] ?? "", { chat }, root);
      return [turn, spanOf(words[2 * at + 1] ?? "", {}, turn)];
    });
    return { words, spans: [...order.flatMap((at) => spans[at] ?? []), root] };
  });
  await shop.forget("u1");
  await Promise.all(batches.map(({ spans }) => shop.export(...spans)));
  const words = batches.flatMap((batch) => batch.words);
  expect(await shop.having(...words)).toEqual(words.filter((word) => word.startsWith("their")));
});

test("another user's turn with the same id is stored, although its first span names no user", async () => {
  const shop = await shopWithChat({ chat: "7", user: "u1" });
  const root = spanOf("theirroot", { chat: "7", user: "u2" });
  const child = spanOf("theirchild", { chat: "7" }, root);
  await shop.forget("u1");
  await shop.export(child, root);
  expect(await shop.having("theirroot", "theirchild")).toHaveLength(2);
  expect(await shop.forget("u1")).toMatchObject(quiet);
});

test("a span of another user below an erased root is stored, with its children", async () => {
  const shop = await shopWithChat({ chat: "7", user: "u1" });
  const root = spanOf("rootword", { chat: "7", user: "u1" });
  const [mine, theirs] = [spanOf("mine", {}, root), spanOf("theirs", { chat: "7", user: "u2" }, root)];
  await shop.export(root);
  await shop.forget("u1");
  await shop.export(theirs, mine, spanOf("theirchild", {}, theirs));
  expect(await shop.having("rootword", "mine", "theirs", "theirchild")).toEqual(["theirs", "theirchild"]);
});

test("in an id that several users share, only the erased user's late records are kept out", async () => {
  const shop = newShop();
  const [mine, theirs] = [
    { chat: "1", user: "u1" },
    { chat: "1", user: "u2" },
  ];
  const batch = spanOf("");
  const [myPart, theirPart] = [spanOf("mypart", mine, batch), spanOf("theirpart", theirs, batch)];
  const [myRoot, theirRoot] = [spanOf("myroot", mine), spanOf("theirroot", theirs)];
  await shop.export(myPart, theirPart);
  expect(await shop.forget("u1", `otel/${shop.name}/`)).toMatchObject({ complete: true });
  const parents = { mychild: myPart, theirchild: theirPart, myleaf: myRoot, theirleaf: theirRoot };
  const children = Object.entries(parents).map(([word, parent]) => spanOf(word, { chat: "1" }, parent));
  const mixed = spanOf("");
  const pending = spanOf("", theirs, mixed);
  await shop.export(spanOf("", mine, mixed), spanOf("theirorphan", { chat: "1" }, pending), pending);
  await shop.export(...children, myRoot, theirRoot, batch);
  const words = ["mypart", "theirpart", "myroot", "theirroot", "theirorphan", ...Object.keys(parents)];
  expect(await shop.having(...words)).toEqual(words.filter((word) => word.startsWith("their")));
});

test("in a shared id, a late turn leaves the pointer that another user's part of its trace needs", async () => {
  const shop = newShop();
  const [mine, theirs] = [
    { chat: "1", user: "u1" },
    { chat: "1", user: "u2" },
  ];
  await shop.export(spanOf("myfirst", mine), spanOf("theirfirst", theirs));
  const batch = spanOf("");
  const [myPart, theirPart] = [spanOf("mypart", mine, batch), spanOf("theirpart", theirs, batch)];
  const myChild = spanOf("mychild", { chat: "1" }, myPart);
  await shop.forget("u1", `otel/${shop.name}/`);
  await shop.export(myChild, myPart, theirPart);
  expect(await shop.having("mychild", "mypart", "theirpart")).toEqual(["theirpart"]);
  const pointers = await Array.fromAsync(shop.client.get(`otel/${shop.name}/1`, { key: "trace" }));
  expect(pointers.filter((pointer) => pointer.text().includes(batch.traceId))).toHaveLength(1);
});

test("an erasure of only the traces keeps out the late ones", async () => {
  const shop = await shopWithChat();
  const turn = spanOf("third", { chat: "7" });
  expect(await shop.erase(`/${shop.name}/chats/7?only_traces=true`)).toMatchObject({ complete: true });
  await shop.export(turn);
  expect(await shop.having("third")).toEqual([]);
});

test("the late turn of another member of an erased group chat is kept out", async () => {
  const shop = await shopWithChat();
  await shop.store("7", "third", "u2");
  const turn = spanOf("third", { chat: "7", user: "u2" });
  await shop.forget("u1");
  await shop.export(turn);
  expect(await shop.having("third")).toEqual([]);
});

test.each([
  ["with an id of its own", { chat: "inner" }],
  ["with a derived user", { chat: "7-inner", user: "u1-helper" }],
])("a delegate %s goes with the late turn", async (_, inner) => {
  const names = { chat: "7", user: "u1" };
  const shop = await shopWithChat(names);
  const root = spanOf("", names);
  const tool = spanOf("", {}, root, ofKind("TOOL", names));
  const delegate = spanOf("innerword", inner, tool);
  await shop.forget("u1");
  await shop.export(root, tool, delegate);
  expect([await shop.having("innerword"), await shop.traced()]).toEqual([[], []]);
});

test("parts of a trace that arrive at once are all kept out", async () => {
  const shop = await shopWithChat();
  const roots = Array.from({ length: 8 }, () => spanOf("rootword", { chat: "7" }));
  const children = roots.map((root) => spanOf("childword", {}, root));
  await shop.forget("u1");
  await Promise.all(
    roots.flatMap((root, at) => [shop.export(root), shop.export(...children.slice(at, at + 1))]),
  );
  expect([await shop.having("rootword", "childword"), await shop.traced()]).toEqual([[], []]);
});

test("a span that is split into parts is erased with all of them", async () => {
  const shop = await shopWithChat();
  const root = spanOf("", { chat: "7" });
  await shop.export(spanOf("", {}, root, attributes({ text: "largeword ".repeat(600_000) })));
  await shop.forget("u1");
  await shop.export(root);
  const entries = await Array.fromAsync(shop.client.get(`otel/traces/${root.traceId}`));
  expect(entries.filter((entry) => !entry.erased).map(({ key }) => key)).toEqual(["converge-ledger/erasure"]);
});

test("an exporter that may only append cannot bring a turn back", async () => {
  const shop = await shopWithChat();
  const root = spanOf("rootword", { chat: "7" });
  const exporter = await shopWith(shop, "append:otel/*");
  await exporter.export(spanOf("childword", {}, root));
  await shop.forget("u1");
  await exporter.export(root);
  expect(await shop.having("rootword", "childword")).toEqual([]);
});

test("a tenant's erasure keeps out nothing beyond its scopes", async () => {
  const [shop, other] = [newShop(), newShop()];
  const places = [`otel/${shop.name}`, `otel/${shop.name}/*`, "otel/traces/*"];
  const tenant = await shopWith(shop, ...places.flatMap((place) => [`read:${place}`, `erase:${place}`]));
  const [mine, theirs] = [spanOf("mine", { user: shop.name }), spanOf("theirs", { user: shop.name })];
  await tenant.erase(`?user=${shop.name}`);
  await shop.export(mine);
  await other.export(theirs);
  expect([await shop.having("mine"), await other.having("theirs")]).toEqual([[], ["theirs"]]);
});

test("the erasure of a thread keeps out no trace that its token may not erase", async () => {
  const shop = newShop();
  await shop.store("7", "beyond", "u1");
  const turn = spanOf("beyond", { chat: "7" });
  await (await shopWith(shop, `read:${shop.name}/*`, `erase:${shop.name}/*`)).forget("u1");
  await shop.export(turn);
  expect(await shop.having("beyond")).toEqual(["beyond"]);
});

test("a namesake from long before the thread is stored and named, and another tenant's is only stored", async () => {
  const [shop, other] = [newShop(), newShop()];
  await shop.store("9", "mine", "u9");
  const old = spanOf("old", { chat: "9" }, undefined, { startTimeUnixNano: "1000000000000000000" });
  const theirs = spanOf("theirs", { chat: "9" });
  await shop.forget("u9");
  await shop.export(old);
  await other.export(theirs);
  expect([await shop.having("old"), await other.having("theirs")]).toEqual([["old"], ["theirs"]]);
  const stays = (await shop.forget("u9")).stays.map(({ context }) => context);
  expect(stays).toContain(`otel/traces/${old.traceId}`);
  expect(stays).not.toContain(`otel/traces/${theirs.traceId}`);
});

test("a later turn stays in a batch that is late for another user", async () => {
  const shop = await shopWithChat({ chat: "7", user: "u1" });
  await shop.forget("u1");
  const root = spanOf("");
  const parts = [spanOf("later", { chat: "7", user: "u1" }, root), spanOf("gone", { user: "u2" }, root)];
  await shop.erase(`?user=u2&prefix=otel/${shop.name}/`);
  await shop.export(...parts, root);
  expect(await shop.having("later", "gone")).toEqual(["later"]);
});

test("a later turn costs no pass over the erased chats of its id", async () => {
  const shop = await shopWithChat();
  await shop.forget("u1");
  using chatsOf = spyOn(RecentMarkers.prototype, "chatsOf");
  await shop.export(spanOf("later", { chat: "7" }));
  expect(chatsOf).not.toHaveBeenCalled();
});

test("a turn that begins while its chat is being erased is kept out", async () => {
  const shop = await shopWithChat();
  const turns: TestSpan[] = [];
  using add = spyOn(MarkerStore.prototype, "add");
  add.mockImplementationOnce(async function (this: MarkerStore, ...call) {
    turns.push(spanOf("meanwhile", { chat: "7" }));
    await nextMillisecond();
    await this.add(...call);
  });
  await shop.forget("u1");
  await shop.export(...turns);
  expect([turns.length, await shop.having("meanwhile")]).toEqual([1, []]);
});

test("a dry run and a deleted thread keep nothing out", async () => {
  const shop = await shopWithChat();
  const turn = spanOf("third", { chat: "7" });
  await nextMillisecond();
  await shop.erase(`?user=u1&prefix=${shop.name}/&dry_run=true`);
  await shop.client.erase(`${shop.name}/chats/7`, "all");
  await shop.export(turn);
  expect(await shop.having("third")).toEqual(["third"]);
});

test("the first turn of a deleted thread is kept out after its user's erasure", async () => {
  const shop = newShop();
  await shop.store("7", "mine", "u1");
  const turn = spanOf("mine", { chat: "7" });
  await shop.client.erase(`${shop.name}/chats/7`, "all");
  await shop.forget("u1");
  await shop.export(turn);
  expect(await shop.having("mine")).toEqual([]);
});
