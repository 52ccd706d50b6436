/**
 * The entries of a conversation up to the signed size of each context, for a server that has no room for all their payloads.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import { partListType } from "../../../client/split-value.ts";
import { erasesMetadataName } from "../../../core/erasure.ts";
import { type LedgerError, quote } from "../../../core/errors.ts";
import { typeName } from "../../../core/readable-payload.ts";
import { refused } from "../../../core/reasons.ts";
import { sameBytes } from "../../../core/same-bytes.ts";
import { type Entry, EntrySchema } from "../../../gen/converge/context/v1/context_pb.ts";
import { sizeOf } from "../../../readers/entry-size.ts";
import type { LedgerPort } from "../../../readers/ledger-port.ts";
import type { KeptTrace } from "../../../readers/read-progress.ts";
import { checkFileLimit } from "../file.ts";
import { type Disclosed, erasuresOf } from "../open.ts";
import type { Payloads } from "../payloads.ts";

/** Of an entry without its payload, key and metadata. */
const entryBytes = 128;
/** To pass over more entries costs more than a new read. */
const skippedEntriesMax = 4n;
const noPayload = new Uint8Array(0);

export class SignedEntries implements Payloads {
  /** Of the contexts that were read, those with later entries. */
  readonly grown = new Set<string>();
  readonly #port: LedgerPort;
  readonly #sizes: ReadonlyMap<string, number>;
  readonly #listed = new Map<string, readonly Entry[]>();
  readonly #droppedBytes = new Map<Entry, number>();
  readonly #storedBytes = new Map<string, number>();
  readonly #held = { entries: 0, bytes: 0 };

  /** The main context is the first of `sizes`. */
  constructor(port: LedgerPort, sizes: ReadonlyMap<string, number>) {
    this.#port = port;
    this.#sizes = sizes;
  }

  /** The contexts that were given to `list`, as a complete file would have them, but for some payloads. */
  get listed(): Disclosed {
    return this.#listed;
  }

  /** Of all contexts that were read. */
  get storedBytes(): number {
    return this.#storedBytes.values().reduce((sum, bytes) => sum + bytes, 0);
  }

  async list(contextIds: Iterable<string>): Promise<void> {
    for (const contextId of contextIds) {
      if (this.#listed.has(contextId) || !this.#sizes.has(contextId)) continue;
      const entries = await Array.fromAsync(this.#stored(contextId), (entry) => this.#hold(entry));
      this.#listed.set(contextId, withGaps(contextId, entries));
    }
  }

  /** Yields all signed entries of a context with their payloads. */
  entriesOf(contextId: string): AsyncIterable<Entry> {
    const listed = this.#listed.get(contextId);
    return listed === undefined ? this.#stored(contextId) : this.loaded(contextId, listed);
  }

  /** Returns a trace of kept readers that has just the signed entries. */
  async keptTrace(contextId: string): Promise<KeptTrace | undefined> {
    const trace = await this.#port.keptTrace(contextId);
    if (trace === undefined || Number(trace.last.sequence) !== this.#sizes.get(contextId)) return undefined;
    this.#storedBytes.set(contextId, trace.readBytes);
    return trace;
  }

  sizeOf(entry: Entry): number {
    return sizeOf(entry) + (this.#droppedBytes.get(entry) ?? 0);
  }

  async *loaded(contextId: string, entries: readonly Entry[]): AsyncGenerator<Entry, void> {
    let cursor: AsyncGenerator<Entry, void> | undefined;
    let stored: Entry | void = undefined;
    try {
      for (const entry of entries) {
        if (!this.#droppedBytes.has(entry)) {
          yield entry;
          continue;
        }
        if (cursor === undefined || entry.sequence - (stored?.sequence ?? 0n) > skippedEntriesMax) {
          await cursor?.return();
          cursor = this.#port.entries(contextId, entry.sequence - 1n);
        }
        do stored = (await cursor.next()).value;
        while (stored !== undefined && stored.sequence < entry.sequence);
        if (stored === undefined || stored.erased || !sameBytes(stored.contentHash, entry.contentHash))
          throw erasedSince(contextId, entry);
        yield stored;
      }
    } finally {
      await cursor?.return();
    }
  }

  async *#stored(contextId: string): AsyncGenerator<Entry, void> {
    const size = this.#sizes.get(contextId) ?? 0;
    let [count, bytes] = [0, 0];
    for await (const entry of this.#port.entries(contextId, 0n)) {
      if (count === size) {
        this.grown.add(contextId);
        break;
      }
      count += 1;
      bytes += entry.payload.length;
      yield entry;
    }
    if (size === 0 || count < size) throw notInTree(contextId, size);
    this.#storedBytes.set(contextId, bytes);
  }

  /** Returns a copy, because the bytes of an entry are views of its whole page. */
  async #hold(entry: Entry): Promise<Entry> {
    const { bytes: limit, hold } = this.#port.options;
    const keepsPayload = this.#held.bytes + entry.payload.length < limit / 8 || tellsOfOthers(entry);
    const payload = keepsPayload ? new Uint8Array(entry.payload) : noPayload;
    const copy = { ...entry, payload, contentHash: new Uint8Array(entry.contentHash) };
    if (!keepsPayload) this.#droppedBytes.set(copy, entry.payload.length);
    const bytes = entryBytes + sizeOf(copy);
    checkFileLimit("entries", (this.#held.entries += 1));
    if ((this.#held.bytes += bytes) > limit) throw tooLarge(limit);
    await hold(bytes);
    return copy;
  }
}

/** An erasure record, a pointer to a trace, or the list of a value's parts. */
function tellsOfOthers({ key, metadata }: Entry): boolean {
  return erasesMetadataName in metadata || key === "trace" || metadata[typeName] === partListType;
}

/** Gives erased entries the form that they have in a file. */
function withGaps(contextId: string, entries: readonly Entry[]): Entry[] {
  const erasures = erasuresOf(entries);
  return entries.map((entry, at) => {
    const { sequence, contentHash } = entry;
    const erasure = erasures[at];
    if (erasure !== undefined)
      return create(EntrySchema, { sequence, contentHash, appendedAtNs: erasure.lastAtNs, erased: {} });
    if (entry.erased === undefined) return entry;
    throw erasedSince(contextId, entry);
  });
}

function erasedSince(contextId: string, { sequence }: Entry): LedgerError {
  const text = `entry ${sequence} of ${quote(contextId)} was erased after the context was signed`;
  return refused("ENTRY_ERASED", text, { remedy: "make the evidence again" });
}

function notInTree(contextId: string, size: number): LedgerError {
  const text = `last_entries has no entry that the context ${quote(contextId)} has`;
  const remedy = "name the last signed entry of each context, also of the main one";
  return refused("SEQUENCE_NOT_IN_TREE", text, { field: "last_entries", value: size, remedy });
}

function tooLarge(limit: number): LedgerError {
  const text = `this server has ${limit} bytes for the list of entries that evidence is made from`;
  const remedy = "give the server more memory, or use export for each of the contexts";
  return refused("CONVERSATION_TOO_LARGE", text, { limit, remedy });
}
