/**
 * Fetches the first pages of contexts before a reading comes to them, so that it waits once for several.
 *
 * @module
 */

import { shares } from "../core/memory-shares.ts";
import type { GetResult } from "../record/ledger/reader.ts";

interface Fetched {
  readonly page: Promise<GetResult>;
  /** Set once it has arrived. */
  bytes?: number;
}

/** A file is read on the main thread, where each page of a group would hold up the appends. */
const separatePagesMax = 8;
/** The memory that each page of a group is allowed on average, until their sizes are known. */
const usualPageBytes = 32 * 1024;
const growth = 4;

export class ReadAhead {
  readonly #fetch: (contextId: string, isExpected: boolean) => Promise<GetResult>;
  /** These pages count in no pool until they are taken. One that finds no room is fetched again. */
  readonly #bytesMax = shares.smallReadBytes / 2;
  readonly #pagesMax: number;
  /** In the order in which they will be read. */
  readonly #expected = new Set<string>();
  readonly #fetched = new Map<string, Fetched>();
  #bytes = 0;
  #lastGroup = { pages: 1, largestBytes: 0 };

  /** `fetchesTogether` is as in `ReadingCall`. */
  constructor(
    fetch: (contextId: string, isExpected: boolean) => Promise<GetResult>,
    fetchesTogether = false,
  ) {
    this.#fetch = fetch;
    this.#pagesMax = fetchesTogether ? Math.floor(this.#bytesMax / usualPageBytes) : separatePagesMax;
  }

  /** Replaces the earlier expectations, and drops their pages. */
  expect(contextIds: readonly string[]): void {
    this.#expected.clear();
    this.#fetched.clear();
    this.#bytes = 0;
    for (const contextId of contextIds) this.#expected.add(contextId);
  }

  /** Gives each fetched page once. */
  async take(contextId: string): Promise<GetResult> {
    const isExpected = this.#expected.delete(contextId);
    const fetched = this.#fetched.get(contextId);
    this.#fetched.delete(contextId);
    this.#bytes -= fetched?.bytes ?? 0;
    const coming = fetched?.page ?? this.#fetch(contextId, isExpected);
    if (isExpected && fetched === undefined) this.#fetchGroup();
    const page = await coming;
    this.#noteSize(page);
    return page;
  }

  /** Groups grow while pages are small. They leave room for the next pages to be twice as large. */
  #fetchGroup(): void {
    const { pages: before, largestBytes } = this.#lastGroup;
    const fitting = Math.floor((this.#bytesMax - this.#bytes) / (2 * largestBytes + 1));
    const pages = Math.max(1, Math.min(growth * before, this.#pagesMax, fitting));
    this.#lastGroup = { pages, largestBytes: 0 };
    for (const contextId of this.#expected) {
      if (this.#fetched.size + 1 >= pages) break;
      if (this.#fetched.has(contextId)) continue;
      const fetched = { page: this.#fetch(contextId, true) };
      this.#fetched.set(contextId, fetched);
      // A failure counts only if the page is taken.
      fetched.page.then((page) => this.#holdIfRoom(contextId, fetched, page)).catch(() => {});
    }
  }

  #holdIfRoom(contextId: string, fetched: Fetched, page: GetResult): void {
    if (this.#fetched.get(contextId) !== fetched) return;
    const bytes = this.#noteSize(page);
    if (this.#bytes + bytes > this.#bytesMax) this.#fetched.delete(contextId);
    else {
      fetched.bytes = bytes;
      this.#bytes += bytes;
    }
  }

  #noteSize(page: GetResult): number {
    const bytes = bytesOfPage(page);
    this.#lastGroup.largestBytes = Math.max(this.#lastGroup.largestBytes, bytes);
    return bytes;
  }
}

export function bytesOfPage({ entries }: GetResult): number {
  return entries.reduce((sum, { wire }) => sum + wire.length, 0);
}
