/** Feedback and tokens that reach only a part of the ledger. */

import { afterAll, expect, test } from "bun:test";
import { createLedgerClient, type LedgerClient } from "../../src/client/index.ts";
import { feedbackKey } from "../../src/readers/feedback/contexts.ts";
import { startWithTokens } from "../console/signed-in.ts";
import { entriesWith, traceContext, turnOf } from "../conversations/erasing.ts";

const server = await startWithTokens();
afterAll(() => server[Symbol.asyncDispose]());
const { url, admin } = server;

async function clientWith(...scopes: string[]): Promise<LedgerClient> {
  return createLedgerClient({ url, token: (await admin.access.issue("tenant", scopes)).token });
}

test("feedback needs its own scope to be read, and none to be erased with its conversation", async () => {
  const id = "chats/7";
  await admin.append(id, "message", { role: "user", content: "Where is my parcel?" });
  await admin.addFeedback(id, { note: "quoll" });
  const reader = await clientWith(`read:${id}`);
  expect(await reader.feedback(id)).toEqual([]);
  expect((await reader.conversations({ feedback: "any" })).conversations).toEqual([]);
  await (await clientWith("read:chats/*", `erase:${id}`)).eraseConversation(id);
  expect(await entriesWith(admin, "quoll")).toBe(0);
});

test("an erasure is incomplete while a score of the session is beyond its token", async () => {
  const [id, context] = ["otel/shop/8", traceContext("scored")];
  for (const record of turnOf({ trace: "scored", conversation: "8", word: "moss" }))
    await admin.append(context, "name" in record ? "span" : "log", record);
  await admin.append(id, "trace", { context, traceId: context.slice(-32) });
  await admin.append("otel/@feedback/8", feedbackKey, { note: "bilby" });
  const tenant = await clientWith(
    "read:otel/shop*",
    "erase:otel/shop*",
    "read:otel/traces/*",
    "erase:otel/traces/*",
  );
  for (const _ of ["first", "repeated"])
    expect(await tenant.eraseConversation(id).catch(String)).toContain(
      "the feedback in otel/@feedback/8 stays",
    );
  await admin.eraseConversation(id);
  expect(await entriesWith(admin, "bilby")).toBe(0);
});
