/**
 * Records the erasure of an expired chat, in the order of its plan. Unlike an erasure on request, it ends at the first new entry.
 *
 * @module
 */

import type { Erasures } from "../../record/erasure/erasures.ts";
import { retentionAuthor } from "../../core/erasure.ts";
import { batchesOf } from "../erasure/carry-out.ts";
import type { Part } from "../erasure/parts.ts";
import type { ErasurePort, Range } from "../erasure/port.ts";
import { isAmongOthers } from "./activity.ts";

export interface ExpiryParts {
  readonly port: Pick<ErasurePort, "stateOf" | "signal">;
  readonly erasures: Pick<Erasures, "erase" | "record">;
  readonly reason: string;
}

export class ExpiryRecords {
  readonly #parts: ExpiryParts;
  readonly #planned: readonly Part[];
  /** The size that each member has unless somebody else has appended to it. */
  readonly #sizes = new Map<string, bigint>();

  /** The `planned` parts have the sizes at which they were found idle. */
  constructor(parts: ExpiryParts, planned: readonly Part[]) {
    this.#parts = parts;
    this.#planned = planned;
    for (const part of planned) if (!isAmongOthers(part)) this.#sizes.set(part.contextId, part.size ?? 0n);
  }

  /** Resolves with false if a new entry has saved the chat, or the rest of it. Rejects with LedgerError. */
  async append(): Promise<boolean> {
    const members = [...this.#sizes.keys()];
    const mains = this.#planned.filter(({ role }) => role === "main").map(({ contextId }) => contextId);
    for (const [index, batch] of batchesOf(this.#planned).entries()) {
      if (await this.#hasChanged(index === 0 ? members : mains)) return false;
      const results = await Promise.allSettled(batch.map((part) => this.#recordPart(part)));
      const failure = results.find((result) => result.status === "rejected");
      if (failure === undefined) continue;
      if (await this.#hasChanged(members)) return false;
      throw failure.reason;
    }
    return true;
  }

  async #hasChanged(contextIds: readonly string[]): Promise<boolean> {
    for (const contextId of contextIds)
      if ((await this.#parts.port.stateOf(contextId))?.size !== this.#sizes.get(contextId)) return true;
    return false;
  }

  async #recordPart({ contextId, role, ranges }: Part): Promise<void> {
    if (ranges === undefined) return await this.#record(contextId, {}, "record");
    // The last conversation of a shared trace takes the common spans, so its plan must find the others' records gone.
    for (const range of ranges)
      await this.#record(contextId, range, role === "trace" && range === ranges.at(-1) ? "erase" : "record");
  }

  async #record(contextId: string, { from, to }: Partial<Range>, method: "erase" | "record"): Promise<void> {
    const { port, erasures, reason } = this.#parts;
    port.signal.throwIfAborted();
    const ifLatest = this.#sizes.get(contextId);
    const input = { contextId, from, to, by: retentionAuthor, reason, idempotencyKey: "", ifLatest };
    const { duplicate } = await erasures[method](input, port.signal);
    if (ifLatest !== undefined && !duplicate) this.#sizes.set(contextId, ifLatest + 1n);
  }
}
