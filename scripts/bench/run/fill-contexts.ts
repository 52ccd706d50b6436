import { FillLeaves } from "./fill-leaves.ts";
import { payload } from "./requests.ts";
import { checkAppend } from "../../../src/core/validate.ts";
import { loadHasher } from "../../../src/hash/load-hasher.ts";
import { ContextState } from "../../../src/record/ledger/context-state.ts";
import { IdSource, type Origin, planEntries } from "../../../src/record/ledger/plan-entries.ts";
import type { HeadChange, NewRow, OpenStore, Store } from "../../../src/record/ledger/store-port.ts";
import { openSqliteStore } from "../../../src/record/store/sqlite-store.ts";
import { createSystemClock, systemRandom } from "../../../src/system/system-clock.ts";

/** Large commits write each page of an index of scattered ids less often. */
const entriesPerCommit = 50_000;

export interface Contexts {
  readonly directory: string;
  readonly contexts: number;
  readonly entriesEach: number;
}

interface Fill extends Omit<Contexts, "directory"> {
  readonly idOf: (index: number) => string;
  /** Only with one entry each. */
  readonly leaves?: FillLeaves;
}

/** Fills a data directory with contexts as a server would have, without one: there are millions of entries. */
export async function fillContexts({ directory, contexts, entriesEach }: Contexts): Promise<void> {
  const store = await openStore(directory);
  await fillStore(store, contexts, entriesEach);
  await store.close();
}

/** As `fillContexts` with one entry each, and with all of them in the log of logs. */
export async function fillLoggedContexts(
  directory: string,
  contexts: number,
  idOf: Fill["idOf"],
): Promise<void> {
  const store = await openStore(directory);
  const leaves = new FillLeaves(store.newLog(), await loadHasher());
  await fill(store, { contexts, entriesEach: 1, idOf, leaves });
  await store.close();
}

/** All are of one length. */
export function filledContextId(index: number): string {
  return `context-${String(index).padStart(7, "0")}`;
}

export async function fillStore(store: Store, contexts: number, entriesEach: number): Promise<void> {
  await fill(store, { contexts, entriesEach, idOf: filledContextId });
}

export async function openStore(directory: string): Promise<OpenStore> {
  const workerUrl = new URL("../../../src/server/store-writer.ts", import.meta.url);
  return await openSqliteStore({ directory, workerUrl, onProblem: console.error });
}

export async function fillOrigin(store: Store): Promise<Origin> {
  return {
    clock: createSystemClock(),
    ids: new IdSource(systemRandom),
    hasher: await loadHasher(),
    newLog: () => store.newLog(),
  };
}

async function fill(store: Store, { contexts, entriesEach, idOf, leaves }: Fill): Promise<void> {
  const origin = await fillOrigin(store);
  const contextsPerCommit = Math.ceil(entriesPerCommit / entriesEach);
  // The next commit is planned while one is written.
  let writing: Promise<unknown> = Promise.resolve();
  for (let first = 0; first < contexts; first += contextsPerCommit) {
    const length = Math.min(contextsPerCommit, contexts - first);
    const contextIds = Array.from({ length }, (_, index) => idOf(first + index));
    const planned = planContexts(origin, contextIds, entriesEach);
    const commit = leaves?.addTo(planned) ?? planned;
    await writing;
    writing = store.commit(commit);
  }
  await writing;
}

function planContexts(origin: Origin, contextIds: readonly string[], entriesEach: number) {
  const input = checkAppend({
    key: "facts",
    payload: payload(),
    metadata: [],
    receivedLamport: 0n,
    idempotencyKey: "",
  });
  const inputs = Array.from({ length: entriesEach }, () => input);
  const rows: NewRow[] = [];
  const heads: HeadChange[] = [];
  for (const contextId of contextIds) {
    const state = new ContextState(contextId, undefined);
    const entries = planEntries(state, inputs, origin);
    const to = state.planned;
    if (to === undefined) throw new Error("a context with entries has a head");
    heads.push({ contextId: state.id, from: undefined, to });
    for (const { sequence, key, contentHash, wire } of entries)
      rows.push({ log: to.log, sequence, key, contentHash, wire, findableId: undefined });
  }
  return { rows, heads };
}
