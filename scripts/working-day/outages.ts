/**
 * The times in which a cluster lacks a node. They excuse an incomplete erasure and a failed backup.
 *
 * @module
 */

import { untilJoined } from "../../test/cluster/support/healed.ts";

export class Outages {
  readonly #urls: readonly string[];
  #begun = 0;
  #ended = 0;
  #last: Promise<void> = Promise.resolve();

  /** Takes the addresses of the nodes. Without any, no event counts as an outage. */
  constructor(urls: readonly string[]) {
    this.#urls = urls;
  }

  /** Resolves when the event has ended, and all nodes see each other again. */
  async during(event: () => Promise<void>): Promise<void> {
    if (this.#urls.length === 0) return await event();
    this.#begun += 1;
    this.#last = event().then(async () => {
      await untilJoined(this.#urls);
      this.#ended += 1;
    });
    await this.#last;
  }

  /** Returns a function that tells if a node has been away since this call. */
  watch(): () => boolean {
    const ended = this.#ended;
    return () => this.#begun > ended;
  }

  async untilOver(): Promise<void> {
    while (this.#begun > this.#ended) await this.#last;
  }
}
