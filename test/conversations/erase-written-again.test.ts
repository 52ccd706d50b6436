/** A second erasure of a user finds what was stored again, and the server's own records tell nobody who was erased. */

import { afterAll, expect, setDefaultTimeout, spyOn, test } from "bun:test";
import { createLedgerClient } from "../../src/client/index.ts";
import { digestOf } from "../../src/answers/erasure/model/chat-link.ts";
import { LateEraser } from "../../src/answers/erasure/late/late-eraser.ts";
import { halvesContextId, lateContextId, secretContextId } from "../../src/core/own-contexts.ts";
import { Seal } from "../../src/record/own-contexts/seal.ts";
import { firstToken } from "../access/guarded-server.ts";
import { startInProcessServer } from "../support/in-process-server.ts";
import { patienceMs } from "../support/until.ts";
import { type Report, Shop, spanOf } from "./late-turns.ts";

setDefaultTimeout(4 * patienceMs);
const workerUrl = new URL("../../src/server/store-writer.ts", import.meta.url);
const server = await startInProcessServer(workerUrl, { auth: "always" });
afterAll(() => server[Symbol.asyncDispose]());
const token = await firstToken(server);
const client = createLedgerClient({ url: server.url, token });
const newShop = (): Shop => new Shop(server.url, token);
const staysOf = ({ stays }: Report): string[] => stays.map(({ context }) => context);

test("a message that a run stores after the erasure is named, and can be chosen", async () => {
  const shop = newShop();
  await shop.store("a", "first", "u1");
  await shop.forget("u1");
  await shop.store("a", shop.name);
  const contextId = `${shop.name}/chats/a`;
  expect(staysOf(await shop.forget("u1"))).toEqual([contextId]);
  await shop.erase(`?user=u1&prefix=${shop.name}/&also=${contextId}`);
  expect(await shop.having(shop.name)).toEqual([]);
});

test("a part of a trace that cannot be judged is named until its root arrives", async () => {
  const shop = newShop();
  const names = { chat: "b", user: "u3" };
  await shop.export(spanOf("first", names), spanOf("theirs", { chat: "b", user: "u2" }));
  const root = spanOf("", names);
  const child = spanOf("childword", { chat: "b" }, root);
  const forget = (): Promise<Report> => shop.forget("u3", `otel/${shop.name}/`);
  await forget();
  await shop.export(child);
  expect(staysOf(await forget())).toContain(`otel/traces/${root.traceId}`);
  await shop.export(root);
  expect(await shop.having("first", "theirs", "childword")).toEqual(["theirs"]);
  expect(staysOf(await forget())).toEqual([]);
});

test("a late trace that a server has stored without a check is named", async () => {
  const shop = newShop();
  await shop.store("c", "mine", "u1");
  const late = spanOf("mine", { chat: "c" });
  await shop.forget("u1");
  {
    using _ = spyOn(LateEraser.prototype, "settle").mockImplementation(async (_, { items = [] } = {}) => [
      ...items,
    ]);
    await shop.export(late);
  }
  expect(staysOf(await shop.forget("u1"))).toEqual([`otel/${shop.name}/c`]);
});

test.each(["root", "child"])(
  "a stored chat whose only link was a late trace is named, %s first",
  async (first) => {
    const shop = newShop();
    const [chat, user] = [`${shop.name}-1`, `${shop.name}-user`];
    const contextId = `${shop.name}/chats/${chat}`;
    await shop.store(chat, shop.name);
    await client.append(`${shop.name}/threads/${chat}`, "message", {
      role: "user",
      content: "Hello",
      user: "u9",
    });
    const root = spanOf("", { user });
    const spans = [root, spanOf("lateword", { chat }, root)];
    await shop.forget(user, `otel/${shop.name}/`);
    await shop.export(...(first === "root" ? spans : spans.toReversed()));
    expect(await shop.having("lateword")).toEqual([]);

    for (const prefix of [`&prefix=otel/${shop.name}/`, `&prefix=${shop.name}/`, ""])
      expect(staysOf(await shop.erase(`?user=${user}${prefix}`))).toEqual([contextId]);
    expect(staysOf(await shop.forget(user, "globex/"))).toEqual([]);
    expect(staysOf(await shop.forget("u8"))).toEqual([]);
    expect(await shop.having(shop.name)).toEqual([shop.name]);
    await shop.erase(`?user=${user}&also=${contextId}`);
    expect(await client.last(contextId, { key: "message" })).toEqual([]);
    expect(staysOf(await shop.forget(user))).toEqual([]);
  },
);

test("no record of the server has a user's id or its plain hash, and only operators get the secret", async () => {
  const shop = newShop();
  for (const chat of ["d", "e"]) await shop.store(chat, "mine", "guessable");
  await client.erase(`${shop.name}/chats/d`, "all");
  await shop.erase(`/${shop.name}/chats/e`);
  const reader = createLedgerClient({
    url: server.url,
    token: (await client.access.issue("r", ["read:*"])).token,
  });
  const entries = await Array.fromAsync(reader.scan({ prefix: "converge-ledger/" }));
  const contextIds = new Set(entries.map(({ contextId }) => contextId));
  expect([halvesContextId, lateContextId, secretContextId].map((id) => contextIds.has(id))).toEqual([
    true,
    true,
    false,
  ]);
  const text = entries.map(({ entry }) => entry.key + entry.text()).join();
  expect([text.includes("guessable"), text.includes(digestOf("guessable"))]).toEqual([false, false]);

  await expect(Array.fromAsync(reader.get(secretContextId))).rejects.toThrow("operate");
  expect(await Array.fromAsync(client.get(secretContextId))).not.toEqual([]);
  const followed = new Set<string>();
  for await (const item of reader.watchAll({ prefix: "converge-ledger/" })) {
    if (item.kind === "caught-up") break;
    if (item.kind === "entry") followed.add(item.contextId);
  }
  expect([followed.has(lateContextId), followed.has(secretContextId)]).toEqual([true, false]);
});

test("a note with the plain hash of version 0.5.0 still leads to the traces", async () => {
  const shop = newShop();
  for (const word of ["first", "second"]) {
    await shop.store("f", word, "u1");
    await shop.export(spanOf(word, { chat: "f" }));
  }
  {
    using _ = spyOn(Seal.prototype, "seal").mockImplementation((text) => Promise.resolve(text));
    await client.erase(`${shop.name}/chats/f`, "all");
  }
  expect(await client.last(halvesContextId, { key: `user:${digestOf("u1")}` })).toHaveLength(1);
  await shop.forget("u1");
  expect(await shop.having("first", "second")).toEqual([]);
});
