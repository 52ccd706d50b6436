/**
 * The entries of a thread without their payloads, from which `prune` decides what to erase.
 *
 * @module
 */

import { type LedgerEntry, partListOf } from "../../client/index.ts";
import { unlessThrown } from "../../core/unless-thrown.ts";
import { isErasureRecord } from "../erase.ts";
import { idOf } from "../names.ts";
import { greatestId, idOfEntry, window } from "./checkpoints.ts";
import { stepRecordKey, type Thread } from "./layout.ts";

export interface OutlineEntry extends Pick<LedgerEntry, "sequence" | "key" | "metadata"> {
  readonly timeMs: number;
  /** `foreign` for an entry that no saver has written. */
  readonly kind: "checkpoint" | "id" | "value" | "write" | "parts" | "steps" | "foreign";
  /** `checkpoint_ns` as a part of keys. */
  readonly namespace: string;
  /** The id of a checkpoint, or of the checkpoint of a write. */
  readonly checkpointId: string;
}

export class NamespaceOutline {
  /** The last entry of each id. */
  readonly checkpoints = new Map<string, OutlineEntry>();
  /** For each channel, the least id of a checkpoint that has a write to it. */
  readonly firstWriteIds = new Map<string, string>();
  #window: OutlineEntry[] = [];

  add(entry: OutlineEntry): void {
    const { kind, checkpointId, metadata } = entry;
    if (kind === "checkpoint") {
      this.checkpoints.set(checkpointId, entry);
      this.#window = [...this.#window, entry].slice(-window);
    }
    const { channel = "" } = metadata;
    if (kind === "write" && checkpointId <= (this.firstWriteIds.get(channel) ?? checkpointId))
      this.firstWriteIds.set(channel, checkpointId);
  }

  /** The checkpoint that `newestCheckpoint` returns. */
  get newest(): OutlineEntry | undefined {
    const greatestInWindow = this.#window.map(idOfEntry).toSorted().at(-1) ?? "";
    return this.checkpoints.get(greatestId(this.#window)) ?? this.checkpoints.get(greatestInWindow);
  }

  /** The sequence of the checkpoint that was appended last, or 0. */
  get lastSequence(): bigint {
    return this.#window.at(-1)?.sequence ?? 0n;
  }
}

export class Outline {
  readonly thread: Thread;
  /** In order, without erased entries and erasure records. */
  readonly entries: OutlineEntry[] = [];
  readonly keys = new Set<string>();
  readonly namespaces = new Map<string, NamespaceOutline>();
  /** The entry of each large value, by the key of its parts. */
  readonly partOwners = new Map<string, OutlineEntry>();
  /** The last sequence that was read. */
  end = 0n;

  constructor(thread: Thread) {
    this.thread = thread;
  }

  /** Reads the entries that were appended since the last call. */
  async readOn(before = 0n): Promise<void> {
    for await (const entry of this.thread.ledger.get(this.thread.contextId, { after: this.end, before })) {
      this.end = entry.sequence;
      if (entry.erased !== undefined || isErasureRecord(entry)) continue;
      const outlined = outlineOf(entry);
      this.entries.push(outlined);
      this.keys.add(entry.key);
      this.namespaceOf(outlined).add(outlined);
      // A foreign entry can have the type of a list of parts and any payload.
      const partsKey = unlessThrown(() => partListOf(entry))?.partsKey;
      if (partsKey !== undefined) this.partOwners.set(partsKey, outlined);
    }
  }

  namespaceOf({ namespace }: OutlineEntry): NamespaceOutline {
    const found = this.namespaces.get(namespace) ?? new NamespaceOutline();
    this.namespaces.set(namespace, found);
    return found;
  }
}

function outlineOf(entry: LedgerEntry): OutlineEntry {
  const { sequence, key, metadata } = entry;
  const kind = kindOf(entry);
  const [, namespace = "", name = ""] = kind === "parts" || kind === "foreign" ? [] : key.split(":");
  const checkpointId = kind === "checkpoint" ? idOfEntry(entry) : (idOf(name) ?? name);
  return { sequence, key, metadata, timeMs: entry.time.getTime(), kind, namespace, checkpointId };
}

function kindOf({ key, metadata }: LedgerEntry): OutlineEntry["kind"] {
  const [first, ...rest] = key.split(":");
  if (first === "checkpoint" && rest.length === 1 && "id" in metadata) return first;
  if (first === "write" && rest.length === 2 && "call" in metadata) return first;
  if (key === stepRecordKey) return "steps";
  if (first === "id" && rest.length === 2) return first;
  if (first === "value" && rest.length === 3) return first;
  return first === "parts" && "part" in metadata ? first : "foreign";
}
