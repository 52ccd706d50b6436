/**
 * Leads from hits to their current versions. The index names entries that have a hit as a cause; each is read with the caller's
 * rights, and checked.
 *
 * @module
 */

import { causesOf, referenceText } from "../../core/causes.ts";
import {
  correctedCauses,
  correctionKinds,
  correctionName,
  isRetirement,
  isTopicKey,
} from "../../core/corrections.ts";
import { limits } from "../../core/limits.ts";
import { sameBytes } from "../../core/same-bytes.ts";
import { AnswerRoom } from "./answer-room.ts";
import { excerptOf } from "../../indexes/search/documents/excerpt.ts";
import { causeTerm, filterGroups } from "../../indexes/search/documents/terms.ts";
import type { HitReader } from "./hit-reader.ts";
import {
  type Candidate,
  compareCandidates,
  type EntryIndex,
  type IndexQuery,
} from "../../indexes/search/index-port.ts";
import type { FoundEntry, Hit, Match, ReadEntry } from "./search-port.ts";

export interface VersionParts extends Pick<IndexQuery, "contexts" | "holder"> {
  readonly index: EntryIndex;
  /** All contexts that the caller may read; undefined if the search covers them. */
  readonly readable?: IndexQuery["contexts"] | undefined;
  readonly reader: HitReader;
  /** True if every entry replaces the earlier ones of its topic's key. */
  readonly byKey: boolean;
  readonly signal: AbortSignal;
}

/** The newest entries that are checked for a correction of one version. */
const effectsMax = 64;
/** After so many corrections in a row the newest entry of a topic's key counts as current, and after twice as many the walk ends. */
const stepsMax = 32;
const batchSize = 20;
const cutText = "an entry has too many corrections or effects to follow, and may have a later version";

export class CurrentVersions {
  readonly #parts: VersionParts;
  /** The current version of each entry that was looked up. */
  readonly #known = new Map<string, Match>();

  constructor(parts: VersionParts) {
    this.#parts = parts;
  }

  /** Most hits have no correction, which one question to the index shows for all of them. Rejects with LedgerError. */
  async prepare(hits: readonly Match[]): Promise<void> {
    if (this.#parts.byKey || hits.length < 2 || (await this.#effectsOf(hits)).length > 0) return;
    for (const hit of hits) this.#known.set(nameOf(hit), hit);
  }

  /** Returns the hit with its mark, after its current version if it has one. Rejects with LedgerError. */
  async of(hit: Match): Promise<readonly Match[]> {
    const current = await this.#follow(hit, 0);
    if (nameOf(current) === nameOf(hit)) return [hit];
    return [
      { ...current, score: hit.score, retired: false },
      { ...hit, replacedBy: nameOf(current), retired: current.retired === true },
    ];
  }

  /** A neighbour has no mark, so a corrected one is left out. Rejects with LedgerError. */
  async withCurrentNeighbours(hits: readonly Hit[]): Promise<Hit[]> {
    const neighbours = hits.flatMap(({ contextId, before, after }) =>
      [...before, ...after].map((found) => ({ contextId, score: 0, found })),
    );
    const current = new Set<FoundEntry>();
    for (const [at, neighbour] of neighbours.entries()) {
      if (at % batchSize === 0) await this.prepare(neighbours.slice(at, at + batchSize));
      if ((await this.of(neighbour)).length === 1) current.add(neighbour.found);
      this.#parts.reader.release();
    }
    const kept = (side: readonly FoundEntry[]): FoundEntry[] => side.filter((found) => current.has(found));
    return hits.map((hit) => ({ ...hit, before: kept(hit.before), after: kept(hit.after) }));
  }

  async #follow(version: Match, steps: number): Promise<Match> {
    const known = this.#known.get(nameOf(version));
    if (known !== undefined) return nameOf(known) === nameOf(version) ? version : known;
    const { reader, byKey } = this.#parts;
    const { contextId, found } = version;
    if (steps === 2 * stepsMax || this.#known.size >= limits.searchCandidatesMax || reader.hasReadEnough) {
      reader.gaps.add(cutText);
      return version;
    }
    const takesNewest = (byKey || steps >= stepsMax) && isTopicKey(found.entry.key);
    const newest = takesNewest ? await reader.newestAfter(contextId, found) : undefined;
    const next = newest === undefined ? await this.#correctionOf(version) : matchOf(contextId, newest);
    const current = next === undefined ? version : await this.#follow(next, steps + 1);
    this.#known.set(nameOf(version), current);
    return current;
  }

  /** Returns the newest entry that corrects this one. */
  async #correctionOf(version: Match): Promise<Match | undefined> {
    const { reader } = this.#parts;
    const effects = await this.#effectsOf([version]);
    for (const { contextId, sequence } of effects) {
      const effect = await reader.at(contextId, sequence);
      reader.release();
      if (effect !== undefined && corrects(contextId, effect, version)) return matchOf(contextId, effect);
    }
    if (effects.length >= effectsMax) reader.gaps.add(cutText);
    return undefined;
  }

  /** Returns the entries that may correct one of the versions, the newest first. */
  async #effectsOf(versions: readonly Match[]): Promise<readonly Candidate[]> {
    const { index, reader, contexts, readable, holder, signal } = this.#parts;
    const keys = versions.map(({ found }) => found.entry.key).filter(isTopicKey);
    const marks = [
      filterGroups({ field: `meta.${correctionName}`, values: correctionKinds }).flat(),
      ...keys.map((key) => filterGroups({ field: "key", values: [key] }).flat()),
    ];
    // The index lacks a long key.
    const narrows = marks.every((terms) => terms.length > 0);
    const causes = versions.map((version) => causeTerm(nameOf(version)));
    const required = narrows ? [causes, [...new Set(marks.flat())]] : [causes];
    const ranking = { kind: "newest", before: undefined } as const;
    const query = { holder, required, ranking, limit: effectsMax, fromMs: undefined, throughMs: undefined };
    const all = await index.find({ ...query, contexts: readable ?? contexts }, signal);
    // Without `readable`, the search itself has these gaps.
    const gaps = readable ? all.gaps : [];
    for (const gap of gaps) reader.gaps.add(`corrections may be missing: ${gap}`);
    // A context that is not indexed is read only by a query that names it.
    const own = gaps.length > 0 ? (await index.find({ ...query, contexts }, signal)).candidates : [];
    return [...own, ...all.candidates].sort(compareCandidates);
  }
}

export function nameOf({ contextId, found }: Match): string {
  return referenceText({ contextId, sequence: found.entry.sequence });
}

/** An entry that declares no correction replaces a cause that has its context and its topic's key. */
function corrects(contextId: string, { entry }: ReadEntry, version: Match): boolean {
  const isOfTopic =
    contextId === version.contextId && entry.key === version.found.entry.key && isTopicKey(entry.key);
  const declared = correctedCauses(entry);
  return (isOfTopic && declared.length === 0 ? causesOf(entry) : declared).some(
    (cause) =>
      referenceText(cause) === nameOf(version) &&
      sameBytes(cause.contentHash, version.found.stored.contentHash),
  );
}

/** `retired` says here that the entry retires its causes, because a large one loses its metadata. */
function matchOf(contextId: string, read: ReadEntry): Match {
  const excerpt = excerptOf(read.entry, undefined, limits.searchExcerptLengthMax);
  const retired = isRetirement(read.entry);
  return { contextId, score: 0, retired, found: new AnswerRoom().fit(read, excerpt) };
}
