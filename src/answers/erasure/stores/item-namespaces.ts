/**
 * The shared namespaces in which an item with the user's key would be erased, whether or not they have one.
 *
 * @module
 */

import { labelsOf } from "../../../indexes/catalog/labels.ts";
import type { Plan } from "../model/chat.ts";
import type { UserSearch } from "../subject/user-search.ts";
import { DeclaredPlaces } from "./declared-places.ts";
import { Folders } from "./folders.ts";
import { keysOf, mentionInKey } from "./item-owner.ts";

export class ItemNamespaces {
  readonly #search: UserSearch;
  /** Undefined if the places are guessed. */
  readonly #declared: DeclaredPlaces | undefined;

  constructor(search: UserSearch, plans: readonly Plan[]) {
    const isDeclared = (search.request.namespaces ?? []).length > 0;
    this.#search = search;
    this.#declared = isDeclared ? new DeclaredPlaces(search, plans, new Folders(search.port)) : undefined;
  }

  /** It reads nothing, and errs only towards true. */
  mayHaveItem(contextId: string): boolean {
    const { user, application } = this.#search;
    if (this.#declared !== undefined) return this.#declared.keys.length > 0;
    const labels = labelsOf(contextId);
    return keysOf(user).some((key) => {
      const mention = mentionInKey(labels, key, user);
      return mention?.isClear === true && application.ofItems(contextId, mention.before) === "own";
    });
  }

  /** It must not be called during a scan. */
  async canHaveItem(contextId: string): Promise<boolean> {
    if (this.#declared === undefined) return this.mayHaveItem(contextId);
    for (const key of this.#declared.keys)
      if ((await this.#declared.match(contextId, key))?.belonging === "own") return true;
    return false;
  }
}
