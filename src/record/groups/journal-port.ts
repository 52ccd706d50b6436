/**
 * What groups need of a store that several servers share: events in one order for all.
 *
 * @module
 */

export interface JournalEvent {
  /** The server that has posted it, or on whose behalf a `leave` was posted when it was gone. */
  readonly serverId: string;
  /** A `join` is kept until its `leave`, everything else for half a minute. */
  readonly kind: "join" | "leave" | "message" | "ask" | "answer";
  /** A `leave` has that of its `join`; otherwise a server uses each once. */
  readonly id: number;
  readonly contextId: string;
  /** Of a message it is empty for servers that have no member in its group. */
  readonly body: Uint8Array;
}

export interface JournalReader {
  event(event: JournalEvent): void;
  /** Events were lost: all that is left follows from the beginning. */
  restarted(): void;
}

/** Promises reject with StoreError. */
export interface Journal {
  /** 32 hexadecimal digits. */
  readonly serverId: string;
  /** Called once. */
  follow(reader: JournalReader): void;
  /** Resolves when the reader has had the event, unless it was lost. */
  post(event: Omit<JournalEvent, "serverId">): Promise<void>;
  /** Returns the servers that are there, each with what it says of itself. */
  servers(): Promise<readonly (readonly [serverId: string, description: string])[]>;
}
