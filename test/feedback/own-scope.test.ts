/** The scope `feedback`, which allows feedback and no other append. */

import { afterAll, expect, test } from "bun:test";
import { createLedgerClient, type LedgerClient } from "../../src/client/index.ts";
import { feedbackKey } from "../../src/readers/feedback/contexts.ts";
import { scopesIn } from "../../src/record/identity/oidc.ts";
import { scopeText } from "../../src/record/access/scopes.ts";
import { bearer, outcome } from "../access/guarded-server.ts";
import { startWithTokens } from "../console/signed-in.ts";
import { entriesWith, traceContext, turnOf } from "../conversations/erasing.ts";

const server = await startWithTokens();
afterAll(() => server[Symbol.asyncDispose]());
const { url, admin } = server;
const down = { thumb: "down" } as const;

async function tokenWith(...scopes: string[]): Promise<string> {
  return (await admin.access.issue("reviewer", scopes)).token;
}

async function clientWith(...scopes: string[]): Promise<LedgerClient> {
  return createLedgerClient({ url, token: await tokenWith(...scopes) });
}

async function chat(id: string): Promise<string> {
  await admin.append(id, "message", { role: "user", content: "Where is my parcel?" });
  await admin.append(id, "message", { role: "assistant", content: "It comes tomorrow." });
  return id;
}

test("a reviewer adds feedback in its own name, and replaces only its own thumb", async () => {
  const id = await chat("chats/1");
  await admin.addFeedback(id, { thumb: "up" });
  const reviewer = await clientWith("read:*", "feedback:*");
  await reviewer.addFeedback(id, { thumb: "up" });
  await reviewer.addFeedback(id, down);
  const given = (await reviewer.feedback(id)).map(({ author, thumb }) => `${author.split(" ")[0]} ${thumb}`);
  expect(given).toEqual(["admin up", "reviewer down"]);
  expect((await reviewer.access.whoAmI()).scopes).toEqual(["read:*", "feedback:*"]);
});

test("a reviewer can write nothing else", async () => {
  const id = await chat("chats/2");
  const token = await tokenWith("read:*", "feedback:*");
  const reviewer = createLedgerClient({ url, token });
  for (const context of [id, `${id}/@feedback`, "chats/new"]) {
    expect(await outcome(reviewer.append(context, feedbackKey, down))).toBe("SCOPE_MISSING");
    expect(await outcome(reviewer.appendBatch(context, [{ key: feedbackKey, payload: down }]))).toBe(
      "SCOPE_MISSING",
    );
  }
  expect(await outcome(reviewer.erase(id, 1))).toBe("SCOPE_MISSING");
  const score = { traceId: "a".repeat(32), name: "thumbs", value: 0 };
  const headers = { ...bearer(token), "content-type": "application/json" };
  const posted = await fetch(`${url}/api/public/scores`, {
    method: "POST",
    headers,
    body: JSON.stringify(score),
  });
  expect(posted.status).toBe(403);
  expect(await outcome(reviewer.addFeedback("converge-ledger/access", down))).not.toBe("OK");
  expect((await admin.listRecent({ limit: 100 })).contexts.map(({ contextId }) => contextId)).not.toContain(
    "converge-ledger/access/@feedback",
  );
});

test.each([
  [["read:*"], "feedback:acme/3"],
  [["read:*", "feedback:other/*"], "feedback:acme/3"],
  [["read:*", "append:acme/3"], "feedback:acme/3"],
  [["read:other/*", "feedback:*"], "read:acme/3"],
])("a thumb with %p is refused for the lack of %s", async (scopes, missing) => {
  const id = await chat("acme/3");
  const client = await clientWith(...scopes);
  expect(await client.addFeedback(id, down).catch(String)).toContain(`lacks the scope "${missing}"`);
  expect(await admin.feedback(id)).toEqual([]);
});

test("the scope to append to the context of the feedback still allows it", async () => {
  const id = await chat("acme/4");
  await (await clientWith("read:acme/*", `append:${id}/@feedback`)).addFeedback(id, down);
  expect(await admin.feedback(id)).toHaveLength(1);
});

test("a tenant gives the scope within the prefix that it may append to", async () => {
  const tenant = await clientWith("read:*", "append:acme/*", "append:solo", "grant");
  const { token } = await tenant.access.issue("reviewer", ["read:acme/*", "feedback:acme/*"]);
  await createLedgerClient({ url, token }).addFeedback(await chat("acme/5"), down);
  for (const wider of ["feedback:*", "feedback:other/1", "feedback:solo"])
    expect(await outcome(tenant.access.issue("reviewer", [wider]))).toBe("SCOPE_MISSING");
  const granting = await clientWith("feedback:*", "grant");
  expect(await outcome(granting.access.issue("writer", ["append:acme/5/@feedback"]))).toBe("SCOPE_MISSING");
});

test("feedback on a trace without a conversation is found, and erased with it", async () => {
  const id = traceContext("lone");
  for (const record of turnOf({ trace: "lone", conversation: "", word: "moss" }))
    await admin.append(id, "name" in record ? "span" : "log", record);
  await (await clientWith("read:otel/*", "feedback:otel/*")).addFeedback(id, { note: "numbat" });
  expect(await admin.feedback(id)).toMatchObject([{ note: "numbat" }]);
  await admin.eraseConversation(id);
  expect(await entriesWith(admin, "numbat")).toBe(0);
});

test("a token's limits count for its feedback", async () => {
  const id = await chat("chats/6");
  const { token } = await admin.access.issue("reviewer", ["read:*", "feedback:*"], { limits: "entries=1" });
  const reviewer = createLedgerClient({ url, token });
  await reviewer.addFeedback(id, down);
  expect(await reviewer.addFeedback(id, { note: "again" }).catch(String)).toContain("limit");
});

test("the record of a token has the scope apart from those that version 0.5.0 knows", async () => {
  await tokenWith("read:chats/*", "feedback:chats/*");
  const [issued] = await admin.last("converge-ledger/access", { key: "issued", limit: 1 });
  expect(issued?.json()).toMatchObject({ scopes: ["read:chats/*"], moreScopes: ["feedback:chats/*"] });
});

test("a claim gives the scope only with a context", () => {
  expect(scopesIn({ scope: "feedback feedback:acme/*" }, "scope").map(scopeText)).toEqual([
    "feedback:acme/*",
  ]);
});
