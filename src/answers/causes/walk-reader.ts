/**
 * The reads of one walk. They pass the caller's rights like any Get, and keep no payload.
 *
 * @module
 */

import type { Pass } from "../../record/access/pass.ts";
import { onContext } from "../../record/access/scopes.ts";
import type { NameSource } from "../../record/own-contexts/name-source.ts";
import type { LinkNode } from "./link-node.ts";
import type { Recalled } from "./links-recall.ts";
import { wordsOfNode } from "./links-words.ts";
import type { KeptReaders } from "../../readers/kept-readers.ts";
import { unsigned } from "../../readers/summary.ts";
import { type Cause, causesOf, type EntryReference, referenceText } from "../../core/causes.ts";
import { authorMetadataName, type Entry, entryBytes } from "../../core/entry.ts";
import { LedgerError, quote } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import type { Clock } from "../../core/ports.ts";
import { refused } from "../../core/reasons.ts";
import { timeSlices } from "../../indexes/derived/time-slices.ts";
import { excerptOf } from "../../indexes/search/documents/excerpt.ts";
import { Inference } from "./inference.ts";
import { readEntry } from "../../record/ledger/read-entry.ts";
import { type Finding, type GraphNode, timeOf, type WalkGraph } from "./walk-graph.ts";
import type { EntrySummary, WalkRequest } from "./walk-port.ts";
import type { ReadingThreads } from "../../readers/threads/reading-threads.ts";

export interface WalkReaderParts extends Pick<WalkRequest, "hold" | "effects" | "inferred"> {
  readonly pass: Pick<Pass, "ledger" | "caller" | "may" | "demand">;
  readonly clock: Pick<Clock, "yield" | "monotonicMs">;
  readonly readers?: KeptReaders | undefined;
  readonly threads?: ReadingThreads | undefined;
  readonly attributeNames?: NameSource | undefined;
  readonly graph: WalkGraph;
  readonly signal: AbortSignal;
}

export interface ReadEntry extends Finding {
  readonly causes: readonly Cause[];
}

/** Entries that are read at the same time, which saves round trips to a database or to other nodes. */
export const lanesMax = 10;
const sliceMs = 2;
/** What a read counts as at least, so that the bound on bytes bounds the number of reads too. */
const readBytesMin = 4096;

export class WalkReader {
  /** Undefined to follow named links alone. */
  readonly inference: Inference | undefined;
  readonly #parts: WalkReaderParts;
  readonly #nextSlice: ReturnType<typeof timeSlices>;
  readonly #unavailable = new Set<string>();

  constructor(parts: WalkReaderParts) {
    this.#parts = parts;
    this.#nextSlice = timeSlices(parts.clock, sliceMs);
    const { pass, readers, threads, attributeNames, graph, hold, signal, effects, inferred } = parts;
    const call = {
      ledger: pass.ledger,
      holder: pass.caller,
      readers,
      threads,
      attributeNames,
      hold,
      signal,
      pause: () => this.pause(),
    };
    this.inference = inferred === true ? new Inference(call, graph, effects) : undefined;
  }

  /** Rejects with NOT_FOUND if there is no such entry. */
  async first(reference: EntryReference): Promise<ReadEntry> {
    const read = await this.#read(reference);
    if (read !== undefined) return read;
    throw refused("ENTRY_UNKNOWN", `there is no entry ${JSON.stringify(referenceText(reference))}`, {
      field: "sequence",
      value: reference.sequence,
      remedy: "check the context id and the sequence",
    });
  }

  /** Damage and contexts without a leader become gaps. Rejects with any other LedgerError. */
  async at(
    reference: EntryReference,
    part?: LinkNode,
  ): Promise<ReadEntry | "forbidden" | "missing" | "unavailable"> {
    const { pass, graph } = this.#parts;
    const { contextId } = reference;
    pass.demand("caller");
    if (!pass.may(onContext("read", contextId))) return "forbidden";
    if (this.#unavailable.has(contextId)) return "unavailable";
    try {
      return (await this.#read(reference, part)) ?? "missing";
    } catch (error) {
      if (!(error instanceof LedgerError)) throw error;
      if (error.code === "DATA_LOSS") graph.addGap(`${quote(referenceText(reference))} is damaged`);
      else if (error.code === "UNAVAILABLE" && error.facts.reason !== "OVERLOADED") {
        this.#unavailable.add(contextId);
        graph.addGap(`context ${quote(contextId)} cannot be read now: ${error.message}`);
      } else throw error;
      return "unavailable";
    }
  }

  /** Adds the inferred links of a node with `add`, which returns undefined if there is no room. Returns false at a bound. */
  async infer(
    node: GraphNode,
    targets: readonly (LinkNode | Recalled)[],
    add: (read: ReadEntry) => GraphNode | undefined,
  ): Promise<boolean> {
    for (const target of targets) {
      if (this.#parts.graph.hasReadEnough) return false;
      const read = "role" in target ? await this.at(target, target) : await this.#recalled(target);
      if (typeof read === "string") continue;
      const { position } = add(read) ?? {};
      if (position === undefined) return false;
      if (!node.links.includes(position) && !node.inferred.includes(position)) node.inferred.push(position);
    }
    return true;
  }

  /** An entry of another time is not the one that was found: `recall` may have asked another ledger. */
  async #recalled(recalled: Recalled): Promise<ReadEntry | "missing"> {
    const read = await this.at(recalled);
    if (read === "missing") return read;
    if (typeof read !== "string") return timeOf(read) === recalled.time ? read : "missing";
    return { ...recalled, contentHash: new Uint8Array(0), state: read, summary: undefined, causes: [] };
  }

  /** Lets other calls in if the walk has used its slice of time. Rejects if the walk was cancelled. */
  async pause(): Promise<void> {
    await this.#nextSlice();
    this.#parts.signal.throwIfAborted();
  }

  async #read({ contextId, sequence }: EntryReference, given?: LinkNode): Promise<ReadEntry | undefined> {
    const { pass, graph, signal } = this.#parts;
    let heldBytes = 0;
    const hold = (bytes: number): void => {
      heldBytes += bytes;
      this.#parts.hold(bytes);
    };
    try {
      const read = await readEntry(pass.ledger, { contextId, sequence }, { hold }, signal);
      await this.pause();
      graph.countRead(Math.max(readBytesMin, read === undefined ? 0 : entryBytes(read.entry)));
      if (read === undefined) return undefined;
      const { entry, contentHash } = read;
      const state = entry.erased === undefined ? "stored" : "erased";
      const summary = summaryOf(entry);
      const part =
        state === "erased"
          ? undefined
          : (given ?? (await this.inference?.nodeOf(contextId, sequence, entry)));
      const words = part && {
        role: part.role,
        messageTimeNs: unsigned(part.timeNs),
        text: wordsOfNode(part, limits.searchExcerptLengthMax),
      };
      return {
        contextId,
        sequence,
        contentHash,
        state,
        summary: { ...summary, ...words },
        causes: causesOf(entry),
        part,
      };
    } finally {
      this.#parts.hold(-heldBytes);
    }
  }
}

function summaryOf(entry: Entry): EntrySummary {
  const { key, appendedAtNs, lamport, erased } = entry;
  const by = entry.metadata.find(([name]) => name === authorMetadataName)?.[1] ?? "";
  const excerpt = erased === undefined ? excerptOf(entry, undefined, limits.searchExcerptLengthMax) : "";
  // A slice of a text would keep the whole payload in memory.
  return { key, appendedAtNs, lamport, by, excerpt: Buffer.from(excerpt).toString(), erased };
}
