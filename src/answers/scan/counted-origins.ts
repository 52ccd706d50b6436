/**
 * The steps that a count has added, so that it passes over their copies in forked and copied conversations. A count comes in
 * parts, and its token has no room for them: the server keeps their hashes until the next part is asked for.
 *
 * @module
 */

import { hex } from "../../core/hex.ts";
import { shares } from "../../core/memory-shares.ts";
import { type PageState, PageStates } from "../page-states.ts";
import { originBytes, OriginSet } from "./origin-set.ts";

/** The pool is told of the memory for so many at once. */
const heldOrigins = 16_384;
const keyBytes = 8;
const keptCountsMax = 1000;

const lostNotice =
  "calls of forked or copied conversations may count twice, since this server does not have the earlier parts of the count: count again at one server, or select fewer conversations";
const fullNotice =
  "calls of forked or copied conversations may count twice, since the server has no memory for more steps: select fewer conversations, or give it more memory";
const tracedNotice =
  "calls of a forked or copied conversation may count twice, since its original is also traced: filter by step.source";

interface Kept extends PageState {
  readonly origins: OriginSet;
  /** The key of the part before, which stays for a client that asks for this part again. */
  readonly previous: string | undefined;
}

/** The origins of the latest counts of one server, by a random key. */
export class KeptOrigins extends PageStates<Kept> {
  constructor(bytesMax: number = shares.countOriginsBytes) {
    super({ bytesMax, statesMax: keptCountsMax });
  }

  /** Drops the part before, whose answer the client has shown by its key. */
  resume(key: string): OriginSet | undefined {
    const kept = this.get(key);
    if (kept?.previous !== undefined) this.drop(kept.previous);
    return kept?.origins;
  }
}

/** The origins of one part of a count, and of the parts before it. */
export class CountedOrigins {
  /** Set if a step was added that may be a copy. */
  notice: string | undefined;
  readonly #store: KeptOrigins;
  readonly #key: Uint8Array | undefined;
  readonly #hold: ((bytes: number) => void) | undefined;
  /** True if the server does not have those of the earlier parts. */
  readonly #isLost: boolean;
  readonly #origins: OriginSet;
  #added = 0;

  /** `key` is the result of `suspend` in the part before. */
  constructor(store: KeptOrigins, key: Uint8Array | undefined, hold?: (bytes: number) => void) {
    const earlier = key && store.resume(hex(key));
    this.#store = store;
    this.#key = key;
    this.#hold = hold;
    this.#isLost = key !== undefined && earlier === undefined;
    this.#origins = new OriginSet(earlier);
  }

  /** Prepares for so many origins, with those of the earlier parts. */
  expect(origins: number): void {
    this.#origins.makeRoom(Math.min(origins, this.#store.bytesMax / originBytes));
  }

  /** Returns false if the origin is counted already. */
  add(origin: number): boolean {
    if ((this.#origins.size + 1) * originBytes > this.#store.bytesMax) {
      if (this.#origins.has(origin)) return false;
      this.notice = fullNotice;
      return true;
    }
    if (!this.#origins.add(origin)) return false;
    if (this.#isLost) this.notice = lostNotice;
    this.#added += 1;
    if (this.#added % heldOrigins === 0) this.#hold?.(heldOrigins * originBytes);
    return true;
  }

  /** Keeps the origin of a stored step for its copy in a traced twin, unless a fork has counted it. */
  reserve(origin: number): void {
    if (this.add(origin)) this.add(reservationOf(origin));
    else if (this.#origins.has(reservationOf(origin))) this.notice = tracedNotice;
  }

  /** Like `add`, for that copy. */
  addReserved(origin: number): boolean {
    return this.#origins.has(reservationOf(origin)) || this.add(origin);
  }

  /** Takes the origin of a stored step whose traced copy counts in any case. */
  addTraced(origin: number): void {
    if (!this.add(origin)) this.notice = tracedNotice;
  }

  /** Returns the key for the next part; undefined while no step has had an origin. */
  suspend(): Uint8Array | undefined {
    if (this.#added === 0) return this.#key;
    const key = crypto.getRandomValues(new Uint8Array(keyBytes));
    const [origins, previous] = [this.#origins, this.#key && hex(this.#key)];
    this.#store.keep(hex(key), { origins, previous, bytes: origins.size * originBytes });
    return key;
  }
}

/** The sign of an origin is a bit of its hash, so the negative is as unlikely to be taken as any other number. */
function reservationOf(origin: number): number {
  return -origin;
}
