// The twelve chats of applications that trace their calls, and record their streams or save their lists without the chat store.
import { afterAll, describe, expect, test } from "bun:test";
import { createUIMessageStreamResponse, generateId, toUIMessageStream, type UIMessage } from "ai";
import { createResumableStreamContext } from "../../../../src/adapters/ai-sdk/index.ts";
import { createLedgerClient } from "../../../../src/client/index.ts";
import { startServerProcess } from "../../../support/server-process.ts";
import { until } from "../../../support/until.ts";
import { createAssistant } from "./assistant.ts";
import { earlyEnds, repetitions } from "./further-chats.ts";
import { Hold, modelId } from "./model.ts";
import { type Handler, Page } from "./page.ts";
import { integrationsOf, sendSpans, service, startTracing } from "./tracing.ts";
import { nextMoment, truthOf, viewsOf } from "./truth.ts";
import { type ScriptedChat, type Stage, twelveChats } from "./twelve-chats.ts";

const server = await startServerProcess();
afterAll(() => server[Symbol.asyncDispose]());
const ledger = createLedgerClient({ url: server.url });
const streams = createResumableStreamContext({ client: ledger });

interface Application extends Stage {
  readonly context: string;
  /** Resolves when all answers are stored. */
  stored(): Promise<unknown>;
}

/** An application that saves lists has no stream to resume. */
function application(
  keeps: "streams" | "lists" | "nothing",
  integration: keyof typeof integrationsOf = "current",
): Application {
  // Some ids of the SDK do not look random.
  const [id, userId] = ["Qm3kT8xw" + generateId(), generateId()];
  const assistant = createAssistant({
    integrations: integrationsOf[integration](),
    runtimeContext: { sessionId: id, userId },
  });
  const writes: Promise<unknown>[] = [];
  let [held, generation]: [UIMessage[], AbortController] = [[], new AbortController()];
  const handler: Handler = async (request) => {
    if (request.method === "GET") return await streams.resumeResponse(id);
    await Promise.all(writes);
    ({ messages: held } = (await request.json()) as { messages: UIMessage[] });
    generation = new AbortController();
    const stream = toUIMessageStream({
      stream: (await assistant.answer(held, generation.signal)).stream,
      originalMessages: held,
      generateMessageId: generateId,
      messageMetadata: ({ part }) =>
        part.type === "finish" ? { totalUsage: part.totalUsage, modelId } : undefined,
      onEnd: async ({ messages }) => {
        if (keeps === "lists") await ledger.put(`lists/${id}`, "messages", { userId, messages });
      },
    });
    const record = streams.record(id, generation, { messages: held, userId });
    return createUIMessageStreamResponse({
      stream,
      consumeSseStream: (sse) => void (keeps === "streams" && writes.push(record(sse))),
    });
  };
  return {
    assistant,
    context: `${keeps}/${id}`,
    open: () => Promise.resolve(new Page(id, handler, held)),
    stop: async () => (keeps === "streams" ? await streams.stopStream(id) : generation.abort()),
    stored: () => Promise.all(writes),
  };
}

/** The page stops showing the answer at once, and the model says more before the server stops it. */
const lateStop: ScriptedChat = {
  async play({ assistant, open, stop }) {
    const [page, first, second] = [await open(), new Hold(), new Hold()];
    assistant.willReply(
      ["Once upon a time", first, " there was", second, " a king."],
      ["A king lived and died."],
    );
    const sent = page.sendMessage({ text: "Tell me a long story." });
    await page.shows("Once upon a time");
    await Promise.all([page.stop(), sent]);
    first.release();
    await until("more is stored", async () =>
      (await ledger.conversation(`streams/${page.id}`)).lastAnswer.endsWith("there was"),
    );
    await stop();
    await page.sendMessage({ text: "A shorter one, please." });
    return page;
  },
  lines: twelveChats.stop.lines.with(1, "assistant: Once upon a time there was"),
  turns: 2,
};

const { reload: _, ...withoutReload } = twelveChats;
// A saved list lacks the failed request, so its one question fits either traced one. The manual names this limit.
const { "a refused request, repeated": _refused, ...repetitionsOfLists } = repetitions;

describe.each([
  ["streams", { ...twelveChats, ...earlyEnds, "late stop": lateStop }],
  ["lists", { ...withoutReload, ...earlyEnds, ...repetitionsOfLists }],
] as const)("%s with traces", (keeps, scripts) => {
  test.each(Object.entries<ScriptedChat>(scripts))("%s", async (_, script) => {
    using tracing = startTracing();
    const [since, app] = [await nextMoment(), application(keeps)];
    await script.play(app);
    await app.stored();
    await sendSpans(server.url, await tracing.take());
    expect(await viewsOf(ledger, app.context, since)).toEqual(
      truthOf(app.context, script, app.assistant.calls),
    );
  });
});

describe.each(["current", "legacy", "both"] as const)(
  "only the traces of the integration %s",
  (integration) => {
    test.each(["tools", "approve", "deny", "stop"] as const)("%s", async (name) => {
      using tracing = startTracing();
      const [since, app] = [await nextMoment(), application("nothing", integration)];
      const { id } = await twelveChats[name].play(app);
      await sendSpans(server.url, await tracing.take());
      const context = `otel/${service}/${id}`;
      expect(await viewsOf(ledger, context, since)).toEqual(
        truthOf(context, twelveChats[name], app.assistant.calls),
      );
    });
  },
);
