/**
 * The key tables that a server keeps, for all callers. A call reaches a table only by a context that its own ledger has listed.
 *
 * @module
 */

import { LedgerError } from "../../core/errors.ts";
import { shares } from "../../core/memory-shares.ts";
import { type Share, SharedPool } from "../../core/shared-pool.ts";
import type { ContextInfo } from "../../record/ledger/ledger-api.ts";
import { KeyTable } from "./key-table.ts";
import type { VersionSource } from "./versions.ts";

const tableBytes = 1024;

export class KeyTables {
  /** When it is full, the caller with the most loses the table that was used longest ago. */
  readonly #memory = new SharedPool(shares.keyTablesBytes);
  readonly #kept = new Map<string, { table: KeyTable; share: Share }>();

  has({ contextId }: ContextInfo, among: string): boolean {
    return this.#kept.has(nameOf(contextId, among));
  }

  /** Returns the table of a context, no older than its head. `among` is the same text for the same versions. */
  async tableOf(source: VersionSource, { contextId, head }: ContextInfo, among: string): Promise<KeyTable> {
    const name = nameOf(contextId, among);
    const kept = this.#kept.get(name);
    if (kept !== undefined) {
      this.#markUsed(name, kept.share);
      if (await kept.table.catchUp(source, head).catch(unlessReplaced)) return kept.table;
    }
    const share = this.#memory.open(source.reader.slot.holder);
    const table = new KeyTable(contextId, (bytes) => this.#count(name, share, bytes));
    // Kept at once, so that other calls share the work, and a call that is cancelled loses none.
    this.#kept.get(name)?.share.close();
    this.#kept.set(name, { table, share });
    this.#markUsed(name, share);
    this.#count(name, share, tableBytes + 2 * name.length);
    await table.catchUp(source, head);
    return table;
  }

  #markUsed(name: string, share: Share): void {
    share.onCut(undefined);
    share.onCut(() => this.#kept.delete(name));
  }

  /** Returns false if the table is not kept any more. */
  #count(name: string, share: Share, bytes: number): boolean {
    if (this.#kept.get(name)?.share === share) share.add(bytes);
    this.#memory.cutToCapacity();
    return this.#kept.get(name)?.share === share;
  }
}

function nameOf(contextId: string, among: string): string {
  return `${contextId}\n${among}`;
}

function unlessReplaced(error: unknown): false {
  const reason = error instanceof LedgerError ? error.facts.reason : undefined;
  if (reason === "HISTORY_REPLACED" || reason === "SEQUENCE_ABOVE_HEAD") return false;
  throw error;
}
