// What `save` and `move` store, and the usage of each period before and after them.
import { afterAll, expect, test } from "bun:test";
import {
  createUIMessageStream,
  generateText,
  jsonSchema,
  stepCountIs,
  streamText,
  tool,
  toUIMessageStream,
} from "ai";
import { MockLanguageModelV4 } from "ai/test";
import {
  type ChatMessage,
  type ChatStore,
  createChatStore,
  type Generate,
} from "../../../../src/adapters/ai-sdk/index.ts";
import { createLedgerClient } from "../../../../src/client/index.ts";
import { startServerProcess } from "../../../support/server-process.ts";
import { createAssistant } from "./assistant.ts";
import { modelId } from "./model.ts";
import { textsOf } from "./stored-chat.ts";
import { integrationsOf, sendSpans, startTracing } from "./tracing.ts";
import { nextMoment } from "./truth.ts";

const server = await startServerProcess();
afterAll(() => server[Symbol.asyncDispose]());
const ledger = createLedgerClient({ url: server.url });
const limitMs = 60_000;

const storeOf = (userId: string = crypto.randomUUID()): ChatStore =>
  createChatStore({ client: ledger, userId, onError() {} });
const message = (role: ChatMessage["role"], id: string, text: string, more = {}): ChatMessage => ({
  id,
  role,
  parts: [{ type: "text", text }],
  ...more,
});
const usage = { inputTokens: 1200, outputTokens: "300" };
const [march, april] = ["2024-03-01T10:00:00.000Z", "2024-04-01T10:00:00.000Z"];

async function ask(store: ChatStore, id: string, question: ChatMessage, generate: Generate): Promise<void> {
  await (await store.respond({ id, message: question }, generate)).text();
}

async function timesOf(store: ChatStore, id = "c"): Promise<(string | undefined)[]> {
  return (await ledger.conversation(await store.contextOf(id))).messages.map(({ time }) =>
    time?.toISOString(),
  );
}

/** The tokens of March 2024, and of all times. */
async function tokensOf(store: ChatStore): Promise<(number | undefined)[]> {
  const prefix = await store.contextOf("c");
  const reports = await Promise.all(
    ["2024-03-01..2024-03-31", "2020-01-01.."].map((during) => ledger.usage({ prefix, during })),
  );
  return reports.map(({ totals }) => (totals.inputTokens ?? 0) + (totals.outputTokens ?? 0));
}

async function sizeOf(store: ChatStore): Promise<bigint | undefined> {
  return (await ledger.last(await store.contextOf("c"), { limit: 1 }))[0]?.sequence;
}

test.each<[string, object, object]>([
  ["a Date", { createdAt: new Date(march) }, { createdAt: new Date(march), metadata: { usage } }],
  [
    "text in the metadata",
    { metadata: { createdAt: march } },
    { metadata: { usage, createdAt: "2024-03-01 10:00:00+00" } },
  ],
  ["a number, only of the question", { metadata: { createdAt: Date.parse(march) } }, { metadata: { usage } }],
  ["text, only of the answer", {}, { createdAt: march, metadata: { usage } }],
])(
  "createdAt as %s is the time of a saved turn, also after two moves",
  async (_, ofQuestion, ofAnswer) => {
    const [store, second, third] = [storeOf(), storeOf(), storeOf()];
    const list = [message("user", "q", "Hi?", ofQuestion), message("assistant", "a", "Hi.", ofAnswer)];
    await store.save("c", list);
    await store.save("c", list);
    expect([await store.load("c"), await sizeOf(store)]).toEqual([JSON.parse(JSON.stringify(list)), 2n]);
    expect(await tokensOf(store)).toEqual([1500, 1500]);
    await store.move("c", second);
    await second.move("c", third);
    expect([await timesOf(third), await tokensOf(third)]).toEqual([
      [march, march],
      [1500, 1500],
    ]);
  },
  limitMs,
);

test("a createdAt that is no time is refused", async () => {
  const saving = storeOf().save("c", [message("user", "q", "Hi?", { createdAt: "01/03/2024" })]);
  await expect(saving).rejects.toThrow("createdAt of messages[0] is no time");
});

test.each([
  [{ metadata: { tags: new Set(["a"]) } }, "messages[1].metadata.tags is of type Set"],
  [{ parts: [{ type: "data-sum", data: { total: Number.NaN } }] }, "messages[1].parts[0].data.total is NaN"],
])("save refuses a value that JSON would change, and stores nothing: %#", async (more, text) => {
  const store = storeOf();
  const saving = store.save("c", [message("user", "q", "Hi?"), message("assistant", "a", "Hi.", more)]);
  await expect(saving).rejects.toMatchObject({ status: 400, message: expect.stringContaining(text) });
  expect(await store.load("c")).toEqual([]);
});

test(
  "a page cannot date its question, but the metadata that 0.7.0 has saved counts",
  async () => {
    const [store, account, assistant] = [storeOf(), storeOf(), createAssistant()];
    const metadata = { createdAt: march };
    const [first, second] = ["0".repeat(16), "1".repeat(16)];
    await ledger.appendBatch(await store.contextOf("c"), [
      { key: "message", payload: message("user", "q", "Hi?", { metadata }), metadata: { node: first } },
      {
        key: "message",
        payload: message("assistant", "a", "Hi.", { metadata }),
        metadata: { node: second, parent: first, claim: "c" },
      },
    ]);
    assistant.willReply(["Yes."]);
    await ask(store, "c", message("user", "q2", "Now?", { metadata, createdAt: march }), assistant.answer);
    const times = await timesOf(store);
    expect(times.map((time) => time === march)).toEqual([true, true, false, false]);
    await store.move("c", account);
    expect(await timesOf(account)).toEqual(times);
  },
  limitMs,
);

test(
  "a second save replaces a half answer, and keeps its time and the turns after it",
  async () => {
    const [store, assistant] = [storeOf(), createAssistant()];
    const question = message("user", "q", "Cancel?", { createdAt: march });
    await store.save("c", [question, message("assistant", "a", "Yes")]);
    assistant.willReply(["Good."]);
    await ask(store, "c", message("user", "q2", "Thanks"), assistant.answer);
    const list = [
      message("user", "q", "Cancel?"),
      message("assistant", "a", "Yes, until Friday.", { metadata: { usage } }),
    ];
    await store.save("c", list);
    const [state, size] = [await store.state("c"), await sizeOf(store)];
    expect([textsOf(state.messages), state.branches]).toEqual([
      ["Cancel?", "Yes, until Friday.", "Thanks", "Good."],
      {},
    ]);
    const { messages } = await ledger.conversation(await store.contextOf("c"));
    expect(messages.map(({ parts, dropped }) => dropped + parts[0]?.text)).toEqual(textsOf(state.messages));
    expect(await tokensOf(store)).toEqual([1500, 1630]);
    await store.save("c", list);
    await store.save("c", state.messages);
    expect(await sizeOf(store)).toBe(size);
  },
  limitMs,
);

test(
  "a second save brings the times that the first has lacked",
  async () => {
    const store = storeOf();
    const list = [message("user", "q", "Hi?"), message("assistant", "", "Hi.", { metadata: { usage } })];
    await store.save("c", list);
    await store.save(
      "c",
      list.map((one, at) => ({ ...one, createdAt: at === 0 ? march : april })),
    );
    expect([await timesOf(store), await tokensOf(store)]).toEqual([
      [march, april],
      [0, 1500],
    ]);
  },
  limitMs,
);

test(
  "each list becomes the current branch, and a message at another place counts once",
  async () => {
    const store = storeOf();
    const rest = [
      message("assistant", "a", "Yes.", { createdAt: march, metadata: { usage } }),
      message("user", "q2", "Sure?"),
    ];
    for (const first of ["Cancel?", "Cancel today?", "Cancel?"]) {
      await store.save("c", [message("user", "q", first), ...rest]);
      const { messages } = await ledger.conversation(await store.contextOf("c"));
      const shown = messages.filter(({ dropped }) => dropped === "").map(({ parts }) => parts[0]?.text);
      const texts = [first, "Yes.", "Sure?"];
      expect([textsOf(await store.load("c")), shown, await tokensOf(store)]).toEqual([
        texts,
        texts,
        [1500, 1500],
      ]);
    }
  },
  limitMs,
);

test(
  "a tool's progress is no result, while it runs or after a stop",
  async () => {
    const [store, assistant, stored] = [storeOf(), createAssistant(), Promise.withResolvers<void>()];
    const call = { toolCallId: "pay-1", toolName: "pay", input: {} };
    const asked = ask(store, "c", message("user", "q", "Pay."), () =>
      createUIMessageStream({
        async execute({ writer }) {
          writer.write({ type: "tool-input-available", ...call });
          writer.write({
            type: "tool-output-available",
            toolCallId: "pay-1",
            output: "contacting",
            preliminary: true,
          });
          await stored.promise;
        },
      }),
    );
    for await (const messages of store.follow("c"))
      if (JSON.stringify(messages).includes("contacting")) break;
    const calls = async (): Promise<unknown> =>
      (await ledger.conversation(await store.contextOf("c"))).messages[1]?.parts[0];
    const pending = expect.not.objectContaining({ result: expect.anything() });
    expect([await calls(), await calls()]).toEqual([expect.objectContaining({ name: "pay" }), pending]);
    await store.stop("c");
    stored.resolve();
    await asked;
    expect(await calls()).toEqual(pending);
    assistant.willReply(["Unknown."]);
    await ask(store, "c", message("user", "q2", "Paid?"), assistant.answer);
    expect(JSON.stringify(assistant.calls[0]?.prompt)).not.toContain("contacting");
  },
  limitMs,
);

test.each(["a result", "a stream without tokens"])(
  "a move keeps the usage of a traced chat whose function returns %s, and erasures stay apart",
  async (gives) => {
    using tracing = startTracing();
    const [id, guestId, userId] = [crypto.randomUUID(), crypto.randomUUID(), crypto.randomUUID()];
    const [guest, between, account] = [storeOf(guestId), storeOf(), storeOf(userId)];
    const [assistant, telemetry] = [createAssistant(), { integrations: integrationsOf.current() }];
    const helper = new MockLanguageModelV4({
      modelId,
      doGenerate: () =>
        Promise.resolve({
          content: [{ type: "text", text: "The numbat eats termites." }],
          finishReason: { unified: "stop", raw: "stop" },
          usage: {
            inputTokens: { total: 5000, noCache: 4000, cacheRead: 1000, cacheWrite: 0 },
            outputTokens: { total: 70, text: 70, reasoning: 0 },
          },
          response: { id: crypto.randomUUID() },
          warnings: [],
        }),
    });
    const consult = async (): Promise<number> =>
      (await generateText({ model: helper, prompt: "Look it up.", telemetry })).text.length;
    const tools = {
      research: tool({ inputSchema: jsonSchema<object>({ type: "object" }), execute: consult }),
    };
    const turn = async (store: ChatStore, text: string, last: string | Error): Promise<void> => {
      assistant.willReply([{ tool: "research", input: {} }], [last]);
      await ask(store, id, message("user", text, text), async () => {
        await consult();
        const result = streamText({
          model: assistant.model,
          prompt: text,
          tools,
          stopWhen: stepCountIs(3),
          telemetry,
          onError() {},
        });
        return gives === "a result" ? result : toUIMessageStream({ stream: result.stream });
      });
      await sendSpans(server.url, await tracing.take());
    };
    const since = await nextMoment();
    await turn(guest, "What do quokkas eat?", "Leaves and grasses.");
    await turn(guest, "And wombats?", new Error("overloaded"));
    const during = `${since.toISOString()}..${(await nextMoment()).toISOString()}`;
    const figures = async (): Promise<unknown> => {
      const { totals, models, tools: used, failures } = await ledger.usage({ during });
      const counts = failures.map(({ kind, count }) => [kind, count]);
      return { ...totals, timeToAnswer: totals.timeToAnswer?.measured, models, used, counts };
    };
    const before = await figures();
    expect(before).toMatchObject({ inputTokens: 20_402 });

    await guest.move(id, between);
    expect(await figures()).toEqual(before);
    await turn(between, "And emus?", "Seeds and insects.");
    await between.move(id, account);
    expect(await figures()).toEqual(before);
    expect((await ledger.conversation(await account.contextOf(id))).cachedTokens).toBe(6000);
    expect((await ledger.search("numbat")).hits).toEqual([]);
    await ledger.eraseUser(guestId, { prefix: "chats/" });
    expect(await figures()).toEqual(before);
    expect((await ledger.eraseUser(userId, { prefix: "chats/" })).stays).toEqual([]);
    expect((await ledger.usage({ during })).totals.conversations).toBe(0);
  },
  2 * limitMs,
);
