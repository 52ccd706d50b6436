/**
 * The links between halves for a batch of conversations, which share the questions for their namesakes and notes.
 *
 * @module
 */

import type { Row } from "../../readers/rows/row.ts";
import { chatNameOf } from "../../readers/twins/chat-name.ts";
import { contextsPerSet } from "../../record/ledger/context-set.ts";
import { inLanes } from "../../system/in-lanes.ts";
import type { StoredLink } from "../erasure/model/chat-link.ts";
import { ServerChatLinks } from "../erasure/links/server-links.ts";

export class BatchLinks extends ServerChatLinks {
  /** By their name. */
  #namesakes = new Map<string, readonly Row[]>();
  /** Few chats have a note, and one that has is asked for again. */
  #namesWithoutNotes = new Set<string>();

  /** Replaces what is known. Nothing is if the catalog cannot answer for all at once. Never rejects. */
  async readTogether(ids: readonly string[]): Promise<void> {
    this.forgetAll();
    const namesakes = await this.#namesakesOfAll(ids);
    if (namesakes === undefined) return;
    const haveNotes = await inLanes(ids, contextsPerSet, (id) =>
      this.recorder.store.named(id).then(
        ({ length }) => length > 0,
        () => true,
      ),
    );
    this.#namesakes = namesakes;
    this.#namesWithoutNotes = new Set(ids.filter((_, at) => haveNotes[at] === false).map(chatNameOf));
  }

  forgetAll(): void {
    this.#namesakes.clear();
    this.#namesWithoutNotes.clear();
  }

  override async linksNamed(id: string): Promise<StoredLink[]> {
    return this.#namesWithoutNotes.has(chatNameOf(id)) ? [] : await super.linksNamed(id);
  }

  knownNamesakesOf(id: string): readonly Row[] | undefined {
    return this.#namesakes.get(chatNameOf(id));
  }

  override async namesakesOf(id: string): Promise<readonly Row[]> {
    return this.knownNamesakesOf(id) ?? (await super.namesakesOf(id));
  }

  /**
   * Forgets what is known of the conversations. Returns a function that tells if one has other namesakes than were known, and may
   * reject with LedgerError.
   */
  async beginRecheck(ids: readonly string[]): Promise<(id: string) => Promise<boolean>> {
    const known = new Map(ids.map((id) => [id, this.knownNamesakesOf(id)]));
    for (const name of ids.map(chatNameOf)) {
      this.#namesakes.delete(name);
      this.#namesWithoutNotes.delete(name);
    }
    const now = await this.#namesakesOfAll(ids.filter((id) => known.get(id) !== undefined));
    return async (id) => {
      const before = known.get(id);
      if (before === undefined) return false;
      return othersOf(id, before) !== othersOf(id, now?.get(chatNameOf(id)) ?? (await this.namesakesOf(id)));
    };
  }

  /** The question about one conversation meets a failure again, if it is that one's. */
  async #namesakesOfAll(ids: readonly string[]): Promise<Map<string, readonly Row[]> | undefined> {
    if (ids.length === 0) return undefined;
    const rows = await this.withCatalog(
      async (call, catalog) => await catalog?.namesakesOfAll(call, ids),
    ).catch(() => undefined);
    const byName = rows && Map.groupBy(rows, ({ id }) => chatNameOf(id));
    return byName && new Map(ids.map(chatNameOf).map((name) => [name, byName.get(name) ?? []]));
  }
}

/** The catalog may lack the row of a conversation that is alone with its name. */
function othersOf(id: string, namesakes: readonly Row[]): string {
  const others = namesakes.filter((row) => row.id !== id);
  return JSON.stringify(others.map((row) => JSON.stringify([row.id, row.twins])).toSorted());
}
