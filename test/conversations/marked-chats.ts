/**
 * Chats that are stored and traced, with words that occur nowhere else.
 *
 * @module
 */

import { createLedgerClient, type LedgerClient } from "../../src/client/index.ts";
import { erasureKey } from "../../src/core/erasure.ts";
import { send } from "../console/recorded-traces.ts";
import { fileContents, patternsIn } from "../support/file-contents.ts";
import { until } from "../support/until.ts";
import { turnSpans } from "./customer-chats.ts";

export const markedPrefix = "acme/";

export interface Place {
  readonly contextId: string;
  readonly sequence: number;
}

interface Range {
  readonly from: number;
  readonly to: number;
}

const wordPattern = /mark[\da-f]{12}x/g;

export class MarkedChat {
  readonly user: string;
  readonly id: string;
  /** Three of each turn: one in its texts, one only in its trace, and one only in the stored chat. */
  readonly words: string[] = [];
  readonly #session = crypto.randomUUID();
  readonly #history: string[] = [];
  readonly #url: string;
  readonly #client: LedgerClient;

  constructor(url: string, user: string) {
    this.user = user;
    this.id = `${markedPrefix}chats/${this.#session}`;
    this.#url = url;
    this.#client = createLedgerClient({ url, onRetry() {} });
  }

  async talk(): Promise<void> {
    const { user } = this;
    const [said, traced, stored] = [this.#newWord(), this.#newWord(), this.#newWord()];
    const [question, answer] = [`My ${said} limps.`, `Bring the ${said} at nine.`];
    this.#history.push(question, answer);
    await this.#client.append(this.id, "message", { role: "user", content: question, user, note: stored });
    await this.#client.append(this.id, "message", { role: "assistant", content: answer });
    const turn = { service: "vet", session: this.#session, user, texts: this.#history };
    const spans = turnSpans({ ...turn, attributes: { note: traced } });
    await until("the spans are taken", () => send(this.#url, spans, `${markedPrefix}otel/`).then(() => true));
  }

  #newWord(): string {
    const word = `mark${crypto.randomUUID().slice(-12)}x`;
    this.words.push(word);
    return word;
  }
}

/** Returns the entries that have each word. */
export async function storedWords(client: LedgerClient): Promise<Map<string, Place[]>> {
  const words = new Map<string, Place[]>();
  for await (const { contextId, entry } of client.scan({ prefix: markedPrefix }))
    for (const word of new Set(entry.text().match(wordPattern)))
      words.set(word, [...(words.get(word) ?? []), { contextId, sequence: Number(entry.sequence) }]);
  return words;
}

/** Returns the ranges that the erasure records of a context cover. A scan would leave out a context that is erased whole. */
export function recordedRanges(client: LedgerClient, contextId: string): Promise<Range[]> {
  return Array.fromAsync(client.get(contextId, { key: erasureKey }), (entry) => entry.json<Range>());
}

export function wordsInFiles(data: string, words: readonly string[]): string[] {
  const patterns = words.map((word) => Buffer.from(word));
  return patternsIn(fileContents(data).values(), patterns).map(String);
}
