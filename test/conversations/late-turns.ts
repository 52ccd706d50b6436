/**
 * An application whose turns are stored at once, and whose traces wait in an exporter.
 *
 * @module
 */

import { expect } from "bun:test";
import { createLedgerClient, type LedgerClient } from "../../src/client/index.ts";
import { attributes, logsOf, newId, post, spansOf } from "../adapters/otel/requests.ts";
import { until } from "../support/until.ts";

export interface Names {
  readonly chat?: string;
  readonly user?: string;
}

export interface TestSpan {
  readonly traceId: string;
  readonly spanId: string;
}

export interface Report {
  readonly complete: boolean;
  readonly stays: readonly { readonly context: string }[];
  readonly notices: readonly string[];
}

export function attributesOf({ chat, user }: Names): Record<string, string> {
  return { ...(chat && { "session.id": chat }), ...(user && { "user.id": user }) };
}

/** Returns a span that begins now, and has the word as a model's question. Without a parent it is the root of a new trace. */
export function spanOf(word: string, names: Names = {}, parent?: TestSpan, more: object = {}): TestSpan {
  const talk = {
    "openinference.span.kind": "LLM",
    "llm.input_messages.0.message.role": "user",
    "llm.input_messages.0.message.content": `Please tell me about ${word}.`,
    "llm.output_messages.0.message.role": "assistant",
    "llm.output_messages.0.message.content": `Here is all about ${word}.`,
  };
  const time = `${Date.now()}000000`;
  return {
    traceId: parent?.traceId ?? newId(),
    spanId: newId(8),
    ...{ parentSpanId: parent?.spanId, name: "step", startTimeUnixNano: time, endTimeUnixNano: time },
    ...attributes({ ...(word !== "" && talk), ...attributesOf(names) }),
    ...more,
  };
}

/** Lets the clock pass the start of the spans so far. */
export async function nextMillisecond(): Promise<void> {
  const now = Date.now();
  await until("the next millisecond", () => Date.now() > now);
}

export class Shop {
  readonly name: string;
  readonly client: LedgerClient;
  readonly #url: string;
  readonly #headers: Record<string, string>;

  constructor(url: string, token?: string, name = `shop${newId(4)}`) {
    this.name = name;
    this.client = createLedgerClient({ url, ...(token && { token }) });
    this.#url = url;
    this.#headers = token === undefined ? {} : { authorization: `Bearer ${token}` };
  }

  /** Stores the messages that `spanOf` has for the word. */
  async store(chat: string, word: string, user?: string): Promise<void> {
    const contextId = `${this.name}/chats/${chat}`;
    await this.client.append(contextId, "message", {
      role: "user",
      content: `Please tell me about ${word}.`,
      user,
    });
    await this.client.append(contextId, "message", {
      role: "assistant",
      content: `Here is all about ${word}.`,
    });
  }

  /** Sends each span in a request of its own. */
  async export(...spans: TestSpan[]): Promise<void> {
    for (const span of spans) await this.send("traces", spansOf(this.name, [span]));
  }

  async log(stringValue: string, names: Names, span?: TestSpan, timeMs = Date.now()): Promise<void> {
    const { traceId, spanId } = span ?? {};
    const record = { timeUnixNano: `${timeMs}000000`, body: { stringValue }, traceId, spanId };
    await this.send("logs", logsOf(this.name, [{ ...record, ...attributes(attributesOf(names)) }]));
  }

  async send(signal: "traces" | "logs", body: string): Promise<void> {
    expect(await (await post(`${this.#url}/v1/${signal}`, body, this.#headers)).json()).toEqual({});
  }

  forget(user: string, prefix = `${this.name}/`): Promise<Report> {
    return this.erase(`?user=${user}&prefix=${prefix}`);
  }

  async erase(what: string): Promise<Report> {
    await nextMillisecond();
    const answer = await fetch(`${this.#url}/v1/conversations${what}`, {
      method: "DELETE",
      headers: this.#headers,
    });
    return (await answer.json()) as Report;
  }

  /** Returns those of the words that an entry has. */
  async having(...words: string[]): Promise<string[]> {
    const texts = await Array.fromAsync(this.client.scan(), ({ entry }) => entry.text());
    return words.filter((word) => texts.some((text) => text.includes(this.name) && text.includes(word)));
  }

  /** Returns the contexts of its traced conversations. */
  async traced(): Promise<string[]> {
    const contexts = await Array.fromAsync(this.client.list({ prefix: `otel/${this.name}/` }));
    return contexts.map(({ contextId }) => contextId);
  }
}
