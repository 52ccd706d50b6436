/** What an erasure and a copy say about the user's traces outside the prefix. */

import { afterAll, expect, setDefaultTimeout, spyOn, test } from "bun:test";
import { mkdtempDisposable } from "node:fs/promises";
import { tmpdir } from "node:os";
import { Ledger } from "../../src/record/ledger/ledger.ts";
import { newId } from "../adapters/otel/requests.ts";
import { startInProcessServer } from "../support/in-process-server.ts";
import { patienceMs } from "../support/until.ts";
import { cli } from "./erasing.ts";
import { type Names, Shop, spanOf } from "./late-turns.ts";

setDefaultTimeout(4 * patienceMs);
const server = await startInProcessServer(new URL("../../src/server/store-writer.ts", import.meta.url));
afterAll(() => server[Symbol.asyncDispose]());

async function newChat(): Promise<{ shop: Shop; user: string; chat: string }> {
  const [shop, user, chat] = [new Shop(server.url), newId(4), newId(4)];
  const message = { role: "user", content: "Please tell me about parcels.", user };
  await shop.client.append(`chats/${chat}`, "message", message);
  await shop.client.append(`chats/${chat}`, "message", {
    role: "assistant",
    content: "Here is all about parcels.",
  });
  return { shop, user, chat };
}

/** Stores a span as a server does that crashes before the pointers. */
async function storeUnlisted(shop: Shop, names: Names): Promise<string> {
  const appendBatch = Reflect.get(Ledger.prototype, "appendBatch");
  using _ = spyOn(Ledger.prototype, "appendBatch").mockImplementation(function (this: Ledger, ...call) {
    return call[1][0]?.key === "trace" ? Promise.resolve([]) : appendBatch.apply(this, call);
  });
  const span = spanOf("photoword", names);
  await shop.export(span);
  return `otel/traces/${span.traceId}`;
}

const noticeOf = ({ name }: Shop, verb = "stay"): string =>
  `traced conversations in otel/${name}/ name this user too, and ${verb}: they lack the prefix; repeat the call with the prefix otel/${name}/`;

async function exported(user: string): Promise<string> {
  await using folder = await mkdtempDisposable(`${tmpdir()}/copy-`);
  const { code, out, err } = await cli(server.url, [
    "export",
    "--user",
    user,
    "--prefix",
    "chats/",
    `${folder.path}/copy`,
  ]);
  expect(code).toBe(0);
  return out + err;
}

test.each(["the same call", "a repetition"])(
  "a trace without pointers is named, and %s can choose it",
  async (when) => {
    const { shop, user, chat } = await newChat();
    const trace = await storeUnlisted(shop, { chat, user });
    const otherChat = await storeUnlisted(new Shop(server.url), { chat: "other", user });
    const query = `?user=${user}&prefix=chats/`;
    const { stays, notices } = await shop.erase(when === "a repetition" ? query : `${query}&dry_run=true`);
    const unlinked = stays.filter((stay) => JSON.stringify(stay).includes("no pointer links it"));
    expect(unlinked.map(({ context }) => context)).toEqual([trace]);
    expect(notices).toContain(noticeOf(shop));
    expect(await shop.having("photoword")).toEqual(["photoword"]);

    expect((await shop.erase(`${query}&also=${trace}`)).notices).not.toContain(noticeOf(shop));
    expect(await shop.having("photoword")).toEqual([]);
    expect(await shop.client.last(otherChat, { key: "span" })).toHaveLength(1);
  },
);

test("a side call that goes with the chat is not said to stay", async () => {
  const { shop, user, chat } = await newChat();
  await shop.export(spanOf("parcels", { chat, user }), spanOf("titleword", { user }));
  expect(await exported(user)).not.toContain("lack the prefix");
  expect((await shop.forget(user, "chats/")).notices).toEqual([]);
  expect(await shop.having("titleword")).toEqual([]);
});

test.each([[{ chat: "alone" }], [{}]])(
  "the notice on a trace that stays gives the prefix that takes it: %j",
  async (names) => {
    const { shop, user } = await newChat();
    await shop.export(spanOf("aloneword", { ...names, user }));
    expect(await exported(user)).toContain(noticeOf(shop, "are left out"));
    expect((await shop.forget(user, "chats/")).notices).toEqual([noticeOf(shop)]);
    await shop.forget(user, `otel/${shop.name}/`);
    expect(await shop.having("aloneword")).toEqual([]);
  },
);
