/**
 * Finds the users that the row of a stale context can have once it is read again: those of its stored row, and those that are named by
 * the entries which that row lacks. It errs only towards more users.
 *
 * @module
 */

import { tracePrefixOf } from "../../core/trace-contexts.ts";
import type { ConversationSource } from "../../readers/conversation.ts";
import { isFeedbackContext } from "../../readers/feedback/contexts.ts";
import { frameworkFormatOf } from "../../readers/formats/formats.ts";
import { conversationSegmentOf } from "../../readers/formats/otel/pointers.ts";
import { layoutOf, ownSourceOf, sampleOf } from "../../readers/members.ts";
import type { CatalogStore, StoredRow } from "../../record/store/catalog-store.ts";
import type { ContextNames, Watch } from "./context-names.ts";
import { foldersOf, type Keys } from "./keys.ts";
import type { Rounds } from "./rounds.ts";
import type { RowPort } from "./row-port.ts";
import { findStored, rowOf } from "./stored-rows.ts";

/** The part of a stored conversation that need not be examined again. */
export interface Covered {
  readonly source: ConversationSource;
  /** As `Keys.user`. */
  readonly users: readonly number[];
  /** Without the main context. */
  readonly members: readonly string[];
  readonly probed: readonly string[];
  /** The row has the entries of each context at least up to this sequence. */
  readonly through: ReadonlyMap<string, bigint>;
}

/** The searches that run side by side share their statements. Both reject with StoreError. */
export interface SearchLookUps {
  readonly storedRow: (id: string) => Promise<StoredRow | undefined>;
  /** Returns those of a conversation's members that have changed since its row was read. */
  readonly changedAmong: (members: readonly string[]) => Promise<ReadonlySet<string>>;
}

interface SearchParts {
  readonly lookUps: SearchLookUps;
  readonly keys: Keys;
  readonly names: ContextNames;
  readonly port: RowPort;
}

export function searchLookUps(store: CatalogStore, rounds: Rounds): SearchLookUps {
  const rowsOf = (ids: readonly string[]): Promise<StoredRow[]> =>
    findStored(store, { ids, withLines: false });
  return {
    storedRow: rounds.step(async (ids) => {
      const rows = new Map((await rowsOf(ids)).map((row) => [row.id, row]));
      return ids.map((id) => rows.get(id));
    }),
    // Such a member has a mark, or the row of a part: see `store-readings.ts`. Marks come first, because a reading turns one into a row.
    changedAmong: rounds.step(async (lists) => {
      const ids = [...new Set(lists.flat())];
      const marks = await store.marksOf(ids);
      const changed = new Set([...marks, ...(await rowsOf(ids))].map(({ id }) => id));
      return lists.map((members) => new Set(members).intersection(changed));
    }),
  };
}

/** Returns undefined unless it is the row of a whole conversation, from this revision. */
export function coveredBy(stored: StoredRow | undefined, keys: Keys): Covered | undefined {
  const row = stored && rowOf(stored);
  if (row?.source === undefined || row.gap !== undefined || row.isOutdated === true) return undefined;
  const through = new Map<string, bigint>();
  // A later span changes whose the earlier ones are, so a trace is examined whole.
  for (const { contextId, sequence } of row.source === "otel" ? [] : row.steps)
    if (BigInt(sequence) > (through.get(contextId) ?? 0n)) through.set(contextId, BigInt(sequence));
  return {
    source: row.source,
    users: row.users.map((user) => keys.user(user)),
    members: row.members.slice(1),
    probed: row.probed.filter((contextId) => !isFeedbackContext(contextId)),
    through,
  };
}

export class UserSearch {
  /** The result holds until one of these changes, or the context is marked again. */
  readonly watches = new Map<string, Watch>();
  readonly #parts: SearchParts;
  readonly #id: string;

  constructor(parts: SearchParts, id: string) {
    this.#parts = parts;
    this.#id = id;
  }

  /** Returns the keys of the users; undefined if it may be anyone's. Rejects with StoreError or LedgerError. */
  async run(stored: Covered | undefined): Promise<number[] | undefined> {
    const { lookUps, keys, names, port } = this.#parts;
    const id = this.#id;
    const watch = this.#watch(id);
    // Only an erasure takes the entry away that has told a framework, and it empties the row.
    const isSettled = stored !== undefined && frameworkFormatOf(stored.source) !== undefined;
    const source = isSettled ? stored.source : (watch.source ?? (await this.#sourceOf(watch)));
    // The tasks below may need the turn of large reads.
    port.release();
    if (port.damage.size > 0) return undefined;
    if (source === undefined) return [];
    watch.source = source;
    const covered = stored?.source === source ? stored : undefined;
    const owner = frameworkFormatOf(source)?.userOf?.(id);
    const users = new Set([...(covered?.users ?? []), ...(owner === undefined ? [] : [keys.user(owner)])]);
    const { members = [], probed = [] } = covered ?? {};
    const changed = members.length === 0 ? new Set<string>() : await lookUps.changedAmong(members);
    const unchanged = new Set(members).difference(changed);
    // Contexts that are added on the way are visited too.
    const open = new Set([id, ...changed, ...probed]);
    for (const contextId of open) {
      if (unchanged.has(contextId)) continue;
      const after = covered?.through.get(contextId) ?? 0n;
      const named = await names.namesOf(this.#watch(contextId), source, after);
      if (named === undefined) return undefined;
      for (const user of named.users) users.add(user);
      const further = [
        ...named.pointers,
        ...this.#contextsOfServices(contextId, named.services),
        ...(await this.#candidatesOf(contextId, source)),
      ];
      for (const each of further) open.add(each);
    }
    return [...users];
  }

  /** The spans of a trace are large, so one that has only grown is not fetched from its start again. */
  async #sourceOf(watch: Watch): Promise<ConversationSource | undefined> {
    const { names, port } = this.#parts;
    const wasTrace = tracePrefixOf(watch.id) !== undefined && watch.earlier?.source === "otel";
    const named = wasTrace ? await names.namesOf(watch, "otel", 0n) : undefined;
    return named?.beginsWithSpan === true ? "otel" : ownSourceOf(watch.id, await sampleOf(port, watch.id));
  }

  /** Each service in a trace may list further traces of the conversation. */
  #contextsOfServices(contextId: string, services: readonly string[]): string[] {
    const prefix = tracePrefixOf(contextId);
    if (prefix === undefined || tracePrefixOf(this.#id) !== undefined) return [];
    return services.map((service) => `${prefix}${service}/${conversationSegmentOf(this.#id)}`);
  }

  async #candidatesOf(ownerId: string, source: ConversationSource): Promise<string[]> {
    const found: string[] = [];
    for (const { contextId, isPrefix } of layoutOf(source)?.candidatesOf(ownerId) ?? [])
      if (isPrefix === true) {
        this.#watch(foldersOf(contextId).at(-1) ?? "");
        for await (const listed of this.#parts.port.contexts(contextId)) found.push(listed);
      } else found.push(contextId);
    return found;
  }

  #watch(id: string): Watch {
    return this.watches.getOrInsertComputed(id, () => this.#parts.names.watch(id));
  }
}
