/**
 * Finds the entries that may be later versions of a hit without saying so. A follower of an entry has its context, has its key or
 * the default key, and names it as a cause: it is a reply or a new version, and only its text tells which.
 *
 * @module
 */

import { isTopicKey } from "../../core/corrections.ts";
import { limits } from "../../core/limits.ts";
import { type EffectReader, type LinkedEntry, linkedEntry } from "./effect-reader.ts";
import { notesKey } from "./notes.ts";
import type { Call } from "./tool.ts";

export interface Later {
  /** Followers of the hit, and the end of the chain that each begins, in the order of their sequences. */
  readonly entries: readonly LinkedEntry[];
  /** True if followers or links of their chains are left out. */
  readonly hasMore: boolean;
  /** The newest entry of the hit's key, which may also be another fact. */
  readonly newestOfKey: LinkedEntry | undefined;
}

/** Shown with one hit besides the first, which is the reply in a talk. */
const newestFollowersMax = 3;
/** Searches along a chain. */
const stepsMax = 32;
const readAheadEntries = 500;
const jsonOpeners = new TextEncoder().encode("[{");

export class LaterEntries {
  readonly #call: Call;
  readonly #reader: EffectReader;
  /** By the id of a cause, and then by their own. They may have another key than the cause. */
  readonly #effects = new Map<string, Map<string, LinkedEntry>>();
  /** The ids of the entries whose followers were searched. */
  readonly #searched = new Set<string>();
  /** How far the chain that an entry begins has been followed, by the id of that entry. */
  readonly #ends = new Map<string, LinkedEntry>();
  readonly #newestOfKeys = new Map<string, LinkedEntry | undefined>();
  readonly #readAhead = { entries: 0, bytes: 0 };

  constructor(call: Call, reader: EffectReader) {
    this.#call = call;
    this.#reader = reader;
  }

  /** Returns the later entries of each hit, by its id. */
  async of(hits: readonly LinkedEntry[]): Promise<Map<string, Later>> {
    await this.#searchFollowers(hits);
    const followers = hits.flatMap((hit) => this.#shownFollowers(hit));
    for (let step = 0; step < stepsMax; step += 1) {
      // A chain that is still open after one step is likely a talk, which would take a search for each turn.
      if (step > 0) await this.#readAfter(this.#openEnds(followers));
      const ends = this.#openEnds(followers);
      if (ends.length === 0) break;
      await this.#searchFollowers(ends);
    }
    const later = new Map<string, Later>();
    for (const hit of hits)
      later.set(hit.id, { ...this.#chainsOf(hit), newestOfKey: await this.#newestOfKey(hit) });
    return later;
  }

  #chainsOf(hit: LinkedEntry): Pick<Later, "entries" | "hasMore"> {
    const followers = this.#shownFollowers(hit);
    const shown = new Map([...followers, ...followers.map((each) => this.#endOf(each))].map(byId));
    const isComplete = (entry: LinkedEntry): boolean =>
      this.#followersOf(entry).every(({ id }) => shown.has(id));
    const entries = [...shown.values()].sort(bySequence);
    return { entries, hasMore: this.#openEnds(followers).length > 0 || ![hit, ...entries].every(isComplete) };
  }

  #followersOf({ id, key }: LinkedEntry): LinkedEntry[] {
    const effects = [...(this.#effects.get(id)?.values() ?? [])];
    return effects.filter((each) => each.key === key || each.key === notesKey).sort(bySequence);
  }

  #shownFollowers(hit: LinkedEntry): LinkedEntry[] {
    const followers = this.#followersOf(hit);
    return followers.filter((_, at) => at === 0 || at >= followers.length - newestFollowersMax);
  }

  /** A chain continues with the newest follower. */
  #endOf(entry: LinkedEntry): LinkedEntry {
    let end = this.#ends.get(entry.id) ?? entry;
    for (let next; (next = this.#followersOf(end).at(-1)) !== undefined;) end = next;
    this.#ends.set(entry.id, end);
    return end;
  }

  #openEnds(entries: readonly LinkedEntry[]): LinkedEntry[] {
    return entries.map((entry) => this.#endOf(entry)).filter(({ id }) => !this.#searched.has(id));
  }

  async #searchFollowers(entries: readonly LinkedEntry[]): Promise<void> {
    const open = [...new Map(entries.map(byId)).values()].filter(({ id }) => !this.#searched.has(id));
    const filters = (causes: readonly LinkedEntry[]): { key: string[] } => ({
      key: [...new Set([notesKey, ...causes.map(({ key }) => key)])],
    });
    for await (const { linked } of this.#reader.effectsOf(open, { filters, isOpen: () => true }))
      this.#add(linked);
    for (const { id } of open) this.#searched.add(id);
  }

  /** Reads the next entries of each chain's key, in all no more than a list reads. */
  async #readAfter(ends: readonly LinkedEntry[]): Promise<void> {
    const { client, signal } = this.#call;
    const read = this.#readAhead;
    const isSpent = (): boolean =>
      read.entries >= limits.mcpScannedEntriesMax || read.bytes >= limits.mcpScannedBytesMax;
    for (const end of ends.toSorted(bySequence)) {
      if (isSpent()) return;
      // The read for an earlier chain may have passed this end.
      if (this.#followersOf(end).length > 0) continue;
      const range = { key: end.key, after: end.sequence, limit: readAheadEntries, signal };
      for await (const entry of client.get(end.context, range)) {
        this.#add(linkedEntry(entry));
        read.entries += 1;
        read.bytes += entry.payload.length + JSON.stringify(entry.metadata).length;
        if (isSpent()) return;
      }
    }
  }

  #add(effect: LinkedEntry): void {
    for (const id of effect.answered) this.#effects.getOrInsert(id, new Map()).set(effect.id, effect);
  }

  /** Only for plain text: programs store JSON, and their keys name kinds of entries. */
  async #newestOfKey({ context, key, sequence, beginning }: LinkedEntry): Promise<LinkedEntry | undefined> {
    const [first] = beginning;
    if (!isTopicKey(key) || first === undefined || jsonOpeners.includes(first)) return undefined;
    const { client, signal } = this.#call;
    const name = JSON.stringify([context, key]);
    if (!this.#newestOfKeys.has(name)) {
      const [entry] = await client.last(context, { key, limit: 1, signal });
      this.#newestOfKeys.set(name, entry && linkedEntry(entry));
    }
    const newest = this.#newestOfKeys.get(name);
    return newest !== undefined && newest.sequence > sequence ? newest : undefined;
  }
}

function byId(entry: LinkedEntry): [string, LinkedEntry] {
  return [entry.id, entry];
}

function bySequence(one: LinkedEntry, other: LinkedEntry): number {
  return Number(one.sequence - other.sequence);
}
