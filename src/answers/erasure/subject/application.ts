/**
 * Decides whether a store or a service belongs to the application that a request's prefix names. Prefixes are compared by their
 * names, which are what is left without words such as `langgraph`: `acme/langgraph/` and `langgraph-store/acme/` both have `acme`.
 *
 * @module
 */

import { foldersOf } from "../../../indexes/catalog/keys.ts";
import { labelsOf } from "../../../indexes/catalog/labels.ts";
import { commonWords } from "../../../readers/twins/prefixes.ts";
import { isKindLabel, storeLabelIn, wordsOfLabel } from "../stores/item-owner.ts";
import type { Plan } from "../model/chat.ts";
import { folderOf } from "../model/names.ts";
import type { DeclaredPlace } from "../model/namespace-pattern.ts";

export type Belonging = "own" | "doubtful" | "other";

/** Unlike the `ai` of `acme-ai`, they are no part of a name beside them. */
const storageWords = /(?:^|[-_.:])(?:langgraph|checkpoints|threads|chats|otel|traces)(?=[-_.:]|$)/g;

export class Application {
  readonly #prefix: string;
  readonly #names: readonly string[];
  /** Of the planned conversations, with their traced ones and services. */
  readonly #folders: ReadonlySet<string>;
  readonly #usesLangGraph: boolean;

  /** With the empty prefix, everything belongs to it. */
  constructor(prefix: string, plans: readonly Plan[]) {
    this.#prefix = prefix;
    this.#names = namesIn(labelsOf(prefix));
    this.#usesLangGraph = prefix.includes("langgraph") || plans.some(({ source }) => source === "langgraph");
    const mains = plans.flatMap(({ parts }) =>
      parts.filter(({ role }) => role === "main" || role === "service"),
    );
    this.#folders = new Set(mains.map(({ contextId }) => folderOf(contextId)));
  }

  /** `before` has the context's labels before the user's id. Any of them may be a tenant. */
  ofItems(contextId: string, before: readonly string[]): Belonging {
    if (contextId.startsWith(this.#prefix)) return "own";
    const end = storeLabelIn(before) + 1;
    const ofStore = namesOfStore(before.slice(0, end));
    const names = [...ofStore, ...namesIn(before.slice(end).filter((label) => !isKindLabel(label)))];
    const own = this.#names;
    // Once a store's path has shown the tenant, further labels are the tenant's choice.
    const hasTenant = end > 0 && own.length > 0 && ofStore.length <= own.length;
    if (!areEqual(own, hasTenant ? names.slice(0, own.length) : names)) return this.#unlessApart(names);
    return own.length > 0 || this.#usesLangGraph ? "own" : "doubtful";
  }

  /** The folders of the prefix that have all its names: `acme/langgraph/` and `acme/`. */
  get homes(): string[] {
    const folders = foldersOf(this.#prefix.replace(/(?<=[^/])$/, "/"));
    return folders.filter((folder) => areEqual(namesIn(labelsOf(folder)), this.#names));
  }

  /** Tells if the labels are the whole prefix of one of its stores: they end with a store's label, or with the tenant after it. */
  isOwnStore(contextId: string, root: readonly string[]): boolean {
    const at = storeLabelIn(root);
    if (at < 0) return false;
    if (at === root.length - 1 && contextId.startsWith(this.#prefix)) return true;
    const after = root.slice(at + 1);
    return namesIn(after).length === after.length && areEqual(namesOfStore(root), this.#names);
  }

  /** Tells if a store that tenants share has it as the tenant of a namespace: in the `fixed` labels of a pattern, or first in the open ones. */
  isTenantIn(root: readonly string[], namespace: readonly string[], fixed: DeclaredPlace["labels"]): boolean {
    const own = this.#names;
    if (namesOfStore(root).length > 0) return false;
    const open = namespace.slice(0, fixed.length).filter((_, at) => fixed[at] === undefined);
    return own.every((name) => fixed.includes(name)) || areEqual(open.slice(0, own.length), own);
  }

  /** `sessions` is the folder of the user's sessions in the ADK application `app`. */
  ofAdkUser(app: string, sessions: string): Belonging {
    return sessions.startsWith(this.#prefix) ? "own" : this.#ofFolder(sessions, app);
  }

  /** Takes the folder of a service's conversations. */
  ofService(folder: string): Belonging {
    return folder.startsWith(this.#prefix) ? "own" : this.#ofFolder(folder, folder);
  }

  /** `root` ends with the name of the service or the application. A folder that has traces of the chats, but lacks a name of the prefix, may serve several tenants. */
  #ofFolder(folder: string, root: string): Belonging {
    const names = namesIn(labelsOf(root));
    if (this.#folders.has(folder))
      return this.#names.every((name) => names.includes(name)) ? "own" : "doubtful";
    const isNeighbour = this.#prefix.startsWith(root.replace(/[^/]+\/$/, ""));
    const isOwn = !isNeighbour && names.length > 0 && areEqual(names, this.#names);
    return isOwn ? "own" : this.#unlessApart(names);
  }

  #unlessApart(names: readonly string[]): Belonging {
    const [own, theirs] = [new Set(this.#names.flatMap(wordsOfLabel)), new Set(names.flatMap(wordsOfLabel))];
    return own.isSubsetOf(theirs) || theirs.isSubsetOf(own) ? "doubtful" : "other";
  }
}

function namesIn(labels: readonly string[]): string[] {
  return labels.flatMap((label) => {
    if (wordsOfLabel(label).every((word) => commonWords.has(word))) return [];
    return label.replace(storageWords, "").replaceAll(/^[-_.:]|[-_.:]$/g, "");
  });
}

export function namesOfStore(root: readonly string[]): string[] {
  const end = storeLabelIn(root);
  return namesIn(root.map((label, at) => (at === end ? withoutStore(label) : label)));
}

export function withoutStore(label: string): string {
  return label.replace(/^store(?:[-_.:]|$)|[-_.:]store(?![a-z\d])/, "");
}

function areEqual(one: readonly string[], other: readonly string[]): boolean {
  return one.length === other.length && one.every((name, at) => name === other[at]);
}
