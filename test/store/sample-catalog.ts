import { expect } from "bun:test";
import {
  type CatalogStore,
  type CatalogWrite,
  type IdRange,
  rowFlags,
  type RowQuery,
  type StoredRow,
  type WrittenRow,
} from "../../src/record/store/catalog-store.ts";
import { encodeUtf8 } from "../../src/core/utf8.ts";
import { endOfPrefix } from "../../src/record/store/end-of-prefix.ts";

export const manifest: Uint8Array = Uint8Array.of(1);

type Changes = Omit<CatalogWrite, "version" | "manifest">;

export function catalogRow(id: string, values: Partial<WrittenRow> = {}): WrittenRow {
  const columns = {
    flags: rowFlags.conversation,
    updatedAtNs: 0n,
    firstMs: 0,
    lastMs: 0,
    durationMs: 0,
    tokens: 0,
  };
  return { id, ...columns, keys: [], body: encodeUtf8("body"), line: encodeUtf8("line"), ...values };
}

/** Small rows share pages, and large ones overflow. All have the key 1. */
export function rowsWithText(text: string): WrittenRow[] {
  return Array.from({ length: 100 }, (_, at) => {
    const bytes = Buffer.alloc(40 + at ** 2, text);
    return catalogRow(`chat/${at}`, { keys: [1], body: bytes, line: bytes });
  });
}

export async function writeNext(store: CatalogStore, changes: Changes): Promise<void> {
  const { version } = await store.state();
  expect(await store.write({ version, manifest, ...changes })).toBe(true);
}

export async function emptied(store: CatalogStore): Promise<CatalogStore> {
  await store.clear((await store.state()).version);
  return store;
}

export async function expectEmpty(store: CatalogStore): Promise<void> {
  expect((await store.state()).manifest).toHaveLength(0);
  expect([(await allRows(store)).length, await store.usedKeys([1]), await store.countMarks()]).toEqual([
    0,
    [],
    0,
  ]);
}

export async function allRows(store: CatalogStore, given: Partial<RowQuery> = {}): Promise<StoredRow[]> {
  const query: RowQuery = { order: "id", limit: 500, withLines: false, ...given };
  const rows: StoredRow[] = [];
  let { after } = query;
  do {
    const page = await store.rows({ ...query, after });
    expect(page.rows.length).toBeLessThanOrEqual(query.limit);
    rows.push(...page.rows);
    after = page.next;
  } while (after !== undefined);
  return rows;
}

export function rangeOf(prefix: string): IdRange {
  return { from: encodeUtf8(prefix), to: endOfPrefix(encodeUtf8(prefix)) };
}

export function byBytes(a: { id: string }, b: { id: string }): number {
  return Buffer.compare(Buffer.from(a.id), Buffer.from(b.id));
}

/** In the order of their bytes. The range of "¿" ends in invalid UTF-8. */
const prefixes = ['"\\{,(', "1", "a\0", "a/", "l".repeat(1000), "¿", "\uFEFF", "\uFFFF", "😀"];
const firstNs = 2n ** 60n;

/** Seeded random writes and queries, with few enough values that they meet. */
export class Draws {
  #state: number;

  constructor(seed: number) {
    this.#state = seed;
  }

  ids(countMax: number): string[] {
    return this.#distinct(countMax, () => `${this.#pick(prefixes)}${this.#below(14) || ""}`);
  }

  keys(countMax: number): number[] {
    return this.#distinct(countMax, () => this.#pick([0, this.#below(200), 2 ** 47 - 1 - this.#below(9)]));
  }

  ranges(): IdRange[] {
    return prefixes.filter(() => this.#below(3) === 0).map(rangeOf);
  }

  write(): Required<Omit<Changes, "isErasure">> {
    return {
      deleted: this.ids(15),
      rows: this.ids(80).map((id) => this.#row(id)),
      unmarked: this.ids(60),
      marks: this.ids(20).map((id) => ({
        id,
        key: id.length,
        first: this.#below(20),
        last: 20 + this.#below(20),
      })),
      staleKeys: this.keys(3),
    };
  }

  query(): RowQuery {
    const order = this.#pick(["id", "id", "updatedAtNs", "lastMs", "durationMs", "tokens"] as const);
    const firstMs = this.#below(60);
    return {
      order,
      ranges: this.#seldom(this.ranges()),
      ids: this.#seldom(this.ids(this.#pick([5, 200]))),
      keys: this.#seldom(this.keys(this.#pick([2, 400]))),
      flags: (this.#seldom(this.#below(16)) ?? 0) | (order === "id" ? this.#below(2) : rowFlags.conversation),
      updatedSinceNs: this.#seldom(firstNs + BigInt(this.#below(100))),
      during: this.#seldom({ firstMs, lastMs: firstMs + this.#pick([0, 9, Infinity]) }),
      limit: this.#pick([5, 20, 500]),
      withLines: this.#below(2) === 0,
    };
  }

  #row(id: string): WrittenRow {
    const firstMs = this.#below(50);
    const bytes = (): Uint8Array =>
      new Uint8Array(this.#pick([0, 9, 9, 9, 1500, 5000])).fill(this.#below(256));
    return {
      id,
      flags: this.#pick([0, 1, 1, 1, 3, 5, 9, 15]),
      updatedAtNs: firstNs + BigInt(this.#below(100)),
      firstMs,
      lastMs: firstMs + this.#below(10),
      durationMs: this.#below(3),
      tokens: this.#pick([0, 2 ** 40 + this.#below(30)]),
      keys: this.keys(4),
      body: bytes(),
      line: bytes(),
    };
  }

  #distinct<Item>(countMax: number, draw: () => Item): Item[] {
    return [...new Set(Array.from({ length: this.#below(countMax + 1) }, draw))];
  }

  #seldom<Value>(value: Value): Value | undefined {
    return this.#below(4) === 0 ? value : undefined;
  }

  #pick<Item>(items: readonly Item[]): Item {
    return items[this.#below(items.length)] as Item;
  }

  #below(end: number): number {
    this.#state = (this.#state * 48_271) % (2 ** 31 - 1);
    return this.#state % end;
  }
}
