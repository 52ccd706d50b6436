import { addCount } from "../../core/add-count.ts";
import { refused } from "../../core/reasons.ts";

/** PEM texts of a certificate chain and its private key. */
export interface Tls {
  readonly cert: string;
  readonly key: string;
  /** The authorities of client certificates; without them clients are not asked for one. */
  readonly ca?: readonly string[];
}

export interface Listener {
  /** Where it listens. */
  readonly port: number;
  /** Resolves with the reason if the listener can no longer accept connections. */
  readonly crashed: Promise<Error>;
  /** Stops accepting; resolves when every call has ended, or has been cut after `graceMs`. Later calls wait with the first. */
  stop(graceMs: number): Promise<void>;
  /** Shows another certificate to new connections; calls that are under way go on. */
  renew?(tls: Tls): void;
}

/**
 * Keeps room on every connection for calls that are answered at once. HTTP/2 lets a connection have so many calls, and the
 * next one waits at its client without a word; streams, which may last for ever, would take all places.
 */
export class LongStreams<Connection> {
  readonly #streamsMax: number;
  readonly #open = new Map<Connection, number>();

  /** `streamsMax` is for each connection, and below what HTTP/2 allows it. */
  constructor(streamsMax: number) {
    this.#streamsMax = streamsMax;
  }

  /** Tells if there is a stream on a connection. */
  has(connection: Connection): boolean {
    return this.#open.has(connection);
  }

  /** Counts a stream until the function is called that is returned. Throws RESOURCE_EXHAUSTED if the connection has its share. */
  begin(connection: Connection): () => void {
    if ((this.#open.get(connection) ?? 0) >= this.#streamsMax)
      throw refused(
        "CONNECTION_STREAMS_FULL",
        `this connection has ${this.#streamsMax} streams open already`,
        { limit: this.#streamsMax },
      );
    addCount(this.#open, connection, 1);
    let isOpen = true;
    return () => {
      if (isOpen) addCount(this.#open, connection, -1);
      isOpen = false;
    };
  }
}
