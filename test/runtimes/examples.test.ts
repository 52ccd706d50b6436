import { expect, test } from "bun:test";
import { installed, startDeno, startWorkerd } from "./hosts.ts";
import { manualExample } from "./manual-example.ts";
import { expectAnswer, json } from "./scenarios.ts";
import { startWorld } from "./world.ts";

test.skipIf(installed.workerd === null)("the manual's worker answers (needs workerd)", async () => {
  await using world = await startWorld();
  const source = await manualExample("context.waitUntil");
  await using host = await startWorkerd(world, { source, compatibilityDate: "2026-12-01" });
  await expectAnswer({ ...world, ...host });
});

test.skipIf(installed.deno === null)("the manual's program for Deno answers (needs deno)", async () => {
  await using world = await startWorld();
  const source = await manualExample("Deno.env");
  await using host = await startDeno(world, { source, permissions: ["--allow-env", "--allow-sys=hostname"] });
  await expectAnswer({ ...world, ...host });
});

test.skipIf(installed.deno === null)(
  "the package needs only Deno's permission for the network (needs deno)",
  async () => {
    await using world = await startWorld();
    const source = `import { createChatStore } from "converge-ledger/ai-sdk";
const chats = createChatStore({ url: "${world.ledgerUrl}", userId: "user" });
const message = { id: "question", role: "user", parts: [{ type: "text", text: "Hello" }] };
export default {
  async fetch() {
    await (await chats.respond({ id: "chat", message }, () => ReadableStream.from([{ type: "finish" }]))).text();
    return Response.json((await chats.load("chat")).map(({ role }) => role));
  },
};`;
    await using host = await startDeno(world, { source, permissions: [] });
    expect([await json(host.url), host.complaints]).toEqual([["user", "assistant"], []]);
  },
);
