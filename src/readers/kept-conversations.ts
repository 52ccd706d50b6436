/**
 * The conversations that one search, count or walk has met. It keeps what the call derives from each.
 *
 * @module
 */

import { LedgerError } from "../core/errors.ts";
import type { Conversation } from "./conversation.ts";
import { conversationSegmentOf } from "./formats/otel/pointers.ts";
import { readLean, readWhole } from "./shared-reading.ts";
import { LedgerPort, type ReadingCall } from "./ledger-port.ts";
import { conversationIdOf, ownsMembers } from "./members.ts";

type Sized<Value> = readonly [Value, bytes: number];

interface Keeping<Value> {
  /** Returns the value with the memory that it takes. `bytes` is what the readers have kept. */
  readonly derive: (conversation: Conversation, bytes: number) => Sized<Value> | Promise<Sized<Value>>;
  /** True if `derive` needs only the steps, so that a conversation may have any size in bytes. */
  readonly isLean?: boolean;
  /** Above it, all values are dropped before the next is read. */
  readonly bytesMax: number;
  /** The conversation is passed over unless this throws. */
  readonly onFailure: (contextId: string, error: LedgerError) => void;
}

interface Kept<Value> {
  readonly value?: Value;
  /** By member: the other conversations that share it. */
  readonly sharers?: ReadonlyMap<string, readonly string[]>;
  readonly bytes: number;
}

const keptOwnersMax = 10_000;
const memberBytes = 256;
const nothing = { bytes: memberBytes };

/** One method runs at a time. */
export class KeptConversations<Value> {
  readonly #call: ReadingCall & Keeping<Value>;
  readonly #port: LedgerPort;
  readonly #owners = new Map<string, string | undefined>();
  readonly #kept = new Map<string, Kept<Value>>();
  #bytes = 0;
  /** `derive` may ask for owners, while its conversation is still in memory. */
  #isDeriving = false;
  /** The port has the first entries of the last owner, whose conversation is usually read next. */
  #lastOwner: string | undefined;

  constructor(call: ReadingCall & Keeping<Value>) {
    this.#call = call;
    this.#port = new LedgerPort(call);
  }

  /** Returns the id of the conversation that a context belongs to. */
  async ownerOf(contextId: string): Promise<string | undefined> {
    if (this.#owners.has(contextId)) return this.#owners.get(contextId);
    this.#release();
    if (this.#owners.size >= keptOwnersMax) this.#owners.clear();
    const owner = await this.#orGap(contextId, conversationIdOf(this.#port.outlines(), contextId));
    this.#lastOwner = owner;
    // The call may end here, or wait for its client.
    if (this.#port.hasTurn) this.#release();
    this.#owners.set(contextId, owner);
    return owner;
  }

  /** Yields the conversation of a context, and then the others that share it. */
  async *in(contextId: string): AsyncGenerator<Value, void> {
    const { value, sharers } = await this.#of(contextId);
    if (value !== undefined) yield value;
    // Each service has a context of its own for one conversation.
    for (const [id = ""] of Map.groupBy(sharers?.get(contextId) ?? [], conversationSegmentOf).values()) {
      const other = await this.#of(id);
      if (other.value !== undefined) yield other.value;
    }
  }

  async #of(contextId: string): Promise<Kept<Value>> {
    const id = await this.ownerOf(contextId);
    if (id === undefined) return nothing;
    const known = this.#kept.get(id);
    if (known !== undefined) return known;
    if (this.#bytes > this.#call.bytesMax) {
      this.#kept.clear();
      this.#hold(-this.#bytes);
    }
    const kept = (await this.#orGap(id, this.#read(id))) ?? nothing;
    this.#release();
    this.#hold(kept.bytes);
    this.#kept.set(id, kept);
    return kept;
  }

  async #read(id: string): Promise<Kept<Value> | undefined> {
    if (this.#lastOwner !== id) this.#release();
    const [reading] =
      this.#call.isLean === true ? [await readLean(this.#port, id)] : await readWhole(this.#port, [id]);
    if (reading?.conversation === undefined) return undefined;
    const { conversation, reads, kept } = reading;
    const { members } = conversation;
    if (await ownsMembers(this.#port.outlines(reads), conversation))
      for (const { contextId } of members) this.#owners.set(contextId, id);
    const [value, bytes] = await this.#derive(conversation, kept.bytes);
    const sharers = new Map(members.map(({ contextId, sharedWith }) => [contextId, sharedWith]));
    return { value, bytes: bytes + members.length * memberBytes, sharers };
  }

  async #derive(conversation: Conversation, keptBytes: number): Promise<Sized<Value>> {
    this.#isDeriving = true;
    try {
      return await this.#call.derive(conversation, keptBytes);
    } finally {
      this.#isDeriving = false;
    }
  }

  async #orGap<Result>(contextId: string, read: Promise<Result>): Promise<Result | undefined> {
    try {
      return await read;
    } catch (error) {
      this.#release();
      if (!(error instanceof LedgerError)) throw error;
      this.#call.onFailure(contextId, error);
      return undefined;
    }
  }

  #release(): void {
    this.#lastOwner = undefined;
    if (!this.#isDeriving) this.#port.release();
  }

  #hold(bytes: number): void {
    this.#bytes += bytes;
    this.#call.hold(bytes);
  }
}
