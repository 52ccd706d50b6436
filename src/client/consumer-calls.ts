import type { Client } from "@connectrpc/connect";
import { quote } from "../core/errors.ts";
import type { Consumer, ConsumerService } from "../gen/converge/ledger/v1/consumer_pb.ts";
import type { CallOptions, SendCall } from "./call.ts";

export interface SavedPosition {
  /** As for `consume`. */
  readonly prefix?: string;
  readonly key?: string;
  /**
   * The cursor of an item of `watchAll` with this prefix, "now" for the end of the ledger, "" for its beginning, a time such as "2h" or
   * "2026-12-24T18:30", or "context@5" to pass the first waiting entry.
   */
  readonly cursor: string;
}

export interface ConsumerCalls {
  /** Lists consumers and their lags in the byte order of their names. */
  list(options?: CallOptions): AsyncGenerator<Consumer, void>;
  /** Throws NOT_FOUND if there is no such consumer. */
  get(name: string, options?: CallOptions): Promise<Consumer>;
  /** Sets the position, and creates the consumer if necessary. A running `consume` continues from there. */
  save(name: string, position: SavedPosition, options?: CallOptions): Promise<void>;
  /** Returns false if there is no such consumer. */
  delete(name: string, options?: CallOptions): Promise<boolean>;
}

export function consumerCalls(service: Client<typeof ConsumerService>, call: SendCall): ConsumerCalls {
  return {
    async *list({ signal } = {}) {
      for (let startAfter: string | undefined = ""; startAfter !== undefined;) {
        const request: { startAfter: string } = { startAfter };
        const { consumers, more } = await call(signal, (how) => service.listConsumers(request, how));
        yield* consumers;
        startAfter = more ? consumers.at(-1)?.name : undefined;
      }
    },
    async get(name, { signal } = {}) {
      const { consumer } = await call(signal, (how) => service.getConsumer({ name }, how));
      if (consumer === undefined) throw new Error(`the answer does not describe consumer ${quote(name)}`);
      return consumer;
    },
    async save(name, { prefix = "", key = "", cursor }, { signal } = {}) {
      if (typeof cursor !== "string")
        throw new TypeError('cursor is missing: give that of an item, "now", or ""');
      await call(signal, (how) => service.saveConsumer({ name, prefix, key, cursor, reset: true }, how));
    },
    async delete(name, { signal } = {}) {
      return (await call(signal, (how) => service.deleteConsumer({ name }, how))).deleted;
    },
  };
}
