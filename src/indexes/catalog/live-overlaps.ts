/**
 * The overlaps of conversations, for a call without the catalog. It reads all that the caller may read, so it serves only a small
 * ledger.
 *
 * @module
 */

import { limits } from "../../core/limits.ts";
import { isOwnContext } from "../../core/own-contexts.ts";
import { tracePrefixOf } from "../../core/trace-contexts.ts";
import type { ReadingCall } from "../../readers/ledger-port.ts";
import { unlessDenied } from "../../readers/members.ts";
import { TellingIndex } from "../../readers/overlaps/telling-index.ts";
import { type Telling, tellingOf } from "../../readers/overlaps/telling.ts";
import type { Row } from "../../readers/rows/row.ts";
import { readRow } from "./read-row.ts";

const stepBytes = 400;

export class LiveOverlaps {
  readonly #call: ReadingCall;
  readonly #index = new TellingIndex();
  readonly #tellings = new Map<string, Telling>();
  #reading: Promise<boolean> | undefined;

  constructor(call: ReadingCall) {
    this.#call = call;
  }

  /** Tells if the ledger is too large to be compared. Rejects with LedgerError. */
  async isTooLarge(): Promise<boolean> {
    return !(await (this.#reading ??= this.#readAll()));
  }

  /** Returns the row with its overlaps. Rejects with LedgerError. */
  async add<Found extends Pick<Row, "id" | "overlaps">>(row: Found): Promise<Found> {
    const telling = (await this.isTooLarge()) ? undefined : this.#tellings.get(row.id);
    const overlaps = telling && this.#index.overlapsOf(telling);
    return overlaps === undefined ? row : { ...row, overlaps };
  }

  /** Returns the rows that may have an overlap with one of the conversations, and the rows of these. Rejects with LedgerError. */
  async around(ids: readonly string[]): Promise<Row[]> {
    if (await this.isTooLarge()) return [];
    const own = ids.flatMap((id) => this.#tellings.get(id) ?? []);
    const all = new Set([...own, ...own.flatMap((telling) => this.#index.candidatesOf(telling))]);
    return Array.from(all, (telling) => ({ ...telling.row, overlaps: this.#index.overlapsOf(telling) }));
  }

  async #readAll(): Promise<boolean> {
    const call = this.#call;
    const { contexts, more } = await call.ledger.list({
      prefix: "",
      startAfter: "",
      limit: limits.listContextsMax,
    });
    if (more) return false;
    const ids = contexts.map(({ contextId }) => contextId).filter((id) => !isOwnContext(id));
    const traces = new Set(ids.filter((id) => tracePrefixOf(id) !== undefined));
    // One of two tellings is a trace.
    if (traces.size === 0) return true;
    const owned = new Set<string>();
    for (const id of [...ids.filter((each) => !traces.has(each)), ...traces]) {
      const reading = owned.has(id) ? undefined : await unlessDenied(readRow(call, id));
      if (reading?.ownsMembers === true) for (const member of reading.row.members) owned.add(member);
      const telling = reading && tellingOf(reading.row);
      if (telling === undefined) continue;
      call.hold(telling.row.steps.length * stepBytes);
      this.#tellings.set(id, telling);
      this.#index.add(telling);
    }
    return true;
  }
}
