/**
 * The ledger's part in finding erased lines. Each answer is kept for the rest of the command.
 *
 * @module
 */

import { readFailure } from "../../../client/failure.ts";
import type { LedgerClient } from "../../../client/ledger-client.ts";
import { parseJson } from "../../../readers/formats/values.ts";
import { erasureKey, isRequested, type RecordedErasure, recordedErasure } from "../../../core/erasure.ts";
import { asObject, type JsonObject } from "../../../core/json-values.ts";
import { unlessThrown } from "../../../core/unless-thrown.ts";
import { TranscriptFile } from "../../hook/transcript-file.ts";
import { ContextIndex } from "../context-index.ts";
import { EntryMaker, placeKey } from "../entry-maker.ts";
import { recognize } from "../shapes/recognize.ts";
import { describeSource } from "../source.ts";
import { StoredRecords } from "../stored-records.ts";
import { StoredSessions } from "./stored-sessions.ts";

/** How far the clocks of the agent and the ledger may differ. */
export const skewMsMax = 3_600_000;

export class ErasedContexts {
  readonly #client: LedgerClient;
  readonly #signal: AbortSignal;
  /** By prefix. */
  readonly #sessions = new Map<string, Promise<StoredSessions>>();
  readonly #records = new Map<string, Promise<RecordedErasure[]>>();

  constructor(client: LedgerClient, signal: AbortSignal) {
    this.#client = client;
    this.#signal = signal;
  }

  sessionsOf(prefix: string): Promise<StoredSessions> {
    return this.#sessions.getOrInsertComputed(prefix, async () => {
      const contexts = this.#client.list({ prefix, withErased: true, signal: this.#signal });
      const { read, isComplete } = await unlessRefused(contexts);
      return new StoredSessions(read, isComplete);
    });
  }

  /** Returns the erasures on request. */
  recordsOf(contextId: string): Promise<RecordedErasure[]> {
    return this.#records.getOrInsertComputed(contextId, async () => {
      const { read: entries } = await unlessRefused(
        this.#client.get(contextId, { key: erasureKey, signal: this.#signal }),
      );
      return entries
        .flatMap(
          ({ key, payload, metadata, sequence }) =>
            recordedErasure({
              key,
              payload,
              metadata: Object.entries(metadata),
              sequence: Number(sequence),
            }) ?? [],
        )
        .filter(isRequested);
    });
  }

  /** Yields the lines of a file that erased entries of the context stand for. */
  async *erasedLines(contextId: string, path: string): AsyncGenerator<JsonObject, void> {
    const index = new ContextIndex(contextId, "transcript");
    await index.readOn(this.#client, this.#signal, (await this.recordsOf(contextId)).at(-1)?.sequence);
    using file = await TranscriptFile.open(path);
    const recognized = await recognize(file.records(), await describeSource(path, undefined), undefined, {
      findFolders: async () => new Map(),
      hasContext: async () => false,
    });
    if (recognized === undefined) return;
    // The keys of a moved file match no erased entry, so only the order and the times of its lines identify them.
    const firstKey = placeKey(recognized.sourceId, 1);
    const hasMoved = (index.storedUnder(firstKey) ?? index.erasedUnder(firstKey)) === undefined;
    const stored = new StoredRecords(index, hasMoved ? skewMsMax : 0);
    const maker = new EntryMaker(recognized.sourceId, { context: contextId });
    let unmatched = index.erasedTimesNs.length;
    for await (const { json } of recognized.records) {
      const [entry] =
        unlessThrown(() => Array.from(recognized.shape(json), (draft) => maker.make(draft))) ?? [];
      if (entry === undefined || stored.judge(entry) !== "erased") continue;
      yield asObject(parseJson(entry.payload));
      if (--unmatched <= 0) return;
    }
  }
}

/** A token may only append, and a damaged context must not hold up the others. */
async function unlessRefused<Item>(
  items: AsyncIterable<Item>,
): Promise<{ read: Item[]; isComplete: boolean }> {
  const read: Item[] = [];
  try {
    for await (const item of items) read.push(item);
  } catch (error) {
    if (!["PERMISSION_DENIED", "DATA_LOSS"].includes(readFailure(error).code)) throw error;
    return { read, isComplete: false };
  }
  return { read, isComplete: true };
}
