/**
 * Entry file of the Worker of `reader-thread.ts`. It reads the ledger file on a connection of its own.
 *
 * @module
 */

import { getEnvironmentData } from "node:worker_threads";
import type { Hasher } from "../core/hasher.ts";
import { orderFault } from "../record/damage/order-audit.ts";
import { workOf } from "../record/damage/scrub-pace.ts";
import { inTurns } from "../record/damage/scrubber.ts";
import { bareVerification } from "../record/damage/verification.ts";
import { readBatch } from "../indexes/derived/batch.ts";
import { buildBatch } from "../indexes/derived/built-batch.ts";
import { readSmallContexts } from "../indexes/catalog/stored-small-contexts.ts";
import { editionOf, type SegmentSet } from "../indexes/derived/segments.ts";
import type { BackgroundEngine, ReadRows } from "../indexes/search/index/engine-port.ts";
import { createEngine } from "../indexes/search/segments/engine.ts";
import { lowerThreadPriority } from "../system/thread-priority.ts";
import { loadHasher } from "../hash/load-hasher.ts";
import type { Store } from "../record/ledger/store-port.ts";
import { serveEngine } from "../indexes/search/index/engine-worker-server.ts";
import { SqliteReader } from "../record/store/sqlite-reader.ts";
import { SqliteIndexes } from "../record/store/indexes/sqlite-indexes.ts";
import { type IndexFile, readsOf } from "../record/store/sqlite-store.ts";
import { inheritMemoryLimit } from "../system/keep-within-memory.ts";
import { createSystemClock } from "../system/system-clock.ts";
import { fileKey, type ThreadReads } from "./reader-thread.ts";

let file = getEnvironmentData(fileKey) as string | undefined;
let connection: SqliteReader | undefined;

async function read<T>(work: (reader: SqliteReader) => T): Promise<T> {
  if (file === undefined) throw new Error("the ledger file is closed");
  try {
    return work((connection ??= new SqliteReader(file)));
  } catch (cause) {
    // No StoreError, so that no damage is passed over here: the main thread reports and repairs it.
    throw new Error("a background read has failed", { cause });
  }
}

function threadReads(hasher: Hasher, engine: BackgroundEngine): ThreadReads {
  const head: Store["head"] = (contextId) => read((reader) => reader.head(contextId));
  const store = { ...readsOf(read), head } as Partial<Store> as Store;
  const verification = bareVerification(store, hasher);
  const source = { store, hasher, clock: createSystemClock(), others: undefined };
  const isIntact: ThreadReads["isIntact"] = async (contextId, pace) => {
    for await (const step of verification.steps(contextId, undefined))
      if (step.kind === "progress" ? !(await pace(...workOf([step.cost]))) : step.kind === "damage")
        return false;
    return true;
  };
  return {
    isIntact,
    async intactPage(startAfter, limit, pace) {
      const page = await store.list({ prefix: "", startAfter, limit });
      for (const turn of inTurns(page)) {
        const costs = await verification.screen(turn);
        if (!(await pace(...workOf(costs)))) return undefined;
        for (const { contextId } of turn.filter((_, index) => costs[index] === undefined))
          if (!(await isIntact(contextId, pace))) return undefined;
      }
      return page.at(-1)?.contextId;
    },
    batch: (manifest, limits, hasRemovals) => readBatch({ ...source, hasRemovals }, manifest, limits),
    builtBatch: (manifest, limits, hasRemovals) =>
      buildBatch({ ...source, hasRemovals }, engine, manifest, limits),
    isOrderIntact: async (pace) => (await orderFault(store, pace)) === undefined,
    smallContexts: (ids) => readSmallContexts(store, ids),
    async disconnect(isFinal) {
      connection?.close();
      connection = undefined;
      if (isFinal) file = undefined;
      else Bun.gc(true);
    },
  };
}

/** Reads the rows of segments from the file while that is open, which spares the main thread. */
function ownRowsOr(readRows: ReadRows): ReadRows {
  const own = new SqliteIndexes(readsOf(read) as Partial<IndexFile> as IndexFile);
  return (index, rows) => (connection === undefined ? readRows(index, rows) : own.read(index, rows));
}

/** It keeps no rows of a set after the call, because no erasure tells it to drop them. */
function backgroundEngine(readRows: ReadRows): BackgroundEngine {
  const engine = createEngine(readRows);
  const drop = (set: SegmentSet) => () => engine.release(set.segments.map(editionOf));
  return {
    ...engine,
    contents: (set) => engine.contents(set).finally(drop(set)),
    merge: (set, ...args) => engine.merge(set, ...args).finally(drop(set)),
  };
}

inheritMemoryLimit();
lowerThreadPriority();
serveEngine(async (readRows) => {
  const engine = backgroundEngine(ownRowsOr(readRows));
  return { ...engine, ...threadReads(await loadHasher(), engine) };
});
