/** A call that three traces tell, at a whole server: its sums, and the erasure of its chat. */

import { expect, test } from "bun:test";
import { createLedgerClient } from "../../src/client/index.ts";
import { storedSpans, traceContext } from "../conversations/written-traces.ts";
import { describePostgres } from "../postgres/with-postgres.ts";
import { workerUrl } from "../store/sample-rows.ts";
import { startInProcessServer } from "../support/in-process-server.ts";
import { type Call, said, spanOf } from "./told-calls.ts";

const messages = [said("user", "Hi"), said("assistant", "Hello")];
const calls: readonly Call[] = [
  { trace: 2, startMs: 20, endMs: 405 },
  { trace: 3, startMs: 30, endMs: 400, service: "gateway", messages },
  { trace: 1, session: "chat-1", user: "user-1", messages },
];

async function eraseToldChat(settings: Record<string, string>): Promise<void> {
  await using server = await startInProcessServer(workerUrl, { drainMs: "0", ...settings });
  const client = createLedgerClient({ url: server.url });
  const figures = async (): Promise<unknown[]> => {
    const { totals, models } = await client.usage();
    return [totals.conversations, totals.inputTokens, models.map((model) => model.calls)];
  };
  for (const call of calls) {
    for (const [contextId, entries] of await storedSpans([spanOf(call)]))
      for (const { key, payload } of entries) await client.append(contextId, key, payload);
    expect(await figures()).toEqual([1, 500, [1]]);
  }
  const answer = await fetch(`${server.url}/v1/conversations/otel%2Fshop%2Fchat-1`, { method: "DELETE" });
  const report = await answer.text();
  expect(report).toMatch(new RegExp(`${traceContext(3)}[^}]+has a second record`));
  expect(report).not.toContain(traceContext(2));
  expect(await figures()).toEqual([1, 500, [1]]);
  expect((await client.conversations()).conversations).toMatchObject([
    { id: traceContext(3), firstQuestion: "Hi" },
  ]);
}

const name = "an erasure names the second record that has text, which stays and counts from then on";

test(name, () => eraseToldChat({}));

describePostgres("on PostgreSQL", (postgres) => {
  test(name, async () => await eraseToldChat({ store: await postgres().newDatabase() }), 60_000);
});
