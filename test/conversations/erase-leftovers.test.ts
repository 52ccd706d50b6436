import { afterAll, expect, setDefaultTimeout, spyOn, test } from "bun:test";
import { createLedgerClient } from "../../src/client/index.ts";
import { LinkStore } from "../../src/answers/erasure/links/link-store.ts";
import { halvesContextId } from "../../src/core/own-contexts.ts";
import { LocalErasures } from "../../src/record/erasure/local-erasures.ts";
import { StoreError } from "../../src/record/ledger/store-port.ts";
import { StoreAccess } from "../../src/record/store/store-access.ts";
import { send } from "../console/recorded-traces.ts";
import { filesWith } from "../support/file-contents.ts";
import { startInProcessServer } from "../support/in-process-server.ts";
import { patienceMs } from "../support/until.ts";
import { cli, turnOf } from "./erasing.ts";
import { behindExceptIn } from "./lagging-copies.ts";

setDefaultTimeout(4 * patienceMs);
const server = await startInProcessServer(new URL("../../src/server/store-writer.ts", import.meta.url), {});
afterAll(() => server[Symbol.asyncDispose]());
const client = createLedgerClient({ url: server.url });
const erase = (user: string, ...flags: string[]): ReturnType<typeof cli> =>
  cli(server.url, ["erase", "--user", user, ...flags]);

async function storeChat(id: string, user: string): Promise<void> {
  await client.append(id, "message", { role: "user", content: "Hello", user_id: user });
}

function busyDisk(): Disposable {
  return spyOn(LocalErasures.prototype, "finish").mockImplementation(() =>
    Promise.reject(new Error("the disk is busy")),
  );
}

test("a dry run says that it erased nothing, and the emptied list that data was erased", async () => {
  await send(server.url, turnOf({ trace: "only", conversation: "only", word: "onlyword" }));
  const command = ["erase", "--conversation", "otel/shop/only"];
  expect((await cli(server.url, [...command, "--dry-run"], { isTerminal: true })).err).toContain(
    "nothing was erased",
  );
  await cli(server.url, command);
  expect((await cli(server.url, ["conversations"])).err).toContain("some data was erased");
});

test("a user's repeated erasure is incomplete until the pending node has confirmed", async () => {
  await client.append("chats/1", "message", { role: "user", content: "Hello", user_id: "user-1" });
  {
    using _ = busyDisk();
    expect(await erase("user-1")).toMatchObject({
      code: 1,
      err: expect.stringContaining("repeat the same command"),
    });
    const repeated = await erase("user-1");
    expect(repeated.code).toBe(1);
    expect(repeated.err).toContain("has not finished an earlier attempt");
    expect((await erase("user-2")).code).toBe(0);
  }
  expect((await erase("user-1")).code).toBe(0);
  const notes = await Array.fromAsync(client.get(halvesContextId));
  expect(notes.filter(({ key }) => key.startsWith("unconfirmed:"))).toEqual([]);
});

test("a conversation's repeated erasure is incomplete until its traces are confirmed too", async () => {
  await send(server.url, turnOf({ trace: "slow", conversation: "slow", word: "slowword" }));
  const id = "otel/shop/slow";
  const command = ["erase", "--conversation", id];
  {
    using _ = behindExceptIn(id);
    expect((await cli(server.url, command)).code).toBe(1);
    expect(await cli(server.url, command)).toMatchObject({
      code: 1,
      err: expect.stringContaining("has not finished an earlier attempt"),
    });
  }
  expect((await cli(server.url, command)).code).toBe(0);
  expect(filesWith(server.data, "slowword")).toEqual([]);
});

test("a user's erasure finishes an attempt that broke off before the wipe", async () => {
  await client.append("broken/1", "message", { role: "user", content: "brokenword", user_id: "user-6" });
  using _ = spyOn(LocalErasures.prototype, "finishPending").mockResolvedValue();
  {
    using crash = new DisposableStack();
    crash.use(spyOn(StoreAccess.prototype, "wipe").mockRejectedValue(new StoreError("io", "no wipe")));
    crash.use(spyOn(LinkStore.prototype, "addUnconfirmed").mockResolvedValue());
    await erase("user-6");
    expect((await client.conversations({ prefix: "broken/" })).conversations).toEqual([]);
    expect(filesWith(server.data, "brokenword")).not.toEqual([]);
    expect(await erase("user-6")).toMatchObject({ code: 1, err: expect.stringContaining("no wipe") });
  }
  expect((await erase("user-6")).code).toBe(0);
  expect(filesWith(server.data, "brokenword")).toEqual([]);
});

test("a pending erasure is noted although one beside it fails", async () => {
  for (const id of ["lanes/1", "lanes/2"]) await storeChat(id, "user-3");
  using _ = busyDisk();
  using note = spyOn(LinkStore.prototype, "addUnconfirmed");
  using record = spyOn(LocalErasures.prototype, "record");
  record.mockImplementationOnce(() => Promise.reject(new Error("the lane has failed")));
  expect((await erase("user-3")).code).not.toBe(0);
  expect(note.mock.calls).toMatchObject([["user-3", { sequence: 2 }]]);
});

test("a pending erasure does not hold up the same id under another prefix", async () => {
  await storeChat("b/chats/1", "user-4");
  using _ = busyDisk();
  for (const prefix of ["b/chats/", "b/chats/", "b/"])
    expect((await erase("user-4", "--prefix", prefix)).code).toBe(1);
  expect((await erase("user-4", "--prefix", "a/")).code).toBe(0);
});

test("the erasure of a whole context stands for a noted record that was lost", async () => {
  await storeChat("lost/1", "user-5");
  using notes = spyOn(LinkStore.prototype, "unconfirmedOf");
  const lost = { record: { contextId: "lost/1", sequence: 9, prefix: "" }, sequence: 1 };
  notes.mockImplementation((subject) => Promise.resolve(subject === "user-5" ? [lost] : []));
  using _ = spyOn(LinkStore.prototype, "eraseUnconfirmed").mockResolvedValue();
  expect((await erase("user-5")).code).toBe(0);
});

test("the command names the chats that mention the user, or have another spelling of the id", async () => {
  const user = "buyer@example.com";
  await client.append("desk/own", "message", { role: "user", content: "Hello", user_id: user });
  await client.append("desk/capitals", "message", {
    role: "user",
    content: "Hello",
    user_id: user.toUpperCase(),
  });
  await client.append("desk/other", "message", { role: "user", content: `Ask ${user}`, user_id: "other" });
  expect((await erase(user)).err).toContain(
    `2 contexts stay that mention ${user}:\n  desk/capitals\n  desk/other\nthis list compares words`,
  );
});

test.each(["42", "ab"])("the command lists no mentions of %s, which occurs by chance", async (user) => {
  await storeChat(`short/${user}`, user);
  await client.append(`short/other-${user}`, "message", { role: "user", content: user, user_id: "other" });
  expect(await erase(user)).toMatchObject({ code: 0, err: expect.not.stringContaining("mention") });
});

test("a list that an erasure has left without any data does not say that none has arrived yet", async () => {
  await using own = await startInProcessServer(new URL("../../src/server/store-writer.ts", import.meta.url), {
    drainMs: "0",
  });
  await createLedgerClient({ url: own.url }).append("chats/1", "message", { role: "user", content: "Hello" });
  await cli(own.url, ["erase", "--conversation", "chats/1"]);
  expect((await cli(own.url, ["conversations"])).err).toContain("no conversation is left");
  expect((await cli(own.url, ["usage"])).err).toContain("there is no conversation;");
});
