/** The `scope` of a conversation of Pydantic AI may be a person or a team. */

import { afterAll, expect, setDefaultTimeout, test } from "bun:test";
import { createLedgerClient } from "../../src/client/index.ts";
import { send } from "../console/recorded-traces.ts";
import { startInProcessServer } from "../support/in-process-server.ts";
import { patienceMs } from "../support/until.ts";
import { turnSpans } from "./customer-chats.ts";
import { entriesWith } from "./erasing.ts";
import { erasedBy } from "./erasure-events.ts";

setDefaultTimeout(4 * patienceMs);
const server = await startInProcessServer(new URL("../../src/server/store-writer.ts", import.meta.url));
afterAll(() => server[Symbol.asyncDispose]());
const client = createLedgerClient({ url: server.url });

/** The conversation's name is also the word in its message. */
async function save(name: string, scope: string, user?: string): Promise<string> {
  const id = `pydantic/conversations/${name}`;
  const message = { kind: "request", parts: [{ part_kind: "user-prompt", content: `about ${name}` }] };
  const head = crypto.randomUUID();
  await client.append(id, `message:${head}`, { parent: null, message });
  const metadata = user === undefined ? {} : { user_id: user };
  await client.append(id, "record", { conversation_id: name, head_id: head, scope, metadata });
  return id;
}

const left = (name: string): Promise<number> => entriesWith(client, `about ${name}`);

test.each(["7", "sales"])("a chat with only the scope %s stays, and the erasure says so", async (user) => {
  const team = await save(`team-${user}`, user);
  await save(`own-${user}`, user, user);
  const request = { user, prefix: "pydantic/" };
  for (const _ of ["first", "repeated"]) {
    const { complete, gaps, stays } = await erasedBy(client, request);
    expect([complete, gaps]).toEqual([false, [expect.stringContaining(`erase --conversation ${team}`)]]);
    expect(Object.keys(stays)).toEqual([team]);
  }
  expect(await erasedBy(client, { ...request, related: false })).toMatchObject({ complete: true });
  expect([await left(`team-${user}`), await left(`own-${user}`)]).toEqual([1, 0]);
  expect(await erasedBy(client, { ...request, also: [team] })).toEqual({
    complete: true,
    gaps: [],
    stays: {},
  });
  expect(await left(`team-${user}`)).toBe(0);
});

interface Users {
  readonly stored?: string;
  readonly traced?: string;
}

/** Stores and traces a chat, and deletes the stored half as the adapter does. Returns the id of that half. */
async function saveAndDelete(name: string, scope: string, users: Users = {}): Promise<string> {
  const id = `pydantic/conversations/${name}`;
  const [question, answer, responseId] = [`about ${name}`, "Noted.", `resp_${crypto.randomUUID()}`];
  const [first, head] = [crypto.randomUUID(), crypto.randomUUID()];
  const request = { kind: "request", parts: [{ part_kind: "user-prompt", content: question }] };
  const parts = [{ part_kind: "text", content: answer }];
  const response = { kind: "response", parts, provider_response_id: responseId };
  const metadata = users.stored === undefined ? {} : { user_id: users.stored };
  await client.append(id, `message:${first}`, { parent: null, message: request });
  await client.append(id, `message:${head}`, { parent: first, message: response });
  await client.append(id, "record", { conversation_id: name, head_id: head, scope, metadata });
  const attributes = { "gen_ai.response.id": responseId };
  const texts = [question, answer];
  await send(
    server.url,
    turnSpans({ service: "desk", session: name, user: users.traced, texts, attributes }),
  );
  expect((await client.conversation(id)).twins).toEqual([`otel/desk/${name}`]);
  await client.erase(id, { from: 1n, to: 3n });
  return id;
}

test("the traces of a deleted chat stay if only its scope has named the user", async () => {
  const team = await saveAndDelete("gone-team", "11");
  await saveAndDelete("gone-traced", "11", { traced: "11" });
  await saveAndDelete("gone-stored", "11", { stored: "11" });
  await saveAndDelete("gone-other", "11", { stored: "12" });
  const request = { user: "11", allApplications: true };
  for (const _ of ["first", "repeated"]) {
    const { complete, gaps, stays } = await erasedBy(client, request);
    expect([complete, gaps]).toEqual([false, [expect.stringContaining(`erase --conversation ${team}`)]]);
    expect(Object.keys(stays)).toEqual(["otel/desk/gone-team"]);
  }
  const names = ["gone-team", "gone-traced", "gone-stored", "gone-other"];
  expect(await Array.fromAsync(names, (name) => left(name))).toEqual([1, 0, 0, 1]);
  expect(await erasedBy(client, { conversationId: team })).toMatchObject({ complete: true });
  expect(await erasedBy(client, request)).toEqual({ complete: true, gaps: [], stays: {} });
  expect(await left("gone-team")).toBe(0);
});

test("a deleted chat of which nothing is left is no gap", async () => {
  await client.erase(await save("untraced", "15"), { from: 1n, to: 2n });
  const request = { user: "15", allApplications: true };
  expect(await erasedBy(client, request)).toEqual({ complete: true, gaps: [], stays: {} });
});

test("no command names a deleted chat whose id another user has today", async () => {
  await saveAndDelete("reused", "13");
  await save("reused", "14", "14");
  const { complete, stays } = await erasedBy(client, { user: "13", allApplications: true });
  expect([complete, Object.keys(stays), await left("reused")]).toEqual([true, ["otel/desk/reused"], 2]);
});

test("the traces of a deleted chat go with a scope that no team has by chance", async () => {
  await saveAndDelete("gone-mail", "bo@example.com");
  const request = { user: "bo@example.com", allApplications: true };
  expect(await erasedBy(client, request)).toMatchObject({ complete: true });
  expect(await left("gone-mail")).toBe(0);
});

test("a chat that names another user stays without a gap", async () => {
  const id = await save("named", "9");
  const record = { conversation_id: "named", scope: "9", metadata: {} };
  await client.append(id, "record", record, { metadata: { user: "10" } });
  const { complete, stays } = await erasedBy(client, { user: "9", prefix: "pydantic/" });
  expect([complete, Object.keys(stays), await left("named")]).toEqual([true, [id], 1]);
});

test("a scope that no team has by chance is the user", async () => {
  await save("mail", "ann@example.com");
  expect(await erasedBy(client, { user: "ann@example.com" })).toEqual({
    complete: true,
    gaps: [],
    stays: {},
  });
  expect(await left("mail")).toBe(0);
});

test("a person's copy lacks a team's chat", async () => {
  await save("board", "8");
  await save("diary", "8", "8");
  let copy = "";
  await client.exportUser("8", (_, data) => (copy += new TextDecoder().decode(data)), {
    prefix: "pydantic/",
  });
  expect([copy.includes("about diary"), copy.includes("about board")]).toEqual([true, false]);
});
