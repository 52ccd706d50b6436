/**
 * Records the link of a chat with the server's rights, because the caller that erases one conversation may not see the other.
 *
 * @module
 */

import { anonymous } from "../../../record/access/caller.ts";
import type { Catalog } from "../../../indexes/catalog/catalog.ts";
import { readRow } from "../../../indexes/catalog/read-row.ts";
import { RelatedRows } from "../../../indexes/catalog/related-rows.ts";
import type { Row } from "../../../readers/rows/row.ts";
import { LedgerError } from "../../../core/errors.ts";
import type { Clock } from "../../../core/ports.ts";
import { refused } from "../../../core/reasons.ts";
import type { Holder } from "../../../core/shared-pool.ts";
import type { Erasures } from "../../../record/erasure/erasures.ts";
import type { LedgerApi } from "../../../record/ledger/ledger-api.ts";
import type { LateRecordParts } from "../../../record/erasure/late-record-parts.ts";
import type { ScanPool } from "../../scan/scan-pool.ts";
import { LedgerPort, type ReadingCall } from "../../../readers/ledger-port.ts";
import { isFeedbackContext } from "../../../readers/feedback/contexts.ts";
import { conversationIdOf } from "../../../readers/members.ts";
import { isDamage } from "../late/pages.ts";
import { doubtfulOf, oppositesOf } from "./namesakes.ts";
import { LinkStore } from "./link-store.ts";
import {
  digestOf,
  hasConversation,
  isTraced,
  namesUser,
  type ChatLink,
  type LinkedConversation,
  randomIdMarksOf,
  type StoredLink,
  usersOfLink,
} from "../model/chat-link.ts";
import { namesUserItself } from "../model/conversation-users.ts";
import { isDistinctiveId } from "../stores/item-owner.ts";

export interface LinkParts extends LateRecordParts {
  readonly ledger: LedgerApi;
  readonly erasures: Erasures;
  readonly scans: ScanPool;
  readonly catalog: Catalog | undefined;
  readonly clock: Pick<Clock, "nowNs" | "after">;
}

type Rows = readonly Row[];

/** An exporter that cannot reach the server gives up sooner. */
const lateSpansNs = 3_600_000_000_000n;
const marksMax = 16;
/** Without the catalog, namesakes are found in the list of all contexts. One erasure reads no more pages of it. */
const listPagesMax = 12;

/** Methods reject with LedgerError. */
export class LinkRecorder {
  readonly store: LinkStore;
  readonly #parts: LinkParts;
  readonly #holder: Holder;
  readonly #signal: AbortSignal;

  constructor(parts: LinkParts, holder: Holder, signal: AbortSignal) {
    this.store = new LinkStore(parts.ledger, parts.erasures);
    this.#parts = parts;
    this.#holder = holder;
    this.#signal = signal;
  }

  /**
   * For the erasure of one context. It also records a lone stored chat whose user may be the only way to spans that are yet to come.
   * Unless it `compares`, a later erasure compares the namesakes with the link.
   */
  async linkContext(id: string, compares: boolean): Promise<void> {
    using call = this.#openCall();
    if (!(await isMainContext(call, id))) return;
    const namesakes = compares ? await this.#namesakesOf(call, id) : undefined;
    if (namesakes !== undefined) {
      if ((await this.linkIfRelated(id, namesakes)) !== undefined) return;
      const { head } = await this.#parts.ledger.describe(id);
      if (this.#parts.clock.nowNs() - head.appendedAtNs > lateSpansNs) return;
    }
    const { row } = await readRow(call, id);
    if (!isTraced(row) && row.users.length > 0) await this.#add(row, namesakes);
  }

  async linkIfRelated(id: string, namesakes: Rows): Promise<StoredLink | undefined> {
    const row = namesakes.find((each) => each.id === id);
    if (row === undefined || row.twins.length + oppositesOf(row, namesakes).length === 0) return undefined;
    return await this.#add(row, namesakes);
  }

  /** Returns the namesakes of `id`. `visible` gives the caller's, in case that the server's cost too much. */
  async rowsNamed(id: string, withOwn: boolean, visible: () => Promise<Rows>): Promise<Rows> {
    using call = this.#openCall();
    const namesakes = (await this.#namesakesOf(call, id)) ?? (await visible());
    if (!withOwn || namesakes.some((row) => row.id === id)) return namesakes;
    return [...namesakes, (await readRow(call, id)).row];
  }

  /** The call holds a place among the scans until it is disposed of. */
  #openCall(): ReadingCall & Disposable {
    const { ledger, scans } = this.#parts;
    const slot = scans.open(this.#holder, this.#signal);
    return { ...slot.reading, ledger, [Symbol.dispose]: () => slot[Symbol.dispose]() };
  }

  async #add(row: Row, namesakes: Rows | undefined): Promise<StoredLink> {
    const all = namesakes ?? [];
    const rows = [row, ...all.filter(({ id }) => row.twins.includes(id))];
    const doubtful = new Set(rows.flatMap((each) => doubtfulOf(each, all)));
    const stored = rows.find((each) => !isTraced(each));
    const unrelated = oppositesOf(stored ?? row, all).filter(
      (other) => !rows.includes(other) && !doubtful.has(other),
    );
    const atMs = Number(this.#parts.clock.nowNs()) / 1e6;
    const conversations = await Array.fromAsync(rows, async (each) => {
      const { head } = await this.#parts.ledger.describe(each.id);
      return { id: each.id, source: each.source, size: head.latest, ...(await this.#usersOf(each)) };
    });
    const earlier = (await this.store.named(row.id)).filter((link) =>
      conversations.some((each) => hasConversation(link, each.id)),
    );
    // If an id has passed to another user, its traced conversation still names the earlier one.
    const former = new Set(earlier.flatMap((link) => [...usersOfLink(link)]));
    const current = conversations.map((each) =>
      isTraced(each) ? { ...each, users: each.users.filter((user) => !former.has(user)) } : each,
    );
    return await this.store.add({
      atMs,
      conversations: current.some(({ users }) => users.length > 0) ? current : conversations,
      doubtful: Array.from(doubtful, ({ id }) => id),
      unrelated: namesakes && unrelated.map(({ id }) => id),
      ...(stored === undefined ? { marks: [] } : marksOf(stored, earlier)),
    });
  }

  /** A scope that may be a team's is left out beside a user, and marked otherwise. */
  async #usersOf(row: Row): Promise<Pick<LinkedConversation, "users" | "hasOnlyScope">> {
    const { source, members, users } = row;
    if (source !== "pydantic-ai" || users.every(isDistinctiveId)) return { users: users.map(digestOf) };
    using call = this.#openCall();
    using port = new LedgerPort(call);
    const contextIds = members.filter((id) => !isFeedbackContext(id));
    const named: string[] = [];
    for (const user of users)
      if (isDistinctiveId(user) || (await namesUserItself(port.outlines(), contextIds, user)))
        named.push(user);
    return named.length > 0
      ? { users: named.map(digestOf) }
      : { users: users.map(digestOf), hasOnlyScope: true };
  }

  /** Returns undefined if there is no catalog, and the ledger is large. */
  async #namesakesOf(call: ReadingCall, id: string): Promise<Row[] | undefined> {
    const catalog = this.#parts.catalog?.of({ caller: anonymous, demand() {} });
    try {
      return await new RelatedRows(withShortList(call), catalog).namesakesOf(id);
    } catch (error) {
      if (error instanceof LedgerError && error.facts.reason === "SCAN_INCOMPLETE") return undefined;
      throw error;
    }
  }
}

function marksOf(stored: Row, earlier: readonly ChatLink[]): Pick<ChatLink, "marks" | "cachedMarks"> {
  const { users } = stored;
  const ofOthers = earlier.filter(
    (link) => users.length === 0 || users.some((user) => !namesUser(link, user)),
  );
  const linked = new Set(ofOthers.flatMap(({ marks }) => marks));
  const marks = randomIdMarksOf(stored);
  const cached = [...linked.intersection(new Set(marks.slice(0, -marksMax)))];
  return { marks: marks.slice(-marksMax), cachedMarks: cached.length > 0 ? cached : undefined };
}

async function isMainContext(call: ReadingCall, id: string): Promise<boolean> {
  using port = new LedgerPort(call);
  try {
    return (await conversationIdOf(port.outlines(), id)) === id;
  } catch (error) {
    // Its row tells what can still be read.
    if (isDamage(error)) return true;
    throw error;
  }
}

function withShortList(call: ReadingCall): ReadingCall {
  let pages = 0;
  const list: LedgerApi["list"] = async (range) => {
    if (range.prefix === "") pages += 1;
    if (pages > listPagesMax) throw refused("SCAN_INCOMPLETE", "the list of contexts is too long");
    return await call.ledger.list(range);
  };
  return { ...call, ledger: { list, get: (request, signal) => call.ledger.get(request, signal) } };
}
