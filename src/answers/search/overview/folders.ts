/**
 * The folders directly below a prefix, from a bounded number of lists of contexts. No entry is read.
 *
 * @module
 */

import { compareCodePoints } from "../../../core/entry.ts";
import type { ContextInfo, ContextPage, LedgerApi } from "../../../record/ledger/ledger-api.ts";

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

const defaultBounds = {
  /** The contexts that one list returns, and after which the rest of a folder is skipped. */
  longPage: 1000,
  /** Takes the place of `longPage` after `longPageContextsMax` contexts, so that many large folders stay cheap. */
  shortPage: 100,
  longPageContextsMax: 10_000,
  listsMax: 40,
  foldersMax: 40,
  /** If the walk by id is cut, this many folders of the contexts that changed last are added. */
  recentFoldersMax: 10,
};

/** Calls `pause` before each list. Rejects with LedgerError, or like `pause`. */
export async function listFolders(
  ledger: Pick<LedgerApi, "list" | "listRecent">,
  parent: string,
  pause: () => Promise<void>,
  bounds = defaultBounds,
): Promise<FolderList> {
  const folders = new Map<string, Folder>();
  const unanswered = new Set<string>();
  let listed = 0;
  const isWhole = await walkById();
  if (!isWhole) await addRecentFolders();
  return {
    folders: [...folders.values()].sort((a, b) => compareCodePoints(a.prefix, b.prefix)),
    more: !isWhole,
    gaps: [...unanswered].map(
      (node) => `node ${node} does not answer; contexts stored only there are not counted`,
    ),
  };

  /** Returns false if it was cut. */
  async function walkById(): Promise<boolean> {
    let startAfter = "";
    /** The folder in which the last list ended. */
    let open: Folder | undefined;
    for (let lists = 0; lists < bounds.listsMax; lists += 1) {
      const page = await list(parent, startAfter, pageSize() - (open?.contexts ?? 0));
      for (const context of page.contexts) {
        const prefix = folderOf(context);
        const isNew = prefix !== undefined && !folders.has(prefix);
        if (isNew && folders.size === bounds.foldersMax) return false;
        open = prefix === undefined ? undefined : add(prefix, context);
        startAfter = context.contextId;
      }
      if (!page.more) return true;
      if (open !== undefined && open.contexts >= pageSize()) {
        open.more = true;
        const end = `${open.prefix}\u{10ffff}`;
        if (compareCodePoints(end, startAfter) > 0) startAfter = end;
        open = undefined;
      }
    }
    if (open !== undefined) open.more = true;
    return false;
  }

  async function addRecentFolders(): Promise<void> {
    const { shortPage, recentFoldersMax } = bounds;
    const recent = await ledger.listRecent({ prefix: parent, before: undefined, limit: shortPage });
    const prefixes = new Set(recent.contexts.flatMap((context) => folderOf(context) ?? []));
    for (const prefix of [...prefixes.difference(folders)].slice(0, recentFoldersMax)) {
      const { contexts, more } = await list(prefix, "", shortPage);
      for (const context of contexts) add(prefix, context).more = more;
    }
  }

  function pageSize(): number {
    return listed < bounds.longPageContextsMax ? bounds.longPage : bounds.shortPage;
  }

  async function list(prefix: string, startAfter: string, limit: number): Promise<ContextPage> {
    await pause();
    const page = await ledger.list({ prefix, startAfter, limit });
    listed += page.contexts.length;
    for (const node of page.unanswered ?? []) unanswered.add(node);
    return page;
  }

  function folderOf({ contextId }: ContextInfo): string | undefined {
    const slash = contextId.indexOf("/", parent.length);
    return slash < 0 ? undefined : contextId.slice(0, slash + 1);
  }

  function add(prefix: string, { head }: ContextInfo): Folder {
    const folder = folders.getOrInsert(prefix, { prefix, contexts: 0, entries: 0, more: false });
    folder.contexts += 1;
    folder.entries += head.latest;
    return folder;
  }
}
