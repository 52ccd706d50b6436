/**
 * Runs the readers over the new entries of contexts. A step of a chat adds few, so those that are wanted together go to a reading
 * thread in one task, with their entries.
 *
 * @module
 */

import type { NameTable } from "../../core/attribute-names.ts";
import { tracePrefixOf } from "../../core/trace-contexts.ts";
import { type ConversationSource, sampleEntries } from "../../readers/conversation.ts";
import type { ReadingCall } from "../../readers/ledger-port.ts";
import { type Named, namedAfter } from "../../readers/named-users.ts";
import { bytesOfPage } from "../../readers/read-ahead.ts";
import { type PackedPage, packPage, unpackPage } from "../../readers/threads/messages.ts";
import { type ReadingTask, runTask } from "../../readers/threads/reading-task.ts";
import { getDefaults, type GetRequest } from "../../record/ledger/ledger-api.ts";
import type { GetResult } from "../../record/ledger/reader.ts";
import type { Rounds } from "./rounds.ts";
import { RowPort } from "./row-port.ts";

export interface NamesRange {
  readonly contextId: string;
  readonly source: ConversationSource;
  readonly after: bigint;
}

interface Order extends NamesRange {
  /** All entries of the range, if they are few. */
  readonly page?: PackedPage | undefined;
}

/** A range with more has a task of its own, and so holds up no other. */
const smallRangeBytes = 64 * 1024;
/** A range with more is fetched by its task. */
const pageBytesMax = 256 * 1024;

/** As `namedAfter`, for each range. A damaged entry may name anyone, and so may one that cannot be read. */
export const namesTask: ReadingTask<readonly Order[], Promise<(Named | undefined)[]>> = {
  name: "names",
  async run(call, orders) {
    const source = call.attributeNames;
    let names: Promise<NameTable> | undefined;
    const attributeNames = source && { load: () => (names ??= source.load()) };
    const results: (Named | undefined)[] = [];
    for (const order of orders) {
      using port = new RowPort({ ...call, attributeNames, ledger: ledgerWith(order, call.ledger) });
      const named = await namedAfter(port, order.contextId, order.source, order.after).catch(() => undefined);
      results.push(port.damage.size > 0 ? undefined : named);
    }
    return results;
  },
};

export class NameScans {
  readonly #call: ReadingCall;
  readonly #scanWithOthers: (order: Order) => Promise<Named | undefined>;

  constructor(call: ReadingCall, rounds: Rounds) {
    this.#call = call;
    this.#scanWithOthers = rounds.step((orders) =>
      runTask(namesTask, call, orders[0]?.contextId ?? "", orders),
    );
  }

  /** Has at least the entries that were there when it was called. Rejects with LedgerError. */
  async scan(range: NamesRange): Promise<Named | undefined> {
    const whole = this.#call.threads && (await this.#pageIfWhole(range));
    const order = { ...range, page: whole && packPage(whole) };
    if (whole !== undefined && bytesOfPage(whole) <= smallRangeBytes)
      return await this.#scanWithOthers(order);
    return (await runTask(namesTask, this.#call, range.contextId, [order]))[0];
  }

  async #pageIfWhole({ contextId, after }: NamesRange): Promise<GetResult | undefined> {
    const { ledger, signal } = this.#call;
    const range = { contextId, afterSequence: after, limit: sampleEntries, maxBytes: pageBytesMax };
    // The spans of a crowd's turns would fill the ledger's cache.
    const isCheck = tracePrefixOf(contextId) !== undefined;
    const page = await ledger.get({ ...getDefaults, ...range, isCheck }, signal);
    const isWhole = !page.more && page.entries.length < sampleEntries;
    return isWhole && bytesOfPage(page) <= pageBytesMax ? page : undefined;
  }
}

/** Answers the first read of the range from the order's page. */
function ledgerWith({ contextId, after, page }: Order, ledger: ReadingCall["ledger"]): ReadingCall["ledger"] {
  if (page === undefined) return ledger;
  const isFirst = (request: GetRequest): boolean =>
    request.contextId === contextId &&
    request.afterSequence === after &&
    request.key === "" &&
    request.resumeToken.length === 0 &&
    request.newestFirst !== true;
  return {
    get: async (request, signal) => (isFirst(request) ? unpackPage(page) : await ledger.get(request, signal)),
    list: (range) => ledger.list(range),
  };
}
