/**
 * The folders directly below a prefix, from a bounded number of lists of contexts. No entry is read.
 *
 * @module
 */

import { compareCodePoints } from "../../core/entry.ts";
import type { ContextInfo, ContextPage, LedgerApi } from "../../ledger/ledger-api.ts";

export interface Folder {
  /** With its slash. */
  readonly prefix: string;
  contexts: number;
  entries: number;
  /** True if the counts are lower bounds. */
  more: boolean;
}

export interface FolderList {
  /** In the order of their prefixes. */
  readonly folders: readonly Folder[];
  /** True if there may be further folders. */
  readonly more: boolean;
  readonly gaps: readonly string[];
}

export interface FolderBounds {
  /** The contexts that one list returns, and after which the rest of a folder is skipped. */
  readonly longPage: number;
  /** Takes the place of `longPage` after `longPageContextsMax` contexts, so that many large folders stay cheap. */
  readonly shortPage: number;
  readonly longPageContextsMax: number;
  readonly listsMax: number;
  readonly foldersMax: number;
  /** If the walk by id is cut, this many folders of the contexts that changed last are added. */
  readonly recentFoldersMax: number;
}

const defaultBounds: FolderBounds = {
  longPage: 1000,
  shortPage: 100,
  longPageContextsMax: 10_000,
  listsMax: 40,
  foldersMax: 40,
  recentFoldersMax: 10,
};

type Lists = Pick<LedgerApi, "list" | "listRecent">;

/** Calls `pause` before each list. Rejects with LedgerError, or like `pause`. */
export function listFolders(
  ledger: Lists,
  prefix: string,
  pause: () => Promise<void>,
  bounds: FolderBounds = defaultBounds,
): Promise<FolderList> {
  return new FolderWalk(ledger, prefix, pause, bounds).run();
}

class FolderWalk {
  readonly #ledger: Lists;
  readonly #prefix: string;
  readonly #pause: () => Promise<void>;
  readonly #bounds: FolderBounds;
  readonly #folders = new Map<string, Folder>();
  readonly #unanswered = new Set<string>();
  #listed = 0;

  constructor(ledger: Lists, prefix: string, pause: () => Promise<void>, bounds: FolderBounds) {
    this.#ledger = ledger;
    this.#prefix = prefix;
    this.#pause = pause;
    this.#bounds = bounds;
  }

  async run(): Promise<FolderList> {
    const isWhole = await this.#walkById();
    if (!isWhole) await this.#addRecentFolders();
    return {
      folders: [...this.#folders.values()].sort((a, b) => compareCodePoints(a.prefix, b.prefix)),
      more: !isWhole,
      gaps: [...this.#unanswered].map(
        (node) => `node ${node} does not answer; contexts stored only there are not counted`,
      ),
    };
  }

  /** Returns false if it was cut. */
  async #walkById(): Promise<boolean> {
    let startAfter = "";
    /** The folder in which the last list ended. */
    let open: Folder | undefined;
    for (let lists = 0; lists < this.#bounds.listsMax; lists += 1) {
      const page = await this.#list(this.#prefix, startAfter, this.#pageSize - (open?.contexts ?? 0));
      for (const context of page.contexts) {
        const prefix = this.#folderOf(context);
        const isNew = prefix !== undefined && !this.#folders.has(prefix);
        if (isNew && this.#folders.size === this.#bounds.foldersMax) return false;
        open = prefix === undefined ? undefined : this.#add(prefix, context);
        startAfter = context.contextId;
      }
      if (!page.more) return true;
      if (open !== undefined && open.contexts >= this.#pageSize) {
        open.more = true;
        const end = `${open.prefix}\u{10ffff}`;
        if (compareCodePoints(end, startAfter) > 0) startAfter = end;
        open = undefined;
      }
    }
    if (open !== undefined) open.more = true;
    return false;
  }

  async #addRecentFolders(): Promise<void> {
    const { shortPage, recentFoldersMax } = this.#bounds;
    const recent = await this.#ledger.listRecent({
      prefix: this.#prefix,
      before: undefined,
      limit: shortPage,
    });
    const prefixes = new Set(recent.contexts.flatMap((context) => this.#folderOf(context) ?? []));
    for (const prefix of [...prefixes.difference(this.#folders)].slice(0, recentFoldersMax)) {
      const { contexts, more } = await this.#list(prefix, "", shortPage);
      for (const context of contexts) this.#add(prefix, context).more = more;
    }
  }

  get #pageSize(): number {
    const { longPage, shortPage, longPageContextsMax } = this.#bounds;
    return this.#listed < longPageContextsMax ? longPage : shortPage;
  }

  async #list(prefix: string, startAfter: string, limit: number): Promise<ContextPage> {
    await this.#pause();
    const page = await this.#ledger.list({ prefix, startAfter, limit });
    this.#listed += page.contexts.length;
    for (const node of page.unanswered ?? []) this.#unanswered.add(node);
    return page;
  }

  #folderOf({ contextId }: ContextInfo): string | undefined {
    const slash = contextId.indexOf("/", this.#prefix.length);
    return slash < 0 ? undefined : contextId.slice(0, slash + 1);
  }

  #add(prefix: string, { head }: ContextInfo): Folder {
    const folder = this.#folders.getOrInsert(prefix, { prefix, contexts: 0, entries: 0, more: false });
    folder.contexts += 1;
    folder.entries += head.latest;
    return folder;
  }
}
