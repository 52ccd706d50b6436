/** Listing and reading conversations with the client, over plain HTTP, and on the command line. */

import { afterAll, afterEach, beforeAll, describe, expect, test } from "bun:test";
import { create } from "@bufbuild/protobuf";
import { runCli } from "../../src/cli/cli.ts";
import { terminalTableOf } from "../../src/cli/conversation-lines.ts";
import {
  type ConversationsOptions,
  createLedgerClient,
  type LedgerClient,
  readFailure,
} from "../../src/client/index.ts";
import { listConversations } from "../../src/answers/list.ts";
import { limits } from "../../src/core/limits.ts";
import { shares } from "../../src/core/memory-shares.ts";
import { noPrices } from "../../src/readers/prices/pricer.ts";
import { withValues } from "../support/with-values.ts";
import { ListConversationsRequestSchema } from "../../src/gen/converge/ledger/v1/conversations_pb.ts";
import { ScanPool } from "../../src/answers/scan/scan-pool.ts";
import { createSystemClock } from "../../src/system/system-clock.ts";
import { clientTools } from "../cli/client-tools.ts";
import { send } from "../console/recorded-traces.ts";
import { damage } from "../search/scan/scanning.ts";
import { type InProcessServer, startInProcessServer } from "../support/in-process-server.ts";
import { type Listening, startListeners } from "../support/ledger-listeners.ts";
import { memoryIo } from "../support/memory-io.ts";
import { expectConversations, fillLedger, spans, storeRecording, storeTraced } from "./listed-ledger.ts";

const workerUrl = new URL("../../src/server/store-writer.ts", import.meta.url);
let server: InProcessServer;
let url: string;
let client: LedgerClient;

beforeAll(async () => {
  server = await startInProcessServer(workerUrl, { index: "none", drainMs: "0" });
  url = server.url;
  client = createLedgerClient({ url, attemptsMax: 1 });
  await fillLedger(client, url);
});
afterEach(async () => {
  for await (const { contextId } of client.list({ prefix: "own/" })) await client.erase(contextId, "all");
});
afterAll(() => server[Symbol.asyncDispose]());

async function fill({ httpPort }: Listening): Promise<LedgerClient> {
  const address = `http://127.0.0.1:${httpPort}`;
  const filled = createLedgerClient({ url: address });
  await fillLedger(filled, address);
  return filled;
}

async function cli(...args: string[]): Promise<{ code: number; out: string; err: string }> {
  const io = memoryIo({ env: { CONVERGE_LEDGER_URL: url } });
  const code = await runCli(args, io, clientTools);
  return { code, out: io.written.out(), err: io.written.err() };
}

async function idsOf(options: ConversationsOptions): Promise<string[]> {
  return (await client.conversations(options)).conversations.map(({ id }) => id);
}

const jsonAt = async (path: string): Promise<Record<string, unknown>> =>
  (await (await fetch(`${url}${path}`)).json()) as Record<string, unknown>;
const reasonOf = (call: Promise<unknown>): Promise<string> =>
  call.then(
    () => "OK",
    (error: unknown) => readFailure(error).reason ?? "",
  );

describe("the list", () => {
  test("has each conversation once, and neither its traces nor other contexts", () =>
    expectConversations(client));

  test("filters", async () => {
    await storeTraced(url, "own/team/", "user-8");
    expect(await idsOf({ user: "user-8" })).toEqual(["own/team/books/chat"]);
    expect(await idsOf({ user: "user" })).toEqual([]);
    expect(await idsOf({ source: "langgraph" })).toEqual(["threads/garden"]);
    expect(await idsOf({ prefix: "sessions/" })).toEqual(["sessions/garden"]);
    expect(await idsOf({ prefix: "threads/", failed: true })).toEqual(["threads/garden"]);
    await client.append("own/calm", "message", { role: "user", content: "hello" });
    expect(await idsOf({ failed: true })).not.toContain("own/calm");
    const { lastAppendedAtNs: time } = await client.describe("sessions/garden");
    for (const byId of [false, true]) {
      expect(await idsOf({ until: time, byId })).toEqual(["threads/garden"]);
      expect(await idsOf({ since: time, until: time + 1n, byId })).toEqual(["sessions/garden"]);
    }
  });

  test.each([false, true])("continues after each page, by id: %p", async (byId) => {
    const paged: string[] = [];
    let pageToken = "";
    do {
      const page = await client.conversations({ limit: 1, pageToken, byId });
      paged.push(...page.conversations.map(({ id }) => id));
      pageToken = page.nextPageToken;
    } while (pageToken !== "");
    expect(paged).toEqual(await idsOf({ byId }));
  });

  test("ends a page after a number of contexts, and the client continues", async () => {
    using _ = withValues(limits, { conversationsExaminedMax: 40 });
    await using memory = await startListeners();
    const other = await fill(memory);
    const input = {
      key: "k",
      payload: new Uint8Array(1),
      metadata: [],
      receivedLamport: 0n,
      idempotencyKey: "",
    };
    const ids = Array.from({ length: limits.conversationsExaminedMax + 10 }, (_, at) => `a/${at}`);
    await Promise.all(ids.map((id) => memory.ledger.append(id, input, { minCopies: 0 })));
    const examined: number[] = [];
    const { conversations } = await other.conversations({
      byId: true,
      onProgress: (count) => examined.push(count),
    });
    expect(examined[0]).toBeLessThan(ids.length);
    expect(examined.at(-1)).toBeGreaterThan(ids.length);
    expect(conversations).toHaveLength(3);
    const plain = await fetch(`http://127.0.0.1:${memory.httpPort}/v1/conversations?order=id`);
    expect(await plain.json()).toHaveProperty("conversations.length", 3);
  });

  test("leaves out what is erased", async () => {
    await storeRecording(client, "langgraph", "own/thread");
    await storeTraced(url, "own/erased/", "user-9");
    await client.erase("own/thread", "all");
    const { members } = await client.conversation("own/erased/books/chat");
    for (const { context, role } of members) if (role === "trace") await client.erase(context, "all");
    expect(await idsOf({ prefix: "own/" })).toEqual([]);
    expect(await reasonOf(client.conversation("own/thread"))).toBe("CONVERSATION_NOT_FOUND");
  });

  test("names a damaged conversation as a gap, also to a filter", async () => {
    await using memory = await startListeners();
    const other = await fill(memory);
    damage(memory, "Both are dry.");
    for (const user of [undefined, "user-7"]) {
      const { conversations, gaps } = await other.conversations(user === undefined ? {} : { user });
      expect(conversations.map(({ id }) => id)).toContain("otel/books/chat");
      expect(gaps).toEqual([expect.stringContaining("sessions/garden")]);
    }
  });

  test("sums a large conversation whole", async () => {
    const content = "word ".repeat(20_000);
    for (let turn = 0; turn < 5; turn++)
      await client.append("own/large", "message", { role: "user", content: turn + content });
    const [large] = (await client.conversations({ limit: 1 })).conversations;
    expect(large).toMatchObject({
      id: "own/large",
      turns: 5,
      problem: "",
    });
    expect(await client.conversations({ user: "nobody" })).toMatchObject({ conversations: [], gaps: [] });
    const whole = await client.conversation("own/large");
    expect([whole.turns, whole.messages.length, whole.problem]).toEqual([5, 5, ""]);
    expect(await jsonAt("/v1/conversations/own/large")).toEqual(JSON.parse(JSON.stringify(whole)) as never);
  });

  test("finds a failure and a second user late in a large conversation", async () => {
    const content = "word ".repeat(30_000);
    const failure = { type: "tool_result", tool_use_id: "call", content: "too wet", is_error: true };
    for (const message of [{ content, user: "early" }, { content }, { content: [failure], user: "late" }])
      await client.append("own/large", "message", { role: "user", ...message });
    for (const filter of [{ failed: true }, { user: "late" }])
      expect(await client.conversations({ prefix: "own/", ...filter })).toMatchObject({
        conversations: [{ user: "early", failures: 1, problem: "" }],
        gaps: [],
      });
  });

  test("holds only one large conversation at a time for a filter", async () => {
    using _ = withValues(shares, { smallReadBytes: 2 ** 19 });
    await using memory = await startListeners();
    const padding = "x".repeat(2 ** 20 / 8);
    for (const name of ["1", "2"]) {
      const attributes = { "session.id": name, padding };
      for (const digit of "12345678")
        await send(`http://127.0.0.1:${memory.httpPort}`, [
          {
            ...spans[0],
            resource: { attributes: { "service.name": "books" } },
            traceId: (name + digit).repeat(16),
            attributes,
          },
        ]);
    }
    const pool = new ScanPool(createSystemClock(), 1, 1.5 * 2 ** 20);
    const call = {
      pool,
      ledger: memory.ledger,
      prices: noPrices,
      holder: undefined,
      signal: new AbortController().signal,
    };
    const request = create(ListConversationsRequestSchema, { prefix: "otel/books/", user: "nobody" });
    expect(await listConversations(call, request)).toMatchObject({
      conversations: [],
      gaps: [],
      examined: 2,
    });
  });

  test("finds the second user of a traced conversation", async () => {
    await storeTraced(url, "own/pair/", "user-1");
    await storeTraced(url, "own/pair/", "user-2", "ab".repeat(16));
    expect(await idsOf({ user: "user-2" })).toEqual(["own/pair/books/chat"]);
  });

  test("is the same over plain HTTP and on the command line", async () => {
    const first = await jsonAt("/v1/conversations?limit=2&since=2020-01-01");
    const second = await jsonAt(String(first["next"]));
    const lines = (await cli("conversations", "--json")).out.trimEnd().split("\n");
    expect([first, second].flatMap((page) => page["conversations"])).toEqual(
      lines.map((line) => JSON.parse(line)),
    );
    const { out, err } = await cli("conversations", "threads/*");
    expect([out, err]).toEqual([
      expect.stringMatching(/^threads\/garden\t.*\tlanggraph\t.*\tWater the plants\n$/),
      "",
    ]);
    expect((await cli("conversations", "-n", "1")).err).toContain("--page-token");
  });

  test("takes a period at each door, as counts of steps do", async () => {
    await client.append("own/old", "message", {
      role: "user",
      content: "hello",
      timestamp: "2025-03-31T23:00:00Z",
    });
    expect(await idsOf({ during: "2025-03" })).toEqual(["own/old"]);
    expect(await jsonAt("/v1/conversations?during=2025-04&time_zone=Asia/Tokyo")).toMatchObject({
      conversations: [{ id: "own/old" }],
    });
    expect((await cli("conversations", "--during", "2025-04", "--time-zone", "Asia/Tokyo")).out).toStartWith(
      "own/old\t",
    );
    const counted = await cli(
      "count",
      "--during",
      "2025-04",
      "--time-zone",
      "Asia/Tokyo",
      "--group-by",
      "step.kind",
      "--json",
    );
    expect(JSON.parse(counted.out)).toMatchObject({ count: 1 });
    expect(await jsonAt("/v1/count?during=2025-03&step.kind=user")).toMatchObject({ count: 1 });
    const { count } = await jsonAt("/v1/count?during=2025-03&sum=step.duration_ms");
    expect(count).toBeGreaterThan(0);
    for (const name of ["median", "p95"]) {
      expect(await jsonAt(`/v1/count?during=2025-03&${name}=step.duration_ms`)).toMatchObject({ count });
      const printed = await cli("count", "--during", "2025-03", `--${name}`, "step.duration_ms", "--json");
      expect(JSON.parse(printed.out)).toMatchObject({ count });
    }
    expect((await cli("dump", "--during", "2025-03", "--columns", "step.conversation")).out).toContain(
      "own/old",
    );
    expect(await cli("dump", "--during", "2025-03")).toMatchObject({
      code: 2,
      err: expect.stringContaining("--time-field step.time"),
    });
    expect(await jsonAt("/v1/count?during=1w&since=1d&time=step.time")).toMatchObject({
      status: 400,
      field: "during",
    });
  });

  test("has the outcome below each row in a terminal, as harmless text", async () => {
    await client.append("own/shop", "message", {
      role: "user",
      content: "Open?",
      timestamp: "2025-03-01T09:00:00Z",
    });
    await client.append("own/shop", "message", {
      role: "assistant",
      content: "\u{1B}[2J\nYes",
      timestamp: "2025-03-01T09:05:00Z",
    });
    const { conversations } = await client.conversations({ prefix: "own/" });
    expect(terminalTableOf(conversations).split("\n").slice(1)).toEqual([
      expect.stringMatching(/^own\/shop +2025-03-01T09:00:00Z +5 min +plain/),
      "  Open?",
      expect.stringMatching(/^ {2}answer: \\\S+\[2J Yes$/),
      "",
    ]);
  });

  test("refuses wrong parameters", async () => {
    const wrong = {
      source: "langchain",
      user: "",
      after: "x",
      since: "soon",
      limit: "1001",
      during: "March",
      sort: "size",
    };
    for (const [field, value] of Object.entries(wrong))
      expect(await jsonAt(`/v1/conversations?${field}=${value}`)).toMatchObject({ status: 400, field });
  });
});

describe("one conversation", () => {
  test("has each result beside its call, with the entries of both", async () => {
    const { out } = await cli("show", "threads/garden");
    expect(out.match(/Water the plants/g)).toHaveLength(1);
    expect(out).toMatch(
      / {2}call water\n {4}\{"plant":"cactus"\}\n {2}FAILED {2}threads\/garden@\d+\n {4}Error: too wet/,
    );
  });

  test("is found from one of its traces", async () => {
    const { out } = await cli("show", `otel/traces/${String(spans[0]?.["traceId"])}`, "--json");
    expect(JSON.parse(out)).toEqual(await jsonAt("/v1/conversations/otel/books/chat"));
  });

  test("is found from one of its entries, unless a context has that id", async () => {
    expect(await cli("show", "threads/garden@3")).toEqual(await cli("show", "threads/garden"));
    await client.append("own/chat@3", "message", { role: "user", content: "hello" });
    expect((await cli("show", "own/chat@3")).out).toContain("own/chat@3@1\n    hello");
  });

  test("has a gap in the place of erased entries, and harmless text", async () => {
    const texts = ["first", "secret", "secret too", "\u{1B}[2J\u{202E}\rlast\nuser  forged@1"];
    for (const content of texts) await client.append("own/chat", "message", { role: "user", content });
    await client.erase("own/chat", { from: 2, to: 3 });
    const { out } = await cli("show", "own/chat");
    expect(out).toMatch(/first\n\n\[own\/chat: entries 2 to 3 are erased\]\n\nuser .* own\/chat@4\n/);
    expect(out).toEndWith("    \\u{1b}[2J\\u{202e}\\u{d}last\n    user  forged@1\n");
  });

  test("without recorded text has a hint, as the list has", async () => {
    const attributes = {
      "gen_ai.operation.name": "chat",
      "gen_ai.conversation.id": "mute",
      "gen_ai.input.messages": JSON.stringify([{ role: "user", parts: [] }]),
    };
    await send(
      url,
      [{ ...spans[0], resource: { attributes: { "service.name": "books" } }, attributes }],
      "own/",
    );
    for (const command of ["show", "conversations"]) {
      const { out, err } = await cli(command, "own/books/mute");
      expect(out).toContain("(not recorded)");
      expect(err.match(/CAPTURE_MESSAGE_CONTENT=true/g)).toHaveLength(1);
      expect((await cli(command, "otel/books/chat")).err).toBe("");
    }
  });

  test("is not found for other contexts", async () => {
    expect(await cli("show", "garden")).toMatchObject({
      code: 1,
      err: expect.stringContaining('list the ids with "converge-ledger conversations"'),
    });
    expect(await reasonOf(client.conversation("notes"))).toBe("CONVERSATION_NOT_FOUND");
    expect(await jsonAt("/v1/conversations/none")).toMatchObject({
      status: 404,
      reason: "CONVERSATION_NOT_FOUND",
    });
  });
});
