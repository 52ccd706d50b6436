import type { ConversationPage } from "../../../../src/client/conversations.ts";
import { createLedgerClient, type LedgerClient } from "../../../../src/client/index.ts";
import type { JsonObject } from "../../../../src/core/json-values.ts";
import type { Ledger } from "../../peers/ledger.ts";
import { untilIdle } from "../catalog/filled-month.ts";
import { listedRows } from "../catalog/first-screen.ts";
import { protobufRequestOf } from "../span-costs/protobuf.ts";
import type { Delivery, Listing, Target } from "./target.ts";

export interface Tenant {
  readonly prefix: string;
  readonly token: string;
}

interface LedgerTargetOptions {
  readonly tenant?: Tenant | undefined;
  /** The console lists all conversations, not those of its default period. */
  readonly isOfAllTime?: boolean;
}

/** As long as OpenTelemetry's Collector repeats a request. */
const retryMs = 300_000;
const retriedStatuses = [429, 503];

export class LedgerTarget implements Target {
  readonly ledger: Ledger;
  readonly pid: number;
  /** The attempts that had to be repeated. */
  readonly refusals = { exports: 0, appends: 0, questions: 0 };
  readonly #period: string | undefined;
  readonly #prefix: string;
  readonly #exportHeaders: Readonly<Record<string, string>>;
  readonly #writer: LedgerClient;
  readonly #reader: LedgerClient;

  constructor(ledger: Ledger, { tenant, isOfAllTime = false }: LedgerTargetOptions = {}) {
    this.ledger = ledger;
    this.pid = ledger.pid;
    this.#period = isOfAllTime ? undefined : "7d";
    this.#prefix = tenant?.prefix ?? "";
    this.#exportHeaders = {
      "content-type": "application/x-protobuf",
      "ledger-prefix": `${this.#prefix}otel/`,
      ...(tenant && { authorization: `Bearer ${tenant.token}` }),
    };
    const connection = { url: ledger.url, retryMs, ...(tenant && { token: tenant.token }) };
    this.#writer = createLedgerClient({ ...connection, onRetry: () => (this.refusals.appends += 1) });
    this.#reader = createLedgerClient({ ...connection, onRetry: () => (this.refusals.questions += 1) });
  }

  async deliver({ chatName, appends, spans }: Delivery): Promise<void> {
    for (const entries of appends)
      await this.#writer.appendBatch(`${this.#prefix}langgraph/${chatName}`, entries);
    if (spans.length > 0) await this.#export(spans);
  }

  async listOf(user: string): Promise<Listing> {
    return {
      rows: rowsOf(await this.#reader.conversations({ user, sort: "time", limit: listedRows })),
      isExact: true,
    };
  }

  /** Version 0.5.0 ignores `allowStale`, which is the only difference from the polls of its own console. */
  async poll(): Promise<Listing> {
    const reader = this.#reader;
    const filters = { during: this.#period, timeZone: "UTC", allowStale: true };
    const newestChange = (): Promise<unknown> => reader.listRecent({ limit: 1 });
    const [page] = await Promise.all([
      newestChange().then(() => reader.conversations({ ...filters, sort: "time", limit: listedRows })),
      newestChange().then(() => reader.countConversations({ ...filters, quick: true })),
    ]);
    return { rows: rowsOf(page), isExact: page.behind === undefined };
  }

  /** Returns the questions and answers of a conversation, by the call that `show` makes. */
  async textsOf(contextId: string): Promise<string[]> {
    const { messages } = await this.#reader.conversation(this.#prefix + contextId);
    return messages
      .flatMap(({ role, parts }) => (role === "system" ? [] : parts))
      .flatMap(({ kind, text }) => (kind === "text" ? [text] : []));
  }

  /** An exact list makes the catalog read the chats that rest. Unlike a count, it costs no more in a large month. */
  async catchUp(): Promise<void> {
    await this.#reader.conversations({ sort: "time", limit: 1 });
    await untilIdle(this.ledger);
  }

  async #export(spans: JsonObject[]): Promise<void> {
    const request = { method: "POST", headers: this.#exportHeaders, body: protobufRequestOf(spans) };
    const deadlineMs = performance.now() + retryMs;
    for (;;) {
      const answer = await fetch(`${this.ledger.url}/v1/traces`, request);
      const text = await answer.text();
      if (answer.ok) return;
      if (!retriedStatuses.includes(answer.status) || performance.now() > deadlineMs)
        throw new Error(`Cannot export spans: ${answer.status} ${text}`);
      this.refusals.exports += 1;
      await Bun.sleep(1000 * Number(answer.headers.get("retry-after") ?? 1));
    }
  }
}

function rowsOf({ conversations, gaps }: ConversationPage): Listing["rows"] {
  if (gaps.length > 0) throw new Error(`A list has gaps: ${gaps.join("; ")}`);
  return conversations.map(({ id, inputTokens, outputTokens }) => ({
    name: id.slice(id.lastIndexOf("/") + 1),
    tokens: inputTokens + outputTokens,
  }));
}
