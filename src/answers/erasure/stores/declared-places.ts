/**
 * Finds a request's declared namespaces in the ids of contexts. An id does not show where the store's prefix ends and the namespace
 * begins, so a match counts only directly after a prefix that is known to be a store of the application.
 *
 * @module
 */

import { labelsOf } from "../../../indexes/catalog/labels.ts";
import type { Folders } from "./folders.ts";
import { Application, type Belonging, withoutStore } from "../subject/application.ts";
import { mentionInNamespace, storeLabelIn } from "./item-owner.ts";
import { type DeclaredPlace, parsePattern, placeOf, startsOf } from "../model/namespace-pattern.ts";
import type { Plan } from "../model/chat.ts";
import type { UserSearch } from "../subject/user-search.ts";
import { folderOf } from "../model/names.ts";

export interface DeclaredMatch {
  readonly belonging: Exclude<Belonging, "other">;
  /** The prefix of the store, if the namespace begins where it has matched. */
  readonly store: string;
}

/** A place that has matched after the labels `root`. */
interface Candidate {
  readonly contextId: string;
  readonly place: DeclaredPlace;
  readonly store: string;
  readonly root: readonly string[];
  readonly namespace: readonly string[];
}

export class DeclaredPlaces {
  readonly #search: UserSearch;
  readonly #prefix: string;
  readonly #places: readonly DeclaredPlace[];
  /** The application's folders, in which a store may have any name. */
  readonly #homes: ReadonlySet<string>;
  readonly #folders: Folders;

  /** Takes a checked request. */
  constructor(search: UserSearch, plans: readonly Plan[], folders: Folders) {
    const { prefix = "", namespaces = [] } = search.request;
    this.#search = search;
    this.#prefix = prefix;
    this.#folders = folders;
    this.#places = namespaces
      .map(parsePattern)
      .flatMap((pattern) => ("fault" in pattern ? [] : [placeOf(pattern, search.user)]));
    const threads = plans.filter(({ source }) => source === "langgraph");
    const ofChats = threads.flatMap(({ id }) => new Application(folderOf(id), []).homes);
    this.#homes = new Set([
      ...search.application.homes,
      ...ofChats.filter((home) => home.startsWith(prefix)),
    ]);
  }

  /** Each declared namespace has one of these. */
  get labels(): string[] {
    return this.#places.flatMap(({ labels, key, userAt }) => (key === undefined && labels[userAt]) || []);
  }

  get keys(): string[] {
    return this.#places.flatMap(({ key }) => key ?? []);
  }

  /** Without a key, it asks for the whole namespace. It must not be called during a scan. */
  async match(contextId: string, key?: string): Promise<DeclaredMatch | undefined> {
    let doubtful: DeclaredMatch | undefined;
    for (const candidate of this.#candidatesIn(contextId, key)) {
      const [belonging, { store }] = [await this.#belongingOf(candidate), candidate];
      if (belonging === "own") return { belonging, store };
      if (belonging === "doubtful") doubtful ??= { belonging, store };
    }
    return doubtful;
  }

  /** Tells if a declared namespace occurs anywhere in the id. */
  mayHave(contextId: string): boolean {
    return this.#candidatesIn(contextId).length > 0;
  }

  #candidatesIn(contextId: string, key?: string): Candidate[] {
    if (this.#places.length === 0 || !contextId.endsWith("/")) return [];
    const labels = labelsOf(contextId);
    return this.#places.flatMap((place) =>
      (place.key === key ? startsOf(place, labels) : []).map((start) => {
        const store = `${contextId.split("/", start).join("/")}/`;
        return { contextId, place, store, root: labels.slice(0, start), namespace: labels.slice(start) };
      }),
    );
  }

  async #belongingOf(candidate: Candidate): Promise<Belonging> {
    const { application } = this.#search;
    const { contextId, place, store, root, namespace } = candidate;
    const endsStore = storeLabelIn(root) === root.length - 1;
    if (application.isOwnStore(contextId, root)) return "own";
    if (store === this.#prefix && (place.textAt === 0 || !(await this.#folders.hasChats(store))))
      return "own";
    const outer = place.labels.slice(0, place.userAt);
    if (endsStore && application.isTenantIn(root, namespace, outer)) return "own";
    const beside = await this.#ofCustomStore(candidate);
    if (beside !== undefined) return beside;
    // A bare `{user}` occurs in the middle of any namespace.
    if (!endsStore && place.textAt < 0) return "other";
    const open = namespace.filter((_, at) => at < outer.length && outer[at] === undefined);
    return application.ofItems(contextId, [...root, ...open]) === "other" ? "other" : "doubtful";
  }

  /** Judges a store whose prefix is one folder in a home, such as `acme/kv/`. Returns undefined for any other. */
  async #ofCustomStore({ contextId, place, store, root }: Candidate): Promise<Belonging | undefined> {
    const home = store.replace(/[^/]*\/$/, "");
    if (!this.#homes.has(home)) return undefined;
    // A prefix without conversations is that of the store itself.
    if (home !== "" && home === this.#prefix && !(await this.#folders.hasChats(home))) return undefined;
    const name = withoutStore(store.slice(home.length, -1));
    if (!store.startsWith(this.#prefix) && (await this.#folders.hasTenant(home, name))) return "other";
    // The folder may as well be the first label of a namespace.
    const isSure =
      place.textAt >= 0 ||
      storeLabelIn(root) === root.length - 1 ||
      mentionInNamespace(labelsOf(contextId), this.#search.user)?.isClear === true;
    return isSure ? "own" : "doubtful";
  }
}
