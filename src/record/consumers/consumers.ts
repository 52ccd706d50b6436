/**
 * The calls about consumers, as every protocol makes them: checks, access and lag.
 *
 * @module
 */

import type { Caller } from "../access/caller.ts";
import type { Pass } from "../access/pass.ts";
import { covers, onAll, onContext, type Scope } from "../access/scopes.ts";
import { checkListLimit } from "../ledger/request-checks.ts";
import type { ConsumerRange } from "./consumer-table.ts";
import type { ConsumerRow } from "../../core/consumer.ts";
import { LedgerError } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import type { Clock } from "../../core/ports.ts";
import { checkText } from "../../core/validate.ts";
import type { LedgerApi } from "../ledger/ledger-api.ts";
import { OrderCursors } from "../ledger/order/order-cursor.ts";
import { FairQueue } from "../../system/tasks/fair-queue.ts";
import { checkConsumer, checkConsumerName, type ConsumerInput } from "./consumer-checks.ts";
import { type ConsumerLag, measureLag } from "./consumer-lag.ts";
import type { ConsumerStore } from "./consumer-store.ts";

export interface ConsumerInfo extends ConsumerRow {
  /** Undefined if the caller may not know it, or if it cannot be measured now. */
  readonly lag: ConsumerLag | undefined;
}

export interface ConsumerPage {
  readonly consumers: readonly ConsumerInfo[];
  readonly more: boolean;
}

export interface ConsumersParts {
  readonly store: ConsumerStore;
  /** Unguarded. */
  readonly ledger: Pick<LedgerApi, "lag">;
  readonly clock: Pick<Clock, "nowNs" | "yield">;
}

const readBounds = { runningMax: limits.consumerReadsRunningMax, waitingMax: limits.consumerReadsWaitingMax };

/** Methods reject with LedgerError. */
export class Consumers {
  readonly #parts: ConsumersParts;
  readonly #lists = new FairQueue({ ...readBounds, calls: "lists of consumers" });
  /** A worker that starts does not wait behind lists. */
  readonly #reads = new FairQueue({ ...readBounds, calls: "reads of a consumer" });

  constructor(parts: ConsumersParts) {
    this.#parts = parts;
  }

  async get(pass: Pass, name: string, signal: AbortSignal): Promise<ConsumerInfo> {
    checkConsumerName(name);
    demandName(pass, name);
    return await this.#reads.run(pass.caller, signal, async () =>
      this.#describe(pass, await this.#parts.store.get(name)),
    );
  }

  async save(pass: Pass, input: ConsumerInput, signal: AbortSignal): Promise<void> {
    const { name, prefix } = input;
    checkConsumer(input);
    demandName(pass, name);
    // A position of a reader who sees only part of the prefix would skip the rest for good.
    pass.demand(readOfPrefix(prefix));
    const cursor = input.cursor === "now" ? await cursorOfNow(pass.ledger, prefix, signal) : input.cursor;
    if (cursor !== "") new OrderCursors(prefix).parse(cursor, "cursor");
    await this.#parts.store.save({ ...input, cursor }, widestPrefix(pass.caller, name));
  }

  /** A `limit` of 0 means the largest. */
  async list(pass: Pass, { startAfter, limit }: ConsumerRange, signal: AbortSignal): Promise<ConsumerPage> {
    checkText("start_after", startAfter);
    const { listConsumersMax } = limits;
    checkListLimit(limit, listConsumersMax);
    return await this.#lists.run(pass.caller, signal, () =>
      this.#page(pass, { startAfter, limit: limit || listConsumersMax }, signal),
    );
  }

  /** Returns false if there is no such consumer. */
  async delete(pass: Pass, name: string): Promise<boolean> {
    checkConsumerName(name);
    demandName(pass, name);
    return await this.#parts.store.delete(name);
  }

  async #page(pass: Pass, { startAfter, limit }: ConsumerRange, signal: AbortSignal): Promise<ConsumerPage> {
    await this.#parts.clock.yield();
    const consumers: ConsumerInfo[] = [];
    for await (const row of this.#parts.store.list(startAfter)) {
      const needs = [onAll("operate"), onContext("read", row.name), onContext("append", row.name)];
      if (!needs.some((need) => pass.may(need))) continue;
      if (consumers.length === limit || signal.aborted) return { consumers, more: true };
      consumers.push(await this.#describe(pass, row));
    }
    return { consumers, more: false };
  }

  async #describe(pass: Pass, row: ConsumerRow): Promise<ConsumerInfo> {
    // The file answers at once, so without this a queue of calls would hold the event loop.
    await this.#parts.clock.yield();
    const maySeeLag = pass.may(onAll("operate")) || pass.may(readOfPrefix(row.prefix));
    return { ...row, lag: maySeeLag ? await measureLag(this.#parts, row) : undefined };
  }
}

function readOfPrefix(prefix: string): Scope {
  return { verb: "read", id: prefix, isPrefix: true };
}

function demandName(pass: Pass, name: string): void {
  try {
    pass.demand(onContext("append", name));
  } catch (error) {
    if (!(error instanceof LedgerError) || error.facts.reason !== "SCOPE_MISSING") throw error;
    const remedy =
      "name the consumer like a context that the token may append to, or use a token with this scope";
    throw new LedgerError(error.code, error.message, { ...error.facts, remedy });
  }
}

/**
 * Returns the shortest prefix of `name` to which the caller may append. Tokens that a tenant has issued count with the scopes of that
 * tenant, so narrower tokens bring no further room.
 */
function widestPrefix({ scopes, familyScopes }: Caller, name: string): string {
  const covering = (familyScopes ?? scopes).filter((scope) => covers([scope], onContext("append", name)));
  return covering.reduce((shortest, { id }) => (id.length < shortest.length ? id : shortest), name);
}

async function cursorOfNow(ledger: LedgerApi, prefix: string, signal: AbortSignal): Promise<string> {
  const request = { prefix, key: "", after: "now", afterField: "cursor", heartbeatMs: 0 };
  for await (const [first] of ledger.follow(request, signal)) if (first !== undefined) return first.cursor;
  // Only the signal ends a watch without an error.
  throw signal.reason;
}
