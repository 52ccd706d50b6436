/**
 * `--log-reads` with every method, route and MCP tool. A new one fails until it is listed here, as one that gives out contents or
 * as one that does not. Those that do are called, each time by a caller of their own.
 *
 * @module
 */

import { afterAll, beforeAll, expect, test } from "bun:test";
import type { DescMethod, DescService } from "@bufbuild/protobuf";
import { createGrpcTransport, Http2SessionManager } from "@connectrpc/connect-node";
import { viewVersion } from "../../src/answers/transcript/view-items.ts";
import { tools } from "../../src/api/mcp/tools.ts";
import { createHttpApp } from "../../src/api/rpc/http/app.ts";
import { routes } from "../../src/api/rpc/http/rest/routes.ts";
import { readingMethod } from "../../src/record/access/reading-methods.ts";
import { allScopes, scopeText } from "../../src/record/access/scopes.ts";
import { callTool, mcpTypes } from "../support/mcp-call.ts";
import { startServerProcess } from "../support/server-process.ts";
import { until } from "../support/until.ts";
import {
  answers,
  bearer,
  clientOf,
  type GuardedServer,
  idOf,
  outcome,
  startGuarded,
} from "./guarded-server.ts";
import { type ReadLine, readLines, untilLogged } from "./read-lines.ts";

const [user, chat, traceId] = ["customer-42", "otel/shop/chat-1", "ab".repeat(16)];
const trace = `otel/traces/${traceId}`;
/** In all contents, search words and filters. */
const word = "kettle";
const note = { context: "notes/a" };
const cause = { context: "notes/cause" };
const notes = { prefix: "notes/" };
const ofUser = { conversation: chat, user };
const onNote = { contextId: note.context };
const selection = { ...notes, text: word, filters: [{ field: "meta.about", values: [word] }] };
const preview = { service: "shop", prefix: "otel/", dryRun: true };

/** A request, and what its lines name. */
type Case<Request> = readonly [request: Request, ...subjects: ReadLine[]];

const readingMethods: Readonly<Record<string, Case<object>>> = {
  Get: [onNote, note],
  Snapshot: [onNote, note],
  SnapshotStream: [onNote, note],
  Watch: [onNote, note],
  WatchContexts: [notes, notes, note, cause],
  FollowContexts: [notes, notes, note, cause],
  Search: [{ selection }, notes, note],
  ScanEntries: [{ selection }, notes, note],
  GetLatest: [{ selection }, notes, note],
  CountEntries: [{ selection, groupBy: ["meta.about"] }, notes],
  WalkCauses: [{ ...onNote, sequence: 1n }, note, cause],
  ProveInclusion: [{ ...onNote, sequence: 1n, checkpoint: true }, note],
  ProveCosigned: [{ ...onNote, sequence: 1n, unwitnessed: true }, note],
  ListConversations: [{ text: word }, { prefix: "" }, ofUser],
  CountConversations: [{ list: { user } }, { user }],
  GetUsageReport: [{ user, prefix: "otel/" }, { user, prefix: "otel/" }, ofUser],
  ListSenders: [{}, { prefix: "" }],
  ReadConversation: [{ contextId: trace }, { context: trace }, ofUser],
  ReadInputs: [{ contextId: trace }, { context: trace }, { conversation: chat }],
  SealExtract: [
    { contextId: chat, lastEntries: [chat, trace].map((contextId) => ({ contextId, sequence: 1n })) },
    { context: chat },
    { context: trace },
  ],
  ListFeedback: [{ conversationId: chat }, { conversation: chat }],
  SetTitle: [{ conversationId: trace, title: "" }, { conversation: chat }],
  ExportUser: [{ user }, { user }, ofUser],
  EraseConversations: [{ user, dryRun: true }, { user }],
  SetAttributes: [{ ...preview, names: [{ fact: "user", attribute: word }] }, { prefix: "otel/" }],
  RemoveAttributes: [{ ...preview, facts: ["tool"] }, { prefix: "otel/" }],
  ReadBackupLogs: [{ ranges: [{ ...onNote, through: 1n }] }, { prefix: "" }],
};

/** They write, or give only ids, counts, hashes, positions and settings. The messages of a group are not stored. */
const otherMethods = `
  Append AppendBatch AppendStream AppendMany Load LoadStream ListContexts ListRecentContexts GetContext
  GetCheckpoint GetTreeHead ProveConsistency ProveContext VerifyContext GetVerifierKeys Join Members Broadcast
  GetContextStatus ListContextStatus GetReplicationStatus ListForks WatchMembers Leave ForgetMember
  ListGossipKeys AddGossipKey UseGossipKey RemoveGossipKey GetConsumer SaveConsumer ListConsumers DeleteConsumer
  ListHalves AddFeedback ListPrices SetPrice RemovePrices LoadPriceList UnloadPriceList
  ListAttributes RegroupTraces SealAttributes Erase Compact BeginBackup ListBackupLogs SignBackup RecordVerifiedBackup
  IssueToken ListTokens RevokeToken WhoAmI IssueTicket Check List Watch ServerReflectionInfo`;

const selected = `prefix=notes/&q=${word}&meta.about=${word}`;
const previewed = "service=shop&prefix=otel/&dry_run=true";
/** By the patterns of the app and of the plain routes. */
const readingRoutes: Readonly<Record<string, readonly Case<string>[]>> = {
  "ALL /v1/*": [
    ["GET /v1/contexts/notes/a/watch", note],
    ["GET /v1/contexts/notes%2Fa/watch?proofs=true", note],
    ["GET /v1/watch?prefix=notes/", notes, note, cause],
  ],
  "GET /tlog/*": [["GET /tlog/contexts/notes%2Fa/tile/entries/000.p/1", note]],
  "GET /v1/contexts/{context}/entries": [["GET /v1/contexts/notes/a/entries", note]],
  "GET /v1/contexts/{context}/entries/{sequence}": [["GET /v1/contexts/notes/a/entries/1", note]],
  "GET /v1/contexts/{context}/entries/{sequence}/why": [
    ["GET /v1/contexts/notes/a/entries/1/why", note, cause],
  ],
  "GET /v1/contexts/{context}/entries/{sequence}/effects": [
    ["GET /v1/contexts/notes/cause/entries/1/effects", note, cause],
  ],
  "GET /v1/search": [[`GET /v1/search?${selected}`, notes, note]],
  "POST /v1/search": [[`POST /v1/search {"prefix":"notes/","q":"${word}"}`, notes, note]],
  "GET /v1/entries": [[`GET /v1/entries?${selected}`, notes, note]],
  "GET /v1/latest": [[`GET /v1/latest?${selected}`, notes, note]],
  "GET /v1/count": [[`GET /v1/count?${selected}`, notes]],
  "GET /v1/conversations": [[`GET /v1/conversations?text=${word}`, { prefix: "" }, ofUser]],
  "GET /v1/conversation-counts": [[`GET /v1/conversation-counts?user=${user}`, { user }]],
  "GET /v1/conversations/{context}": [[`GET /v1/conversations/${trace}`, { context: trace }, ofUser]],
  "GET /v1/inputs/{context}": [[`GET /v1/inputs/${trace}`, { context: trace }, { conversation: chat }]],
  "GET /v1/senders": [["GET /v1/senders", { prefix: "" }]],
  "GET /v1/usage": [[`GET /v1/usage?user=${user}`, { user }, ofUser]],
  "DELETE /v1/conversations": [
    [`DELETE /v1/conversations?user=${user}&dry_run=true&reason=${word}`, { user }],
  ],
  "DELETE /v1/conversations/{context}": [
    [`DELETE /v1/conversations/${chat}?dry_run=true`, { context: chat }],
  ],
  "GET /v1/export": [[`GET /v1/export?user=${user}`, { user }, ofUser]],
  "GET /v1/feedback/{context}": [[`GET /v1/feedback/${chat}`, { context: chat }]],
  "POST /v1/titles/{context}": [[`POST /v1/titles/${chat} {"title":""}`, { conversation: chat }]],
  "GET /v1/overview/preview": [["GET /v1/overview/preview?context=notes/a", note]],
  "PUT /v1/attributes": [[`PUT /v1/attributes?${previewed}&user=${word}`, { prefix: "otel/" }]],
  "DELETE /v1/attributes": [[`DELETE /v1/attributes?${previewed}&facts=tool`, { prefix: "otel/" }]],
};

/** `ALL /*` has the methods, and `ALL /mcp` the tools. Langfuse's routes only take data, or lead to the console. */
const otherRoutes = `
  ALL /*, ALL /mcp, GET /healthz, GET /readyz, GET /metrics, GET /console, GET /console/*, ALL /v1/session,
  ALL /add-checkpoint, ALL /witness/*, ALL /tlog/node/cosigned, ALL /api/public/otel/v1/*, ALL /api/public/scores,
  ALL /api/public/ingestion, GET /api/public/health, GET /api/public/projects, GET /project/*,
  GET /v1/contexts, GET /v1/contexts/{context}, POST /v1/contexts/{context}/entries, POST /v1/feedback/{context},
  GET /v1/overview/activity, GET /v1/overview/folders, GET /v1/overview/installation,
  GET /v1/consumers, GET /v1/consumers/{consumer}, PUT /v1/consumers/{consumer}, DELETE /v1/consumers/{consumer},
  GET /v1/prices, PUT /v1/prices, DELETE /v1/prices, PUT /v1/price-list, DELETE /v1/price-list,
  GET /v1/attributes, POST /v1/attributes/regroup`;

const readingTools: Readonly<Record<string, Case<object>>> = {
  recall: [{ query: word, prefix: "notes/" }, note],
  follow: [{ ...note, from_start: true }, note],
  prove: [note, note],
  why: [{ ref: "notes/a@1" }, note, cause],
  conversations: [{}, ofUser],
  conversation: [{ id: chat }, ofUser],
  usage: [{}, { prefix: "" }],
};
const otherTools = ["remember", "contexts"];

const methods: DescMethod[] = [];
for (const path of new Bun.Glob("**/*_pb.ts").scanSync({
  cwd: `${import.meta.dir}/../../src/gen`,
  absolute: true,
}))
  for (const exported of Object.values((await import(path)) as Record<string, DescService>))
    if (exported.kind === "service") methods.push(...exported.methods);

let server: GuardedServer;

beforeAll(async () => {
  server = await startGuarded("--log-reads", "--log-level", "error");
  const facts = {
    "openinference.span.kind": "LLM",
    "session.id": "chat-1",
    "user.id": user,
    "llm.model_name": "gpt-4o",
    "llm.token_count.prompt": "12",
    "llm.input_messages.0.message.role": "user",
    "llm.input_messages.0.message.content": `My ${word} leaks.`,
    "llm.output_messages.0.message.role": "assistant",
    "llm.output_messages.0.message.content": `We will replace the ${word}.`,
  };
  const attributesOf = (values: Record<string, string>): object[] =>
    Object.entries(values).map(([key, stringValue]) => ({ key, value: { stringValue } }));
  const nowNs = `${Date.now()}000000`;
  const span = {
    traceId,
    spanId: "cd".repeat(8),
    name: "turn",
    startTimeUnixNano: nowNs,
    endTimeUnixNano: nowNs,
    attributes: attributesOf(facts),
  };
  const resource = { attributes: attributesOf({ "service.name": "shop" }) };
  const traces = JSON.stringify({ resourceSpans: [{ resource, scopeSpans: [{ spans: [span] }] }] });
  for (const request of [
    "PUT /v1/attributes?service=shop&prefix=otel/&tool=app.tool",
    `POST /v1/traces ${traces}`,
    'POST /v1/contexts/notes/cause/entries?key=facts "It boils."',
    `POST /v1/contexts/notes/a/entries?key=facts&cause=notes/cause@1&meta.about=${word} "The ${word} is red."`,
  ])
    await answerTo(request, bearer(server.adminToken));
  // While the indexes are behind, an answer may lack what the tests expect it to name.
  for (const [request, id] of [
    [`GET /v1/search?${selected}`, note.context],
    [`GET /v1/conversations?text=${word}`, chat],
    [`GET /v1/usage?user=${user}`, chat],
  ] as const)
    await until(`${request} names ${id}`, async () =>
      (await (await send(request, bearer(server.adminToken))).text()).includes(id),
    );
});
afterAll(() => server[Symbol.asyncDispose]());

function send(request: string, headers: Record<string, string>): Promise<Response> {
  const [, method = "GET", path, body] = /^(\S+) (\S+)(?: (.*))?$/.exec(request) ?? [];
  const type = body !== undefined && { "content-type": "application/json" };
  return fetch(`${server.url}${path}`, { method, body: body ?? null, headers: { ...headers, ...type } });
}

/** Reads the whole answer, or a watch until it has caught up. Throws if the request is refused. */
async function answerTo(request: string, headers: Record<string, string>): Promise<void> {
  const answer = await send(request, headers);
  let text = "";
  for await (const piece of answer.body ?? []) {
    text += Buffer.from(piece).toString();
    if (request.includes("/watch") && /caught.?up/i.test(text)) break;
  }
  if (!answer.ok) throw new Error(text);
}

/** Makes calls with a new token, and returns all lines that name it. */
async function linesOf(
  call: (token: string) => Promise<unknown>,
  scopes = allScopes.map(scopeText),
): Promise<ReadLine[]> {
  const token = await server.issue(...scopes);
  await call(token);
  // Lines keep their order, so none is missing once that of a later call is there.
  const later = { user: idOf(token), prefix: "nothing/" };
  await answerTo(`GET /v1/conversation-counts?user=${later.user}&prefix=nothing/`, bearer(server.adminToken));
  await untilLogged(server, later);
  expect(server.stderr()).not.toContain(word);
  return readLines(server)
    .filter(({ caller }) => caller === `agent (${idOf(token)})`)
    .map(({ caller: _caller, ...fields }) => fields);
}

function expectLines(lines: readonly ReadLine[], method: string, subjects: readonly ReadLine[]): void {
  const sorted = (all: readonly ReadLine[]): string[] => all.map((line) => JSON.stringify(line)).sort();
  expect(sorted(lines)).toEqual(sorted(subjects.map((subject) => ({ method, ...subject }))));
}

test("every method, route and tool is listed", () => {
  const reading = Object.keys(readingMethods);
  const names = new Set(methods.map(({ name }) => name));
  expect(names).toEqual(new Set([...reading, ...otherMethods.trim().split(/\s+/)]));
  expect(new Set([...names].filter((name) => readingMethod(name) !== undefined))).toEqual(new Set(reading));
  // A name that two services share must be judged for each.
  const shared = [...Map.groupBy(methods, ({ name }) => name)].filter(([, all]) => all.length > 1);
  expect(shared.map(([name, all]) => `${name} ${all.length}`).sort()).toEqual(
    ["Join", "Members", "ServerReflectionInfo", "Watch"].map((name) => `${name} 2`),
  );

  const patterns = [
    ...createHttpApp({ corsOrigins: [] } as never).routes.map(({ method, path }) => `${method} ${path}`),
    ...routes.map(({ method, template }) => `${method} ${template}`),
  ];
  expect(new Set(patterns)).toEqual(
    new Set([...Object.keys(readingRoutes), ...otherRoutes.trim().split(/,\s+/)]),
  );
  expect(new Set(tools.map(({ definition }) => definition.name))).toEqual(
    new Set([...Object.keys(readingTools), ...otherTools]),
  );
});

for (const method of methods) {
  const { name, parent } = method;
  const [request, ...subjects] = readingMethods[name] ?? [];
  if (request === undefined || parent.name === "Health") continue;
  test(`${name} is logged on every protocol`, async () => {
    const begin = methods.find((each) => each.name === "BeginBackup");
    for (const [, transport] of server.ways) {
      const lines = await linesOf(async (token) => {
        const [backup] =
          name === "ReadBackupLogs" && begin
            ? await Array.fromAsync(answers(transport, begin, token, [{}]))
            : [];
        const nodeId = (backup as { source: { nodeId: string } } | undefined)?.source.nodeId;
        for await (const answer of answers(transport, method, token, [{ ...request, nodeId }]))
          if (name === "Watch" || Bun.inspect(answer, { depth: 5 }).includes('"caughtUp"')) break;
      });
      expectLines(lines, name, subjects);
    }
  });
}

for (const [pattern, cases] of Object.entries(readingRoutes))
  for (const [request, ...subjects] of cases)
    test(`${request} is logged`, async () => {
      const route = routes.find(({ method, template }) => `${method} ${template}` === pattern);
      const stream = request.includes("/v1/watch") ? "FollowContexts" : "Watch";
      const method = route?.operation ?? (request.includes("/tlog/") ? "GetEntryBundle" : stream);
      expectLines(await linesOf((token) => answerTo(request, bearer(token))), method, subjects);
    });

for (const [name, [given, ...subjects]] of Object.entries(readingTools))
  test(`the tool ${name} is logged`, async () => {
    const lines = await linesOf((token) => callTool({ url: server.url, token }, name, given));
    for (const subject of subjects)
      expect(lines).toContainEqual(expect.objectContaining({ via: "mcp", ...subject }));
  });

test("a resource of MCP is logged", async () => {
  const params = { uri: "ledger://contexts/notes%2Fa" };
  const request = `POST /mcp ${JSON.stringify({ jsonrpc: "2.0", id: 1, method: "resources/read", params })}`;
  const lines = await linesOf((token) => answerTo(request, { ...mcpTypes, ...bearer(token) }));
  expect(lines).toContainEqual({ method: "Get", via: "mcp", ...note });
});

test("the console's view of a conversation is logged with its user", async () => {
  const method = methods.find(({ name }) => name === "ReadConversation");
  const [, transport] = server.ways[0] ?? [];
  const request = { contextId: chat, view: { version: viewVersion, source: "otel" } };
  const lines = await linesOf((token) =>
    Array.fromAsync(answers(transport as never, method as never, token, [request])),
  );
  expectLines(lines, "ReadConversation", [{ context: chat }, ofUser]);
});

test("a ticket and a cookie are logged as their token", async () => {
  const lines = await linesOf(async (token) => {
    const { ticket } = await clientOf(server, token).access.ticket(note.context);
    await answerTo(`GET /v1/contexts/notes/a/watch?ticket=${ticket}`, {});
    const [cookie = ""] =
      (await send("POST /v1/session", bearer(token))).headers.getSetCookie()[0]?.split(";") ?? [];
    await answerTo("GET /v1/contexts/notes/cause/entries", { cookie });
  });
  expect(lines).toEqual([
    { method: "Watch", ...note },
    { method: "Get", ...cause },
  ]);
});

test("refused calls are not logged", async () => {
  const [, transport] = server.ways[0] ?? [];
  const lines = await linesOf(
    async (token) => {
      for (const method of methods) {
        const [request] = (method.parent.name !== "Health" && readingMethods[method.name]) || [];
        if (request === undefined) continue;
        const call = Array.fromAsync(answers(transport as never, method, token, [request]));
        expect([method.name, await outcome(call)]).toEqual([method.name, "SCOPE_MISSING"]);
      }
      for (const [request] of Object.values(readingRoutes).flat())
        expect([request, (await send(request, bearer(token))).status]).toEqual([request, 403]);
    },
    ["append:other"],
  );
  expect(lines).toEqual([]);
});

test("writes, and calls that give only ids and counts, are not logged", async () => {
  const lines = await linesOf(async (token) => {
    for (const request of [
      'POST /v1/contexts/written/entries?key=facts&cause=notes/a@1 "text"',
      "GET /v1/contexts",
      "GET /v1/contexts/notes/a",
      "GET /v1/contexts/notes/a/entries?after=1",
      "GET /v1/overview/activity?from_ms=0&step_ms=1&steps=1",
      "GET /tlog/contexts/notes%2Fa/checkpoint",
    ])
      await answerTo(request, bearer(token));
  });
  expect(lines).toEqual([]);
});

test("an open follower is logged for a context that begins later", async () => {
  const token = await server.issue("read:later/*");
  const answer = await send("GET /v1/watch?prefix=later/", bearer(token));
  await server.admin.append("later/a", "facts", word);
  await untilLogged(server, { caller: `agent (${idOf(token)})`, context: "later/a" });
  await answer.body?.cancel();
});

test("a caller without a token is logged with its address on both ports, and only with the flag", async () => {
  await using open = await startServerProcess({ flags: ["--log-reads"] });
  await using plain = await startServerProcess();
  const get = methods.find(({ name }) => name === "Get");
  for (const each of [plain, open]) {
    await clientOf(each).append("on/http", "facts", word);
    await clientOf(each).append("on/grpc", "facts", word);
    await (await fetch(`${each.url}/v1/contexts/on/http/entries`)).text();
    const sessionManager = new Http2SessionManager(`http://${each.grpc}`);
    const transport = createGrpcTransport({ baseUrl: `http://${each.grpc}`, sessionManager });
    await Array.fromAsync(answers(transport, get as never, "", [{ contextId: "on/grpc" }]));
    sessionManager.abort();
  }
  await until("both are logged", () => readLines(open).length === 2);
  const line = { caller: "anonymous", address: "127.0.0.1", method: "Get" };
  expect(readLines(open)).toEqual(["on/http", "on/grpc"].map((context) => ({ ...line, context })));
  expect(plain.stderr()).not.toContain("on/");
});
