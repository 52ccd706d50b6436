/**
 * The bound on connections to the HTTP port. Bun.serve has none, so they are counted among the descriptors of the process whenever
 * new ones may have passed the bound, and the excess is closed. Connections with a stream, or with a complete request that waits for
 * its answer, are never closed; the others are *spare*. Without Linux and its C library nothing is counted.
 *
 * @module
 */

import { addCount } from "../../../core/add-count.ts";
import { limits } from "../../../core/limits.ts";
import { refused } from "../../../core/reasons.ts";
import type { RecordCut } from "../connection-cuts.ts";
import { connectionsAt, type LocalAddress, shutDown, type TcpConnection } from "../linux-sockets.ts";
import { AcceptQueues } from "./accept-queues.ts";
import { isComplete } from "./complete-requests.ts";
import { excessConnections } from "./excess-connections.ts";

type Client = Pick<TcpConnection, "address" | "port">;

/** Returns the client of a request; null if it has gone. */
export type ClientOf = (request: Request) => Client | null;

interface Unanswered {
  readonly request: Request;
  readonly clientOf: ClientOf;
}

/** How the file descriptors of the process are divided. */
export interface DescriptorLimits {
  /** Open without clients. */
  readonly base: number;
  /** Fewer than this may be open. */
  readonly ceiling: number;
  /** Kept free above the ceiling. */
  readonly reserve: number;
}

export interface ConnectionBoundParts {
  /** The memory limit of the server. */
  readonly memoryBytes: number;
  /** Returns how many descriptors are open; undefined if the system does not say. */
  readonly openFiles: () => number | undefined;
  readonly isSecure: boolean;
  /** True if connections pass through `tls-front.ts`. */
  readonly isRelayed: boolean;
  readonly recordCut: RecordCut;
}

/** The result of a count, as it is when the closing connections have gone. */
interface Count {
  readonly spare: number;
  /** Descriptors, without those of connections with a stream. */
  readonly besideStreams: number;
  /** Descriptors that are not the port's. */
  readonly otherDescriptors: number;
  readonly trustedUntilMs: number;
}

const noCount: Count = { spare: 0, besideStreams: 0, otherDescriptors: 0, trustedUntilMs: 0 };

/** No process accepts more, so a count can wait as long as the free places take to fill at this rate. */
const acceptedPerMsMax = 100;
/** When the bound is passed, this part of the places is freed, so that the next count is not due at once. */
const freedShare = 1 / 8;
/** The accept queue holds this part of the free descriptors. The runtime also accepts what arrives while it empties the queue. */
const queueShare = 1 / 4;
/** Spare connections may take this part of the descriptors that are left. The rest takes up a burst until it is counted. */
const spareShare = 3 / 4;
/** Streams leave a quarter of the reserve's size to health probes and other calls, and at least so many connections. */
const callPlacesMin = 4;
/** A count that takes longer is followed by a pause of its own length. */
const slowCountMs = 50;
/** A count is trusted for a second, or for so many times its duration. */
const [trustedMsMin, trustedPerCount] = [1000, 50];
/** The runtime has closed a connection that was shut down by then. */
const closingMs = 2;

export class ConnectionBound {
  readonly #parts: ConnectionBoundParts;
  readonly #descriptorsEach: number;
  readonly #spareInMemory: number;
  readonly #queues = new AcceptQueues(() => this.#onConnection());
  /** Slots that are used again, because a Map would hash every request. */
  readonly #unanswered: (Unanswered | undefined)[] = [];
  readonly #freeSlots: number[] = [];
  /** The number of streams, by connection. */
  readonly #streams = new Map<string, number>();
  #local: LocalAddress | undefined;
  #limits: DescriptorLimits = { base: 0, ceiling: Number.POSITIVE_INFINITY, reserve: 0 };
  #counted = noCount;
  #dueMs = 0;
  #timer: Timer | undefined;

  constructor(parts: ConnectionBoundParts) {
    this.#parts = parts;
    this.#descriptorsEach = parts.isRelayed ? 3 : 1;
    const each = parts.isSecure ? limits.httpSpareTlsConnectionsMax : limits.httpSpareConnectionsMax;
    this.#spareInMemory = Math.floor(each * Math.max(1, parts.memoryBytes / limits.httpSpareMemoryBytes));
  }

  /** Takes the address that clients connect to, each time that a socket begins to listen there. */
  listensAt(local: LocalAddress): void {
    this.#local = local;
    this.#queues.add(local);
  }

  /** Takes the address to which connections are relayed. They take further descriptors when they arrive there. */
  relaysTo(local: LocalAddress): void {
    this.#queues.add(local);
  }

  /** Notes a request until it has its answer. Its client is looked up only if connections must be closed. */
  whileUnanswered(request: Request, answer: Promise<Response>, clientOf: ClientOf): void {
    const slot = this.#freeSlots.pop() ?? this.#unanswered.length;
    this.#unanswered[slot] = { request, clientOf };
    const answered = (): void => {
      this.#unanswered[slot] = undefined;
      this.#freeSlots.push(slot);
    };
    answer.then(answered, answered);
  }

  /** Notes a stream until the returned function is called, once. Throws OVERLOADED if it would take a place that is kept for calls. */
  beginStream(client: Client): () => void {
    const name = nameOf(client);
    if (!this.#streams.has(name)) {
      this.#checkWhenDue();
      const limit = this.#streamConnectionsMax;
      if (this.#streams.size >= limit)
        throw refused("OVERLOADED", `the server has file descriptors for ${limit} connections with streams`, {
          limit,
          remedy: "retry later, share a connection over HTTP/2, or raise the server's limit (ulimit -n)",
          retryAfterMs: 1000,
        });
    }
    addCount(this.#streams, name, 1);
    return () => addCount(this.#streams, name, -1);
  }

  /** Closes the connections that exceed the bound. Returns how many descriptors are about to be free. */
  keepWithin(descriptors: DescriptorLimits): number {
    this.#limits = descriptors;
    return this.#check();
  }

  stop(): void {
    this.#queues.stop();
    clearTimeout(this.#timer);
    this.#local = undefined;
  }

  /** Returns how many connections the descriptors allow, if the rest of the process has so many. */
  #placesBeside(otherDescriptors: number): number {
    const { base, ceiling } = this.#limits;
    return Math.floor((ceiling - 1 - Math.max(base, otherDescriptors)) / this.#descriptorsEach);
  }

  #spareMax(otherDescriptors: number): number {
    const places = this.#placesBeside(otherDescriptors) - this.#streams.size;
    return Math.min(this.#spareInMemory, Math.ceil(places * spareShare));
  }

  get #streamConnectionsMax(): number {
    const callPlaces = Math.max(callPlacesMin, Math.ceil(this.#limits.reserve / 4 / this.#descriptorsEach));
    return Math.max(0, this.#placesBeside(this.#counted.otherDescriptors) - callPlaces);
  }

  /** The signal may come before the runtime has accepted the connection, so a check follows the next turn of the event loop. */
  #onConnection(): void {
    this.#checkWhenDue();
    setImmediate(() => setImmediate(() => this.#checkWhenDue()));
  }

  #checkWhenDue(): void {
    const waitMs = this.#dueMs - performance.now();
    if (waitMs <= 0) this.#check();
    else this.#checkAfter(waitMs);
  }

  #checkAfter(ms: number): void {
    this.#timer ??= setTimeout(() => {
      this.#timer = undefined;
      this.#checkWhenDue();
    }, ms).unref();
  }

  /** Counts the connections, unless the number of open descriptors shows that they are within the bound. */
  #check(): number {
    const local = this.#local;
    if (local === undefined) return 0;
    const startMs = performance.now();
    const { ceiling, reserve } = this.#limits;
    // Older kernels need a free descriptor to tell how many are open.
    const open = this.#parts.openFiles() ?? ceiling + reserve;
    if (!Number.isFinite(open)) return 0;
    const isTrusted = startMs < this.#counted.trustedUntilMs;
    if (!isTrusted) this.#counted = noCount;
    const isNearCeiling = open >= ceiling - reserve;
    const mustCount = this.#freePlaces(open) < 0 || (isNearCeiling && !isTrusted);
    const closing = mustCount ? this.#closeExcess(local, open) : 0;
    const endMs = performance.now();
    const free = Math.max(0, this.#freePlaces(open));
    const pauseMs = endMs - startMs > slowCountMs ? endMs - startMs : 0;
    this.#dueMs = endMs + Math.max(pauseMs, isNearCeiling ? 0 : free / acceptedPerMsMax);
    this.#queues.limitTo(((ceiling + reserve - open) * queueShare) / this.#descriptorsEach);
    if (closing > 0) this.#checkAfter(closingMs);
    return closing * this.#descriptorsEach;
  }

  /** Estimates how many further connections fit. Each descriptor that was opened since the count is taken for a spare one. */
  #freePlaces(open: number): number {
    const added = open - this.#streams.size * this.#descriptorsEach - this.#counted.besideStreams;
    const spare = this.#counted.spare + added;
    return Math.min(this.#spareMax(this.#counted.otherDescriptors) - spare, this.#limits.ceiling - 1 - open);
  }

  /** Returns how many connections are closing. */
  #closeExcess(local: LocalAddress, open: number): number {
    const startMs = performance.now();
    const all = connectionsAt(local, open);
    const established = all.filter(({ isEstablished }) => isEstablished);
    const { waiting, sending } = this.#unansweredConnections();
    const spare = established
      .filter((connection) => !this.#streams.has(nameOf(connection)) && !waiting.has(nameOf(connection)))
      .map((connection) => ({ ...connection, isSending: sending.has(nameOf(connection)) }));
    const closing = all.length - established.length;
    const freeDescriptors = this.#limits.ceiling - 1 - open + closing * this.#descriptorsEach;
    const otherDescriptors = Math.max(0, open - all.length * this.#descriptorsEach);
    const places = Math.max(0, Math.min(this.#spareMax(otherDescriptors), spare.length + freeDescriptors));
    const excess =
      spare.length > places ? excessConnections(spare, Math.ceil(places * (1 - freedShare))) : [];
    for (const { descriptor, address, port } of excess)
      if (shutDown(descriptor)) this.#parts.recordCut("excess", address, port);
    const endMs = performance.now();
    this.#counted = {
      otherDescriptors,
      spare: spare.length - excess.length,
      besideStreams: open - (closing + excess.length + this.#streams.size) * this.#descriptorsEach,
      trustedUntilMs: endMs + Math.max(trustedMsMin, (endMs - startMs) * trustedPerCount),
    };
    return closing + excess.length;
  }

  /** Returns the names of the connections without a stream on which a request is unanswered: complete, or still arriving. */
  #unansweredConnections(): { readonly waiting: ReadonlySet<string>; readonly sending: ReadonlySet<string> } {
    const [waiting, sending] = [new Set<string>(), new Set<string>()];
    for (const { request, clientOf } of this.#unanswered.filter((slot) => slot !== undefined)) {
      const client = clientOf(request);
      if (client !== null && !this.#streams.has(nameOf(client)))
        (isComplete(request) ? waiting : sending).add(nameOf(client));
    }
    return { waiting, sending };
  }
}

/** Leaves out the zone of an IPv6 address, which only some sources name. */
function nameOf({ address, port }: Client): string {
  return `${address.split("%", 1)[0]} ${port}`;
}
