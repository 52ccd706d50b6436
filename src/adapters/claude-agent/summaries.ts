import type { LedgerClient, LedgerEntry, Receipt } from "../../client/index.ts";
import { erasureKey, isErasureRecord } from "../erase.ts";
import { isObject } from "../json.ts";
import type { FoldSummary, SessionKey, SessionSummary } from "./contract.ts";
import { isLine, readLine, readObject } from "./transcript.ts";

/** The summary of all lines up to a sequence. It is true whichever writer stores it, so writers need no lock. */
interface Folded {
  readonly through: number;
  readonly data?: SessionSummary["data"] | undefined;
}

const summaryKey = "summary";
export const staleSummaryReason = "summary of erased lines";
const entriesPerSummary = 16n;

/** Keeps a summary near the end of each transcript, so that a list of sessions reads only what follows it. */
export class Summaries {
  readonly #ledger: LedgerClient;
  readonly #fold: FoldSummary;

  constructor(ledger: LedgerClient, fold: FoldSummary) {
    this.#ledger = ledger;
    this.#fold = fold;
  }

  async read(contextId: string, key: SessionKey): Promise<Folded> {
    const [entry] = await this.#ledger.last(contextId, { key: summaryKey, limit: 1 });
    const stored = entry && (await this.#storedIn(contextId, entry));
    return await this.#foldAfter(contextId, key, stored ?? { through: 0 });
  }

  /** Stores a summary if one is due after these lines. */
  async update(contextId: string, key: SessionKey, appended: readonly Receipt[]): Promise<void> {
    if (!appended.some(({ sequence, duplicate }) => !duplicate && sequence % entriesPerSummary === 0n))
      return;
    const folded = await this.read(contextId, key);
    const { sequence } = await this.#ledger.put(contextId, summaryKey, JSON.stringify(folded));
    const after = BigInt(folded.through);
    if (sequence === after + 1n) return;
    // Another process may have erased what the summary quotes, after it was read.
    for await (const entry of this.#ledger.get(contextId, { key: erasureKey, after, before: sequence })) {
      if (!isErasureRecord(entry)) continue;
      await this.#ledger.eraseValue(contextId, sequence, { reason: staleSummaryReason });
      return;
    }
  }

  /** Returns undefined if the entry is not a valid summary. */
  async #storedIn(contextId: string, entry: LedgerEntry): Promise<Folded | undefined> {
    const { through, data } = (await readObject(this.#ledger, contextId, entry)) ?? {};
    if (typeof through !== "number" || !Number.isInteger(through) || !isObject(data)) return undefined;
    return through > 0 && through < entry.sequence ? { through, data } : undefined;
  }

  async #foldAfter(contextId: string, key: SessionKey, known: Folded): Promise<Folded> {
    let { through, data } = known;
    for await (const entry of this.#ledger.get(contextId, { after: BigInt(through) })) {
      // The known summary may quote what was erased.
      if (isErasureRecord(entry) && known.through > 0)
        return await this.#foldAfter(contextId, key, { through: 0 });
      through = Number(entry.sequence);
      const line = isLine(entry) ? await readLine(this.#ledger, contextId, entry) : undefined;
      if (line === undefined) continue;
      ({ data } = this.#fold(data && { sessionId: key.sessionId, mtime: 0, data }, key, [line]));
    }
    return { through, data };
  }
}
