/**
 * The contexts and lists that a reading has seen. Another caller may use its result if its own ledger shows the same.
 *
 * @module
 */

import type { ReadingCall } from "../../../readers/ledger-port.ts";
import { getDefaults } from "../../../record/ledger/ledger-api.ts";
import { inLanes } from "../../../system/in-lanes.ts";

type Ledger = ReadingCall["ledger"];

interface SeenContext {
  readonly latestSequence: number;
  /** Of the last entry that was read, which the token names with its hash. */
  readonly sequence: number;
  readonly resumeToken: Uint8Array;
}

/** PostgreSQL answers the look-ups of one moment in one statement. */
const lanes = 16;
const contextBytes = 256;

export class Footprint {
  /** The size of each page, in the order of the reads. */
  readonly pageBytes: number[] = [];
  /** False after a read that failed or was denied, or if a context has changed between two reads. */
  isSound = true;
  readonly #contexts = new Map<string, SeenContext>();
  readonly #lists: { readonly range: Parameters<Ledger["list"]>[0]; readonly ids: string }[] = [];

  /** Its own memory. */
  get bytes(): number {
    const texts = [...this.#contexts.keys(), ...this.#lists.map(({ ids }) => ids)];
    return texts.reduce((sum, { length }) => sum + contextBytes + 2 * length, 0);
  }

  hasAny(contextIds: ReadonlySet<string>): boolean {
    return !contextIds.isDisjointFrom(this.#contexts);
  }

  /** Returns a ledger whose reads are noted here. */
  recording(ledger: Ledger): Ledger {
    const fail = (error: unknown): never => {
      this.isSound = false;
      throw error;
    };
    return {
      get: async (request, signal) => {
        const page = await ledger.get(request, signal).catch(fail);
        const { latestSequence, entries } = page;
        const seen = this.#contexts.get(request.contextId);
        const sequence = entries.at(-1)?.sequence ?? 0;
        if (seen !== undefined && seen.latestSequence !== latestSequence) this.isSound = false;
        if (seen === undefined || sequence > seen.sequence) {
          const resumeToken = new Uint8Array(page.resumeToken);
          this.#contexts.set(structuredClone(request.contextId), { latestSequence, sequence, resumeToken });
        }
        this.pageBytes.push(entries.reduce((sum, { wire }) => sum + wire.length, 0));
        return page;
      },
      list: async (range) => {
        const page = await ledger.list(range).catch(fail);
        this.#lists.push({ range, ids: idsOf(page) });
        return page;
      },
    };
  }

  /** True if the caller may read all of it, and nothing has changed. An erasure adds an entry. */
  async holdsFor({ ledger, holder, signal, pause }: ReadingCall): Promise<boolean> {
    const noEntries = { ...getDefaults, beforeSequence: 1n, limit: 1, isCheck: true, holder };
    try {
      for (const { range, ids } of this.#lists) if (idsOf(await ledger.list(range)) !== ids) return false;
      let holds = true;
      await inLanes([...this.#contexts], lanes, async ([contextId, { latestSequence, resumeToken }]) => {
        if (!holds) return;
        const page = await ledger.get({ ...noEntries, contextId, resumeToken }, signal);
        if (page.latestSequence !== latestSequence) holds = false;
        await pause();
      });
      return holds;
    } catch {
      // A new reading meets the failure too.
      return false;
    }
  }
}

function idsOf({ contexts, more }: Awaited<ReturnType<Ledger["list"]>>): string {
  return JSON.stringify([more, ...contexts.map(({ contextId }) => contextId)]);
}
