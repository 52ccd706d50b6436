import { type CallOptions, type Client, Code, ConnectError } from "@connectrpc/connect";
import { quote } from "../core/errors.ts";
import type { Consumer, ConsumerService } from "../gen/converge/ledger/v1/consumer_pb.ts";

interface Abortable {
  readonly signal?: AbortSignal;
}

export interface SavedPosition {
  /** As for `consume`. */
  readonly prefix?: string;
  readonly key?: string;
  /** The cursor of an item of `watchAll` with this prefix, "now" for the end of the ledger, or "" for its beginning. */
  readonly cursor: string;
}

export interface ConsumerCalls {
  /** Lists consumers and their lags in the byte order of their names. */
  list(options?: Abortable): AsyncGenerator<Consumer, void>;
  /** Throws NOT_FOUND if there is no such consumer. */
  get(name: string, options?: Abortable): Promise<Consumer>;
  /** Sets the position, and creates the consumer if necessary. A running worker overwrites it with its next save. */
  save(name: string, position: SavedPosition, options?: Abortable): Promise<void>;
  /** Returns false if there is no such consumer. */
  delete(name: string, options?: Abortable): Promise<boolean>;
}

type Call = <T>(signal: AbortSignal | undefined, send: (how: CallOptions) => Promise<T>) => Promise<T>;

export function consumerCalls(service: Client<typeof ConsumerService>, callWithRetries: Call): ConsumerCalls {
  const call: Call = (signal, send) => callWithRetries(signal, send).catch(explain);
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
      await call(signal, (how) => service.saveConsumer({ name, prefix, key, cursor }, how));
    },
    async delete(name, { signal } = {}) {
      return (await call(signal, (how) => service.deleteConsumer({ name }, how))).deleted;
    },
  };
}

function explain(error: unknown): never {
  if (!(error instanceof ConnectError) || error.code !== Code.Unimplemented) throw error;
  const text =
    "the server keeps no consumers: it is of an older version, or no ledger; update it, or check the address";
  throw new ConnectError(text, Code.Unimplemented);
}
