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
import { type EntryReference, parseReference } from "../../core/causes.ts";
import type { ConsumerRow } from "../../core/consumer.ts";
import { parseShareName } from "../../core/context-share.ts";
import { LedgerError, quote } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import type { Clock } from "../../core/ports.ts";
import { refused } from "../../core/reasons.ts";
import { parseTime } from "../../core/time-text.ts";
import { checkText } from "../../core/validate.ts";
import type { LedgerApi } from "../ledger/ledger-api.ts";
import { isInShare } from "../ledger/order/followed-contexts.ts";
import { OrderCursors } from "../ledger/order/order-cursor.ts";
import { FairQueue } from "../../system/tasks/fair-queue.ts";
import {
  checkConsumer,
  checkConsumerName,
  type ConsumerInput,
  requireSameEntries,
} from "./consumer-checks.ts";
import { type ConsumerLag, measureLag } from "./consumer-lag.ts";
import { type ConsumerStore, noConsumer, type WorkerNews } from "./consumer-store.ts";
import { divideConsumer } from "./divide-consumer.ts";
import { cursorOfNow, cursorOfTime, cursorPast } from "./reset-cursor.ts";

/** See SaveConsumerRequest. */
export interface SaveRequest extends ConsumerInput {
  readonly reset?: boolean;
  readonly previous?: string | undefined;
}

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
  readonly ledger: Pick<LedgerApi, "lag" | "follow">;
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

  async save(pass: Pass, request: SaveRequest, signal: AbortSignal): Promise<WorkerNews> {
    const { name, prefix, cursor, previous } = request;
    checkConsumer(request);
    demandName(pass, name);
    // A position of a reader who sees only part of the prefix would skip the rest for good.
    pass.demand(readOfPrefix(prefix));
    if (previous !== undefined) return await this.#saveProgress(pass, request, previous);
    const members = await this.#members(pass, name);
    const entry = parseReference(cursor);
    if (entry === undefined) await this.#setPosition(pass, request, members, signal);
    else await this.#passEntry(request, members, entry);
    return {};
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
    const members = await this.#members(pass, name);
    for (const member of members) await this.#parts.store.delete(member.name);
    return members.length > 0;
  }

  /** Returns the consumer of a name, or else those of its shares. */
  async #members(pass: Pass, name: string): Promise<ConsumerRow[]> {
    const own = await this.#parts.store.find(name);
    const members = own === undefined ? await this.#parts.store.shares(name) : [own];
    for (const member of members) demandName(pass, member.name);
    return members;
  }

  async #saveProgress(pass: Pass, input: ConsumerInput, previous: string): Promise<WorkerNews> {
    const { store, ledger } = this.#parts;
    const { name, prefix, cursor } = input;
    if (cursor !== "") new OrderCursors(prefix).parse(cursor, "cursor");
    const news = await store.saveProgress(input, previous);
    if (news !== undefined) return news;
    // Backups have no consumers, so a restored ledger lacks one that nobody has deleted.
    const reached = previous || cursor;
    if (reached !== "" && (await ledger.lag({ prefix, cursor: reached })).isReplaced !== true)
      throw consumerGone(name);
    const scopePrefix = widestPrefix(pass.caller, name);
    const demand = (each: string): void => demandName(pass, each);
    if (cursor === "") await divideConsumer({ store, ledger, demand, scopePrefix }, input);
    else await store.create(input, scopePrefix);
    return (await store.saveProgress(input, previous)) ?? {};
  }

  async #setPosition(
    pass: Pass,
    request: SaveRequest,
    members: readonly ConsumerRow[],
    signal: AbortSignal,
  ): Promise<void> {
    const named = await this.#namedCursor(pass, request, signal);
    const cursor = named ?? request.cursor;
    if (named === undefined) new OrderCursors(request.prefix).parse(cursor, "cursor");
    // A worker that does not follow resets creates its consumer with an empty cursor.
    const isReset = request.reset === true || (named !== undefined && members.length > 0);
    for (const { name } of members.length > 0 ? members : [request])
      await this.#parts.store.save({ ...request, name, cursor }, widestPrefix(pass.caller, name), isReset);
  }

  /** Returns undefined unless the request names the beginning, the end or a time. */
  async #namedCursor(pass: Pass, input: ConsumerInput, signal: AbortSignal): Promise<string | undefined> {
    const { ledger, clock } = this.#parts;
    if (input.cursor === "") return "";
    if (input.cursor === "now") return await cursorOfNow(pass.ledger, input.prefix, signal);
    const sinceNs = parseTime(input.cursor, Number(clock.nowNs() / 1_000_000n));
    if (sinceNs === undefined) return undefined;
    return await this.#lists.run(pass.caller, signal, () => cursorOfTime(ledger, input, sinceNs, signal));
  }

  async #passEntry(
    input: ConsumerInput,
    members: readonly ConsumerRow[],
    entry: EntryReference,
  ): Promise<void> {
    const owner =
      members.find(({ name }) => isInShare(parseShareName(name).share, entry.contextId)) ?? members[0];
    if (owner === undefined) throw noConsumer(input.name);
    // The caller is known to read only the prefix that it names.
    requireSameEntries(owner, input);
    const cursor = await cursorPast(this.#parts.ledger, owner, entry);
    await this.#parts.store.save({ ...input, name: owner.name, cursor }, "", true);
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
    const mayRead = pass.may(readOfPrefix(row.prefix));
    const lag = mayRead || pass.may(onAll("operate")) ? await measureLag(this.#parts, row) : undefined;
    return { ...row, lag: mayRead ? lag : lag && { ...lag, first: undefined } };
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

function consumerGone(name: string): LedgerError {
  const text = `consumer ${quote(name)} was deleted, or divided among another number of workers, while this worker ran`;
  return refused("CONSUMER_NOT_FOUND", text, {
    field: "name",
    value: name,
    remedy: "start the worker again if it is still needed",
  });
}
