import { expect, test } from "bun:test";
import { createLedgerClient } from "../../src/client/index.ts";
import { clientPort } from "../../src/readers/client-port.ts";
import { type ConversationPort, sampleEntries } from "../../src/readers/conversation.ts";
import { KeptConversations } from "../../src/readers/kept-conversations.ts";
import { LedgerPort } from "../../src/readers/ledger-port.ts";
import { startInProcessServer } from "../support/in-process-server.ts";
import { appendBatch, ledgerWorld } from "../support/ledger-world.ts";
import { derivation } from "../../src/readers/derivation.ts";
import { conversationIdOf, unlessDenied } from "../../src/readers/members.ts";
import { firstToken } from "../access/guarded-server.ts";
import { cli } from "./evidence-data.ts";

/** The sizes around a first page, and entries that fill pages by their bytes. */
const contexts = [
  ...[1, sampleEntries, sampleEntries + 1, 300].map((size) => ({ size, payload: "text" })),
  { size: 5, payload: "x".repeat(200_000) },
].map(({ size, payload }, at) => ({
  id: `chats/${at}`,
  batch: Array.from({ length: size }, () => ({ key: "note", payload })),
}));

async function expectAllEntries(port: ConversationPort): Promise<void> {
  const sequences = async (id: string, after: bigint): Promise<number[]> =>
    await Array.fromAsync(port.entries(id, after), ({ sequence }) => Number(sequence));
  for (const { id, batch } of contexts) {
    const all = batch.map((_, at) => at + 1);
    expect(await sequences(id, 0n)).toEqual(all);
    expect(await sequences(id, 1n)).toEqual(all.slice(1));
  }
  expect(await sequences("missing", 0n)).toEqual([]);
  expect(await Array.fromAsync(port.contexts("chats/"))).toEqual(contexts.map(({ id }) => id));
}

test("the server's port yields each entry once", async () => {
  const { ledger } = ledgerWorld();
  for (const { id, batch } of contexts) await appendBatch(ledger, id, batch);
  await expectAllEntries(new LedgerPort({ ledger, pause: () => undefined, hold() {} }));
});

test("a conversation stays counted while its derivation asks for an owner", async () => {
  const { ledger } = ledgerWorld();
  const payload = JSON.stringify({ role: "user", content: "Hello" });
  await appendBatch(ledger, "chat", [{ key: "message", payload }]);
  let held = 0;
  const kept: KeptConversations<boolean> = new KeptConversations({
    ledger,
    bytesMax: Infinity,
    pause: () => undefined,
    hold: (bytes) => void (held += bytes),
    onFailure() {},
    derivation: derivation({
      name: "held",
      isLean: false,
      async derive(_, reading, port) {
        await conversationIdOf(port.outlines(), "other");
        return [held >= reading.kept.bytes, 0];
      },
    }),
  });
  expect(await Array.fromAsync(kept.in("chat"))).toEqual([true]);
});

test("the client's port yields each entry once", async () => {
  await using server = await startInProcessServer(
    new URL("../../src/server/store-writer.ts", import.meta.url),
  );
  const client = createLedgerClient({ url: server.url });
  for (const { id, batch } of contexts) await client.appendBatch(id, batch);
  await expectAllEntries(clientPort(client));
});

test("the client's port denies as the server's does, and a command reports the call's own error", async () => {
  const writer = new URL("../../src/server/store-writer.ts", import.meta.url);
  await using server = await startInProcessServer(writer, { auth: "always" });
  const { url } = server;
  const admin = createLedgerClient({
    url,
    token: await firstToken(server),
  });
  const { token } = await admin.access.issue("reader", ["read:other"]);
  const port = clientPort(createLedgerClient({ url, token }));
  expect(await unlessDenied(Array.fromAsync(port.entries("chat", 0n)))).toBeUndefined();
  const run = (...words: string[]) =>
    cli([...words, "--url", url], { env: { CONVERGE_LEDGER_TOKEN: token } });
  const refused = await run("get", "chat");
  expect(refused.code).toBe(1);
  expect(await run("prove", "--conversation", "chat")).toEqual(refused);
});
