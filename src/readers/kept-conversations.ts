/**
 * The conversations that one search, count or walk has met. It keeps what the call derives from each.
 *
 * @module
 */

import { LedgerError } from "../core/errors.ts";
import type { Derivation, Derived } from "./derivation.ts";
import { conversationSegmentOf } from "./formats/otel/pointers.ts";
import { LedgerPort, type ReadingCall } from "./ledger-port.ts";
import { conversationIdOf } from "./members.ts";
import type { ContextReads } from "./read-context.ts";
import { runTask } from "./threads/reading-task.ts";

interface Keeping<Value> {
  readonly derivation: Derivation<Value>;
  /** Above it, all values are dropped before the next is read. */
  readonly bytesMax: number;
  /** The conversation is passed over unless this throws. */
  readonly onFailure: (contextId: string, error: LedgerError) => void;
}

interface Kept<Value> {
  readonly value?: Value;
  readonly members?: Derived<Value>["members"];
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
  /** By shared trace: a context of each of its conversations. */
  readonly #sharers = new Map<string, readonly string[]>();
  /** They remember their last trace, which the next conversation may share. */
  #outlines: ContextReads;
  #bytes = 0;
  /** The port has the first entries of the last owner, whose conversation is usually read next. */
  #lastOwner: string | undefined;

  constructor(call: ReadingCall & Keeping<Value>) {
    this.#call = call;
    this.#port = new LedgerPort(call);
    this.#outlines = this.#port.outlines();
  }

  /** Returns the id of the conversation that a context belongs to. */
  async ownerOf(contextId: string): Promise<string | undefined> {
    if (this.#owners.has(contextId)) return this.#owners.get(contextId);
    this.#release();
    if (this.#owners.size >= keptOwnersMax) this.#owners.clear();
    const owner = await this.#orGap(contextId, conversationIdOf(this.#outlines, contextId));
    this.#lastOwner = owner;
    // The call may end here, or wait for its client.
    if (this.#port.hasTurn) this.#release();
    this.#owners.set(contextId, owner);
    return owner;
  }

  /** Returns the conversation of a context. Of a shared trace, that is the first. */
  async ownOf(contextId: string): Promise<Value | undefined> {
    return (await this.#of(contextId)).value;
  }

  /** Yields the conversation of a context, and then the others that share it. */
  async *in(contextId: string): AsyncGenerator<Value, void> {
    const own = await this.#of(contextId);
    if (own.value !== undefined) yield own.value;
    if (own.members?.get(contextId) !== true) return;
    for (const id of await this.#sharersOf(contextId)) {
      if (own.members.has(id)) continue;
      const other = await this.#of(id);
      if (other.value !== undefined) yield other.value;
    }
  }

  async #sharersOf(traceId: string): Promise<readonly string[]> {
    const known = this.#sharers.get(traceId);
    if (known !== undefined) return known;
    const trace = await this.#orGap(traceId, this.#outlines.trace(traceId));
    this.#release();
    // Each service has a context of its own for one conversation.
    const groups = Map.groupBy(trace?.conversations ?? [], conversationSegmentOf);
    const sharers = Array.from(groups.values(), ([id = ""]) => id);
    this.#hold(sharers.length * memberBytes);
    this.#sharers.set(traceId, sharers);
    return sharers;
  }

  async #of(contextId: string): Promise<Kept<Value>> {
    const id = await this.ownerOf(contextId);
    if (id === undefined) return nothing;
    const known = this.#kept.get(id);
    if (known !== undefined) return known;
    if (this.#bytes > this.#call.bytesMax) {
      this.#kept.clear();
      this.#sharers.clear();
      this.#hold(-this.#bytes);
    }
    const kept = (await this.#orGap(id, this.#read(id))) ?? nothing;
    this.#release();
    this.#hold(kept.bytes);
    this.#kept.set(id, kept);
    return kept;
  }

  async #read(id: string): Promise<Kept<Value> | undefined> {
    const { derivation, threads } = this.#call;
    if (this.#lastOwner !== id || threads !== undefined) this.#release();
    const derived = await (threads
      ? runTask(derivation, this.#call, id, id)
      : derivation.read(this.#port, id));
    if (derived === undefined) return undefined;
    const { value, bytes, members, ownsMembers } = derived;
    if (ownsMembers) for (const contextId of members.keys()) this.#owners.set(contextId, id);
    return { value, bytes: bytes + members.size * memberBytes, members };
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
    // The trace of a large read does not stay beyond its turn.
    if (this.#port.hasTurn) this.#outlines = this.#port.outlines();
    this.#port.release();
  }

  #hold(bytes: number): void {
    this.#bytes += bytes;
    this.#call.hold(bytes);
  }
}
