/**
 * Records the erasure of an expired chat, in the order of its plan. Unlike an erasure on request, it ends at the first new entry.
 *
 * @module
 */

import type { Erasures } from "../../record/erasure/erasures.ts";
import type { LedgerApi } from "../../record/ledger/ledger-api.ts";
import { retentionAuthor } from "../../core/erasure.ts";
import { batchesOf } from "../erasure/removal/carry-out.ts";
import { stateIn } from "../erasure/model/reads.ts";
import { contextsPerSet } from "../../record/ledger/context-set.ts";
import { inLanes } from "../../system/in-lanes.ts";
import type { Part } from "../erasure/model/parts.ts";
import type { Range } from "../erasure/model/ranges.ts";
import { isAmongOthers } from "./activity.ts";
import type { SeenSizes } from "./batch-port.ts";

export interface ExpiryParts {
  readonly ledger: Pick<LedgerApi, "describe">;
  readonly signal: AbortSignal;
  readonly erasures: Pick<Erasures, "erase" | "record">;
  readonly reason: string;
}

/** The contexts of one chat that are recorded at once. */
const batchMax = 16;

export class ExpiryRecords {
  readonly #parts: ExpiryParts;
  readonly #planned: readonly Part[];
  /** The size that each member has unless somebody else has appended to it. */
  readonly #sizes = new Map<string, bigint>();
  readonly #seen: SeenSizes;

  /** The `planned` parts have the sizes at which they were found idle. */
  constructor(parts: ExpiryParts, planned: readonly Part[], seen: SeenSizes) {
    this.#seen = seen;
    this.#parts = parts;
    this.#planned = planned;
    for (const part of planned) if (!isAmongOthers(part)) this.#sizes.set(part.contextId, part.size ?? 0n);
  }

  /** Resolves with false if a new entry has saved the chat, or the rest of it. Rejects with LedgerError. */
  async append(): Promise<boolean> {
    const members = [...this.#sizes.keys()];
    // Feedback may have come to a context that had no entries, and is therefore no part.
    const planned = new Set([...members, ...this.#seen.keys()]);
    const mains = this.#planned.filter(({ role }) => role === "main").map(({ contextId }) => contextId);
    for (const [index, batch] of batchesOf(this.#planned, batchMax).entries()) {
      if (await this.#hasChanged(index === 0 ? [...planned] : mains)) return false;
      const results = await Promise.allSettled(batch.map((part) => this.#recordPart(part)));
      const failure = results.find((result) => result.status === "rejected");
      if (failure === undefined) continue;
      if (await this.#hasChanged(members)) return false;
      throw failure.reason;
    }
    return true;
  }

  async #hasChanged(contextIds: readonly string[]): Promise<boolean> {
    // A database answers many at once in one statement.
    const states = await inLanes(contextIds, contextsPerSet, (id) => stateIn(this.#parts.ledger, id));
    return contextIds.some((id, at) => states[at]?.size !== (this.#sizes.get(id) ?? this.#seen.get(id)));
  }

  async #recordPart({ contextId, role, ranges }: Part): Promise<void> {
    if (ranges === undefined) return await this.#record(contextId, {}, "record");
    // The last conversation of a shared trace takes the common spans, so its plan must find the others' records gone.
    for (const range of ranges)
      await this.#record(contextId, range, role === "trace" && range === ranges.at(-1) ? "erase" : "record");
  }

  async #record(contextId: string, { from, to }: Partial<Range>, method: "erase" | "record"): Promise<void> {
    const { signal, erasures, reason } = this.#parts;
    signal.throwIfAborted();
    const ifLatest = this.#sizes.get(contextId);
    const input = { contextId, from, to, by: retentionAuthor, reason, idempotencyKey: "", ifLatest };
    const { duplicate } = await erasures[method](input, signal);
    if (ifLatest !== undefined && !duplicate) this.#sizes.set(contextId, ifLatest + 1n);
  }
}
