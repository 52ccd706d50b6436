/**
 * The links between halves for a batch of conversations, whose namesakes come from one question to the catalog.
 *
 * @module
 */

import type { Row } from "../../readers/rows/row.ts";
import { chatNameOf } from "../../readers/twins/chat-name.ts";
import { ServerHalfLinks } from "../erasure/halves/server-links.ts";

export class BatchLinks extends ServerHalfLinks {
  /** By their name. */
  #namesakes = new Map<string, readonly Row[]>();

  /** Reads nothing if the catalog cannot answer for all at once. Rejects with LedgerError. */
  async readNamesakes(ids: readonly string[]): Promise<void> {
    this.#namesakes = (await this.storedNamesakesOf(ids)) ?? new Map<string, readonly Row[]>();
  }

  knownNamesakesOf(id: string): readonly Row[] | undefined {
    return this.#namesakes.get(chatNameOf(id));
  }

  override async namesakesOf(id: string): Promise<readonly Row[]> {
    return this.knownNamesakesOf(id) ?? (await super.namesakesOf(id));
  }

  /**
   * Returns those of the conversations whose known namesakes may be outdated, and forgets the namesakes of all. Rejects with
   * LedgerError.
   */
  async takeOutdated(ids: readonly string[]): Promise<Set<string>> {
    const known = new Map(ids.flatMap((id) => this.#othersOf(id, this.#namesakes)));
    for (const id of ids) this.#namesakes.delete(chatNameOf(id));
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
