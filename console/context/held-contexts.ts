/**
 * Keeps the contexts that the shared reader has read, so that reading a conversation again downloads only new entries.
 *
 * @module
 */

import type { ConversationPort } from "../../src/readers/conversation.ts";
import { erasesMetadataName } from "../../src/core/erasure.ts";
import { refused } from "../../src/core/reasons.ts";
import { sameBytes } from "../../src/core/same-bytes.ts";
import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";

interface Held {
  /** Oldest first. */
  readonly entries: Map<bigint, Entry>;
  bytes: number;
  last?: Entry;
  isCurrent: boolean;
}

/** A page keeps all entries with their repeats, so the limits of the reader do not bound its memory. */
const heldMax = { entries: 200_000, bytes: 512 * 2 ** 20 };

export class HeldContexts implements ConversationPort {
  readonly #server: ConversationPort;
  readonly #held = new Map<string, Held>();
  /** How often a context was dropped, because of an erasure or another history. */
  drops = 0;

  constructor(server: ConversationPort) {
    this.#server = server;
  }

  contexts(prefix: string): AsyncIterable<string> {
    return this.#server.contexts(prefix);
  }

  async *entries(contextId: string, after: bigint, isProbe?: boolean): AsyncGenerator<Entry, void> {
    const held: Held = this.#held.get(contextId) ?? { entries: new Map(), bytes: 0, isCurrent: false };
    this.#held.set(contextId, held);
    const [known, last, isCurrent] = [[...held.entries.values()], held.last, held.isCurrent];
    yield* known.filter(({ sequence }) => sequence > after);
    if (isCurrent) return;
    const room = this.#room();
    try {
      for await (const entry of this.#server.entries(contextId, last?.sequence ?? 0n, isProbe)) {
        if (!held.entries.has(entry.sequence)) {
          held.entries.set(entry.sequence, (held.last = entry));
          held.bytes += entry.payload.length;
          if ((room.entries -= 1) < 0 || (room.bytes -= entry.payload.length) < 0) throw tooLarge();
        }
        if (entry.sequence > after) yield entry;
      }
    } catch (error) {
      // A context that the caller may not read must not be polled.
      this.#held.delete(contextId);
      throw error;
    }
    held.isCurrent = true;
  }

  /** In the order in which they were first read. */
  contextIds(): string[] {
    return [...this.#held.keys()];
  }

  entriesOf(contextId: string): ReadonlyMap<bigint, Entry> {
    return this.#held.get(contextId)?.entries ?? new Map();
  }

  /** Tells if the server has something else than what is held. The next read fetches it then. */
  async hasChanged(contextId: string): Promise<boolean> {
    const held = this.#held.get(contextId);
    if (held === undefined) return false;
    const { last } = held;
    const found: Entry[] = [];
    // The last entry is read again: after a restore it has another hash.
    for await (const entry of this.#server.entries(contextId, last ? last.sequence - 1n : 0n))
      if (found.push(entry) === 2) break;
    const again = last && found.shift();
    if ((last && !(again && sameBytes(again.contentHash, last.contentHash))) || hasErasedContents(held)) {
      this.drops += 1;
      this.#held.set(contextId, { entries: new Map(), bytes: 0, isCurrent: false });
      return true;
    }
    held.isCurrent &&= found.length === 0;
    return found.length > 0;
  }

  #room(): typeof heldMax {
    const room = { ...heldMax };
    for (const { entries, bytes } of this.#held.values()) {
      room.entries -= entries.size;
      room.bytes -= bytes;
    }
    return room;
  }
}

function tooLarge(): Error {
  return refused("CONVERSATION_TOO_LARGE", "the traces of this conversation are too large for a browser", {
    remedy: "read it with converge-ledger show",
  });
}

/** True if an erasure record names an entry that is held with its contents. */
function hasErasedContents({ entries }: Held): boolean {
  const { records = [], others = [] } = Object.groupBy(entries.values(), ({ metadata }) =>
    metadata[erasesMetadataName] ? "records" : "others",
  );
  return records.some(({ payload }) => {
    const { from, to } = JSON.parse(new TextDecoder().decode(payload)) as { from: number; to: number };
    return others.some(({ sequence, erased }) => !erased && sequence >= from && sequence <= to);
  });
}
