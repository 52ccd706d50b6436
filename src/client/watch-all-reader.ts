/**
 * Makes the items of a watch of many contexts from the server's events, and knows where the next connection continues.
 *
 * @module
 */

import { ConnectError } from "@connectrpc/connect";
import { encodeResumeToken } from "../core/cursor.ts";
import { quote } from "../core/errors.ts";
import type {
  ErasedEntries,
  FollowContextsResponse,
  FollowEvent,
} from "../gen/converge/ledger/v1/ledger_pb.ts";
import {
  ContextPositions,
  formatContextsCursor,
  isOrderCursor,
  parseContextsCursor,
} from "./context-positions.ts";
import { ledgerEntry, type LedgerEntry } from "./entry.ts";
import { type Failure, readFailure } from "./failure.ts";
import { statusError } from "./response-error.ts";

/** What a watch of many contexts delivers. */
export type WatchAllEvent =
  | { readonly kind: "entry"; readonly contextId: string; readonly entry: LedgerEntry }
  /** Everything that existed when the watch began was delivered. Once in a watch. */
  | { readonly kind: "caught-up" }
  /** The history of a context was replaced; what follows comes after `sequence`, the last entry both have. */
  | { readonly kind: "reset"; readonly contextId: string; readonly sequence: bigint }
  /** Entries of a context cannot be read. The watch continues; it leaves out the entries of `skipped`, and delays any others. */
  | {
      readonly kind: "failure";
      readonly contextId: string;
      readonly failure: Failure;
      readonly skipped?: { readonly after: bigint; readonly through: bigint };
    }
  /** Entries that were delivered may come again. `reason` is order-replaced, failover, context-moved, or in `consume` consumer-reset. */
  | { readonly kind: "replay"; readonly reason: string; readonly message: string };

/** An event, and where the reader is after it. */
export type WatchAllItem = WatchAllEvent & {
  /**
   * Where a later `watchAll` continues: after this item. Its size does not depend on the number of contexts. Only for a while after
   * a saved cursor that names every context, it does so too, and is known until 4,096 other items have come.
   */
  readonly cursor: string;
};

/** The entries after `after`, up to `through`, are erased, and may have had the key of the watch. */
export interface ErasedNotice {
  readonly kind: "erased";
  readonly contextId: string;
  readonly after: bigint;
  readonly through: bigint;
  readonly message: string;
}

export type ReadItem = WatchAllItem | (ErasedNotice & { readonly cursor: string });

export type WatchAllProgress = (cursor: string) => void;

type ServerEvent = FollowEvent["event"];

interface RequestedPosition {
  readonly contextId: string;
  readonly sequence?: bigint;
  readonly resumeToken?: Uint8Array;
}

/** In the place of a sequence: after the newest entry. */
const newest = 2n ** 64n - 1n;

/** Keeps a position for each context until the server sends its first cursor. */
export class WatchAllReader {
  readonly #reportsErased: boolean;
  readonly #onProgress: WatchAllProgress | undefined;
  #orderCursor = "";
  #positions = new ContextPositions();
  #onlyNew = false;
  #wasCaughtUp = false;

  /** Throws TypeError for what is no cursor. */
  constructor(options: { after?: string; onErased?: unknown; onProgress?: WatchAllProgress }) {
    const { after } = options;
    this.#reportsErased = options.onErased !== undefined;
    this.#onProgress = options.onProgress;
    if (after === undefined || after === "now") {
      this.#onlyNew = after === "now";
    } else if (isOrderCursor(after)) {
      this.#orderCursor = after;
    } else {
      const { positions, onlyNew } = parseContextsCursor(after);
      this.#positions = new ContextPositions(positions);
      this.#onlyNew = onlyNew;
    }
  }

  /** Asks for what follows. */
  get request(): { after: string; positions: RequestedPosition[]; onlyNew: boolean } {
    const positions = Array.from(this.#positions.all, ([contextId, { sequence, token }]) =>
      token === undefined ? { contextId, sequence } : { contextId, resumeToken: token },
    );
    return { after: this.#orderCursor, positions, onlyNew: this.#onlyNew };
  }

  /** Yields the items of a message. The reader's position moves as they are taken. */
  *read(message: FollowContextsResponse): Generator<ReadItem, void> {
    for (const { event, cursor, erased } of message.events) {
      const notice = this.#reportsErased && erased !== undefined ? erasedEvent(erased) : undefined;
      if (cursor === "") {
        yield* this.#readByPositions(event, notice);
        continue;
      }
      const hasMoved = cursor !== this.#orderCursor;
      if (this.#orderCursor === "") this.#positions = new ContextPositions();
      this.#orderCursor = cursor;
      this.#onlyNew = false;
      const told = notice ?? this.#told(event);
      if (told !== undefined) yield Object.defineProperty(told, "cursor", { value: cursor }) as ReadItem;
      else if (hasMoved) this.#onProgress?.(cursor);
    }
  }

  *#readByPositions(event: ServerEvent, notice?: ErasedNotice): Generator<ReadItem, void> {
    this.#move(event);
    const told = notice ?? this.#told(event);
    if (told === undefined) return;
    const onlyNew = this.#onlyNew;
    const positions = this.#positions;
    const { version } = positions;
    yield Object.defineProperty(told, "cursor", {
      get: () => formatContextsCursor({ positions: positions.at(version), onlyNew }),
    }) as ReadItem;
  }

  #move(event: ServerEvent): void {
    if (event.case === "entry" && event.value.entry !== undefined) {
      const { sequence, contentHash } = event.value.entry;
      const token = encodeResumeToken(Number(sequence), contentHash);
      this.#positions.set(event.value.contextId, { sequence, token });
    } else if (event.case === "reset") {
      this.#positions.set(event.value.contextId, { sequence: event.value.sequence, token: undefined });
    } else if (event.case === "failure") {
      const { contextId } = event.value;
      // Nobody could say where it begins. Without a position it would be taken for a new one later, and read from its first entry.
      if (this.#onlyNew && !this.#positions.all.has(contextId))
        this.#positions.set(contextId, { sequence: newest, token: undefined });
    } else if (event.case === "caughtUp") {
      this.#onlyNew = false;
    }
  }

  /** Returns what an event means to the caller, if anything. */
  #told(event: ServerEvent): WatchAllEvent | undefined {
    switch (event.case) {
      case "entry": {
        const { contextId, entry } = event.value;
        return entry && { kind: "entry", contextId, entry: ledgerEntry(entry, contextId) };
      }
      case "reset":
        return { kind: "reset", contextId: event.value.contextId, sequence: event.value.sequence };
      case "failure": {
        const { contextId, error, afterSequence: after, throughSequence: through } = event.value;
        const cause = error === undefined ? new ConnectError("") : statusError(error);
        const failure = { kind: "failure", contextId, failure: readFailure(cause) } as const;
        return through > after ? { ...failure, skipped: { after, through } } : failure;
      }
      case "replay":
        return { kind: "replay", reason: event.value.reason, message: event.value.message };
      case "caughtUp":
        if (this.#wasCaughtUp) return undefined;
        this.#wasCaughtUp = true;
        return { kind: "caught-up" };
      case "heartbeat":
      case undefined:
        return undefined;
    }
  }
}

function erasedEvent({
  contextId,
  afterSequence: after,
  throughSequence: through,
}: ErasedEntries): ErasedNotice {
  const [entries, were] =
    through === after + 1n ? [`entry ${through}`, "was"] : [`entries ${after + 1n} to ${through}`, "were"];
  const message = `${entries} of context ${quote(contextId)} may have had the key, and ${were} erased before being read`;
  return { kind: "erased", contextId, after, through, message };
}
