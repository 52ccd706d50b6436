/**
 * A user's items in LangGraph's store, and the user's state and memories in ADK. They are only named if `related` is false.
 * If the request declares its namespaces, the guess from a path's words erases nothing, and names only what it is sure of.
 *
 * @module
 */

import { encodeName, nameOf } from "../../../adapters/names.ts";
import { decodedLabel, labelsOf } from "../../../indexes/catalog/labels.ts";
import { adkUserOf, adkUserPrefixOf } from "../../../readers/formats/adk/copies.ts";
import { versionKinds } from "../../../readers/formats/langgraph/store-words.ts";
import type { Belonging } from "../subject/application.ts";
import { mayHaveContents } from "../copies/chat-users.ts";
import { selectedParts } from "../copies/framework-copies.ts";
import { DeclaredPlaces } from "./declared-places.ts";
import { keysOf, type Mention, mentionInKey, mentionInNamespace, storeLabelIn } from "./item-owner.ts";
import type { Part } from "../model/parts.ts";
import type { Plan } from "../model/chat.ts";
import type { ErasurePort } from "../model/port.ts";
import { type ErasureRequest, takesRelated } from "../model/request.ts";
import { mayHoldUserData, type StayKind, Stays } from "../copies/stays.ts";
import { hasRoom, listedIds, type UserSearch } from "../subject/user-search.ts";
import { lookUpLanes, mayRead } from "../model/reads.ts";
import { folderOf } from "../model/names.ts";
import { Folders } from "./folders.ts";

/** A whole context, or the item of one key in it. */
interface Place {
  readonly contextId: string;
  /** As the entries have it. */
  readonly key?: string;
}

interface Items extends Place {
  readonly mention: Mention;
  readonly belonging: Belonging;
  /** True if a declaration or ADK's layout has led to them, and no word of their path. */
  readonly isKnown?: boolean;
}

/** The entries that have an item's key: its versions, indexed texts and deletion markers. */
const ofStore = { "meta.kind": [...versionKinds, "deleteditem"] };
const certain: Mention = { isClear: true, before: [], rivals: [] };

class StoreItems {
  readonly #search: UserSearch;
  readonly #declared: DeclaredPlaces;
  readonly #isDeclared: boolean;
  readonly #folders: Folders;
  /** The items that the paths show to be the user's, by context. */
  readonly #found = new Map<string, Items[]>();
  readonly #areUsers = new Map<string, Promise<boolean>>();

  constructor(search: UserSearch, plans: readonly Plan[]) {
    this.#search = search;
    this.#folders = new Folders(search.port);
    this.#declared = new DeclaredPlaces(search, plans, this.#folders);
    this.#isDeclared = (search.request.namespaces ?? []).length > 0;
  }

  async plan(): Promise<Part[]> {
    const { user, application } = this.#search;
    const [, declared, usual] = await lookUpLanes.all([
      () => this.#findNamespaces(),
      () => this.#itemsWith(this.#declared.keys),
      () => this.#itemsWith(keysOf(user)),
    ]);
    for (const [place, key] of declared) await this.#addDeclared(place, key);
    for (const [place, key] of usual) {
      const mention = mentionInKey(labelsOf(place.contextId), key, user);
      const belonging = mention && application.ofItems(place.contextId, mention.before);
      if (mention && belonging) await this.#add({ ...place, mention, belonging });
    }
    const parts: Part[] = [];
    for (const contextId of [...this.#found.keys()].sort())
      for (const items of this.#found.get(contextId) ?? []) parts.push(...(await this.#partsOf(items)));
    return parts;
  }

  async #findNamespaces(): Promise<void> {
    const { port, user, application, chatUsers } = this.#search;
    const name = await nameOf(user);
    const userAt = (labels: readonly string[]): number =>
      labels.findIndex((label) => label === user || label === decodedLabel(name));
    const mentionIn = (contextId: string): Mention | undefined =>
      contextId.endsWith("/") ? mentionInNamespace(labelsOf(contextId), user) : undefined;
    const candidates = new Set<string>();
    const wanted = new Set([name, ...[user, ...this.#declared.labels].map(encodeName)]);
    for await (const id of port.labelled([...wanted]))
      if (userAt(labelsOf(id)) >= 0 || mentionIn(id) !== undefined || this.#declared.mayHave(id))
        candidates.add(id);

    for (const contextId of candidates) {
      if (await this.#addDeclared({ contextId })) continue;
      const [adk, labels, mention] = [adkUserOf(contextId), labelsOf(contextId), mentionIn(contextId)];
      const at = userAt(labels);
      if (adk?.label === name) {
        const belonging = application.ofAdkUser(adk.app, `${adk.app}sessions/${name}/`);
        await this.#add({ contextId, mention: certain, belonging, isKnown: true });
      } else if (mention !== undefined) {
        // A tenant may have the user's number.
        const { length } = mention.before;
        if (
          length < storeLabelIn(labels) &&
          (await this.#folders.isCoincidence(contextId, length, user, chatUsers))
        )
          continue;
        await this.#add({ contextId, mention, belonging: application.ofItems(contextId, mention.before) });
      } else if (at >= 0 && application.ofItems(contextId, labels.slice(0, at)) !== "other")
        await this.#nameLabelled(contextId, at);
    }
  }

  /** Names a context outside stores that has the user's id as the label `at`, such as `customers/42`, or a chat that is named after its user. */
  async #nameLabelled(contextId: string, at: number): Promise<void> {
    const { port, user, stays, chatUsers } = this.#search;
    if (stays.isSettled(contextId) || stays.isCut("doubtful")) return;
    if (!stays.isChosen(contextId)) {
      if (await this.#folders.isCoincidence(contextId, at, user, chatUsers)) return;
      const users = await chatUsers.of(contextId);
      if ((users.length > 0 && !users.includes(user)) || !(await mayHaveContents(port, contextId))) return;
    }
    await stays.add("doubtful", contextId, mayHoldUserData);
  }

  /** Returns each item of a store that has one of the keys, with that key. */
  async #itemsWith(keys: readonly string[]): Promise<Iterable<[Place, string]>> {
    const byName = new Map<string, string>();
    for (const key of keys) byName.set(await nameOf(key), key);
    if (keys.length === 0) return [];
    const items = new Map<string, [Place, string]>();
    // The kind comes first, so the keys are looked up only in the index segments that have items.
    const where = { ...ofStore, key: [...byName.keys()] };
    for await (const { contextId, entry } of this.#search.port.scan({ where })) {
      const key = byName.get(entry.key);
      if (key !== undefined && contextId.endsWith("/"))
        items.set(contextId + entry.key, [{ contextId, key: entry.key }, key]);
    }
    return items.values();
  }

  /** Returns false if no declaration applies. */
  async #addDeclared(place: Place, key?: string): Promise<boolean> {
    if (this.#isFound(place)) return true;
    const match = await this.#declared.match(place.contextId, key);
    if (match?.belonging === "own")
      await this.#add({ ...place, mention: certain, belonging: "own", isKnown: true });
    else if (match !== undefined) {
      const subject = place.key === undefined ? "is" : `its item with the key ${place.key} is`;
      const why = `${subject} in a declared place, if ${match.store} is a store of this application; the prefix ${match.store} erases it`;
      await this.#name("doubtful", place, why);
    }
    return match !== undefined;
  }

  #isFound({ contextId, key }: Place): boolean {
    const known = this.#found.get(contextId) ?? [];
    return known.some((each) => each.key === key || (each.key === undefined && !this.#isUndeclared(each)));
  }

  #isUndeclared({ isKnown = false }: Items): boolean {
    return this.#isDeclared && !isKnown;
  }

  async #add(items: Items): Promise<void> {
    const { contextId, mention, belonging } = items;
    if (this.#isFound(items) || belonging === "other") return;
    if (belonging === "doubtful" || !mention.isClear) await this.#nameAsDoubtful(items);
    else if (hasRoom(this.#search, this.#found.size)) this.#found.getOrInsert(contextId, []).push(items);
  }

  async #partsOf(items: Items): Promise<Part[]> {
    const { port, request } = this.#search;
    const { contextId, key } = items;
    const what = key === undefined ? "the user's items" : `the user's item with the key ${key}`;
    if (!(await this.#isConfirmed(items))) await this.#nameAsDoubtful(items);
    else if (this.#isUndeclared(items))
      await this.#name("certain", items, `seems to have ${what}, in a place that is not declared`);
    else if (!takesRelated(request))
      await this.#name("certain", items, `has ${what}; --related erases ${key ? "only that" : "them"}`);
    else if (key === undefined)
      return [{ contextId, role: "items", entries: (await port.stateOf(contextId))?.size }];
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
    if (this.#isUndeclared(items)) return;
    const { key, belonging, isKnown = false } = items;
    const doubt = belonging === "own" ? "" : ", or of another application's user with this id";
    const remedy = isKnown ? "" : "; --namespace declares the user's places";
    const why =
      key === undefined
        ? mayHoldUserData + doubt
        : `its item with the key ${key} ${mayHoldUserData}${doubt}; the store's delete erases that item alone`;
    await this.#name("doubtful", items, why + remedy);
  }

  async #name(kind: StayKind, { contextId, key }: Place, why: string): Promise<void> {
    const { port, stays } = this.#search;
    if (key !== undefined) await stays.addEntry(kind, contextId, why, { key });
    else if (kind === "certain" || (!stays.isCut(kind) && (await mayHaveContents(port, contextId))))
      await stays.add(kind, contextId, why);
  }
}

/** The versions are in their order, so an interrupted erasure makes no earlier one current. */
export async function partsOfItem(port: ErasurePort, contextId: string, key: string): Promise<Part[]> {
  return await selectedParts(port, "items", { context: contextId, key, where: ofStore });
}

/** A token may lack the scopes for the store beside its chats. `all`, which reads every context, then looks for the items, so that the erasure does not pass for complete. */
export async function planItems(
  search: UserSearch,
  plans: readonly Plan[],
  all = search.port,
): Promise<Part[]> {
  const { port, request } = search;
  const readable = await new StoreItems(search, plans).plan();
  const stores = [...usualStoresOf(request, plans), ...plans.flatMap(({ id }) => adkUserPrefixOf(id) ?? [])];
  if (
    all === port ||
    !takesRelated(request) ||
    stores.every((id) => port.may({ verb: "read", id, isPrefix: true }))
  )
    return readable;
  const unrestricted = { ...search, port: all, notices: new Set<string>() };
  const parts = await new StoreItems({ ...unrestricted, stays: new Stays(unrestricted, []) }, plans).plan();
  const isInStore = (id: string): boolean => stores.some((store) => id.startsWith(store));
  return [...readable, ...parts.filter(({ contextId: id }) => !mayRead(port, id) && isInStore(id))];
}

/** Returns the prefixes that the stores beside the planned threads have by default. */
export function usualStoresOf(request: ErasureRequest, plans: readonly Plan[]): string[] {
  const { prefix = "", namespaces = [] } = request;
  const threads = plans.filter(({ source }) => source === "langgraph").map(({ id }) => folderOf(id));
  // Without a thread, only a declaration or the prefix shows that the application has a store.
  const hasStore = namespaces.length > 0 || prefix.includes("langgraph/");
  return [...new Set((threads.length === 0 && hasStore ? [prefix] : threads).map(usualStoreOf))];
}

function usualStoreOf(folder: string): string {
  return folder.replace(folder.includes("langgraph/") ? "langgraph/" : /[^/]*\/?$/, "langgraph-store/");
}
