/**
 * Remembers the users and pointers that the entries of contexts name, so that each entry is examined once for all questions. It keeps
 * users only as keys, so an erasure need not know of it.
 *
 * @module
 */

import type { ConversationSource } from "../../readers/conversation.ts";
import { copyOfData } from "../../readers/formats/otel/plain-data.ts";
import { namedAfter } from "../../readers/named-users.ts";
import { foldersOf, type Keys } from "./keys.ts";
import type { RowPort } from "./row-port.ts";

export interface Names {
  readonly through: bigint;
  /** As `Keys.user`. */
  readonly users: readonly number[];
  readonly pointers: readonly string[];
  readonly services: readonly string[];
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
  scan?: Scan | undefined;
  /** Of the watch before, which a new scan continues. */
  earlier?: Scan | undefined;
}

const watchBytes = 400;
const itemBytes = 48;

export class ContextNames {
  /** An estimate of all that was ever kept. */
  bytes = 0;
  readonly #keys: Keys;
  readonly #watches = new Map<string, Watch>();

  constructor(keys: Keys) {
    this.#keys = keys;
  }

  /** Takes the contexts that have changed; undefined if any may have. */
  noteChanges(contextIds: readonly string[] | undefined): void {
    for (const id of contextIds?.flatMap((each) => [each, ...foldersOf(each)]) ?? this.#watches.keys()) {
      const watch = this.#watches.get(id);
      if (watch !== undefined) watch.hasChanged = true;
    }
  }

  /** Call it before the context is read, or the folder listed. */
  watch(id: string): Watch {
    const known = this.#watches.get(id);
    if (known?.hasChanged === false) return known;
    if (known === undefined) this.bytes += watchBytes + 2 * id.length;
    const watch = { id, hasChanged: false, earlier: known?.scan ?? known?.earlier };
    this.#watches.set(id, watch);
    return watch;
  }

  /** Returns at least the names after a sequence; undefined if the entries may name anyone. */
  namesOf(
    port: RowPort,
    watch: Watch,
    source: ConversationSource,
    after: bigint,
  ): Promise<Names | undefined> {
    const fits = (scan: Scan | undefined): scan is Scan => scan?.source === source && scan.after === after;
    if (fits(watch.scan)) return watch.scan.names;
    const { id, earlier } = watch;
    const scan = async (): Promise<Names | undefined> =>
      await this.#scan(port, id, { source, after }, fits(earlier) ? await earlier.names : undefined);
    // The reading of the row meets the failure too, and reports it.
    watch.scan = { source, after, names: scan().catch(() => undefined) };
    watch.earlier = undefined;
    return watch.scan.names;
  }

  async #scan(
    port: RowPort,
    contextId: string,
    start: Omit<Scan, "names">,
    earlier: Names | undefined,
  ): Promise<Names | undefined> {
    const named = await namedAfter(port, contextId, start.source, earlier?.through ?? start.after);
    if (named === undefined || port.damage.size > 0) return undefined;
    if (named.hasErasure && earlier !== undefined) return await this.#scan(port, contextId, start, undefined);
    const users = Array.from(named.users, (user) => this.#keys.user(user));
    return {
      through: named.through,
      users: this.#joined(earlier?.users, users),
      // A text may be a slice that keeps its whole payload in memory.
      pointers: this.#joined(earlier?.pointers, copyOfData([...named.pointers])),
      services: this.#joined(earlier?.services, copyOfData([...named.services])),
    };
  }

  #joined<Item extends string | number>(earlier: readonly Item[] = [], later: readonly Item[]): Item[] {
    const all = [...new Set([...earlier, ...later])];
    for (const item of all.slice(earlier.length)) this.bytes += itemBytes + 2 * String(item).length;
    return all;
  }
}
