/**
 * Sends the writes of a step in one call with its checkpoint. LangGraph hands them over separately, and the checkpoint only when the
 * one before it is stored.
 *
 * @module
 */

import type { LedgerClient, NewValue } from "../../client/index.ts";

interface Waiting {
  readonly entries: readonly NewValue[];
  readonly settle: (sent: Promise<unknown>) => void;
}

interface Box {
  readonly waiting: Waiting[];
  calls: number;
  timer?: ReturnType<typeof setTimeout>;
}

export class Outbox {
  readonly #ledger: LedgerClient;
  /** Of the contexts that have entries waiting or under way. */
  readonly #boxes = new Map<string, Box>();

  constructor(ledger: LedgerClient) {
    this.#ledger = ledger;
  }

  /** Resolves when the entries are stored. `soon` waits for the calls under way, and a millisecond more, for entries sent `now`. */
  async send(contextId: string, entries: readonly NewValue[], when: "now" | "soon"): Promise<void> {
    const box = this.#boxes.get(contextId) ?? { waiting: [], calls: 0 };
    this.#boxes.set(contextId, box);
    const stored = new Promise((settle) => box.waiting.push({ entries, settle }));
    if (when === "now") this.#call(contextId, box);
    else if (box.waiting.length === 1) this.#whenIdle(contextId, box);
    await stored;
  }

  #call(contextId: string, box: Box): void {
    clearTimeout(box.timer);
    const taken = box.waiting.splice(0);
    const entries = taken.flatMap((each) => each.entries);
    box.calls += 1;
    const sent = this.#ledger.putBatch(contextId, entries).finally(() => {
      box.calls -= 1;
      this.#whenIdle(contextId, box);
    });
    for (const { settle } of taken) settle(sent);
  }

  #whenIdle(contextId: string, box: Box): void {
    if (box.calls > 0) return;
    if (box.waiting.length === 0) this.#boxes.delete(contextId);
    else box.timer = setTimeout(() => this.#call(contextId, box), 1);
  }
}
