/**
 * The contexts of a ledger as a tree, split at the slashes of their ids. Each folder keeps only its newest members.
 *
 * @module
 */

import { limits } from "../../core/limits.ts";

export interface ListedContext {
  readonly id: string;
  readonly changedNs: bigint;
}

/** Deeper contexts stay in the folder of this depth. */
const depthMax = 12;
/** A folder with more subfolders has one for each user or session, and not for each sender. */
const senderFoldersMax = 20;

export class Folder {
  /** Ends with a slash, unless it is the root. */
  readonly path: string;
  readonly subfolders = new Map<string, Folder>();
  /** Its own contexts that are kept and not yet read. */
  readonly unread = new Set<ListedContext>();
  /** True if it has members that were not listed or not kept. */
  isPartial = false;
  /** The number of contexts that were added, also to subfolders. */
  count = 0;
  changedNs = 0n;
  /** An estimate of its memory, with that of its subfolders. */
  bytes: number;

  constructor(path = "") {
    this.path = path;
    this.bytes = 4 * bytesOf(path);
  }

  /** Returns the folder that has taken the context. */
  add(context: ListedContext, depth = 0): Folder {
    this.count += 1;
    if (context.changedNs > this.changedNs) this.changedNs = context.changedNs;
    const path = this.#subfolderPathOf(context.id);
    if (path === "" || depth === depthMax) {
      if (this.unread.size >= 2 * limits.senderSampleMax) this.#dropOldContexts();
      this.unread.add(context);
      this.bytes += bytesOf(context.id);
      return this;
    }
    const subfolder = this.subfolders.get(path) ?? this.#newSubfolder(path);
    const bytesBefore = subfolder.bytes;
    const taker = subfolder.add(context, depth + 1);
    this.bytes += subfolder.bytes - bytesBefore;
    return taker;
  }

  /** Returns its members, the newest first. */
  newest(): { contexts: ListedContext[]; subfolders: Folder[] } {
    this.#dropOldContexts();
    return { contexts: newestFirst(this.unread), subfolders: newestFirst(this.subfolders.values()) };
  }

  /** Returns the folders from this one to the deepest that an id or a path begins with. */
  chainTo(id: string): Folder[] {
    return [this, ...(this.subfolders.get(this.#subfolderPathOf(id))?.chainTo(id) ?? [])];
  }

  get isCrowded(): boolean {
    return this.subfolders.size > senderFoldersMax;
  }

  get hasOwnUnread(): boolean {
    return this.isPartial || this.unread.size > 0;
  }

  get hasUnread(): boolean {
    return this.hasOwnUnread || this.subfolders.values().some(({ hasUnread }) => hasUnread);
  }

  /** Empty for a context of its own. */
  #subfolderPathOf(id: string): string {
    return id.slice(0, id.indexOf("/", this.path.length) + 1);
  }

  #newSubfolder(path: string): Folder {
    if (this.subfolders.size >= 2 * limits.senderSampleMax) this.#dropOldSubfolders();
    const subfolder = new Folder(path);
    this.subfolders.set(path, subfolder);
    this.bytes += subfolder.bytes;
    return subfolder;
  }

  #dropOldContexts(): void {
    for (const context of newestFirst(this.unread).slice(limits.senderSampleMax)) {
      this.unread.delete(context);
      this.bytes -= bytesOf(context.id);
      this.isPartial = true;
    }
  }

  #dropOldSubfolders(): void {
    for (const { path, bytes } of newestFirst(this.subfolders.values()).slice(limits.senderSampleMax)) {
      this.subfolders.delete(path);
      this.bytes -= bytes;
      this.isPartial = true;
    }
  }
}

export function folderPathOf(id: string): string {
  return id.slice(0, id.lastIndexOf("/") + 1);
}

function newestFirst<Member extends { readonly changedNs: bigint }>(members: Iterable<Member>): Member[] {
  return [...members].sort((one, other) => Number(other.changedNs - one.changedNs));
}

function bytesOf(id: string): number {
  return 96 + id.length;
}
