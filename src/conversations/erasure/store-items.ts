/**
 * A user's items in LangGraph's store, and the user's state and memories in ADK. They are erased with `related`, and named otherwise.
 *
 * @module
 */

import { encodeName, nameOf } from "../../adapters/names.ts";
import { decodedLabel, labelsOf } from "../../catalog/labels.ts";
import { adkUserOf } from "../formats/adk/copies.ts";
import { versionKinds } from "../formats/langgraph/store-words.ts";
import type { Belonging } from "./application.ts";
import { selectedParts } from "./copies.ts";
import { keysOf, type Mention, mentionInKey, mentionInNamespace } from "./item-owner.ts";
import type { Part } from "./parts.ts";
import type { ErasurePort } from "./port.ts";
import type { StayKind } from "./stays.ts";
import { hasRoom, listedIds, type UserSearch } from "./user-search.ts";

/** A whole context, or the item of one key in it. */
interface Items {
  readonly contextId: string;
  readonly key?: string;
  readonly mention: Pick<Mention, "isClear" | "rivals">;
  readonly belonging: Belonging;
}

/** The entries that have an item's key: its versions, indexed texts and deletion markers. */
const ofStore = { "meta.kind": [...versionKinds, "deleteditem"] };
export const mayHoldUserData = "may hold data of the user";

export class StoreItems {
  readonly #search: UserSearch;
  /** The items that the paths show to be the user's, by context. */
  readonly #found = new Map<string, Items[]>();
  readonly #areUsers = new Map<string, Promise<boolean>>();

  constructor(search: UserSearch) {
    this.#search = search;
  }

  async plan(): Promise<Part[]> {
    await this.#findNamespaces();
    await this.#findKeys();
    const parts: Part[] = [];
    for (const contextId of [...this.#found.keys()].sort())
      for (const items of this.#found.get(contextId) ?? []) parts.push(...(await this.#partsOf(items)));
    return parts;
  }

  async #findNamespaces(): Promise<void> {
    const { port, user, application, stays } = this.#search;
    const name = await nameOf(user);
    for await (const contextId of port.labelled([...new Set([name, encodeName(user)])])) {
      const adk = adkUserOf(contextId);
      const labels = labelsOf(contextId);
      const mention = contextId.endsWith("/") ? mentionInNamespace(labels, user) : undefined;
      const at = labels.findIndex((label) => label === user || label === decodedLabel(name));
      if (adk?.label === name) {
        const belonging = application.ofAdkUser(adk.app, `${adk.app}sessions/${name}/`);
        await this.#add({ contextId, mention: { isClear: true, rivals: [] }, belonging });
      } else if (mention !== undefined)
        await this.#add({ contextId, mention, belonging: application.ofItems(contextId, mention.before) });
      else if (at >= 0 && application.ofItems(contextId, labels.slice(0, at)) !== "other")
        await stays.add("doubtful", contextId, mayHoldUserData);
    }
  }

  async #findKeys(): Promise<void> {
    const { port, user, application } = this.#search;
    const keys = new Map<string, string>();
    for (const key of keysOf(user)) keys.set(await nameOf(key), key);
    // The kind comes first, so the keys are looked up only in the index segments that have items.
    for await (const { contextId, entry } of port.scan({ where: { ...ofStore, key: [...keys.keys()] } })) {
      const mention = mentionInKey(labelsOf(contextId), keys.get(entry.key) ?? "", user);
      if (mention === undefined || !contextId.endsWith("/")) continue;
      const belonging = application.ofItems(contextId, mention.before);
      await this.#add({ contextId, key: entry.key, mention, belonging });
    }
  }

  async #add(items: Items): Promise<void> {
    const { contextId, key, mention, belonging } = items;
    const known = this.#found.get(contextId) ?? [];
    if (known.some((each) => each.key === undefined || each.key === key)) return;
    if (belonging === "other") this.#search.stays.addOtherApplication();
    else if (belonging === "doubtful" || !mention.isClear) await this.#nameAsDoubtful(items);
    else if (hasRoom(this.#search, this.#found.size)) this.#found.set(contextId, [...known, items]);
  }

  async #partsOf(items: Items): Promise<Part[]> {
    const { port, request } = this.#search;
    const { contextId, key } = items;
    if (!(await this.#isConfirmed(items))) await this.#nameAsDoubtful(items);
    else if (request.related !== true) {
      const why =
        key === undefined
          ? "has the user's items; --related erases them"
          : `has the user's item with the key ${key}; --related erases it, and spares the other items`;
      await this.#name("certain", items, why);
    } else if (key === undefined) return [{ contextId, role: "items" }];
    else return await partsOfItem(port, contextId, key);
    return [];
  }

  /** Checks what a path cannot show: that a store has written there, and that no other label is a user. */
  async #isConfirmed({ contextId, key, mention }: Items): Promise<boolean> {
    for (const rival of mention.rivals)
      if (await this.#areUsers.getOrInsertComputed(rival, () => this.#isUser(rival))) return false;
    if (key !== undefined) return true;
    const where = contextId.endsWith("/") ? ofStore : {};
    for await (const _ of this.#search.port.scan({ context: contextId, where })) return true;
    return false;
  }

  async #isUser(id: string): Promise<boolean> {
    for await (const _ of listedIds(this.#search, id, this.#search.request.prefix ?? "")) return true;
    return false;
  }

  async #nameAsDoubtful(items: Items): Promise<void> {
    const { key, belonging } = items;
    const doubt = belonging === "own" ? "" : ", or of another application's user with this id";
    const why =
      key === undefined
        ? mayHoldUserData + doubt
        : `its item with the key ${key} ${mayHoldUserData}${doubt}; the store's delete erases that item alone`;
    await this.#name("doubtful", items, why);
  }

  async #name(kind: StayKind, { contextId, key }: Items, why: string): Promise<void> {
    const { stays } = this.#search;
    if (key === undefined) await stays.add(kind, contextId, why);
    else await stays.addEntry(kind, contextId, why, { key });
  }
}

/** The versions are in their order, so an interrupted erasure makes no earlier one current. */
export async function partsOfItem(port: ErasurePort, contextId: string, key: string): Promise<Part[]> {
  return await selectedParts(port, "items", { context: contextId, key, where: ofStore });
}
