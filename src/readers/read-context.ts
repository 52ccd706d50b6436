/**
 * Streams the contexts of a conversation to their readers. Entries are not kept, and the limits count what the readers keep.
 *
 * @module
 */

import { sha256Of } from "../adapters/text.ts";
import { type NameTable, rowsFor } from "../core/attribute-names.ts";
import { defined } from "../core/defined.ts";
import { quote } from "../core/errors.ts";
import { refused } from "../core/reasons.ts";
import { sameBytes } from "../core/same-bytes.ts";
import { hashMark, segmentStartOf, serviceSegmentOf } from "../core/trace-contexts.ts";
import type { Entry } from "../gen/converge/context/v1/context_pb.ts";
import {
  attributeNamesOf,
  type ConversationPort,
  type ConversationSource,
  type Told,
} from "./conversation.ts";
import {
  type Conversation as Contents,
  ConversationReader,
  type ReadLimits,
  readLimits,
  type ValueOptions,
} from "./formats/conversation-reader.ts";
import type { FormatReader, HistoryOptions } from "./formats/format-reader.ts";
import type { Candidate } from "./formats/format.ts";
import { type OwnDialect, ownDialectOf } from "./formats/otel/own-dialect.ts";
import { SharedContents } from "./formats/otel/shared-contents.ts";
import { type ParsedRecord, readNothing, TraceReader } from "./formats/otel/trace-reader.ts";
import { type PlacedRecord, traceOf } from "./formats/otel/trace.ts";
import { KeptNarrations } from "./formats/otel/turns/kept-narrations.ts";
import { readerOf } from "./formats/recognise.ts";
import {
  type ContextProgress,
  type KeptTrace,
  type LastEntry,
  OutdatedProgress,
  ReadProgress,
  type ReadTrace,
  type SharedTraces,
  type TraceProgress,
} from "./read-progress.ts";

export type { ReadTrace };

export type PointerIn = (entry: Entry) => Candidate | undefined;

export interface ReadContext {
  readonly contents: Contents;
  readonly pointers: readonly Candidate[];
}

/** The limits are for all contexts together. */
export interface ContextReadOptions extends Partial<ReadLimits>, ValueOptions {
  /** True to read no further past a limit. Otherwise CONVERSATION_TOO_LARGE is thrown. */
  readonly cutsAtLimit?: boolean;
  /** True if only members and users are wanted. Spans then have no contents, and each trace has the limits to itself. */
  readonly isOutline?: boolean;
  /** The size from which the outline of a trace takes only records with new names. */
  readonly outlineBytes?: number;
  /** Other reads, whose traces need not be read again. */
  readonly known?: ContextReads | undefined;
  /** The readers to go on with. Reads throw `OutdatedProgress` if entries that these have got no longer stand. */
  readonly progress?: ReadProgress;
  /** Tells if a trace of `progress` is known to have no further entries, and to be readable. */
  readonly isUnchanged?: (contextId: string) => boolean;
  /** For reads with `progress`. */
  readonly sharedTraces?: SharedTraces | undefined;
  /** Like `known`, for a trace that others have read. It must have exactly the entries that the port gives. */
  readonly knownTrace?: (contextId: string) => Promise<ReadTrace | undefined>;
  /** Spares reads without `progress` the decoding of a trace. It must have exactly the entries that the port gives. */
  readonly keptTrace?: ((contextId: string) => Promise<KeptTrace | undefined>) | undefined;
  /** Is told all contexts that will probably be read next, also those that `keptTrace` has. */
  readonly expect?: ((contextIds: readonly string[]) => void) | undefined;
  /** What other reads have used of the limits. */
  readonly used?: ReadLimits;
  /** The last part of a traced conversation's id. Its spans stay its own, even below a turn of another conversation. */
  readonly apart?: string | undefined;
  /** Awaited before the work on each entry, so that a server can do other work in between. */
  readonly pause?: () => Promise<void> | undefined;
  /** Awaited with each change of the bytes that the readers keep. */
  readonly hold?: (bytes: number) => Promise<void> | undefined;
}

interface EntryWatch {
  readonly pointerIn?: PointerIn | undefined;
  /** Asked after each entry of which something is kept. */
  readonly stops?: () => boolean;
}

/** What a context takes even if it has no entries. */
const contextBytes = 256;
/** A trace with fewer ids is read by each of its conversations, where it shares their history with their other traces. */
const sharedFromIds = 8;

/** The reads for one conversation, one at a time. As a port, it lets the search for members and for messages share each trace. */
export class ContextReads implements ConversationPort {
  readonly #port: ConversationPort;
  readonly #id: string;
  readonly #options: ContextReadOptions & ReadLimits;
  readonly #traces = new Map<string, ReadTrace>();
  readonly #progress: ReadProgress;
  readonly #kept: ReadProgress["kept"];
  #excess: string | undefined;

  /** `id` names the conversation in a refusal. */
  constructor(port: ConversationPort, id: string, options: ContextReadOptions = {}) {
    this.#port = port;
    this.#id = id;
    this.#options = { ...readLimits, ...options };
    this.#progress = options.progress ?? new ReadProgress();
    this.#kept = this.#progress.kept;
  }

  /** Reads that have begun keep their own options. */
  static of(port: ConversationPort, id: string, options?: ContextReadOptions): ContextReads {
    return port instanceof ContextReads ? port : new ContextReads(port, id, options);
  }

  get isCut(): boolean {
    return this.#excess !== undefined;
  }

  /** Names the limit at which the reads were cut. */
  get excess(): string | undefined {
    return this.#excess;
  }

  /** Undefined unless a later reading may go on with these reads. */
  get progress(): ReadProgress | undefined {
    return this.#options.progress;
  }

  get keptBytes(): number {
    return this.#kept.bytes;
  }

  get splitSamples(): ConversationPort["splitSamples"] {
    return this.#port.splitSamples;
  }

  /** Counts what the readers have kept from earlier readings. */
  async holdKept(): Promise<void> {
    this.#checkLimits();
    await this.#options.hold?.(this.#kept.bytes);
  }

  /** Tells the traces of the conversation, unless the last reading has told the same ones. */
  async toldOnce(
    traces: readonly ReadTrace[],
    tell: (traces: readonly ReadTrace[]) => Promise<Told>,
  ): Promise<Told> {
    const { progress } = this.#options;
    if (progress === undefined) return await tell(traces);
    const last = progress.told;
    if (last?.traces.length === traces.length && last.traces.every((trace, at) => trace === traces[at]))
      return last.told;
    if (last !== undefined) progress.narrations ??= new KeptNarrations();
    progress.told = undefined;
    progress.told = { traces, told: await tell(traces) };
    return progress.told.told;
  }

  entries(contextId: string, after: bigint, isProbe?: boolean): AsyncIterable<Entry> {
    return this.#port.entries(contextId, after, isProbe);
  }

  expect(contextIds: readonly string[]): void {
    this.#options.expect?.(contextIds);
    // Traces that others have read may need no entries.
    if (this.#options.progress === undefined) return;
    this.#port.expect?.(contextIds.filter((id) => !this.#progress.traces.has(id) && !this.#isShared(id)));
  }

  contexts(prefix: string): AsyncIterable<string> {
    return this.#port.contexts(prefix);
  }

  attributeNames(contextId: string): Promise<NameTable> {
    return attributeNamesOf(this.#port, contextId);
  }

  async context(
    contextId: string,
    source: ConversationSource,
    { isExtract, isResumed }: HistoryOptions,
    pointerIn?: PointerIn,
  ): Promise<ReadContext> {
    const { contexts, abridgers } = this.#progress;
    const { wholeBytes } = this.#options;
    const key = `${source} ${pointerIn !== undefined} ${contextId}`;
    const progress = contexts.get(key) ?? {
      reader: readerOf(source, { isExtract, isResumed, wholeBytes }, abridgers?.stored),
      pointers: new Map<string, Candidate>(),
    };
    if (this.#options.progress !== undefined) contexts.set(key, progress);
    await this.#advance(contextId, progress, { pointerIn });
    return { contents: progress.reader.conversation(), pointers: [...progress.pointers.values()] };
  }

  async trace(contextId: string): Promise<ReadTrace> {
    const other = this.#options.known;
    const known = this.#traces.get(contextId) ?? (other && other.#traces.get(contextId));
    if (known !== undefined) return known;
    if (this.#options.isOutline === true) this.#traces.clear();
    const names = await this.attributeNames(contextId);
    const trace = (await this.#keptTrace(contextId, names)) ?? (await this.#readTrace(contextId, names));
    this.#port.noteServices?.(trace.services);
    this.#traces.set(contextId, trace);
    return trace;
  }

  async #keptTrace(contextId: string, names: NameTable): Promise<ReadTrace | undefined> {
    const { isOutline = false, progress, knownTrace, keptTrace } = this.#options;
    if (progress !== undefined || this.isCut) return undefined;
    const known = await knownTrace?.(contextId);
    if (known !== undefined) return known;
    const found = await keptTrace?.(contextId);
    if (found?.namesVersion !== names.version || (found.isAbridged && !isOutline)) return undefined;
    const { records, contents, kept } = found;
    if (isOutline) {
      const heads = records.map((record) => ({ ...record, readContents: readNothing }));
      return await this.#traceOf(contextId, heads, contents, names);
    }
    await this.#count(kept.entries, contextBytes + kept.bytes);
    return await this.#traceOf(contextId, records, contents, names);
  }

  #isShared(contextId: string): boolean {
    const { sharedTraces } = this.#options;
    return this.#progress.sharedTraces.has(contextId) || sharedTraces?.has(contextId) === true;
  }

  async #readTrace(contextId: string, names: NameTable): Promise<ReadTrace> {
    const { sharedTraces, isUnchanged } = this.#options;
    if (sharedTraces === undefined)
      return await this.#traceFrom(await this.#decode(contextId, names), contextId, names);
    const isShared = (reader: TraceReader): boolean => reader.namesConversations(sharedFromIds);
    const own = this.#isShared(contextId) ? undefined : await this.#decode(contextId, names, isShared);
    if (own !== undefined && !isShared(own.reader.format))
      return await this.#traceFrom(own, contextId, names);
    const known = this.#progress.sharedTraces.get(contextId)?.version;
    if (known?.namesVersion === names.version && isUnchanged?.(contextId) === true) return known.trace;
    return await this.#progress.useShared(sharedTraces, contextId, (entries, bytes) =>
      this.#count(entries, bytes),
    );
  }

  async #decode(
    contextId: string,
    names: NameTable,
    stopsAt?: (reader: TraceReader) => boolean,
  ): Promise<TraceProgress> {
    const { isOutline = false, outlineBytes = Infinity, wholeBytes } = this.#options;
    const progress: TraceProgress = this.#progress.traces.get(contextId) ?? {
      reader: newTraceReader(
        isOutline ? new SharedContents() : this.#progress.shared,
        { isOutline, outlineBytes, dialect: ownDialectOf(names, contextId) },
        wholeBytes,
      ),
      pointers: new Map(),
      namesVersion: names.version,
    };
    if (progress.namesVersion !== names.version) throw new OutdatedProgress();
    if (this.#options.progress !== undefined) this.#progress.traces.set(contextId, progress);
    if (this.#options.isUnchanged?.(contextId) !== true)
      await this.#advance(contextId, progress, { stops: () => stopsAt?.(progress.reader.format) === true });
    return progress;
  }

  async #traceFrom(progress: TraceProgress, contextId: string, names: NameTable): Promise<ReadTrace> {
    const { reader } = progress;
    if (progress.trace === undefined || progress.trace.size !== (progress.last?.sequence ?? 0n))
      progress.trace = await this.#traceOf(contextId, reader.format.records, reader.conversation(), names);
    return progress.trace;
  }

  async #traceOf(
    contextId: string,
    parsed: readonly ParsedRecord[],
    contents: Contents,
    names: NameTable,
  ): Promise<ReadTrace> {
    const records: PlacedRecord[] = [];
    const segments = new Map<unknown, string | undefined>();
    for (const record of parsed) {
      for (const name of [record.conversationName, record.serviceName])
        if (!segments.has(name)) segments.set(name, await segmentOf(name));
      const named = segments.get(record.conversationName);
      const service = serviceSegmentOf(segments.get(record.serviceName));
      records.push({ ...record, contextId, named, service });
    }
    const services = [...new Set(records.map(({ service }) => service))];
    const attributeNames = services.flatMap((service) => rowsFor(names, service, contextId));
    return { ...contents, ...traceOf(contextId, records, this.#options.apart), services, attributeNames };
  }

  /** Reads again without the entries that an erasure has recorded but not yet removed. */
  async #advance<Format extends FormatReader>(
    contextId: string,
    progress: ContextProgress<Format>,
    watch: EntryWatch,
  ): Promise<void> {
    const before = { ...this.#kept };
    const isResumed = progress.last !== undefined;
    const isCounted = this.#options.progress?.contextIds.has(contextId) === true;
    this.#options.progress?.contextIds.add(contextId);
    if (!isCounted) await this.#count(0, contextBytes);
    if (!this.isCut) await this.#addEntries(contextId, progress, watch);
    const { isStale } = progress.reader.conversation();
    if (isStale && isResumed) throw new OutdatedProgress();
    if (isStale || this.#options.isOutline === true)
      await this.#count(before.entries - this.#kept.entries, before.bytes - this.#kept.bytes);
    if (!isStale) return;
    this.#progress.isResumable = false;
    progress.reader = progress.reader.restarted();
    progress.last = undefined;
    await this.#advance(contextId, progress, watch);
  }

  async #addEntries(
    contextId: string,
    progress: ContextProgress,
    { pointerIn, stops }: EntryWatch,
  ): Promise<void> {
    const { reader, pointers } = progress;
    let { last } = progress;
    const entries =
      last === undefined ? this.#port.entries(contextId, 0n) : this.#entriesAfter(contextId, last);
    try {
      for await (const entry of entries) {
        // An await for each of many small entries adds up.
        const paused = this.#options.pause?.();
        if (paused !== undefined) await paused;
        const { keptBytes, keptEntries } = reader;
        reader.add(entry);
        last = entry;
        progress.readBytes = (progress.readBytes ?? 0) + entry.payload.length;
        this.#progress.readBytes += entry.payload.length;
        const pointer = pointerIn?.(entry);
        if (pointer !== undefined) pointers.set(pointer.contextId, pointer);
        if (reader.keptBytes === keptBytes) continue;
        const held = this.#count(reader.keptEntries - keptEntries, reader.keptBytes - keptBytes);
        if (held !== undefined) await held;
        if (this.isCut || stops?.() === true) break;
      }
    } finally {
      // The hash may be a view of its whole page.
      progress.last = last && { sequence: last.sequence, contentHash: new Uint8Array(last.contentHash) };
      if (progress.last !== undefined) this.#options.progress?.ends.set(contextId, progress.last);
    }
  }

  /** A replaced history has another entry in the place of `last`, or none. */
  async *#entriesAfter(contextId: string, last: LastEntry): AsyncGenerator<Entry, void> {
    let isConfirmed = false;
    for await (const entry of this.#port.entries(contextId, last.sequence - 1n)) {
      if (isConfirmed) yield entry;
      else if (sameBytes(entry.contentHash, last.contentHash)) isConfirmed = true;
      else break;
    }
    if (!isConfirmed) throw new OutdatedProgress();
  }

  #count(entries: number, bytes: number): Promise<void> | undefined {
    this.#kept.entries += entries;
    this.#kept.bytes += bytes;
    this.#checkLimits();
    return this.#options.hold?.(bytes);
  }

  #checkLimits(): void {
    for (const unit of ["entries", "bytes"] as const) {
      const limit = this.#options[unit];
      if (this.#kept[unit] + (this.#options.used?.[unit] ?? 0) <= limit) continue;
      const text = `the conversation ${quote(this.#id)} has more than ${limit} ${unit} without its repeats`;
      this.#excess = text;
      this.#progress.isResumable = false;
      if (this.#options.cutsAtLimit !== true) throw refused("CONVERSATION_TOO_LARGE", text, { limit });
    }
  }
}

export function readTrace(port: ConversationPort, contextId: string): Promise<ReadTrace> {
  return ContextReads.of(port, contextId).trace(contextId);
}

/** Returns a port for the members and users of conversations of any size. */
export function outlinePort(
  port: ConversationPort,
  apart?: string,
  { pause, hold, wholeBytes, keptTrace, expect }: ContextReadOptions = {},
): ConversationPort {
  return new ContextReads(port, "", {
    ...defined({ pause, hold, wholeBytes, keptTrace, expect }),
    isOutline: true,
    apart,
    entries: Infinity,
    bytes: Infinity,
  });
}

/** A function of its own, so that a kept reader has nothing of the call that has made it. */
function newTraceReader(
  shared: SharedContents,
  options: { readonly isOutline: boolean; readonly outlineBytes: number; readonly dialect: OwnDialect },
  wholeBytes: number | undefined,
): ConversationReader<TraceReader> {
  return new ConversationReader(() => new TraceReader(shared, options), { wholeBytes });
}

export async function segmentOf(name: unknown): Promise<string | undefined> {
  const start = segmentStartOf(name);
  return start?.endsWith(hashMark) ? start + (await sha256Of(String(name))) : start;
}
