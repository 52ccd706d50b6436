/**
 * Fetches the first pages of contexts before a reading comes to them, so that it waits once for several.
 *
 * @module
 */

import type { GetResult } from "../record/ledger/reader.ts";

/** These pages count in no pool until they are taken. */
const pagesMax = 8;
/** A larger page is not held, but fetched again in its turn. It takes far longer to decode than to fetch. */
const usualPageBytesMax = 512 * 1024;

export class ReadAhead {
  readonly #fetch: (contextId: string) => Promise<GetResult>;
  /** In the order in which they will be read. */
  readonly #expected = new Set<string>();
  readonly #fetched = new Map<string, Promise<GetResult>>();
  /** It doubles while pages are small. */
  #pagesAtOnce = 2;

  constructor(fetch: (contextId: string) => Promise<GetResult>) {
    this.#fetch = fetch;
  }

  /** Replaces the earlier expectations, and drops their pages. */
  expect(contextIds: readonly string[]): void {
    this.#expected.clear();
    this.#fetched.clear();
    for (const contextId of contextIds) this.#expected.add(contextId);
  }

  /** Gives each fetched page once. */
  async take(contextId: string): Promise<GetResult> {
    const fetched = this.#fetched.get(contextId) ?? this.#fetch(contextId);
    this.#fetched.delete(contextId);
    if (this.#expected.delete(contextId)) this.#fetchNext();
    const page = await fetched;
    this.#dropIfLarge(contextId, page);
    return page;
  }

  #dropIfLarge(contextId: string, page: GetResult): void {
    if (bytesOfPage(page) <= usualPageBytesMax) return;
    this.#pagesAtOnce = 1;
    this.#fetched.delete(contextId);
  }

  #fetchNext(): void {
    for (const contextId of this.#expected) {
      if (this.#fetched.size + 1 >= this.#pagesAtOnce) break;
      const page = this.#fetch(contextId);
      // A failure counts only if the page is taken.
      page.then((arrived) => this.#dropIfLarge(contextId, arrived)).catch(() => {});
      this.#expected.delete(contextId);
      this.#fetched.set(contextId, page);
    }
    this.#pagesAtOnce = Math.min(pagesMax, 2 * this.#pagesAtOnce);
  }
}

export function bytesOfPage({ entries }: GetResult): number {
  return entries.reduce((sum, { wire }) => sum + wire.length, 0);
}
