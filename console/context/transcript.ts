/**
 * Reads a context into a conversation and keeps that up to date. A message can depend on any earlier entry, so all entries are held.
 *
 * @module
 */

import { signal } from "@preact/signals";
import type { Conversation as WholeConversation } from "../../src/readers/conversation.ts";
import { sizeOf } from "../../src/readers/entry-size.ts";
import { erasesMetadataName } from "../../src/core/erasure.ts";
import { sameBytes } from "../../src/core/same-bytes.ts";
import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import type {
  Conversation,
  ConversationReader as Reader,
} from "../../src/readers/formats/conversation-reader.ts";
import { type Bound, type Get, type Range, readStretch, walk } from "./stretch.ts";

export interface TranscriptSource {
  readonly get: Get;
  readonly openReader: () => Reader;
  /** How much is read at first, from the newest entry back. With new entries, twice as much is held. */
  readonly bound: Bound;
}

export interface Traced extends Pick<WholeConversation, "id" | "members" | "spans"> {
  /** Those of each member. */
  readonly entries: ReadonlyMap<string, TranscriptState["entries"]>;
}

export interface TranscriptState extends Range {
  readonly conversation: Conversation;
  /** Oldest first. It grows in place until `edition` changes. */
  readonly entries: ReadonlyMap<bigint, Entry>;
  /** Set if messages come from traces. `entries` is empty then, unless the context is the stored half of the chat. */
  readonly traced?: Traced;
  readonly damaged: readonly bigint[];
  /** How many entries are left out because their erasure is recorded, though they still have their contents. */
  readonly erasing: number;
  /** Changes when earlier states must no longer be shown: after an erasure, or with another history. */
  readonly edition: number;
}

const unfiltered = { key: "", search: "" };

export class Transcript {
  readonly state = signal<TranscriptState | undefined>(undefined);
  readonly #source: TranscriptSource;
  #reader: Reader | undefined;
  #entries = new Map<bigint, Entry>();
  #damaged: bigint[] = [];
  #bytes = 0;
  #after = 0n;
  #through = 0n;
  #edition = 0;
  /** Entries that an erasure record names, and that still came with their contents. The server records first and removes then. */
  #doomed = new Set<bigint>();
  #idleCalls = 0;

  constructor(source: TranscriptSource) {
    this.#source = source;
  }

  /** Reads up to `latest`, if there is a reason to; `isInDoubt` is one. Calls must not overlap. */
  async update(latest: bigint, isInDoubt = false): Promise<void> {
    const isDue = this.#doomed.size > 0 && (this.#idleCalls++ < 5 || this.#idleCalls % 15 === 0);
    if (this.#reader && latest === this.#through && !isDue && !isInDoubt) return;
    let reader = this.#reader;
    if (!reader || !(await this.#extend(reader, latest))) reader = await this.#open(latest);
    const erased = await this.#tombstones();
    if (erased.size > 0 || reader.conversation().isStale)
      reader = this.#restart(reader.restarted(), [...new Map([...this.#entries, ...erased]).values()]);
    this.state.value = {
      conversation: reader.conversation(),
      erasing: this.#doomed.size,
      entries: this.#entries,
      damaged: [...this.#damaged],
      after: this.#after,
      through: this.#through,
      edition: this.#edition,
    };
  }

  async #open(latest: bigint): Promise<Reader> {
    const { get, bound } = this.#source;
    const tail = await readStretch(get, unfiltered, { after: 0n, through: latest }, "older", bound);
    const reader = this.#restart(this.#source.openReader(), tail.entries.toReversed());
    [this.#after, this.#through, this.#damaged] = [tail.after, latest, tail.damaged.toReversed()];
    return reader;
  }

  /** Returns false if the history is another one, or too much is held. */
  async #extend(reader: Reader, latest: bigint): Promise<boolean> {
    const { get, bound } = this.#source;
    if (latest < this.#through || latest - this.#through > bound.entries) return false;
    // The last entry is read again: after a restore it has another hash.
    const last = this.#entries.get(this.#through);
    const range = { after: last ? this.#through - 1n : this.#through, through: latest };
    const added = await readStretch(get, unfiltered, range, "newer", bound);
    const entries = added.entries.toReversed();
    const again = entries[0]?.sequence === last?.sequence ? entries.shift() : undefined;
    if (added.through < latest || (last && again && !sameBytes(again.contentHash, last.contentHash)))
      return false;
    for (const entry of entries) this.#add(reader, entry);
    this.#damaged.push(...added.damaged.filter((sequence) => sequence > this.#through));
    this.#through = latest;
    return this.#entries.size <= 2 * bound.entries && this.#bytes <= 2 * bound.bytes;
  }

  /** Returns the doomed entries that the server has erased by now. */
  async #tombstones(): Promise<Map<bigint, Entry>> {
    const doomed = [...this.#doomed].sort((one, other) => Number(one - other));
    const range = { after: (doomed[0] ?? 1n) - 1n, through: doomed.at(-1) ?? 0n };
    const erased = new Map<bigint, Entry>();
    for await (const item of walk(this.#source.get, range, "newer", "", Number(range.through - range.after)))
      if (typeof item !== "bigint" && item.erased && this.#doomed.has(item.sequence))
        erased.set(item.sequence, item);
    return erased;
  }

  #restart(reader: Reader, entries: readonly Entry[]): Reader {
    [this.#reader, this.#entries, this.#doomed] = [reader, new Map<bigint, Entry>(), new Set<bigint>()];
    this.#edition += 1;
    this.#bytes = 0;
    for (const entry of entries) this.#add(reader, entry);
    return reader;
  }

  #add(reader: Reader, entry: Entry): void {
    this.#entries.set(entry.sequence, entry);
    this.#bytes += sizeOf(entry);
    reader.add(entry);
    if (!entry.metadata[erasesMetadataName]) return;
    const { from, to } = JSON.parse(new TextDecoder().decode(entry.payload)) as { from: number; to: number };
    const first = Math.max(from, Number(this.#entries.keys().next().value));
    for (let sequence = BigInt(first); sequence <= to && sequence < entry.sequence; sequence += 1n) {
      const named = this.#entries.get(sequence);
      if (named && !named.erased && !named.metadata[erasesMetadataName]) this.#doomed.add(sequence);
    }
    this.#idleCalls = 0;
  }
}
