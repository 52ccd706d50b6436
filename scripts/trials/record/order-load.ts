/**
 * Appends entries for workers, and exports traced turns like an exporter that soon gives up.
 *
 * @module
 */

import { createLedgerClient, type LedgerClient } from "../../../src/client/ledger-client.ts";
import type { SeededRandom } from "../../../test/sim/harness/seeded-random.ts";

export const workPrefix = "work/";
const contexts = 16;
const chats = 6;
const tokensPerTurn = 10;
const exportMs = 1500;

export class OrderLoad implements AsyncDisposable {
  readonly #stopping = new AbortController();
  readonly #running: Promise<unknown>;

  constructor(urls: readonly string[], random: SeededRandom) {
    const { signal } = this.#stopping;
    const client = createLedgerClient({ url: urls, retryMs: 2000, timeoutMs: 5000, onRetry() {} });
    // A call may fail. What counts is what the ledger has stored.
    const repeat = async (pauseMs: number, call: () => Promise<unknown>): Promise<void> => {
      while (!signal.aborted) await Promise.all([call().catch(() => {}), Bun.sleep(pauseMs)]);
    };
    const append = (): Promise<unknown> =>
      client.append(
        `${workPrefix}${random.below(contexts)}`,
        "job",
        String(random.below(20) === 0 ? 1500 : random.below(50)),
      );
    const exportTurn = (): Promise<unknown> =>
      fetch(`${random.pick(urls)}/v1/traces`, {
        method: "POST",
        headers: { "content-type": "application/json" },
        body: turnOf(`chat-${random.below(chats)}`),
        signal: AbortSignal.timeout(exportMs),
      });
    this.#running = Promise.all([
      repeat(60, append),
      repeat(60, append),
      repeat(300, exportTurn),
      repeat(300, exportTurn),
    ]);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stopping.abort();
    await this.#running;
  }
}

export async function sizesOfWork(client: LedgerClient): Promise<Map<string, number>> {
  const listed = await Array.fromAsync(client.list({ prefix: workPrefix }));
  return new Map(listed.map(({ contextId, latestSequence }) => [contextId, Number(latestSequence)]));
}

/** Returns the tokens of the stored spans that no chat has. */
export async function uncountedTokens(client: LedgerClient): Promise<number> {
  const traces = await Array.fromAsync(client.list({ prefix: "otel/traces/" }));
  const { totals } = await client.usage({ prefix: "otel/shop/" });
  return traces.length * tokensPerTurn - Number(totals?.outputTokens ?? 0);
}

function turnOf(chat: string): string {
  const id = crypto.randomUUID().replaceAll("-", "");
  const said = (role: string): string =>
    JSON.stringify([{ role, parts: [{ type: "text", content: `${role} ${id}` }] }]);
  const attributes = (values: Record<string, string | number>): object[] =>
    Object.entries(values).map(([key, value]) => ({
      key,
      value: typeof value === "number" ? { intValue: value } : { stringValue: value },
    }));
  const span = {
    traceId: id,
    spanId: id.slice(16),
    name: "chat",
    startTimeUnixNano: `${Date.now()}000000`,
    endTimeUnixNano: `${Date.now()}001000`,
    attributes: attributes({
      "gen_ai.conversation.id": chat,
      "gen_ai.operation.name": "chat",
      "gen_ai.request.model": "m",
      "gen_ai.usage.output_tokens": tokensPerTurn,
      "gen_ai.input.messages": said("user"),
      "gen_ai.output.messages": said("assistant"),
    }),
  };
  const resource = { attributes: attributes({ "service.name": "shop" }) };
  return JSON.stringify({ resourceSpans: [{ resource, scopeSpans: [{ spans: [span] }] }] });
}
