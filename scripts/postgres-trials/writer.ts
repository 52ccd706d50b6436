/**
 * Appends in all the ways that clients do, and records the answers.
 *
 * @module
 */

import { Code, ConnectError } from "@connectrpc/connect";
import type { Seen } from "../trials/check/history.ts";
import type { Call, Calls, Route } from "./calls.ts";
import { anyServer, type Append } from "./history.ts";
import type { Server } from "./server.ts";

export class Writer {
  readonly #calls: Calls;

  constructor(calls: Calls) {
    this.#calls = calls;
  }

  /** Records an append that is about to be sent. More than one entry make a batch. */
  draft(contextId: string, entries = 1): Append {
    const { appends } = this.#calls.history;
    const payloads = Array.from({ length: entries }, (_, index) => `<entry ${appends.length}.${index}>`);
    const append = { contextId, payloads, sentMs: performance.now(), answers: [], isRefused: false };
    appends.push(append);
    return append;
  }

  /** Retries at other servers. Returns the one that was asked last. */
  async withKeys(append: Append, route?: Route): Promise<Server> {
    return (await this.#calls.retried(append.contextId, this.#sending(append, true), route)).server;
  }

  /** Sends it once, so a second copy can only be the ledger's doing. */
  async withoutKeys(append: Append, route?: Route): Promise<void> {
    const { failure } = await this.#calls.once(append.contextId, this.#sending(append, false), route);
    append.isRefused = failure?.reason === "STORAGE_RESTARTING";
  }

  async atTwoServers(append: Append): Promise<void> {
    const first = this.#calls.pick();
    await Promise.all([first, this.#calls.pick(first)].map((at) => this.withKeys(append, { at })));
  }

  /** Reads it at another server, without telling that one what to wait for. */
  async andReadBack(append: Append): Promise<void> {
    const at = this.#calls.pick(await this.withKeys(append));
    const { contextId, answers } = append;
    const wanted = answers[0]?.at(-1);
    if (wanted === undefined) return;
    const request = { contextId, afterSequence: BigInt(wanted.sequence - 1), limit: 1 };
    const { answer } = await this.#calls.retried(
      contextId,
      (api, options) => api.contexts.get(request, options),
      { at },
    );
    if (answer !== undefined)
      this.#calls.history.reads.push({ contextId, wanted, hash: answer.entries[0]?.contentHash.toBase64() });
  }

  #sending({ contextId, payloads, answers }: Append, hasKeys: boolean): Call<void> {
    const entries = payloads.map((text) => ({
      key: "facts",
      payload: Buffer.from(text),
      idempotencyKey: hasKeys ? text : "",
    }));
    return async ({ contexts, ledger }, options) => {
      const receipts =
        entries.length === 1
          ? [(await contexts.append({ contextId, ...entries[0] }, options)).entry]
          : (await ledger.appendBatch({ contextId, entries }, options)).receipts;
      const answer = { node: anyServer, atMs: performance.now() };
      const told = receipts.filter((one) => one !== undefined).map((one) => ({ ...seenOf(one), ...answer }));
      if (told.length !== entries.length) throw new ConnectError("the answer lacks a receipt", Code.Internal);
      answers.push(told);
    };
  }
}

export function seenOf(entry: {
  readonly id: string;
  readonly sequence: bigint;
  readonly contentHash: Uint8Array;
}): Seen {
  return { id: entry.id, sequence: Number(entry.sequence), contentHash: entry.contentHash.toBase64() };
}
