/**
 * The entries that one call of a server reads for conversations. Each is read once, and held until `release`.
 *
 * @module
 */

import { shares } from "../core/memory-shares.ts";
import type { Entry } from "../gen/converge/context/v1/context_pb.ts";
import type { LedgerApi } from "../ledger/ledger-api.ts";
import type { ConversationPort } from "./conversation.ts";
import { sizeOf } from "./entry-size.ts";
import { readLimits } from "./formats/conversation-reader.ts";
import { ledgerPort, type LedgerPortOptions } from "./ledger-port.ts";
import type { ReadOptions } from "./read-conversation.ts";

export interface ReadingCall extends LedgerPortOptions {
  /** Restricted to the rights of the caller. */
  readonly ledger: Pick<LedgerApi, "get" | "list">;
  /** Awaited before the work on each entry. */
  readonly pause: () => Promise<void> | undefined;
  /** Counts bytes in memory, like `GetInput.hold`. */
  readonly hold: (bytes: number) => void;
  readonly onRead?: (bytes: number) => void;
}

interface OpenContext {
  readonly entries: Entry[];
  readonly rest: AsyncIterator<Entry>;
  /** The read that is running. It stays once it has found the end, or has failed. */
  next?: Promise<void> | undefined;
}

export class HeldPort implements ConversationPort {
  /** A server with little memory takes less than `readLimits`. */
  readonly options = {
    entries: readLimits.entries,
    bytes: Math.min(readLimits.bytes, shares.scansBytes / 2),
    marksWithheld: true,
    pause: () => this.#call.pause(),
  } satisfies ReadOptions;
  heldBytes = 0;
  readonly #call: ReadingCall;
  readonly #port: ConversationPort;
  readonly #contexts = new Map<string, OpenContext>();

  constructor(call: ReadingCall) {
    this.#call = call;
    this.#port = ledgerPort(call.ledger, call);
  }

  contexts(prefix: string): AsyncIterable<string> {
    return this.#port.contexts(prefix);
  }

  async *entries(contextId: string, after: bigint): AsyncGenerator<Entry, void> {
    const context = this.#contexts.get(contextId) ?? {
      entries: [],
      rest: this.#port.entries(contextId, 0n)[Symbol.asyncIterator](),
    };
    this.#contexts.set(contextId, context);
    for (let at = 0; ; at++) {
      await this.#call.pause();
      if (at === context.entries.length) await (context.next ??= this.#readNext(context));
      const entry = context.entries[at];
      if (entry === undefined) return;
      if (entry.sequence > after) yield entry;
    }
  }

  release(): void {
    this.#contexts.clear();
    this.#call.hold(-this.heldBytes);
    this.heldBytes = 0;
  }

  async #readNext(context: OpenContext): Promise<void> {
    const next = await context.rest.next();
    if (next.done === true) return;
    const bytes = sizeOf(next.value);
    this.heldBytes += bytes;
    this.#call.hold(bytes);
    this.#call.onRead?.(bytes);
    context.entries.push(next.value);
    context.next = undefined;
  }
}
