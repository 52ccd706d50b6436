/** Own attribute names at a whole server, through the command, plain HTTP and the client. */

import { afterAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { createLedgerClient } from "../../src/client/index.ts";
import type { JsonObject } from "../../src/core/json-values.ts";
import { limits } from "../../src/core/limits.ts";
import { attributesContextId } from "../../src/core/own-contexts.ts";
import { dayMs } from "../../src/core/time-text.ts";
import { serviceMessageOf } from "../../src/readers/attribute-names/name-messages.ts";
import { inLanes } from "../../src/system/in-lanes.ts";
import { firstToken } from "../access/guarded-server.ts";
import { otlpRequestsOf } from "../console/recorded-traces.ts";
import { cli, type Outcome, verify } from "../conversations/evidence-data.ts";
import { citedReadingIn, withoutSeal, withReading } from "../conversations/evidence-forgery.ts";
import { startInProcessServer } from "../support/in-process-server.ts";
import { patienceMs } from "../support/until.ts";
import { chatsBelow, ownNames, type OwnTurn, traceIdOf, turnOf } from "./own-spans.ts";

setDefaultTimeout(2 * patienceMs);
const workerUrl = new URL("../../src/server/store-writer.ts", import.meta.url);
const server = await startInProcessServer(workerUrl, { auth: "always", logIntervalMs: "100" });
afterAll(() => server[Symbol.asyncDispose]());
const { url } = server;
const admin = await firstToken(server);
const client = createLedgerClient({ url, token: admin });
const key = await server.server.logKey();

const run = (line: string, token = admin): Promise<Outcome> =>
  cli(line.split(" "), { env: { CONVERGE_LEDGER_URL: url, CONVERGE_LEDGER_TOKEN: token } });
const http = (method: string, path: string): Promise<Response> =>
  fetch(url + path, { method, headers: { authorization: `Bearer ${admin}` } });

async function post(prefix: string, records: readonly JsonObject[]): Promise<unknown> {
  const headers = {
    authorization: `Bearer ${admin}`,
    "content-type": "application/json",
    "ledger-prefix": prefix,
  };
  let answer: unknown;
  for (const [signal, request] of Object.entries(otlpRequestsOf(records)))
    answer = await (
      await fetch(`${url}/v1/${signal}`, { method: "POST", headers, body: JSON.stringify(request) })
    ).json();
  return answer;
}

/** Each test has a service, and a prefix of the same name. */
async function say(service: string, ...turns: OwnTurn[]): Promise<JsonObject[][]> {
  const traces = turns.map((turn) => turnOf(service, turn));
  for (const spans of traces) expect(await post(`${service}/`, spans)).toEqual({});
  return traces;
}

const first = { customer: "u-1", chat: "1", question: "Where is my parcel?" };
const second = { ...first, question: "When will it come?" };
const others = { customer: "u-2", chat: "1", question: "Can I pay later?" };
const combined = "app.customer+app.chat";

async function textsLeft(prefix: string): Promise<string> {
  const entries = await Array.fromAsync(client.scan({ prefix }));
  return entries.map(({ entry }) => new TextDecoder().decode(entry.payload)).join("\n");
}

describe("names", () => {
  test("apply to stored spans, in the list, the transcript, sums and search, until they are removed", async () => {
    const [spans = []] = await say("stored", first);
    const trace = `stored/traces/${traceIdOf(spans)}`;
    const ofUser = async (): Promise<string[]> =>
      (await client.conversations({ user: "u-1", prefix: "stored/" })).conversations.map(({ id }) => id);
    expect((await client.conversation(trace)).problem).toContain("guessed");
    expect(await ofUser()).toEqual([]);

    await client.attributes.set("stored", ownNames);
    expect(await ofUser()).toEqual([trace]);
    const chat = await client.conversation(trace);
    expect(chat).toMatchObject({ user: "u-1", inputTokens: 100, outputTokens: 10 });
    expect(chat.problem).not.toContain("guessed");
    expect(chat.messages.map(({ role, model, parts }) => [role, model, parts[0]?.text])).toEqual([
      ["user", "", first.question],
      ["assistant", "gpt-4.1", `About "${first.question}": yes.`],
    ]);
    const where = { "step.model": "gpt-4.1", "step.user": "u-1" };
    expect(await client.count({ prefix: "stored/", where, sum: "step.input_tokens" })).toMatchObject({
      sums: { "step.input_tokens": 100 },
    });
    expect((await client.search("parcel", { prefix: "stored/", user: "u-1" })).hits).toHaveLength(1);

    expect((await run("attributes remove stored user")).out).toEndWith("stored\t-\tuser\tapp.customer\n");
    expect(await ofUser()).toEqual([]);
    expect(await client.conversation(trace)).toMatchObject({ user: "", inputTokens: 100 });
  });

  test("apply to a usage report that the server has kept", async () => {
    await say("kept", { ...first, startMs: Date.now() - 2 * dayMs });
    const tokensAndUsers = async (): Promise<unknown[]> => {
      const { totals, users } = await client.usage({ prefix: "kept/", during: "7d" });
      return [totals.inputTokens ?? 0, users.map(({ id }) => id)];
    };
    expect(await tokensAndUsers()).toEqual([0, []]);
    await client.attributes.set("kept", ownNames);
    expect(await tokensAndUsers()).toEqual([100, ["u-1"]]);
    await run("attributes remove kept user");
    expect(await tokensAndUsers()).toEqual([100, []]);
  });

  test("with a prefix leave another tenant's service of the same name alone, and come before those without", async () => {
    for (const prefix of ["north/", "south/"])
      await post(prefix, turnOf("twice", { ...first, more: { login: "l-9" } }));
    await client.attributes.set("twice", ownNames, { prefix: "north" });
    expect(await chatsBelow(client, "north/")).toEqual([`trace u-1: ${first.question}`]);
    expect((await client.conversations({ prefix: "south/", user: "u-1" })).conversations).toEqual([]);
    await client.attributes.set("twice", { user: "login", question: "app.question" });
    expect(await chatsBelow(client, "north/")).toEqual([`trace u-1: ${first.question}`]);
    expect(await chatsBelow(client, "south/")).toEqual([`trace l-9: ${first.question}`]);
  });

  test("a dry run shows values and effect, warns of a name that no span has, and changes nothing", async () => {
    await say("dry", first, second, others);
    const { out, err } = await run(
      `attributes set dry --user app.customer --conversation app.customer,app.chat --answer app.rply --dry-run`,
    );
    expect(out).toMatch(/^user +app\.customer +3 +u-2$/m);
    expect(out).toMatch(/^conversations +3 +2$/m);
    expect(out).toMatch(/^users +0 +2$/m);
    expect(err).toContain('no span of the newest 3 traces has "app.rply"');
    expect(err).toContain("which an erasure does not remove");
    expect((await run("attributes ls dry")).out).toBe("");
  });

  test("the command that senders proposes reads the service rightly", async () => {
    await say("proposed", first, second, others);
    const [, command = ""] =
      /^ +converge-ledger (attributes set .*)$/m.exec((await run("senders proposed/")).out) ?? [];
    expect(command).toBe(
      `attributes set proposed --prefix proposed/ --user app.customer --conversation ${combined} --question app.question --answer app.reply --model app.engine --input-tokens app.tokens_in --output-tokens app.tokens_out`,
    );
    const [, regroup = ""] = /converge-ledger (attributes regroup .*)/.exec((await run(command)).err) ?? [];
    expect((await run(regroup)).out).toBe("3 traces grouped by today's names; 3 pointers appended\n");
    const [sender] = (await client.senders({ prefix: "proposed/" })).senders;
    expect(sender).toMatchObject({ conversations: 2, lacks: [] });
    expect(sender?.proposal).toBeUndefined();
  });

  test("senders names the steps that are left: the model, and the regrouping", async () => {
    await say("partly", first, second);
    const { model, ...withoutModel } = ownNames;
    await client.attributes.set("partly", { ...withoutModel, conversation: "app.chat" });
    const { out } = await run("senders partly/");
    expect(out).toContain("no model (2 of 2): calls have tokens but name no model");
    expect(out).toContain(`attributes set partly --prefix partly/ --model ${model}\n`);
    expect(out).toMatch(/^ +remedy: .*: converge-ledger attributes regroup partly$/m);
  });
});

describe("conversations", () => {
  test("new traces are grouped at once, and stored ones by a regrouping that only appends", async () => {
    const [spans = []] = await say("grouped", first, others);
    await client.attributes.set("grouped", { ...ownNames, conversation: combined });
    await say("grouped", second);
    expect(await chatsBelow(client, "grouped/")).toEqual([
      `grouped/u-1:1 u-1: ${second.question}`,
      `trace u-1: ${first.question}`,
      `trace u-2: ${others.question}`,
    ]);
    const before = await textsLeft("grouped/traces/");
    expect(await client.attributes.regroup("grouped", { dryRun: true })).toEqual({
      traces: 3,
      unnamed: 0,
      pointers: 0,
      gaps: [],
    });
    expect(await chatsBelow(client, "grouped/")).toHaveLength(3);
    expect(await client.attributes.regroup("grouped")).toMatchObject({ traces: 3, pointers: 2 });
    const regrouped = [
      `grouped/u-1:1 u-1: ${first.question} ${second.question}`,
      `grouped/u-2:1 u-2: ${others.question}`,
    ];
    expect(await chatsBelow(client, "grouped/")).toEqual(regrouped);
    expect(await textsLeft("grouped/traces/")).toBe(before);

    expect(await client.attributes.regroup("grouped")).toMatchObject({ pointers: 0 });
    expect(await post("grouped/", spans)).toEqual({});
    expect((await client.describe("grouped/grouped/u-1:1")).latestSequence).toBe(2n);
    expect(await chatsBelow(client, "grouped/")).toEqual(regrouped);
  });

  test("a shared id is split, and joined again, only by a regrouping", async () => {
    const more = { "session.id": "1" };
    await say("split", { ...first, more }, { ...others, more });
    const ids = async (): Promise<string[]> =>
      (await chatsBelow(client, "split/")).map((line) => line.split(" ")[0] ?? "");
    await client.attributes.set("split", { ...ownNames, conversation: "app.customer+session.id" });
    expect(await ids()).toEqual(["split/1"]);
    await client.attributes.regroup("split");
    await say("split", { ...second, more });
    expect(await ids()).toEqual(["split/u-1:1", "split/u-2:1"]);

    const { stays } = await client.eraseConversation("split/split/1", { dryRun: true });
    expect(stays.map(({ context }) => context).toSorted()).toEqual([
      "split/split/u-1:1",
      "split/split/u-2:1",
    ]);

    expect((await run("attributes remove split conversation")).err).toContain("attributes regroup split");
    expect(await ids()).toEqual(["split/u-1:1", "split/u-2:1"]);
    await client.erase("split/split/1", { from: 1n, to: 1n });
    await client.attributes.regroup("split");
    expect(await ids()).toEqual(["split/1"]);
    expect((await client.conversation("split/split/1")).inputTokens).toBe(300);
  });

  test("a regrouping without own names joins traces that were stored before their tracer was known", async () => {
    for (const turn of [first, second]) {
      const spans = turnOf("older", { ...turn, more: { "langfuse.session.id": "s-1" } });
      const [traceId, resource] = [traceIdOf(spans), { attributes: { "service.name": "older" } }];
      for (const span of spans)
        await client.append(`older/traces/${traceId}`, "span", { ...span, resource, scope: {} });
      await client.append("older/older", "trace", { context: `older/traces/${traceId}`, traceId });
    }
    expect(await chatsBelow(client, "older/")).toHaveLength(2);
    await client.attributes.regroup("older");
    expect(await chatsBelow(client, "older/")).toEqual([expect.stringMatching(/^older\/s-1 /)]);
  });

  test("a trace whose pointer is missing is listed alone, and is erased with its conversation", async () => {
    await client.attributes.set("unlisted", { ...ownNames, conversation: combined });
    await say("unlisted", first, second);
    await client.erase("unlisted/unlisted/u-1:1", { from: 2n, to: 2n });
    expect(await chatsBelow(client, "unlisted/")).toEqual([
      `trace u-1: ${second.question}`,
      `unlisted/u-1:1 u-1: ${first.question}`,
    ]);
    await client.eraseConversation("unlisted/unlisted/u-1:1");
    expect(await textsLeft("unlisted/")).not.toContain("app.question");
  });
});

describe("erasure", () => {
  test("of a user takes a call with an account of its own, and a record with the user in a list", async () => {
    const [call = {}, request = {}] = turnOf("account", { ...first, customer: "u-8" });
    const resource = { attributes: { "service.name": "listed" } };
    await post("account/", [
      { ...call, attributes: { "user.id": "service-account", "app.prompt": "Her address" } },
      request,
    ]);
    await post("account/", [{ resource, timeUnixNano: "1", body: "Her card", attributes: { ids: ["u-8"] } }]);
    await client.attributes.set("account", ownNames);
    await client.attributes.set("listed", { user: "ids.0" });
    await client.eraseUser("u-8", { prefix: "account/", allApplications: true });
    await client.attributes.remove("listed");
    expect(await textsLeft("account/")).not.toMatch(/Her |parcel/);
  });

  test("of a stored chat names the traced conversation whose id combines that of the chat", async () => {
    const chat = crypto.randomUUID();
    await client.attributes.set("halves", { ...ownNames, conversation: combined });
    await say("halves", { ...first, chat }, others);
    await client.append(`halves/chats/${chat}`, "message", { role: "user", content: first.question });
    const { stays } = await client.eraseConversation(`halves/chats/${chat}`, { dryRun: true });
    expect(stays.map(({ context }) => context)).toEqual([`halves/halves/u-1:${chat}`]);
  });

  test("of a user takes stored traces and log records by the own name, and keeps a late turn out", async () => {
    const mine = { ...first, customer: "u-7" };
    await say("forget", mine, others);
    const late = turnOf("forget", { ...mine, question: "Is this late?" });
    const resource = { attributes: { "service.name": "forget" } };
    await post("forget/", [
      { resource, timeUnixNano: "1", body: "The card was declined.", attributes: { "app.customer": "u-7" } },
    ]);
    // The catalog has read the traces without the names.
    await client.conversations({ prefix: "forget/" });
    await client.attributes.set("forget", ownNames);
    expect(await client.eraseUser("u-7", { prefix: "forget/" })).toMatchObject({ gaps: [] });
    await post("forget/", late);
    const left = await textsLeft("forget/");
    expect(left).not.toMatch(/u-7|parcel|declined|this late/);
    expect(left).toContain(others.question);
  });
});

describe("evidence", () => {
  const prove = async (token: string, ...flags: string[]): Promise<string> =>
    (await run(["prove --conversation proven/proven/u-1:1", ...flags].join(" "), token)).out;

  test("carries the sealed names that it was read with, and no others", async () => {
    await client.attributes.set("proven", { ...ownNames, conversation: combined });
    await client.attributes.set("secret-service", { user: "secret.attribute" });
    await say("proven", first, second);
    const { token } = await client.access.issue("proven-reader", ["read:proven/*"]);
    const [file, extract] = [await prove(token, "--complete"), await prove(token)];
    // The command of 0.7.0 has only the names sealed.
    const { attributeNames = [], members } = citedReadingIn(file);
    const unsealed = await withoutSeal(file, key);
    const withNamesSeal = async (ids: string[]): Promise<string> => {
      const { seal } = await client.attributes.seal(attributeNames.map(serviceMessageOf), ids);
      return await withReading(unsealed, key, (reading) => ({ ...reading, namesSeal: seal }));
    };
    const old = await withNamesSeal(members.map(({ contextId }) => contextId));
    const replayed = await withNamesSeal(["proven/proven/u-2:1"]);
    await client.attributes.remove("proven");
    await client.attributes.regroup("proven");
    for (const text of [file, extract, old]) {
      expect(text).toContain("user from <code>app.customer</code>");
      expect(text).not.toContain("secret");
      const { code, out } = await verify(text, "--key", key);
      expect([code, out.includes(second.question), out.includes("app.customer")]).toEqual([0, true, true]);
    }

    const swapped = (text: string) =>
      withReading(text, key, (reading) => ({
        ...reading,
        user: "1",
        attributeNames: reading.attributeNames?.map((row) => ({
          ...row,
          names: { ...row.names, user: "app.chat" },
        })),
      }));
    for (const forged of [await swapped(file), await swapped(old), unsealed, replayed]) {
      const { code, err } = await verify(forged, "--key", key);
      expect([code, err]).toEqual([1, expect.stringContaining("seal")]);
    }
  });

  test("a reader learns only the names of its own prefix, and gets no seal for others", async () => {
    await client.attributes.set("neighbour", { user: "hidden.name" });
    await client.attributes.set("own", { user: "app.customer" });
    const [spans = []] = await say("own", first);
    const { token } = await client.access.issue("own-reader", ["read:own/*"]);
    const { attributes } = createLedgerClient({ url, token });
    const rows = await attributes.ofContext(`own/traces/${traceIdOf(spans)}`);
    expect(rows.map(({ service }) => service)).toEqual(["own"]);
    expect(await attributes.ofContext("own/neighbour/none")).toEqual([]);
    await expect(attributes.list()).rejects.toThrow("operate");
    const changed = rows.map((row) => ({
      ...row,
      names: row.names.map((name) => ({ ...name, attribute: "x" })),
    }));
    await expect(attributes.seal(changed, [])).rejects.toThrow("not the ledger's attribute names");
  });
});

describe("plain HTTP", () => {
  test("sets, lists, regroups and removes", async () => {
    await say("plain", first);
    expect(
      (await http("PUT", `/v1/attributes?service=plain&conversation=${combined}&input_tokens=app.tokens_in`))
        .status,
    ).toBe(200);
    const { services } = (await (await http("GET", "/v1/attributes")).json()) as { services: JsonObject[] };
    expect(services.find(({ service }) => service === "plain")).toMatchObject({
      names: [
        { fact: "conversation", attribute: combined },
        { fact: "input_tokens", attribute: "app.tokens_in" },
      ],
      needsRegrouping: true,
    });
    expect(await (await http("POST", "/v1/attributes/regroup?service=plain")).json()).toMatchObject({
      pointers: 1,
      nextPageToken: "",
    });
    expect(
      await (await http("DELETE", "/v1/attributes?service=plain&facts=input_tokens")).json(),
    ).toMatchObject({ removed: [{ fact: "input_tokens" }] });
  });
});

describe("refusals", () => {
  test.each([
    ["attributes set", "set needs a service"],
    ["attributes set shop", "set needs the name of an attribute"],
    ["attributes set shop user x", "one argument too many"],
    ["attributes set shop --user a --user b", "--user takes one attribute"],
    ["attributes set shop --conversation a+b+c+d+e", "combines more than 4 attributes"],
    ["attributes set shop --conversation a+", "is no name of an attribute"],
    [`attributes set shop --user ${"a".repeat(257)}`, "up to 256 bytes"],
    [`attributes set ${"s".repeat(257)} --user a`, "is no service.name"],
    ["attributes set shop --user a --prefix otel/*", "is no prefix of traces"],
    ["attributes remove shop", "has no such name"],
    ["attributes remove shop colour", "is unknown"],
    ["attributes remove shop --user a", "name the facts after the service"],
  ])("%s", async (line, message) => {
    const { code, err } = await run(line);
    expect([code === 0, err]).toEqual([false, expect.stringContaining(message)]);
  });

  test("nobody appends to the context of the names, or erases it", async () => {
    await client.attributes.set("kept", { user: "a" });
    await expect(
      client.append(attributesContextId, "attributes:set", { service: "x", names: { user: "y" } }),
    ).rejects.toThrow();
    await expect(client.erase(attributesContextId, "all")).rejects.toThrow();
  });

  test("a regrouping without the prefix of the names is told that prefix", async () => {
    await client.attributes.set("tenant", { conversation: "a" }, { prefix: "acme/" });
    expect((await run("attributes regroup tenant")).err).toContain("regroup tenant --prefix acme/");
  });

  test("a page token is void once the names have changed", async () => {
    await client.attributes.set("paged", { conversation: "b" });
    const token = Buffer.from(JSON.stringify(["a", "", 0])).toString("base64url");
    for (const given of [token, "%ff"])
      expect((await http("POST", `/v1/attributes/regroup?service=paged&page_token=${given}`)).status).toBe(
        400,
      );
  });

  test("the limits on changes and on services hold", async () => {
    for (let change = 0; change < limits.groupingsMax; change += 1)
      await client.attributes.set("restless", { conversation: `c${change}` });
    await expect(client.attributes.set("restless", { conversation: "last" })).rejects.toThrow(
      "attributes regroup restless",
    );
    const room = limits.namedServicesMax - (await client.attributes.list()).length;
    await inLanes([...Array(room).keys()], 32, (at) => client.attributes.set(`filler-${at}`, { user: "a" }));
    await expect(client.attributes.set("one-more", { user: "a" })).rejects.toThrow("at most 256 services");
    await client.attributes.set("filler-0", { model: "b" });
  });
});
