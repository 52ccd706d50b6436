/** The list of senders, and the hints of `conversations` that lead to it. */

import { afterEach, beforeEach, describe, expect, test } from "bun:test";
import { AIMessage, HumanMessage } from "@langchain/core/messages";
import { emptyCheckpoint } from "@langchain/langgraph-checkpoint";
import { createResumableStreamContext } from "../../src/adapters/ai-sdk/index.ts";
import { LedgerSaver } from "../../src/adapters/langgraph/index.ts";
import { runCli } from "../../src/cli/cli.ts";
import { createLedgerClient, type LedgerClient, type Sender } from "../../src/client/index.ts";
import { listSenders } from "../../src/answers/senders/list-senders.ts";
import { reservedMetadataPrefix } from "../../src/core/entry.ts";
import { limits } from "../../src/core/limits.ts";
import { refused } from "../../src/core/reasons.ts";
import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import type { ListSendersResponse } from "../../src/gen/converge/ledger/v1/conversations_pb.ts";
import type { ContextInfo, LedgerApi } from "../../src/record/ledger/ledger-api.ts";
import { noPrices } from "../../src/readers/prices/pricer.ts";
import { ScanPool } from "../../src/answers/scan/scan-pool.ts";
import { clientTools } from "../cli/client-tools.ts";
import { send } from "../console/recorded-traces.ts";
import { loadRecording } from "../recordings/recordings.ts";
import { type Listening, startListeners } from "../support/ledger-listeners.ts";
import { memoryIo } from "../support/memory-io.ts";
import { storedSpans, traceContext, type WrittenSpan } from "./written-traces.ts";

let server: Listening;
let url: string;
let client: LedgerClient;

beforeEach(async () => {
  server = await startListeners();
  url = `http://127.0.0.1:${server.httpPort}`;
  client = createLedgerClient({ url, attemptsMax: 1 });
});
afterEach(() => server[Symbol.asyncDispose]());

const question = JSON.stringify({ role: "user", content: "Is it raining?", user: "user-7" });
const request = { "http.request.method": "GET" };
const bareCall = { "gen_ai.operation.name": "chat", "gen_ai.request.model": "small-1" };

async function store(contexts: ReadonlyMap<string, readonly Entry[]>): Promise<void> {
  for (const [contextId, entries] of contexts) {
    const values = entries.map(({ key, payload, metadata }) => {
      const own = Object.entries(metadata).filter(([name]) => !name.startsWith(reservedMetadataPrefix));
      return { key, payload, metadata: Object.fromEntries(own) };
    });
    await client.putBatch(contextId, values);
  }
}

async function storeSpans(...spans: WrittenSpan[]): Promise<void> {
  await store(await storedSpans(spans));
}

async function cli(...args: string[]): Promise<{ out: string; err: string }> {
  const io = memoryIo({ env: { CONVERGE_LEDGER_URL: url }, isTerminal: true });
  expect(await runCli(args, io, clientTools)).toBe(0);
  return { out: io.written.out(), err: io.written.err() };
}

function lineOf({ prefix, service, conversations, lacks }: Sender): string {
  return [prefix + service, conversations, ...lacks.map(({ kind }) => kind)].join(" ");
}

async function lines(prefix = ""): Promise<string[]> {
  return (await client.senders({ prefix })).senders.map(lineOf).toSorted();
}

describe("an empty list", () => {
  test("is explained if nothing has arrived", async () => {
    expect((await cli("conversations")).err).toContain("there is no conversation yet");
    expect((await cli("senders")).err).toContain("OTEL_EXPORTER_OTLP_ENDPOINT");
    expect((await cli("senders", "--since", "1h")).err).toContain("no sender matches");
  });

  test("is explained if only spans of HTTP have", async () => {
    await storeSpans({ id: 1, scope: "http", attributes: request });
    expect((await cli("conversations")).err).toMatch(/data has arrived.*"converge-ledger senders"/);
    expect((await cli("senders")).out).toContain("no messages (1 of 1): spans arrive, but none is a call");
  });

  test("is explained if only logs have", async () => {
    await send(url, [{ body: "started", resource: { attributes: { "service.name": "a/b" } } }], "team/");
    expect((await client.senders()).senders).toMatchObject([
      { prefix: "team/", service: "a/b", lacks: [{ cause: "log records arrive without spans" }] },
    ]);
  });
});

describe("a sender", () => {
  test.each([
    ["chat", "adk-python", ["adk-python/garden/ 1"]],
    ["chat", "pydantic-ai-python", ["pydantic-ai-python/ 1"]],
    ["chat", "langgraph-python", ["langgraph-python/ 1"]],
    ["chat", "claude-python", ["claude-python/ 1"]],
    ["history", "ai-sdk", ["stores/ 1 user tokens"]],
    ["orders", "openai+genai", ["otel/shop 1"]],
    ["orders", "openai+genai-no-content", ["otel/shop 1 text"]],
  ])("of %s.%s lacks only what it has not sent", async (scenario, name, expected) => {
    await store(loadRecording({ scenario, name }).contexts);
    expect(await lines()).toEqual(expected);
  });

  test.each([
    ["opentelemetry.util.genai.handler", "CONTENT=SPAN_ONLY"],
    ["opentelemetry.instrumentation.google_genai", "CONTENT=SPAN_ONLY"],
    ["opentelemetry.instrumentation.bedrock", "TRACELOOP_METRICS_ENABLED"],
    ["opentelemetry.instrumentation.openai_v2", "CONTENT=true and export logs"],
    ["opentelemetry.instrumentation.openai.v1", "set TRACELOOP_TRACE_CONTENT"],
    ["openinference.instrumentation.openai", "OPENINFERENCE_HIDE_INPUTS"],
    ["home-made", "gen_ai.input.messages"],
  ])("gets the remedy for %s", async (scope, remedy) => {
    await storeSpans(
      { id: 1, end: 3, scope: "@opentelemetry/instrumentation-http", attributes: request },
      { id: 2, parent: 1, scope, attributes: bareCall },
    );
    const { senders } = await client.senders();
    expect(senders.map(lineOf)).toEqual(["otel/shop 1 text user conversation-id tokens"]);
    expect(senders[0]?.lacks[0]?.remedy).toContain(remedy);
  });

  test("is not sent to a span around the turn if its library starts traces of its own", async () => {
    await storeSpans({ id: 1, scope: "genkit-tracer", attributes: bareCall });
    const { senders } = await client.senders();
    const withinFlow = senders[0]?.lacks.filter(({ remedy }) => remedy.includes("within the flow"));
    expect(withinFlow?.map(({ kind }) => kind)).toEqual(["user", "conversation-id"]);
  });

  test("is not blamed for health checks, nor a gateway for passing a turn on", async () => {
    const attributes = { ...bareCall, "session.id": "chat", "user.id": "u", "gen_ai.usage.input_tokens": 3 };
    await storeSpans(
      { id: 1, end: 3, service: "gateway", attributes: request },
      { id: 2, parent: 1, attributes },
      { trace: 2, id: 4, attributes: request },
    );
    expect(await lines()).toEqual(["otel/gateway 0", "otel/shop 1 text"]);
    expect(await lines("otel/shop")).toEqual(["otel/shop 1 text"]);
  });

  describe("with many web and database spans", () => {
    const named = { ...bareCall, "session.id": "chat", "user.id": "u", "gen_ai.usage.input_tokens": 3 };
    const query = { "db.system": "postgresql" };
    const turn = [
      { id: 1, end: 200, attributes: request },
      { id: 2, parent: 1, attributes: named },
    ];
    const many = (length: number, spanAt: (at: number) => Partial<WrittenSpan>): WrittenSpan[] =>
      Array.from({ length }, (_, at) => ({ id: 3 + at, ...spanAt(at) }));

    test("is sent to the Collector's recipe if they are in traces of their own", async () => {
      await storeSpans(...turn, ...many(60, (at) => ({ trace: 2 + (at % 3), attributes: request })));
      const { out } = await cli("senders");
      expect(out).toContain("unrelated spans (in 3 traces): 60 of 62 spans are web requests");
      expect(out).toContain("docs/operations/team.md#drop-unrelated-spans");
    });

    test.each<[string, WrittenSpan[], string[]]>([
      [
        "within a chat's trace",
        many(50, () => ({ parent: 1, attributes: query })),
        ["shop 1 text unrelated"],
      ],
      [
        "of a service without chats",
        many(50, () => ({ trace: 2, service: "web", attributes: query })),
        ["shop 1 text", "web 0 messages unrelated"],
      ],
      ["that are few", many(49, () => ({ parent: 1, attributes: query })), ["shop 1 text"]],
      ["that are not most", many(100, (at) => ({ attributes: at % 2 ? query : {} })), ["shop 1 text"]],
      [
        "that the recipe keeps",
        many(60, () => ({ attributes: { "http.request.method": "POST" } })),
        ["shop 1 text"],
      ],
      ["that name the user", many(60, () => ({ attributes: { ...query, "user.id": "u" } })), ["shop 1 text"]],
    ])("%s", async (_, spans, expected) => {
      await storeSpans(...turn, ...spans);
      expect(await lines()).toEqual(expected.map((line) => `otel/${line}`));
    });
  });

  test("is not blamed for the tokens of a stopped answer", async () => {
    const events = [{ type: "text-delta", id: "0", delta: "It is" }, { type: "abort" }];
    const stream = new ReadableStream<string>({
      start(controller) {
        for (const event of events) controller.enqueue(`data: ${JSON.stringify(event)}\n\n`);
        controller.close();
      },
    });
    await createResumableStreamContext({ url }).record("1", undefined, { userId: "7" })({ stream });
    expect(await lines()).toEqual(["streams/ 1"]);
  });

  test("is told how to name the model of LangChain's answers", async () => {
    const checkpointer = new LedgerSaver({ client });
    const answer = new AIMessage({
      content: "No.",
      response_metadata: { usage: { prompt_tokens: 3, completion_tokens: 1 } },
    });
    const checkpoint = {
      ...emptyCheckpoint(),
      channel_values: { messages: [new HumanMessage("Is it raining?"), answer] },
      channel_versions: { messages: 1 },
    };
    const config = { configurable: { thread_id: "1", user_id: "7" } };
    await checkpointer.put(config, checkpoint, { source: "loop", step: 0, parents: {} }, { messages: 1 });
    expect((await client.senders()).senders[0]?.lacks).toMatchObject([
      { kind: "model", remedy: expect.stringContaining("response_metadata.model_name") },
    ]);
  });

  test("in an unknown dialect is told so", async () => {
    const messages = JSON.stringify([{ role: "user", content: "Is it raining?" }]);
    await storeSpans({ id: 1, attributes: { "own.llm.model": "small-1", "own.llm.messages": messages } });
    expect(await lines()).toEqual(["otel/shop 1 user conversation-id format"]);
  });

  test("has a name that cannot act on a terminal", async () => {
    const name = "a\u001b[2J\u009b\nb";
    await storeSpans({ id: 1, service: name, scope: name });
    expect((await cli("senders")).out).toContain("service a\\u{1b}[2J\\u{9b}\\nb");
    for (const flags of [[], ["--json"]])
      expect((await cli("senders", ...flags)).out).not.toMatch(/[^\n\P{Cc}]/u);
  });

  test("is the same over plain HTTP and with --json", async () => {
    await client.append("chats/1", "message", question);
    const at = async (query: string): Promise<unknown> =>
      await (await fetch(`${url}/v1/senders?${query}`)).json();
    const senders: unknown[] = [JSON.parse((await cli("senders", "--json")).out)];
    expect(await at("prefix=chats/*")).toEqual({ senders, sampled: false, contexts: 1, gaps: [] });
    expect(await at("since=2200-01-01")).toMatchObject({ senders: [] });
    expect(await at("since=soon")).toMatchObject({ status: 400, field: "since" });
  });
});

describe("the sample", () => {
  /** Each list takes `listMs`, and each read `readMs`. */
  function survey(
    ledger: Pick<LedgerApi, "list" | "listRecent" | "get">,
    listMs: number,
    readMs: number,
  ): Promise<ListSendersResponse> {
    let nowMs = 0;
    const timed: typeof ledger = {
      listRecent: (range) => ledger.listRecent(range),
      list(range) {
        nowMs += listMs;
        return ledger.list(range);
      },
      get(range) {
        nowMs += readMs;
        return ledger.get(range);
      },
    };
    const pool = new ScanPool({ monotonicMs: () => nowMs, yield: () => Promise.resolve() });
    const call = {
      pool,
      ledger: timed as LedgerApi,
      prices: noPrices,
      holder: undefined,
      signal: new AbortController().signal,
    };
    return listSenders(call, { prefix: "", sinceNs: 0n });
  }

  test.each(["busy/N", "busy/N/chat"])("has a quiet sender behind endless contexts %s", async (pattern) => {
    await client.append("quiet/1", "message", question);
    const { head } = await server.ledger.describe("quiet/1");
    const newer = { ...head, appendedAtNs: head.appendedAtNs + 1n };
    let number = 1_000_000;
    const busy = (length: number): ContextInfo[] =>
      Array.from({ length }, () => ({ contextId: pattern.replace("N", String(number++)), head: newer }));
    const answer = await survey(
      {
        list: async (range) =>
          range.startAfter > "busy/9"
            ? await server.ledger.list(range)
            : { contexts: busy(range.limit), more: true },
        listRecent: ({ limit }) =>
          Promise.resolve({ contexts: busy(limit), next: { ...newer, contextId: "busy/" } }),
        get: (range) => server.ledger.get({ ...range, contextId: "quiet/1" }),
      },
      limits.sendersListingMs / 4,
      limits.sendersReadingMs,
    );
    expect(answer).toMatchObject({
      senders: [
        { prefix: "busy/", conversations: 15, sampled: true },
        { prefix: "quiet/", conversations: 1, sampled: false },
      ],
      sampled: true,
      gaps: [expect.stringContaining("busy/*")],
    });
  });

  test("has a quiet service among the traces of a busy one", async () => {
    await storeSpans({ id: 1, service: "quiet", attributes: bareCall });
    await storeSpans(...Array.from({ length: 24 }, (_, at) => ({ trace: at + 2, id: 1, service: "busy" })));
    const { senders } = await survey(server.ledger, 0, limits.sendersReadingMs);
    expect(senders.map(({ service, sampled }) => `${service} ${sampled}`).toSorted()).toEqual([
      "busy true",
      "quiet false",
    ]);
  });

  test("names a damaged context and a silent node", async () => {
    await client.append("chats/1", "message", question);
    const { gaps } = await survey(
      {
        listRecent: async (range) => ({ ...(await server.ledger.listRecent(range)), unanswered: ["b"] }),
        list: (range) => server.ledger.list(range),
        get: () => Promise.reject(refused("ENTRY_DAMAGED", "it is damaged")),
      },
      0,
      0,
    );
    expect(gaps).toEqual([expect.stringContaining("node b"), '"chats/1" was not read: it is damaged']);
  });
});

test("the table of conversations has each problem once, below its rows", async () => {
  for (const trace of [1, 2]) {
    await storeSpans({ trace, id: 1, attributes: bareCall });
    await client.append(traceContext(trace), "span", "no span");
  }
  const { out } = await cli("conversations");
  expect(out.match(/ \[1\]/g)).toHaveLength(2);
  expect(out).toMatch(/\n\n\[1\] incomplete: 1 of its entries cannot be decoded.*\n$/);
});

describe("a general lack", () => {
  const callWith = (trace: number, more: object): WrittenSpan => ({
    trace,
    id: trace,
    attributes: {
      ...bareCall,
      "user.id": "user-7",
      "gen_ai.input.messages": JSON.stringify([{ role: "user", content: "Is it raining?" }]),
      "gen_ai.output.messages": JSON.stringify([{ role: "assistant", content: "It is dry." }]),
      "gen_ai.usage.input_tokens": 2000,
      "gen_ai.usage.output_tokens": 4,
      ...more,
    },
  });

  test("of cached tokens stands once, until a call tells them", async () => {
    await storeSpans(callWith(1, { "session.id": "a" }), callWith(2, { "session.id": "b" }));
    expect(await lines()).toEqual(["otel/shop 2 cache"]);
    expect((await cli("senders")).out).toContain("no cached tokens (2 of 2)");
    expect((await cli("show", "otel/shop/a")).out).not.toContain("incomplete");
    await storeSpans(callWith(3, { "session.id": "c", "gen_ai.usage.cache_read.input_tokens": 0 }));
    expect(await lines()).toEqual(["otel/shop 3"]);
  });

  test("of cached tokens is none if the inputs are short, or the sender tells the cost", async () => {
    await storeSpans(
      callWith(1, { "session.id": "a", "gen_ai.usage.input_tokens": 200 }),
      callWith(2, { "session.id": "b", "gen_ai.usage.cost": 0.01 }),
    );
    expect(await lines()).toEqual(["otel/shop 2"]);
  });

  test("of an id names the attribute that looks like one, and the command", async () => {
    await storeSpans(callWith(1, { "conversation.id": "chat-1" }));
    const [sender] = (await client.senders({})).senders;
    expect(sender?.lacks.find(({ kind }) => kind === "conversation-id")).toMatchObject({
      cause: expect.stringContaining("conversation.id looks like"),
      remedy: expect.stringContaining("converge-ledger attributes set shop --conversation conversation.id"),
    });
  });
});
