/**
 * Adds to the hits of a search what was stored about them later. Only a declared correction goes before a hit or hides a neighbour.
 *
 * @module
 */

import type { FoundEntry, SearchHit, SearchOptions } from "../../client/index.ts";
import { DeclaredCorrections } from "./declared-corrections.ts";
import { type Effect, EffectReader, type LinkedEntry, linkedEntry } from "./effect-reader.ts";
import { type Later, LaterEntries } from "./later-entries.ts";
import type { Call } from "./tool.ts";

export interface VersionedHit extends Effect {
  /** The field `replaced_by` or `retired_by`. */
  readonly mark: object | undefined;
  readonly later: Later;
  /** The mark of `later.newestOfKey`. */
  readonly newestMark: object | undefined;
}

export class HitVersions {
  readonly gaps: ReadonlySet<string>;
  readonly #corrections: DeclaredCorrections;
  readonly #later: LaterEntries;
  readonly #isRanked: boolean;

  constructor(call: Call, { context, prefix, text }: SearchOptions) {
    const reader = new EffectReader(call, { context, prefix });
    this.gaps = reader.gaps;
    this.#corrections = new DeclaredCorrections(reader);
    this.#later = new LaterEntries(call, reader);
    this.#isRanked = text !== "";
  }

  /** Returns a list for each hit: its current version if it has one, and then the hit. */
  async of(hits: readonly SearchHit[], around: number): Promise<VersionedHit[][]> {
    const corrections = this.#corrections;
    const matches = hits.map((hit) => ({ hit, linked: linkedEntry(hit.entry) }));
    await corrections.lookUp(matches.flatMap(withNeighbours), around);
    // Without a ranking the order is by time, in which a current version has its own place.
    const groups = matches.map((match) => {
      const current = this.#isRanked ? corrections.currentOf(match.linked) : undefined;
      return current === undefined ? [match] : [current, match];
    });
    const later = await this.#later.of(groups.flat().map(({ linked }) => linked));
    const laterEntries = [...later.values()].flatMap(({ entries, newestOfKey }) =>
      entries.concat(newestOfKey ?? []),
    );
    await corrections.lookUp([...groups.flat().flatMap(withNeighbours), ...laterEntries], around);
    return groups.map((group) => group.map((match) => this.#versioned(match, later.get(match.linked.id))));
  }

  #versioned({ hit, linked }: Effect, later: Later | undefined): VersionedHit {
    const corrections = this.#corrections;
    const mark = corrections.markOf(linked);
    const newestOfKey = mark === undefined ? later?.newestOfKey : undefined;
    // A neighbour or a later entry has no mark: a corrected one is left out, and a later one gives way to its new version.
    const isCurrent = ({ entry }: FoundEntry): boolean => !corrections.currentOf(linkedEntry(entry));
    const entries = (later?.entries ?? []).flatMap((entry) => {
      const current = corrections.currentOf(entry)?.linked;
      return current?.isRetirement === true ? [] : [current ?? entry];
    });
    return {
      hit: { ...hit, before: hit.before.filter(isCurrent), after: hit.after.filter(isCurrent) },
      linked,
      mark,
      later: {
        entries: entries.filter(
          ({ id }, at) => id !== newestOfKey?.id && entries.findIndex((each) => each.id === id) === at,
        ),
        hasMore: later?.hasMore ?? false,
        newestOfKey,
      },
      newestMark: newestOfKey && corrections.markOf(newestOfKey),
    };
  }
}

function withNeighbours({ linked, hit }: Effect): LinkedEntry[] {
  return [linked, ...[...hit.before, ...hit.after].map(({ entry }) => linkedEntry(entry))];
}
