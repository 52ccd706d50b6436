import type { Entry } from "../../../core/entry.ts";
import { erasureKey, erasureRecord } from "../../../core/erasure.ts";
import type { Hasher } from "../../../core/hasher.ts";
import type { DumpedErasure } from "../../dumped-erasures.ts";
import type { ContextCopy } from "./context-copy.ts";
import type { CopyTable } from "./copy-table.ts";
import { putErased, recordId, type Stamp } from "./erased-rows.ts";

/** An earlier dump has entries that a later one tells to be erased, and so has a dump that an erasure has overtaken. */
export function removeErased(table: CopyTable, copy: ContextCopy): void {
  for (const { from, to } of copy.erasures?.values() ?? [])
    copy.entries -= table.remove(copy.contextId, from, to);
}

/** The erasures that the dump tells of, after the entries that the ledger has. Their records wait in the table without contents. */
export class ToldErasures {
  /** The sequence of the last record; 0 if there is none. */
  readonly last: number;
  readonly #table: CopyTable;
  readonly #contextId: string;
  readonly #hasher: Hasher;
  /** In the order of their records. */
  readonly #erasures: Map<number, DumpedErasure>;
  /** The sequences around the last one that was asked for, which have the same first erasure. */
  #known: { from: number; to: number; erasure: DumpedErasure | undefined } = {
    from: 1,
    to: 0,
    erasure: undefined,
  };

  constructor(table: CopyTable, { contextId, storedThrough, erasures }: ContextCopy, hasher: Hasher) {
    [this.#table, this.#contextId, this.#hasher] = [table, contextId, hasher];
    const usable = [...(erasures?.values() ?? [])]
      .filter(({ sequence }) => sequence > storedThrough && table.row(contextId, sequence) === undefined)
      .toSorted((left, right) => left.sequence - right.sequence);
    this.#erasures = new Map(usable.map((erasure) => [erasure.sequence, erasure]));
    this.last = usable.at(-1)?.sequence ?? 0;
    for (const { sequence, appendedAtNs } of usable) {
      const contents = { key: erasureKey, payload: new Uint8Array(0), metadata: [] };
      table.put(contextId, { ...contents, id: recordId(sequence), sequence, appendedAtNs, lamport: 0n });
    }
  }

  /** Returns the first erasure that covers a sequence. */
  of(sequence: number): DumpedErasure | undefined {
    if (sequence >= this.#known.from && sequence <= this.#known.to) return this.#known.erasure;
    const known = (this.#known = { from: 1, to: Infinity, erasure: undefined as DumpedErasure | undefined });
    for (const erasure of this.#erasures.values()) {
      if (erasure.to < sequence) known.from = Math.max(known.from, erasure.to + 1);
      else if (erasure.from > sequence) known.to = Math.min(known.to, erasure.from - 1);
      else {
        this.#known = {
          from: Math.max(known.from, erasure.from),
          to: Math.min(known.to, erasure.to),
          erasure,
        };
        return erasure;
      }
    }
    return undefined;
  }

  /** Returns false if no erasure covers the missing sequence. */
  fill(stamp: Stamp): boolean {
    const erasure = this.of(stamp.sequence);
    if (erasure !== undefined)
      putErased(this.#table, this.#contextId, stamp, { ...erasure, lastAtNs: 0n }, this.#hasher);
    return erasure !== undefined;
  }

  /** Returns the contents of a record, once the entries before it are final. */
  recordAt(sequence: number): Pick<Entry, "key" | "payload" | "metadata"> | undefined {
    const erasure = this.#erasures.get(sequence);
    const lastAtNs = erasure && this.#table.entry(this.#contextId, erasure.to)?.appendedAtNs;
    return erasure && erasureRecord({ ...erasure, lastAtNs: lastAtNs ?? 0n });
  }
}
