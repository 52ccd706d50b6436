/**
 * The links between halves for a batch of conversations, which share the questions for their namesakes and notes.
 *
 * @module
 */

import type { Row } from "../../readers/rows/row.ts";
import { chatNameOf } from "../../readers/twins/chat-name.ts";
import { contextsPerSet } from "../../record/ledger/context-set.ts";
import { inLanes } from "../../system/in-lanes.ts";
import type { StoredNote } from "../erasure/halves/note.ts";
import { ServerHalfLinks } from "../erasure/halves/server-links.ts";

export class BatchLinks extends ServerHalfLinks {
  /** By their name. */
  #namesakes = new Map<string, readonly Row[]>();
  /** Few chats have a note, and one that has is asked for again. */
  #namesWithoutNotes = new Set<string>();

  /** Replaces what is known. Nothing is if the catalog cannot answer for all at once. Rejects with LedgerError. */
  async readTogether(ids: readonly string[]): Promise<void> {
    this.forgetAll();
    const namesakes = await this.storedNamesakesOf(ids);
    if (namesakes === undefined) return;
    const haveNotes = await inLanes(ids, contextsPerSet, (id) => this.mayHaveNotes(id));
    this.#namesakes = namesakes;
    this.#namesWithoutNotes = new Set(ids.filter((_, at) => haveNotes[at] === false).map(chatNameOf));
  }

  forgetAll(): void {
    this.#namesakes.clear();
    this.#namesWithoutNotes.clear();
  }

  override async notesNamed(id: string): Promise<StoredNote[]> {
    return this.#namesWithoutNotes.has(chatNameOf(id)) ? [] : await super.notesNamed(id);
  }

  knownNamesakesOf(id: string): readonly Row[] | undefined {
    return this.#namesakes.get(chatNameOf(id));
  }

  override async namesakesOf(id: string): Promise<readonly Row[]> {
    return this.knownNamesakesOf(id) ?? (await super.namesakesOf(id));
  }

  /**
   * Returns those of the conversations whose known namesakes may be outdated, and forgets what is known of all. Rejects with
   * LedgerError.
   */
  async takeOutdated(ids: readonly string[]): Promise<Set<string>> {
    const known = new Map(ids.flatMap((id) => this.#othersOf(id, this.#namesakes)));
    for (const name of ids.map(chatNameOf)) {
      this.#namesakes.delete(name);
      this.#namesWithoutNotes.delete(name);
    }
    const now = known.size === 0 ? undefined : await this.storedNamesakesOf([...known.keys()]);
    const current = new Map(known.keys().flatMap((id) => this.#othersOf(id, now)));
    return new Set(known.keys().filter((id) => current.get(id) !== known.get(id)));
  }

  /** The catalog may lack the row of a conversation that is alone with its name. */
  #othersOf(id: string, namesakes: ReadonlyMap<string, readonly Row[]> | undefined): [string, string][] {
    const others = namesakes?.get(chatNameOf(id))?.filter((row) => row.id !== id);
    return others === undefined ? [] : [[id, JSON.stringify(others.map((row) => [row.id, row.twins]))]];
  }
}
