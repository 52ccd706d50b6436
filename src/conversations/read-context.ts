/**
 * Streams the contexts of a conversation to their readers. Entries are not kept, and the limits count what the readers keep.
 *
 * @module
 */

import { sha256Of } from "../adapters/text.ts";
import { quote } from "../core/errors.ts";
import { refused } from "../core/reasons.ts";
import { hashMark, segmentStartOf, serviceSegmentOf } from "../core/trace-contexts.ts";
import type { Entry } from "../gen/converge/context/v1/context_pb.ts";
import type { ConversationPort } from "./conversation.ts";
import {
  type Conversation as Contents,
  ConversationReader,
  type ReadLimits,
  readLimits,
} from "./formats/conversation-reader.ts";
import type { FormatReader } from "./formats/format-reader.ts";
import { SharedContents } from "./formats/otel/shared-contents.ts";
import { TraceReader } from "./formats/otel/trace-reader.ts";
import { type PlacedRecord, type Trace, traceOf } from "./formats/otel/trace.ts";

export type ReadTrace = Trace & Contents;

/** The limits are for all contexts together. */
export interface ContextReadOptions extends Partial<ReadLimits> {
  /** True to read no further past a limit. Otherwise CONVERSATION_TOO_LARGE is thrown. */
  readonly cutsAtLimit?: boolean;
  /** True if only members and users are wanted. Spans then have no contents, and each trace has the limits to itself. */
  readonly isOutline?: boolean;
  /** The last part of a traced conversation's id. Its spans stay its own, even below a turn of another conversation. */
  readonly apart?: string | undefined;
  /** Awaited before the work on each entry, so that a server can do other work in between. */
  readonly pause?: () => Promise<void> | undefined;
  /** Awaited with each change of the bytes that the readers keep. */
  readonly hold?: (bytes: number) => Promise<void> | undefined;
}

/** What a context takes even if it has no entries. */
const contextBytes = 256;

/** The reads for one conversation, one at a time. As a port, it lets the search for members and for messages share each trace. */
export class ContextReads implements ConversationPort {
  readonly #port: ConversationPort;
  readonly #id: string;
  readonly #options: ContextReadOptions & ReadLimits;
  readonly #traces = new Map<string, ReadTrace>();
  readonly #shared = new SharedContents();
  readonly #kept = { entries: 0, bytes: 0 };
  #isCut = false;

  /** `id` names the conversation in a refusal. */
  constructor(port: ConversationPort, id: string, options: ContextReadOptions = {}) {
    this.#port = port;
    this.#id = id;
    this.#options = { ...readLimits, ...options };
  }

  /** Reads that have begun keep their own options. */
  static of(port: ConversationPort, id: string, options?: ContextReadOptions): ContextReads {
    return port instanceof ContextReads ? port : new ContextReads(port, id, options);
  }

  get isCut(): boolean {
    return this.#isCut;
  }

  get keptBytes(): number {
    return this.#kept.bytes;
  }

  entries(contextId: string, after: bigint, isProbe?: boolean): AsyncIterable<Entry> {
    return this.#port.entries(contextId, after, isProbe);
  }

  contexts(prefix: string): AsyncIterable<string> {
    return this.#port.contexts(prefix);
  }

  /** Reads again without the entries that an erasure has recorded but not yet removed. */
  async context<Format extends FormatReader>(
    contextId: string,
    reader: ConversationReader<Format>,
    onEntry?: (entry: Entry) => void,
  ): Promise<ConversationReader<Format>> {
    const before = { ...this.#kept };
    await this.#count(0, contextBytes);
    for await (const entry of this.#isCut ? [] : this.#port.entries(contextId, 0n)) {
      // An await for each of many small entries adds up.
      const paused = this.#options.pause?.();
      if (paused !== undefined) await paused;
      const { keptBytes, keptEntries } = reader;
      reader.add(entry);
      onEntry?.(entry);
      if (reader.keptBytes === keptBytes) continue;
      await this.#count(reader.keptEntries - keptEntries, reader.keptBytes - keptBytes);
      if (this.#isCut) break;
    }
    const { isStale } = reader.conversation();
    if (isStale || this.#options.isOutline === true)
      await this.#count(before.entries - this.#kept.entries, before.bytes - this.#kept.bytes);
    return isStale ? await this.context(contextId, reader.restarted(), onEntry) : reader;
  }

  async trace(contextId: string): Promise<ReadTrace> {
    const known = this.#traces.get(contextId);
    if (known !== undefined) return known;
    const { isOutline = false } = this.#options;
    if (isOutline) this.#traces.clear();
    const shared = isOutline ? new SharedContents() : this.#shared;
    const reader = await this.context(
      contextId,
      new ConversationReader(() => new TraceReader(shared, { isOutline })),
    );
    const records: PlacedRecord[] = [];
    for (const record of reader.format.records) {
      const named = await segmentOf(record.conversationName);
      const service = serviceSegmentOf(await segmentOf(record.serviceName));
      records.push({ ...record, contextId, named, service });
    }
    const trace = { ...reader.conversation(), ...traceOf(contextId, records, this.#options.apart) };
    this.#traces.set(contextId, trace);
    return trace;
  }

  #count(entries: number, bytes: number): Promise<void> | undefined {
    this.#kept.entries += entries;
    this.#kept.bytes += bytes;
    for (const unit of ["entries", "bytes"] as const) {
      const limit = this.#options[unit];
      if (this.#kept[unit] <= limit) continue;
      this.#isCut = true;
      const text = `the conversation ${quote(this.#id)} has more than ${limit} ${unit} without its repeats`;
      if (this.#options.cutsAtLimit !== true) throw refused("CONVERSATION_TOO_LARGE", text, { limit });
    }
    return this.#options.hold?.(bytes);
  }
}

export function readTrace(port: ConversationPort, contextId: string): Promise<ReadTrace> {
  return ContextReads.of(port, contextId).trace(contextId);
}

/** Returns a port for the members and users of conversations of any size. */
export function outlinePort(port: ConversationPort, apart?: string): ConversationPort {
  return new ContextReads(port, "", { isOutline: true, apart, entries: Infinity, bytes: Infinity });
}

async function segmentOf(name: unknown): Promise<string | undefined> {
  const start = segmentStartOf(name);
  return start?.endsWith(hashMark) ? start + (await sha256Of(String(name))) : start;
}
