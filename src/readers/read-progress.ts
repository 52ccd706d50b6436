/**
 * The readers of a conversation's contexts. A later reading can go on with them, and then needs only the new entries.
 *
 * @module
 */

import type { ServiceNames } from "../core/attribute-names.ts";
import type { Entry } from "../gen/converge/context/v1/context_pb.ts";
import type { ConversationSource, Told } from "./conversation.ts";
import type { Abridgers } from "./formats/abridger.ts";
import type {
  Conversation as Contents,
  ConversationReader,
  ReadLimits,
} from "./formats/conversation-reader.ts";
import type { FormatReader } from "./formats/format-reader.ts";
import type { Candidate } from "./formats/format.ts";
import { SharedContents } from "./formats/otel/shared-contents.ts";
import type { ParsedRecord, TraceReader } from "./formats/otel/trace-reader.ts";
import type { Trace } from "./formats/otel/trace.ts";
import type { KeptNarrations } from "./formats/otel/turns/kept-narrations.ts";

export type LastEntry = Pick<Entry, "sequence" | "contentHash">;

export interface ContextProgress<Format extends FormatReader = FormatReader> {
  reader: ConversationReader<Format>;
  /** The last entry that the reader has got. */
  last?: LastEntry | undefined;
  /** Of the payloads that the reader has got. */
  readBytes?: number;
  /** The contexts that its entries point to, by id. */
  readonly pointers: Map<string, Candidate>;
}

export interface ReadTrace extends Trace, Contents {
  /** The operator's own attribute names for its services. */
  readonly attributeNames: readonly ServiceNames[];
  /** As parts of a context id. */
  readonly services: readonly string[];
}

export interface TraceProgress extends ContextProgress<TraceReader> {
  /** That of the attribute names with which `reader` reads. */
  readonly namesVersion: number;
  trace?: ReadTrace;
}

/** A trace as kept readers have read it. Their later readings do not change it. */
export interface KeptTrace {
  readonly records: readonly ParsedRecord[];
  readonly contents: Contents;
  readonly last: LastEntry;
  readonly readBytes: number;
  readonly kept: ReadLimits;
  readonly isAbridged: boolean;
  readonly namesVersion: number;
}

/** One version of a trace of many conversations, which all of them use. Later readings do not change it. */
export interface SharedTrace {
  readonly trace: ReadTrace;
  readonly last: LastEntry;
  readonly namesVersion: number;
  readonly readBytes: number;
  readonly kept: ReadLimits;
  readonly hasShortened: boolean;
  readonly isResumable: boolean;
}

/** Awaited with all that the readers of a trace keep, whenever that changes. */
export type CountKept = (kept: ReadLimits) => Promise<void> | undefined;

/** The traces of many conversations, which are read once for all of them. */
export interface SharedTraces {
  /** Tells if another reading has found the trace to be one. */
  has(contextId: string): boolean;
  /** Returns the version that the port has now. Throws `OutdatedProgress` if it has no entries any more. */
  read(contextId: string, count: CountKept): Promise<SharedTrace>;
}

/** A conversation's use of a shared trace. */
interface TraceUse {
  /** What the conversation has counted for it. */
  kept: ReadLimits;
  version?: SharedTrace | undefined;
}

/** The readers of some traces, with the history that these repeat. */
export interface DecodedTraces {
  readonly shared: SharedContents;
  readonly traces: ReadonlyMap<string, TraceProgress>;
}

export class ReadProgress {
  readonly abridgers: Abridgers | undefined;
  /** By id and by the way in which the context is read, which further entries may change. */
  readonly contexts = new Map<string, ContextProgress>();
  readonly traces = new Map<string, TraceProgress>();
  /** These have readers of their own. */
  readonly sharedTraces = new Map<string, TraceUse>();
  readonly kept = { entries: 0, bytes: 0 };
  /** Of all payloads, with their repeats. */
  readBytes = 0;
  /** Of all contexts that a reader was made for. */
  readonly contextIds = new Set<string>();
  /** The last entry that was read of each context, apart from shared traces. */
  readonly ends = new Map<string, LastEntry>();
  /** False if the readers lack entries, are past a limit, or may have contents of entries that are erased or replaced. */
  isResumable = true;
  /** True once it has counted a shared trace, which has its own copy of the history that the other traces repeat. */
  mayShrinkAlone = false;
  /** Set if the conversation stands alone, so that its first entries need not be read again. */
  settledSource: ConversationSource | undefined;
  /** What the traces told at the last reading. */
  told: { readonly traces: readonly Trace[]; readonly told: Told } | undefined;
  /** Set once the traces have grown, so that a conversation at rest takes no memory for them. */
  narrations: KeptNarrations | undefined;
  readonly #packsSpans: boolean;
  #shared: SharedContents | undefined;

  /** `packsSpans` is for readers that will be kept: it takes more time and less memory. */
  constructor(abridgers?: Abridgers, { packsSpans = false } = {}) {
    this.#packsSpans = packsSpans;
    this.abridgers = abridgers;
  }

  get shared(): SharedContents {
    return (this.#shared ??= new SharedContents(this.abridgers?.traced, this.#packsSpans));
  }

  /** Takes over traces from other readers, before anything is read. */
  adopt({ shared, traces }: DecodedTraces): void {
    this.#shared = shared;
    for (const [contextId, trace] of traces) {
      this.traces.set(contextId, trace);
      if (trace.last !== undefined) this.ends.set(contextId, trace.last);
      this.kept.entries += trace.reader.keptEntries;
      this.kept.bytes += trace.reader.keptBytes;
    }
  }

  /** For `adopt`. Returns undefined if no other reading may go on with them. */
  decoded(contextIds: readonly string[]): DecodedTraces | undefined {
    const traces = new Map([...this.traces].filter(([contextId]) => contextIds.includes(contextId)));
    return this.isResumable && traces.size > 0 ? { shared: this.shared, traces } : undefined;
  }

  /** True if its traces lack something that a whole reading may show. */
  get hasShortened(): boolean {
    if (this.#shared?.abridger?.hasShortened === true) return true;
    return this.sharedTraces.values().some(({ version }) => version?.hasShortened === true);
  }

  /** The memory that spares the next reading the telling of earlier turns. No limit counts it, because a fresh reading has none. */
  get toldBytes(): number {
    const ofTraces = this.narrations?.keptBytes ?? 0;
    return this.contexts.values().reduce((sum, { reader }) => sum + (reader.format.toldBytes ?? 0), ofTraces);
  }

  /** Frees what `toldBytes` counts. The next reading tells all turns again, but reads only new entries. */
  dropTellings(): void {
    this.narrations = undefined;
    for (const { reader } of this.contexts.values()) reader.format.dropTelling?.();
  }

  /** By the id of each trace that was read to its end. One whose reading broke off may have an erasure that has not taken effect. */
  get lastEntriesOfTraces(): Map<string, LastEntry> {
    const lastEntries = new Map<string, LastEntry>();
    for (const [contextId, { last, trace }] of this.traces)
      if (last !== undefined && trace?.size === last.sequence) lastEntries.set(contextId, last);
    for (const [contextId, { version }] of this.sharedTraces)
      if (version !== undefined) lastEntries.set(contextId, version.last);
    return lastEntries;
  }

  /** All of the trace counts for the conversation, which keeps it in memory. `count` gets each change of that. */
  async useShared(
    traces: SharedTraces,
    contextId: string,
    count: (entries: number, bytes: number) => Promise<void> | undefined,
  ): Promise<ReadTrace> {
    const use = this.sharedTraces.getOrInsert(contextId, { kept: { entries: 0, bytes: 0 } });
    const before = use.version;
    this.contextIds.add(contextId);
    this.traces.delete(contextId);
    use.version = await traces.read(contextId, ({ entries, bytes }) => {
      const counted = use.kept;
      use.kept = { entries, bytes };
      this.mayShrinkAlone = true;
      return count(entries - counted.entries, bytes - counted.bytes);
    });
    this.readBytes += ownBytesOf(use.version) - ownBytesOf(before);
    this.isResumable &&= use.version.isResumable;
    return use.version.trace;
  }

  /** For the readers of that trace alone. Returns undefined unless they have read it to its end. */
  asSharedTrace(contextId: string): SharedTrace | undefined {
    const { last, trace, namesVersion = 0 } = this.traces.get(contextId) ?? {};
    if (last === undefined || trace?.size !== last.sequence) return undefined;
    const { readBytes, hasShortened, isResumable } = this;
    return { trace, last, namesVersion, readBytes, kept: { ...this.kept }, hasShortened, isResumable };
  }

  /** Returns none with erased entries, or with log records, which each kind of reading joins in its own way. */
  keptTrace(contextId: string): KeptTrace | undefined {
    const { reader, last, trace, readBytes = 0, namesVersion = 0 } = this.traces.get(contextId) ?? {};
    if (reader === undefined || last === undefined || trace?.size !== last.sequence) return undefined;
    const records = [...reader.format.records];
    if (trace.erased > 0 || records.some(({ facts }) => facts === undefined)) return undefined;
    const kept = { entries: reader.keptEntries, bytes: reader.keptBytes };
    return {
      records,
      contents: reader.conversation(),
      last,
      readBytes,
      kept,
      namesVersion,
      // A split value is shortened by the limit of the call that reads it.
      isAbridged: this.abridgers !== undefined || trace.caveats.length > 0,
    };
  }

  /** Frees the readers, whoever still refers to this object. */
  discard(): void {
    this.isResumable = false;
    this.told = undefined;
    this.narrations = undefined;
    this.contexts.clear();
    this.traces.clear();
    this.sharedTraces.clear();
    this.#shared = undefined;
  }
}

/** Returns one conversation's part of the payloads. */
function ownBytesOf(shared: SharedTrace | undefined): number {
  return shared === undefined ? 0 : shared.readBytes / Math.max(1, shared.trace.conversations.length);
}

/** Entries that the readers have got in an earlier reading were erased or replaced since, or are read with other names now. */
export class OutdatedProgress extends Error {}
