/**
 * The streams of one id, in one context. The newest `start` entry is the current stream. Its state changes by entries whose
 * idempotency key names the state that they follow, so of several processes that change a state, one succeeds.
 *
 * @module
 */

import { type LedgerClient, type LedgerEntry, readFailure } from "../../client/index.ts";
import { erasedRangeOf, isErasureRecord } from "../erase.ts";
import { nameOf } from "../names.ts";
import { type Chunk, isStartEvent } from "./chunks.ts";
import type { ChatRequest, Message } from "./message.ts";

export type State = "running" | "finished" | "stopped" | "failed" | "interrupted";

/** A state, or what has happened to the stream as a whole. */
export type Change = State | "replaced" | "deleted";

export interface Stream {
  /** The sequence of its `start` entry. */
  readonly start: bigint;
  readonly state: State;
  /** The sequence of the entry that set the state. While the stream runs, it names the producer. */
  readonly since: bigint;
  /** After this long without an entry the producer counts as dead. */
  readonly silenceMs: number;
  /** Null if the stream begins a message, and undefined if the application has not said. */
  readonly continues?: ContinuedMessage | null;
}

export interface ContinuedMessage {
  /** Of the entry that has the message. */
  readonly sequence: number;
  readonly partCount: number;
}

/** The payload of a `start` entry. */
type Start = Pick<Stream, "silenceMs" | "continues">;

const startKey = "start";
const messageKey = "message";
export const chunksKey = "chunks";

const stateKeyOf = (start: bigint): string => `state:${start}`;

/** Returns what an entry after its start means for a stream, if anything. */
export function changeIn(entry: LedgerEntry, { start }: Stream): Change | undefined {
  if (entry.key === startKey) return "replaced";
  if (entry.key === stateKeyOf(start)) return entry.json<Pick<Stream, "state">>().state;
  if (!isErasureRecord(entry)) return undefined;
  const { from, to } = erasedRangeOf(entry);
  return from <= start && start <= to ? "deleted" : undefined;
}

export class StreamLog {
  readonly ledger: LedgerClient;
  readonly contextId: string;

  constructor(ledger: LedgerClient, contextId: string) {
    this.ledger = ledger;
    this.contextId = contextId;
  }

  async newest(key = ""): Promise<LedgerEntry | undefined> {
    return (await this.ledger.last(this.contextId, { key, limit: 1 }))[0];
  }

  async latestSequence(): Promise<bigint> {
    return (await this.newest())?.sequence ?? 0n;
  }

  async current(): Promise<Stream | undefined> {
    const start = await this.newest(startKey);
    return start && (await this.#streamOf(start));
  }

  /** Yields the streams before this one, the newest first. */
  async *before({ start }: Stream): AsyncGenerator<Stream, void> {
    for await (const entry of this.ledger.get(this.contextId, {
      key: startKey,
      before: start,
      newestFirst: true,
    }))
      yield await this.#streamOf(entry);
  }

  /** Returns undefined if the message is erased. */
  async message({ sequence }: ContinuedMessage): Promise<Message | undefined> {
    for await (const entry of this.ledger.get(this.contextId, { after: BigInt(sequence - 1), limit: 1 }))
      if (entry.key === messageKey) return await this.ledger.read(this.contextId, entry).json<Message>();
    return undefined;
  }

  async #streamOf(start: LedgerEntry): Promise<Stream> {
    const stream = started(start.sequence, start.json<Start>());
    const changed = await this.newest(stateKeyOf(stream.start));
    if (changed === undefined) return stream;
    return { ...stream, state: changed.json<Pick<Stream, "state">>().state, since: changed.sequence };
  }

  /** Starts a stream that replaces the current one. The metadata has its user and labels. */
  async start(
    silenceMs: number,
    request?: ChatRequest,
    metadata: Record<string, string> = {},
  ): Promise<Stream> {
    const { continued, ...questions } = request ?? {};
    const continues = continued && (await this.#storeMessage(continued, metadata));
    const start = continues === undefined ? { silenceMs } : { silenceMs, continues };
    const { entry } = await this.ledger.append(
      this.contextId,
      startKey,
      { ...start, ...questions },
      { metadata },
    );
    return started(entry.sequence, start);
  }

  async #storeMessage(message: Message, metadata: Record<string, string>): Promise<ContinuedMessage> {
    const { sequence } = await this.ledger.put(this.contextId, messageKey, JSON.stringify(message), {
      metadata,
    });
    return { sequence: Number(sequence), partCount: message.parts.length };
  }

  /**
   * Returns the sequence of the batch. The first one that starts a message has an idempotency key of its id, which outlasts an erasure.
   * So a later one learns that it continues a message, and names that first batch in the metadata `begunAt`.
   */
  async putBatch(stream: Stream, batch: readonly Chunk[], count: number): Promise<bigint> {
    const put = (more?: { begunAt: string }, idempotencyKey?: string): ReturnType<LedgerClient["put"]> =>
      this.ledger.put(this.contextId, chunksKey, JSON.stringify(batch), {
        metadata: { producer: String(stream.since), batch: String(count), ...more },
        ...(idempotencyKey !== undefined && { idempotencyKey }),
      });
    const messageId = stream.continues === undefined ? batch.find(isStartEvent)?.["messageId"] : undefined;
    if (typeof messageId !== "string" || messageId === "") return (await put()).sequence;
    let begunAt: bigint;
    try {
      begunAt = (await put(undefined, `message:${await nameOf(messageId)}`)).sequence;
      // A repeated key is not refused if its entry is erased.
      if (begunAt > stream.since) return begunAt;
    } catch (error) {
      const { reason, sequence = "0" } = readFailure(error);
      if (reason !== "IDEMPOTENCY_KEY_REUSED") throw error;
      begunAt = BigInt(sequence);
    }
    return (await put(begunAt < stream.start ? { begunAt: String(begunAt) } : undefined)).sequence;
  }

  /** Starts a stream unless there is one. */
  async startFirst(silenceMs: number, metadata?: Record<string, string>): Promise<Stream | undefined> {
    const latest = await this.latestSequence();
    if ((await this.newest(startKey)) !== undefined) return undefined;
    const start = await this.#claim(latest, startKey, { silenceMs }, metadata);
    return start === undefined ? undefined : started(start, { silenceMs });
  }

  /** Returns undefined if another change came first. */
  async change(stream: Stream, state: State): Promise<Stream | undefined> {
    const since = await this.#claim(stream.since, stateKeyOf(stream.start), { state });
    return since === undefined ? undefined : { ...stream, state, since };
  }

  async #claim(
    after: bigint,
    key: string,
    payload: Record<string, string | number>,
    ofStream?: Record<string, string>,
  ): Promise<bigint | undefined> {
    const idempotencyKey = `${key}:after:${after}`;
    // Tells a retry of this call from the call of another process.
    const metadata = { claim: crypto.randomUUID(), ...ofStream };
    try {
      const { entry } = await this.ledger.append(this.contextId, key, payload, { idempotencyKey, metadata });
      return entry.metadata["claim"] === metadata.claim ? entry.sequence : undefined;
    } catch (error) {
      const { reason, sequence = "0" } = readFailure(error);
      if (reason !== "IDEMPOTENCY_KEY_REUSED") throw error;
      // A claim is refused as soon as the other one is queued, which may be before it can be read.
      await this.ledger.last(this.contextId, { key, limit: 1, minSequence: BigInt(sequence) });
      return undefined;
    }
  }
}

function started(start: bigint, payload: Start): Stream {
  return { ...payload, start, state: "running", since: start };
}
