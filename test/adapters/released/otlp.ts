import { attributes, line, logsOf, post, span, spansOf } from "../otel/requests.ts";
import { awkwardName, largeText, type Scenario, type Setup } from "./scenario.ts";
import { storedEntries } from "./stored-entries.ts";

const traceId = "0af7651916cd43dd8448eb211c80319c";
const conversation = attributes({ "gen_ai.conversation.id": awkwardName });

async function send({ url }: Setup, signal: "traces" | "logs", body: string, headers = {}): Promise<void> {
  const response = await post(`${url}/v1/${signal}`, body, headers);
  const answer = await response.text();
  if (!response.ok || answer !== "{}") throw new Error(`the receiver answered ${response.status}: ${answer}`);
}

async function exportAll(setup: Setup): Promise<void> {
  const chat = span(traceId, "chat", {
    spanId: "b7ad6b7169203331",
    kind: 3,
    status: { code: 2, message: "too wet" },
    events: [{ name: "retry", timeUnixNano: "2" }],
    ...conversation,
  });
  await send(setup, "traces", spansOf("gardener", [chat]));
  const inSpan = { ...line("in a span"), observedTimeUnixNano: "6", traceId, spanId: "b7ad6b7169203331" };
  const logs = [line("a"), line("b"), line("c", "6"), line("d"), { ...line("e"), ...conversation }, inSpan];
  await send(setup, "logs", logsOf("gardener", logs));
  // Other records with the same times get the next variant of the idempotency keys.
  await send(setup, "logs", logsOf("gardener", [line("f"), line("g")]));
  for (const service of ["", "traces", "ü".repeat(129)])
    await send(setup, "logs", logsOf(service, [line("a")]));
  await send(setup, "logs", logsOf("large", [line(largeText)]));
  // A run of records ends after 1 MiB.
  const third = line("x".repeat(349_000));
  await send(setup, "logs", logsOf("runs", [third, third, third, third]));
}

export const otlpRecords: Scenario = {
  since: "0.2.0",
  write: exportAll,
  async read({ client }) {
    const many = await Array.fromAsync(client.list({ prefix: "many/" }), ({ entryCount }) =>
      Number(entryCount),
    );
    return { entries: await storedEntries(client, "otel/"), many };
  },
  retry: exportAll,
  async resume(setup) {
    const tool = span(traceId, "tool", { spanId: "00f067aa0ba902b7", ...conversation });
    await send(setup, "traces", spansOf("gardener", [tool, { ...tool, traceId: "1".repeat(32) }]));
    await send(setup, "logs", logsOf("gardener", [line("h")]));
    // A run ends after 500 records, so the second request repeats the first run.
    for (const length of [501, 500]) {
      const lines = Array.from({ length }, () => line("a"));
      await send(setup, "logs", logsOf("gardener", lines), { "ledger-prefix": "many/" });
    }
  },
};

const tracersPrefix = "tracers/";

/** Each span names its thread only in the way of its tracer. */
async function exportThreads(setup: Setup, digits: readonly [string, string]): Promise<void> {
  const named = [
    { "langsmith.span.kind": "chain", "langsmith.metadata.thread_id": "smith" },
    { "langfuse.observation.type": "span", "langfuse.observation.metadata.thread_id": "fuse" },
  ];
  const spans = named.map((each, at) =>
    span((digits[at] ?? "").repeat(32), "turn", { spanId: "b7ad6b7169203331", ...attributes(each) }),
  );
  await send(setup, "traces", spansOf("gardener", spans), { "ledger-prefix": tracersPrefix });
}

export const tracersThreads: Scenario = {
  since: "0.4.0",
  write: (setup) => exportThreads(setup, ["2", "3"]),
  read: ({ client }) => storedEntries(client, tracersPrefix),
  retry: (setup) => exportThreads(setup, ["2", "3"]),
  resume: (setup) => exportThreads(setup, ["4", "5"]),
};

const agentsPrefix = "agents/";

/** The events have no trace, and name their session in an attribute. */
async function exportEvents(setup: Setup, timeUnixNano: string): Promise<void> {
  const prompt = "Water the fern";
  const claude = {
    ...line("claude_code.user_prompt", timeUnixNano),
    ...attributes({
      "event.name": "user_prompt",
      "session.id": "one",
      "user.email": "a@example.com",
      prompt,
    }),
  };
  const codex = {
    timeUnixNano,
    ...attributes({ "event.name": "codex.user_prompt", "conversation.id": "two", prompt }),
  };
  const headers = { "ledger-prefix": agentsPrefix };
  await send(setup, "logs", logsOf("claude-code", [claude]), headers);
  await send(setup, "logs", logsOf("codex_exec", [codex]), headers);
}

export const agentEvents: Scenario = {
  since: "0.6.0",
  write: (setup) => exportEvents(setup, "5"),
  read: ({ client }) => storedEntries(client, agentsPrefix),
  retry: (setup) => exportEvents(setup, "5"),
  resume: (setup) => exportEvents(setup, "6"),
};
