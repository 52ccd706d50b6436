/**
 * Remembers the users and pointers that the entries of contexts name, so that each entry is examined once for all questions. It keeps
 * users only as keys, so an erasure need not know of it.
 *
 * @module
 */

import type { ConversationSource } from "../../readers/conversation.ts";
import { copyOfData } from "../../readers/formats/otel/plain-data.ts";
import { foldersOf, type Keys } from "./keys.ts";
import type { NameScans } from "./name-scans.ts";

export interface Names {
  readonly through: bigint;
  /** As `Keys.user`. */
  readonly users: readonly number[];
  readonly pointers: readonly string[];
  readonly services: readonly string[];
  /** As in `Named`. */
  readonly beginsWithSpan: boolean;
}

interface Scan {
  readonly source: ConversationSource;
  readonly after: bigint;
  /** Undefined if the entries may name anyone. It never rejects. */
  readonly names: Promise<Names | undefined>;
}

/** A context or a folder, from one moment until its next change. */
export interface Watch {
  readonly id: string;
  hasChanged: boolean;
  /** An estimate of its size, with the names of the last scan. */
  bytes: number;
  /** Set once the first entries have told it. */
  source?: ConversationSource | undefined;
  scan?: Scan | undefined;
  /** Of the watch before, which a new scan continues. */
  earlier?: Scan | undefined;
}

const watchBytes = 400;
const itemBytes = 48;

export class ContextNames {
  /** An estimate of its size. */
  bytes = 0;
  readonly #keys: Keys;
  readonly #scans: NameScans;
  readonly #watches = new Map<string, Watch>();

  constructor(keys: Keys, scans: NameScans) {
    this.#scans = scans;
    this.#keys = keys;
  }

  /** Takes the contexts that have changed; undefined if any may have. */
  noteChanges(contextIds: readonly string[] | undefined): void {
    for (const id of contextIds?.flatMap((each) => [each, ...foldersOf(each)]) ?? this.#watches.keys()) {
      const watch = this.#watches.get(id);
      if (watch !== undefined) watch.hasChanged = true;
    }
  }

  /** Forgets all other contexts. Their watches count as changed, because nothing would tell them of a change. */
  keepOnly(ids: ReadonlySet<string>): void {
    this.bytes = 0;
    for (const [id, watch] of this.#watches)
      if (ids.has(id)) this.bytes += watch.bytes;
      else {
        watch.hasChanged = true;
        this.#watches.delete(id);
      }
  }

  /** Call it before the context is read, or the folder listed. */
  watch(id: string): Watch {
    const known = this.#watches.get(id);
    if (known?.hasChanged === false) return known;
    const bytes = known?.bytes ?? watchBytes + 2 * id.length;
    if (known === undefined) this.bytes += bytes;
    const watch = { id, hasChanged: false, bytes, earlier: known?.scan ?? known?.earlier };
    this.#watches.set(id, watch);
    return watch;
  }

  /** Returns at least the names after a sequence; undefined if the entries may name anyone. */
  namesOf(watch: Watch, source: ConversationSource, after: bigint): Promise<Names | undefined> {
    const fits = (scan: Scan | undefined): scan is Scan => scan?.source === source && scan.after === after;
    if (fits(watch.scan)) return watch.scan.names;
    const { id, earlier } = watch;
    const scan = async (): Promise<Names | undefined> =>
      await this.#scan(id, { source, after }, fits(earlier) ? await earlier.names : undefined);
    // The reading of the row meets the failure too, and reports it.
    watch.scan = {
      source,
      after,
      names: scan().then(
        (names) => this.#counted(watch, names),
        () => undefined,
      ),
    };
    watch.earlier = undefined;
    return watch.scan.names;
  }

  async #scan(
    contextId: string,
    start: Omit<Scan, "names">,
    earlier: Names | undefined,
  ): Promise<Names | undefined> {
    const range = { contextId, source: start.source, after: earlier?.through ?? start.after };
    const named = await this.#scans.scan(range);
    if (named === undefined) return undefined;
    if (named.hasErasure && earlier !== undefined) return await this.#scan(contextId, start, undefined);
    const users = Array.from(named.users, (user) => this.#keys.user(user));
    return {
      through: named.through,
      beginsWithSpan: earlier?.beginsWithSpan ?? named.beginsWithSpan,
      users: joined(earlier?.users, users),
      // A text may be a slice that keeps its whole payload in memory.
      pointers: joined(earlier?.pointers, copyOfData([...named.pointers])),
      services: joined(earlier?.services, copyOfData([...named.services])),
    };
  }

  #counted(watch: Watch, names: Names | undefined): Names | undefined {
    const items = names === undefined ? [] : [...names.users, ...names.pointers, ...names.services];
    const bytes = items.reduce(
      (sum: number, item) => sum + itemBytes + 2 * String(item).length,
      watchBytes + 2 * watch.id.length,
    );
    this.bytes += bytes - watch.bytes;
    watch.bytes = bytes;
    return names;
  }
}

function joined<Item>(earlier: readonly Item[] = [], later: readonly Item[]): Item[] {
  return [...new Set([...earlier, ...later])];
}
