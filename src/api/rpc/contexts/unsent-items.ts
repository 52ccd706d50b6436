import type { LedgerError } from "../../../core/errors.ts";
import { limits } from "../../../core/limits.ts";
import type { StoredEntry } from "../../../record/ledger/store-port.ts";
import { Backlog } from "../bell.ts";

/** What a stream over many contexts brings. */
export type ContextsItem =
  | { readonly kind: "entry"; readonly contextId: string; readonly entry: StoredEntry }
  /** Where the stream begins in a context whose older entries it leaves out. */
  | {
      readonly kind: "position";
      readonly contextId: string;
      readonly sequence: number;
      readonly resumeToken: Uint8Array;
    }
  | { readonly kind: "reset"; readonly contextId: string; readonly sequence: number }
  | { readonly kind: "failure"; readonly contextId: string; readonly error: LedgerError }
  | { readonly kind: "caughtUp"; readonly contexts: number }
  | { readonly kind: "heartbeat" };

/** About what an item takes beside its entry. */
const itemBytes = 256;

/** What all contexts of one stream have brought, and its client has not taken. */
export class UnsentItems extends Backlog<ContextsItem> {
  /** Nothing more is taken, whoever brings it. */
  get isOverfull(): boolean {
    return this.bytes >= 4 * limits.watcherBufferBytes;
  }

  override put(item: ContextsItem): void {
    super.put(item, itemBytes + (item.kind === "entry" ? item.entry.wire.length : 0));
  }
}
