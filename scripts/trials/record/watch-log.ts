import type { Seen, Watch, WatchEvent } from "../check/history.ts";

/** Records what a watch is sent, over whichever protocol. */
export class WatchLog implements Watch {
  readonly node: string;
  readonly contextId: string;
  readonly events: WatchEvent[] = [];
  /** Without those that a reset has taken back. */
  readonly entries: Seen[] = [];

  constructor(node: string, contextId: string) {
    this.node = node;
    this.contextId = contextId;
  }

  add(entry: Seen): void {
    this.events.push({ kind: "entry", entry, atMs: performance.now() });
    this.entries.push(entry);
  }

  /** Everything after `sequence` follows anew. */
  reset(sequence: number): void {
    this.events.push({ kind: "reset", sequence, atMs: performance.now() });
    this.entries.splice(sequence);
  }
}
