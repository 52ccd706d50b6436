/**
 * Runs the readers over the new entries of contexts. A step of a chat adds few, so those that are wanted together go to a reading
 * thread in one task, with their entries.
 *
 * @module
 */

import type { NameTable } from "../../core/attribute-names.ts";
import { type ConversationSource, sampleEntries } from "../../readers/conversation.ts";
import type { ReadingCall } from "../../readers/ledger-port.ts";
import { type Named, namedAfter } from "../../readers/named-users.ts";
import { bytesOfPage } from "../../readers/read-ahead.ts";
import { type PackedPage, packPage, unpackPage } from "../../readers/threads/messages.ts";
import { type ReadingTask, runTask } from "../../readers/threads/reading-task.ts";
import { getDefaults, type GetRequest } from "../../record/ledger/ledger-api.ts";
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
    const page = this.#call.threads && (await this.#pageIfSmall(range));
    if (page === undefined) return (await runTask(namesTask, this.#call, range.contextId, [range]))[0];
    return await this.#scanWithOthers({ ...range, page });
  }

  async #pageIfSmall({ contextId, after }: NamesRange): Promise<PackedPage | undefined> {
    const { ledger, signal } = this.#call;
    const range = { contextId, afterSequence: after, limit: sampleEntries, maxBytes: smallRangeBytes };
    const page = await ledger.get({ ...getDefaults, ...range }, signal);
    const isWhole = !page.more && page.entries.length < sampleEntries;
    return isWhole && bytesOfPage(page) <= smallRangeBytes ? packPage(page) : undefined;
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
