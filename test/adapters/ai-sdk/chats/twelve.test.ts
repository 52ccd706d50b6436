// The twelve chats through the store, without and with traces: each is one conversation that equals the model's log.
import { afterAll, describe, expect, test } from "bun:test";
import { SpanKind, SpanStatusCode, trace } from "@opentelemetry/api";
import { generateId } from "ai";
import { createLedgerClient } from "../../../../src/client/index.ts";
import { withRepeats } from "../../../support/release-tier.ts";
import { startServerProcess } from "../../../support/server-process.ts";
import { earlyEnds, firstEdit, repetitions } from "./further-chats.ts";
import { storedChat, type StoredChatOptions } from "./stored-chat.ts";
import { integrationsOf, sendSpans, service, startTracing } from "./tracing.ts";
import { nextMoment, truthOf, viewsOf } from "./truth.ts";
import { type ScriptedChat, twelveChats } from "./twelve-chats.ts";

const server = await startServerProcess();
afterAll(() => server[Symbol.asyncDispose]());
const { url } = server;
const ledger = createLedgerClient({ url });

describe.each(withRepeats(["stream with tokens"], ["result"]))("without traces, from a %s", (gives) => {
  test.each(Object.entries<ScriptedChat>(twelveChats))("%s", async (_, script) => {
    const since = await nextMoment();
    const chat = storedChat({ url, userId: generateId() }, { gives });
    const page = await script.play(chat);
    expect(await chat.store.load(chat.id)).toEqual(page.held);
    const context = await chat.store.contextOf(chat.id);
    expect(await viewsOf(ledger, context, since)).toEqual(truthOf(context, script, chat.assistant.calls));
  });
});

interface Setup {
  readonly integration: keyof typeof integrationsOf;
  readonly gives: NonNullable<StoredChatOptions["gives"]>;
  /** The application gives the ids of the chat and the user to its telemetry. */
  readonly namesChat?: true;
  /** `first`: the ledger is slow, and reads each span that has ended before the store's next write. */
  readonly spansArrive: "first" | "last" | "one by one, backwards";
  /** As with `@vercel/otel`, each request to the application and to the ledger has a span. */
  readonly tracesRequests?: true;
}

const setups = withRepeats<Setup, Setup>(
  [
    { integration: "current", gives: "result", namesChat: true, spansArrive: "last" },
    { integration: "current", gives: "stream", spansArrive: "first", tracesRequests: true },
  ],
  [
    { integration: "current", gives: "result", spansArrive: "one by one, backwards" },
    { integration: "current", gives: "stream with tokens", namesChat: true, spansArrive: "first" },
    { integration: "legacy", gives: "stream", namesChat: true, spansArrive: "last", tracesRequests: true },
    { integration: "both", gives: "result", spansArrive: "last" },
  ],
);

describe.each(setups)("with traces: %j", ({ integration, gives, namesChat, spansArrive, tracesRequests }) => {
  const further = integration === "current" ? { ...earlyEnds, ...repetitions, ...firstEdit } : {};
  test.each(Object.entries<ScriptedChat>({ ...twelveChats, ...further }))("%s", async (_, script) => {
    using tracing = startTracing();
    const [since, id, userId] = [await nextMoment(), generateId(), generateId()];
    const send = async (target: string | URL | Request, init?: RequestInit): Promise<Response> => {
      const address = target instanceof Request ? target.url : target.toString();
      if (spansArrive === "first" && address.includes("/Append")) {
        await sendSpans(url, tracing.takeEnded());
        await ledger.conversations({ since });
      }
      return await (tracesRequests ? inFetchSpan(address, () => fetch(target, init)) : fetch(target, init));
    };
    const chat = storedChat(
      { url, userId, fetch: send },
      {
        id,
        gives,
        integrations: integrationsOf[integration](),
        runtimeContext: namesChat ? { sessionId: id, userId } : {},
        ...(tracesRequests && { around: inRouteSpan }),
      },
    );
    const page = await script.play(chat);
    const spans = await tracing.take();
    const batches =
      spansArrive === "one by one, backwards" ? spans.toReversed().map((span) => [span]) : [spans];
    for (const batch of batches) await sendSpans(url, batch);

    const context = await chat.store.contextOf(id);
    expect(await viewsOf(ledger, context, since)).toEqual(truthOf(context, script, chat.assistant.calls));
    expect((await ledger.conversation(context)).twins).toEqual([`otel/${service}/${id}`]);
    expect(await chat.store.load(id)).toEqual(page.held);
  });
});

test.each([true, false])("with nameTraces: %p", async (nameTraces) => {
  using tracing = startTracing();
  const chat = storedChat({ url, userId: "u1", nameTraces });
  await chat.say("hi", "Hello!");
  const attributes = { "gen_ai.conversation.id": chat.id, "user.id": "u1" };
  expect((await tracing.take()).map((span) => span.attributes)).toEqual(nameTraces ? [attributes] : []);
});

test("traces under another prefix are joined, although the user's folder is not in it", async () => {
  using tracing = startTracing();
  const chat = storedChat({ url, userId: "u1" }, { integrations: integrationsOf.current(), gives: "stream" });
  await chat.say("hi", "Hello!");
  await sendSpans(url, await tracing.take(), { "ledger-prefix": "production/otel/" });
  expect(await ledger.conversation(`chats/u1/${chat.id}`)).toMatchObject({
    turns: 1,
    twins: [`production/otel/${service}/${chat.id}`],
  });
});

test("a chat is not joined to traces that have another user's turns too", async () => {
  using tracing = startTracing();
  const [id, integrations] = [generateId(), integrationsOf.current()];
  const own = storedChat({ url, userId: "u1" }, { id, integrations });
  await storedChat({ url, userId: "u2", prefix: "other/" }, { id, integrations }).say(
    "Where is Braga?",
    "North.",
  );
  await own.say("Where is Faro?", "South.");
  await ledger.erase(`other/u2/${id}`, "all");
  await sendSpans(url, await tracing.take());
  expect(await ledger.conversation(`chats/u1/${id}`)).toMatchObject({ turns: 1, twins: [] });
});

function inRouteSpan(handle: () => Promise<Response>): Promise<Response> {
  const attributes = {
    "http.method": "POST",
    "http.route": "/api/chat",
    "next.span_type": "BaseServer.handleRequest",
  };
  return trace
    .getTracer("next.js")
    .startActiveSpan("POST /api/chat", { kind: SpanKind.SERVER, attributes }, (span) =>
      handle().finally(() => span.end()),
    );
}

/** Has the attributes that `@vercel/otel` 2.3 writes. A watch that the store ends is a failed span. */
async function inFetchSpan(address: string, send: () => Promise<Response>): Promise<Response> {
  const attributes = {
    "http.method": "POST",
    "http.url": address,
    "operation.name": "fetch.POST",
    "resource.name": address,
  };
  const span = trace
    .getTracer("@vercel/otel/fetch")
    .startSpan(`fetch POST ${address}`, { kind: SpanKind.CLIENT, attributes });
  if (address.endsWith("/Watch"))
    span.setStatus({ code: SpanStatusCode.ERROR, message: "The operation was aborted." });
  return await send().finally(() => span.end());
}
