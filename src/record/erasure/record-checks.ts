/**
 * A load can bring any erasure record, so the fields of a record count only as far as its log confirms them.
 *
 * @module
 */

import type { Erasure, RecordedErasure } from "../../core/erasure.ts";
import { erasuresOf } from "../damage/erasure-records.ts";
import { judgePage, readRawPage } from "../damage/verification-page.ts";
import type { LedgerCore } from "../ledger/ledger-core.ts";

type CheckParts = Pick<LedgerCore, "store" | "hasher">;

/** A chain with fewer records is read again instead of remembered. */
const rememberedLinksMin = 4;
const rememberedLogsMax = 100_000;

/** Follows chains of records, such as those of retention, in which each range begins where an earlier one ends. */
export class RecordChains {
  readonly #parts: CheckParts;
  /** By log: the newest record of a long chain that reaches the first entry. */
  readonly #complete = new Map<number, string>();

  constructor(parts: CheckParts) {
    this.#parts = parts;
  }

  /** Tells if earlier records erase all entries before the range of `last`. Rejects with StoreError. */
  async reachesStart(contextId: string, log: number, last: RecordedErasure): Promise<boolean> {
    const remembered = this.#complete.get(log);
    if (last.from === 1 || remembered === nameOf(last)) return true;
    let uncovered = last.from - 1;
    let links = 0;
    const range = { log, after: 0, through: last.sequence - 1, newestFirst: true };
    for await (const earlier of erasuresOf(this.#parts.store, range)) {
      if (earlier.sequence <= uncovered) return false;
      if (uncovered < earlier.from || uncovered > earlier.to) continue;
      if (!(await applies(this.#parts, contextId, log, earlier))) continue;
      links += 1;
      uncovered = remembered === nameOf(earlier) ? 0 : earlier.from - 1;
      if (uncovered > 0) continue;
      if (remembered !== undefined || links >= rememberedLinksMin) this.#remember(log, last);
      return true;
    }
    return false;
  }

  #remember(log: number, record: RecordedErasure): void {
    if (this.#complete.size >= rememberedLogsMax) this.#complete.clear();
    this.#complete.set(log, nameOf(record));
  }
}

/** After a fork another record may have the same sequence. */
function nameOf({ sequence, erasedAtNs }: RecordedErasure): string {
  return `${sequence} ${erasedAtNs}`;
}

/** Tells if a log has the entries that an erasure is meant for. Rejects with StoreError. */
export async function applies(
  parts: CheckParts,
  contextId: string,
  log: number,
  { to, lastAtNs }: Erasure,
): Promise<boolean> {
  return lastAtNs === 0n || [0n, lastAtNs].includes((await checkedTime(parts, contextId, log, to)) ?? 0n);
}

/** Returns when an entry was appended; undefined if it is damaged. Rejects with StoreError. */
export async function checkedTime(
  { store, hasher }: CheckParts,
  contextId: string,
  log: number,
  sequence: number,
): Promise<bigint | undefined> {
  const page = await readRawPage(store, { log, after: sequence - 1, through: sequence });
  const [verdict] = judgePage(contextId, page, sequence - 1, hasher);
  return verdict?.problem === undefined ? verdict?.content?.appendedAtNs : undefined;
}
