/**
 * The answer of `recall` about the transcripts of coding agents: a few kilobytes, by conversation, and talk first.
 *
 * @module
 */

import type { SearchHit, SearchOptions, SearchResult } from "../../client/index.ts";
import { conversationOf, isOfTranscript, isPreferred } from "../../readers/hit-roles.ts";
import { contentBytesMax, sentBytes } from "./answer-size.ts";
import type { HitVersions } from "./hit-versions.ts";
import { isNote } from "./notes.ts";
import type { ShortPage } from "./question-page.ts";
import type { Call } from "./tool.ts";
import { briefHit, hasAllWords, shortHit, usualHit } from "./transcript-hit.ts";

/** The hits of one conversation, the best first; or any other single hit. */
type Group = readonly [SearchHit, ...SearchHit[]];

interface ShownGroup {
  readonly entries: object[];
  readonly others: readonly SearchHit[];
}

interface Answer {
  readonly entries: readonly object[];
  readonly next: ShortPage | undefined;
  readonly result: SearchResult;
}

/** `bytes` is the room for the entries, and `around` the number of neighbours on each side of a hit. */
const forms = {
  short: { show: shortHit, bytes: 6500, around: 1 },
  brief: { show: briefHit, bytes: 3950, around: 0 },
};
type FormName = keyof typeof forms;

/** The room grows in proportion to a higher limit. */
const usualLimit = 20;
/** The factor for the score of a line that is no talk. */
const workWeight = 0.4;
/** An answer of the search has room for about so many whole lines. A shortened one does not tell its role. */
const hitsPerSearch = 40;
const batchPagesMax = 4;
const preferredHitsMin = 4;
const titleLengthMax = 60;

/** Notes do not count: they stand beside every kind of conversation. */
export function isMostlyOfTranscripts(hits: readonly SearchHit[]): boolean {
  return 2 * hits.filter(isOfTranscript).length > hits.filter((hit) => !isNote(hit)).length;
}

export class ShortAnswer {
  readonly #call: Call;
  readonly #options: SearchOptions;
  readonly #versions: HitVersions;
  /** The ids of the entries so far. A correction can be a hit, and the current version of another. */
  readonly #shownIds = new Set<string>();
  readonly #form: (typeof forms)[FormName];
  #room: number;
  #entriesLeft: number;

  constructor(call: Call, options: SearchOptions, versions: HitVersions, entriesMax: number, form: FormName) {
    this.#call = call;
    this.#options = options;
    this.#versions = versions;
    this.#form = forms[form];
    this.#room = Math.min(this.#form.bytes * Math.max(1, entriesMax / usualLimit), contentBytesMax);
    this.#entriesLeft = entriesMax;
  }

  async read({ token, skip }: ShortPage): Promise<Answer> {
    const result = await this.#searchBatch(token);
    const groups = this.#groupsOf(result.hits).slice(skip);
    const shown: ShownGroup[] = [];
    for (const [best, ...others] of groups) {
      const entries = await this.#entriesOf(best, await this.#headingOf(best, others.length));
      if (!this.#take(entries) && shown.length > 0) break;
      shown.push({ entries, others });
    }
    if (this.#options.groupBy === undefined) await this.#addOtherHits(shown);
    const nextBatch = result.nextPageToken === "" ? undefined : { token: result.nextPageToken, skip: 0 };
    const next = shown.length < groups.length ? { token, skip: skip + shown.length } : nextBatch;
    return { entries: shown.flatMap(({ entries }) => entries), next, result };
  }

  /** Tool output that repeats a word can fill a whole page of the search, and the talk is then on a later one. */
  async #searchBatch(pageToken: string): Promise<SearchResult> {
    const { client } = this.#call;
    const { around } = this.#form;
    const options = { ...this.#options, groupBy: undefined, near: false, around, limit: hitsPerSearch };
    let batch = await client.search({ ...options, pageToken });
    for (let pages = 1; pages < batchPagesMax && batch.nextPageToken !== ""; pages += 1) {
      if (batch.hits.filter(isPreferred).length >= preferredHitsMin) break;
      const page = await client.search({ ...options, pageToken: batch.nextPageToken });
      batch = { ...page, hits: [...batch.hits, ...page.hits] };
    }
    return batch;
  }

  get #isGrouped(): boolean {
    const { conversation, context, groupBy } = this.#options;
    return groupBy !== undefined || (conversation ?? context) === undefined;
  }

  #groupsOf(hits: readonly SearchHit[]): Group[] {
    const groups = Map.groupBy(ranked(hits, this.#options.text ?? ""), (hit) =>
      this.#isGrouped && (isOfTranscript(hit) || this.#options.groupBy) ? conversationOf(hit) : hit,
    );
    return [...groups.values()].flatMap(([best, ...others]): Group[] => (best ? [[best, ...others]] : []));
  }

  async #entriesOf(hit: SearchHit, heading: object): Promise<object[]> {
    const [versions = []] = await this.#versions.of([hit], this.#form.around);
    const entries: object[] = [];
    for (const version of versions) {
      if (this.#shownIds.has(version.linked.id)) continue;
      this.#shownIds.add(version.linked.id);
      if (isOfTranscript(version.hit))
        entries.push({ ...heading, ...this.#form.show(version, this.#options.text ?? "") });
      else entries.push(usualHit(version));
    }
    return entries;
  }

  async #headingOf(hit: SearchHit, otherCount: number): Promise<object> {
    if (!this.#isGrouped || !isOfTranscript(hit)) return {};
    const { client, signal } = this.#call;
    const id = conversationOf(hit);
    const { conversations } = await client.conversations({
      prefix: id,
      byId: true,
      limit: 1,
      pagesMax: 1,
      signal,
    });
    const summary = conversations.find((each) => each.id === id);
    const title = (summary?.title || summary?.firstQuestion)?.slice(0, titleLengthMax).toWellFormed();
    return {
      ...(title && { title }),
      ...(summary?.user && { user: summary.user.slice(0, 200).toWellFormed() }),
      ...(otherCount > 0 && { hits: otherCount + 1 }),
    };
  }

  /** The conversations share the remaining room in turns. */
  async #addOtherHits(shown: readonly ShownGroup[]): Promise<void> {
    for (let at = 0; shown.some(({ others }) => at < others.length); at += 1)
      for (const { entries, others } of shown) {
        const hit = others[at];
        if (hit === undefined) continue;
        const added = await this.#entriesOf(hit, {});
        if (!this.#take(added)) return;
        entries.push(...added);
      }
  }

  /** Returns false if the answer is full. */
  #take(entries: readonly object[]): boolean {
    this.#room -= sentBytes(entries);
    this.#entriesLeft -= entries.length;
    return this.#room >= 0 && this.#entriesLeft >= 0;
  }
}

/** Talk that has all the words is first, however often a tool's output repeats them. */
function ranked(hits: readonly SearchHit[], query: string): SearchHit[] {
  const places = hits.map((hit) =>
    isPreferred(hit)
      ? { hit, leads: hasAllWords(hit, query), score: hit.score }
      : { hit, leads: false, score: hit.score * workWeight },
  );
  return places.sort((a, b) => Number(b.leads) - Number(a.leads) || b.score - a.score).map(({ hit }) => hit);
}
