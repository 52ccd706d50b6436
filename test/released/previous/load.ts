/**
 * Writers that go on while servers are replaced.
 *
 * @module
 */

import { expect } from "bun:test";
import { createLedgerClient, type LedgerClient, type LedgerEntry } from "../../../src/client/index.ts";
import { photoNamed, textNamed } from "../../store/repeating-rows.ts";
import { until } from "../../support/until.ts";

const prefix = "load/";
const waitMsMax = 180_000;
/** Of each writer, with each mix of versions. */
const appendsPerMix = 4;
const pauseMs = { running: 100, new: 500, spans: 500 };
const turnsPerChat = 6;

/** An acknowledged entry, with the payload that was sent. */
export type Written = Pick<LedgerEntry, "context" | "sequence" | "contentHash" | "payload">;

/** It waits for a server that restarts. */
export function patientClient(url: string): LedgerClient {
  return createLedgerClient({ url, retryMs: waitMsMax, backoff: { firstMs: 50, maxMs: 500 }, onRetry() {} });
}

/**
 * Two writers at each server. One shares the running contexts with those of the other servers, and one begins new ones. With
 * `hasSpans`, a third writes chats whose turns are contexts of their own, and repeat a photo and the history.
 */
export class Load implements AsyncDisposable {
  readonly #acknowledged: Written[][] = [];
  readonly #writers: Promise<unknown>;
  #isStopped = false;

  constructor(clients: readonly LedgerClient[], name: string, { hasSpans }: { readonly hasSpans: boolean }) {
    const note = (context: string, id: string): [string, string, string] => [context, "note", id];
    this.#writers = Promise.all(
      clients.flatMap((client) => [
        this.#write(client, pauseMs.running, (id, count) => note(`running/${count % 8}`, id)),
        // The writers of all servers take the same ids, so that servers of both versions try to create one context.
        this.#write(client, pauseMs.new, (id) =>
          note(`${name}/${Math.floor(performance.now() / pauseMs.new)}`, id),
        ),
        ...(hasSpans
          ? [
              this.#write(client, pauseMs.spans, (id, count) => [
                `${name}/trace-${id}`,
                "span",
                `${id} ${historyAt(count)}`,
              ]),
            ]
          : []),
      ]),
    );
    // `untilProgress` and `stop` report it.
    this.#writers.catch(() => {});
  }

  async untilProgress(): Promise<void> {
    const goals = this.#acknowledged.map((entries) => ({ entries, goal: entries.length + appendsPerMix }));
    const isReached = (): boolean => goals.every(({ entries, goal }) => entries.length >= goal);
    await Promise.race([this.#writers, until("every writer has appended more", isReached, waitMsMax)]);
  }

  /** Returns the acknowledged entries. */
  async stop(): Promise<Written[]> {
    this.#isStopped = true;
    await this.#writers;
    return this.#acknowledged.flat();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
  }

  async #write(
    client: LedgerClient,
    restMs: number,
    entryOf: (id: string, count: number) => [context: string, key: string, text: string],
  ): Promise<void> {
    const entries: Written[] = [];
    const writer = this.#acknowledged.push(entries);
    while (!this.#isStopped) {
      const [context, key, text] = entryOf(`${writer}-${entries.length}`, entries.length);
      const payload = new TextEncoder().encode(text);
      const { entry } = await client.append(prefix + context, key, payload);
      entries.push({
        context: entry.context,
        sequence: entry.sequence,
        contentHash: entry.contentHash,
        payload,
      });
      await Bun.sleep(restMs - (performance.now() % restMs));
    }
  }
}

/** The same for every writer, so that several servers store equal values at once. */
function historyAt(count: number): string {
  const chat = Math.floor(count / turnsPerChat);
  const turns = Array.from({ length: (count % turnsPerChat) + 1 }, (_, turn) =>
    textNamed(`${chat} ${turn}`, 1500),
  );
  return [photoNamed(`photo ${chat}`), ...turns].join(" ");
}

/** The server has each of these entries whole, and no other of a load. */
export async function expectExactly(client: LedgerClient, acknowledged: readonly Written[]): Promise<void> {
  const stored = await Array.fromAsync(client.scan({ prefix }), ({ entry }) => entry);
  expect(linesOf(stored)).toEqual(linesOf(acknowledged));
}

function linesOf(entries: readonly Written[]): string[] {
  return entries
    .map(
      ({ context, sequence, contentHash, payload }) =>
        `${context}@${sequence} ${contentHash.toHex()} ${Bun.hash(payload)}`,
    )
    .toSorted();
}
