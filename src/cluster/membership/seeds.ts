import { setTimeout as sleep } from "node:timers/promises";
import { asError, LedgerError } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import type { Log } from "../../core/log.ts";
import type { JoinOutcome } from "./member.ts";
import { parsePeerAddress, requirePeerAddress } from "../../core/peer-address.ts";
import { type Endpoint, sameEndpoint } from "../swim/endpoint.ts";
import type { Effect } from "../swim/machine.ts";
import { inLanes } from "../../system/in-lanes.ts";
import { formatEndpoint, type Lookup, parseIp, resolveEndpoints } from "./addresses.ts";
import { orAborted } from "../../system/tasks/or-aborted.ts";

/** How patient a node is with its seeds. */
export const seedPace = {
  /** Until the first of them is joined; doubled each time, up to the maximum. */
  retryMsMin: 1000,
  retryMsMax: 15_000,
  /** From then on: how often the names of those who are no members are looked up again. */
  refreshMs: 30_000,
};

export type SeedPace = Readonly<typeof seedPace>;

interface SeedKeeperOptions {
  readonly joiner: Joiner;
  readonly pace: SeedPace;
  /** Tells the machine where seeds are, whenever that has changed. */
  readonly onSeeds: (seeds: readonly Endpoint[]) => void;
  /** Whether all are to be joined, and not one of them is enough. It may change at any time. */
  readonly isAllNeeded: () => boolean;
  /** Hears of every try to join until enough have succeeded. */
  readonly onTried: (outcomes: readonly JoinOutcome[]) => void;
  /** The endpoints of those who are members, as text. */
  readonly members: () => ReadonlySet<string>;
  /** Something has failed that never should. */
  readonly onFailed: (error: unknown) => void;
}

/** Joins seeds for as long as it takes, and keeps what their names stand for fresh. */
export class SeedKeeper {
  readonly #options: SeedKeeperOptions;
  #abort = new AbortController();
  /** Undefined until all were looked up. */
  #known: readonly ResolvedAddress[] | undefined;
  /** Endpoints that have answered, as text. */
  readonly #answered = new Set<string>();
  #hasTried = false;

  constructor(options: SeedKeeperOptions) {
    this.#options = options;
  }

  /** Goes on with other seeds. Throws LedgerError JOIN_ADDRESS_INVALID if one is no address. */
  set(addresses: readonly string[]): void {
    for (const address of addresses) requirePeerAddress(address);
    this.stop();
    this.#abort = new AbortController();
    this.#known = undefined;
    this.#hasTried = false;
    const { signal } = this.#abort;
    this.#keep(addresses, signal).catch((error: unknown) => {
      if (!signal.aborted) this.#options.onFailed(error);
    });
  }

  stop(): void {
    this.#abort.abort();
  }

  /** The node at `endpoint` was asked for its state, and answered. */
  answered(endpoint: Endpoint): void {
    const seeds = this.#known?.flatMap(({ endpoints }) => endpoints) ?? [];
    if (seeds.some((seed) => sameEndpoint(seed, endpoint))) this.#answered.add(formatEndpoint(endpoint));
  }

  /** Whether each address was tried once, be it in vain. */
  get hasTried(): boolean {
    return this.#hasTried;
  }

  /** Whether each address has answered, is where a member is, or is this node. */
  get hasReachedAll(): boolean {
    return this.#known !== undefined && this.unreached.length === 0;
  }

  /**
   * The addresses that are not reached, as they were given; none before they were looked up. Of the addresses of a name those of
   * one family are enough: many a host has both, and a node listens on one.
   */
  get unreached(): readonly string[] {
    const members = this.#options.members();
    const isReached = (endpoint: Endpoint): boolean => {
      const text = formatEndpoint(endpoint);
      return this.#answered.has(text) || members.has(text);
    };
    const isWhole = (family: readonly Endpoint[]): boolean => family.length > 0 && family.every(isReached);
    const isOne = ({ endpoints, error }: ResolvedAddress): boolean => {
      if (endpoints.length === 0) return error === ownAddress;
      return [4, 16].some((bytes) => isWhole(endpoints.filter(({ address }) => address.length === bytes)));
    };
    return (this.#known ?? []).filter((entry) => !isOne(entry)).map(({ address }) => address);
  }

  async #keep(addresses: readonly string[], signal: AbortSignal): Promise<void> {
    const { joiner, pace, onSeeds } = this.#options;
    let known: readonly ResolvedAddress[] = [];
    let told: string | undefined;
    let isJoined = false;
    for (let retryMs = pace.retryMsMin; ; retryMs = Math.min(2 * retryMs, pace.retryMsMax)) {
      known = keepOlder(await joiner.resolve(addresses), known);
      if (signal.aborted) return;
      this.#known = known;
      const seeds = known.flatMap(({ endpoints }) => endpoints).slice(0, limits.gossipSeedsMax);
      const text = seeds.map(formatEndpoint).join(" ");
      if (text !== told) onSeeds(seeds);
      told = text;
      if (addresses.length === 0) return;
      if (!isJoined || !this.#isEnough()) isJoined = await this.#tryAll(known, signal);
      if (signal.aborted) return;
      this.#hasTried = true;
      // Everybody tries at the same moment after a power failure, unless delays differ.
      do {
        const delayMs = isJoined && this.#isEnough() ? pace.refreshMs : retryMs * (0.75 + Math.random() / 4);
        await sleep(delayMs, undefined, { signal });
      } while (isJoined && this.#isEnough() && this.#areMembers(seeds));
    }
  }

  #isEnough(): boolean {
    return !this.#options.isAllNeeded() || this.hasReachedAll;
  }

  /** Tells if one of the seeds is joined. */
  async #tryAll(resolved: readonly ResolvedAddress[], signal: AbortSignal): Promise<boolean> {
    const members = this.#options.members();
    const all = resolved.flatMap(({ endpoints }) => endpoints);
    const isOneMember = all.some((endpoint) => members.has(formatEndpoint(endpoint)));
    if (isOneMember && this.#isEnough()) return true;
    const outcomes = await this.#options.joiner.joinResolved(resolved, signal);
    if (!signal.aborted) this.#options.onTried(outcomes);
    return outcomes.some(({ error }) => error === undefined);
  }

  #areMembers(seeds: readonly Endpoint[]): boolean {
    const members = this.#options.members();
    return seeds.length > 0 && seeds.every((seed) => members.has(formatEndpoint(seed)));
  }
}

/** A name that cannot be looked up for a while stands for what it stood for. */
function keepOlder(
  found: readonly ResolvedAddress[],
  older: readonly ResolvedAddress[],
): readonly ResolvedAddress[] {
  return found.map((entry, index) => {
    const before = older[index];
    return entry.error !== undefined && before !== undefined && before.endpoints.length > 0 ? before : entry;
  });
}

/** Why this node does not join itself. */
export const ownAddress = "it is the address of this node";

/**
 * Tells whether an address is a place, and not a name, that is this node itself. A name may come to stand for others.
 */
export function isOwnPlace({ address, error }: Pick<JoinOutcome, "address" | "error">): boolean {
  const host = parsePeerAddress(address)?.host;
  return error === ownAddress && host !== undefined && parseIp(host) !== undefined;
}

/** What an address stands for; this node itself is left out. */
interface ResolvedAddress {
  readonly address: string;
  readonly endpoints: readonly Endpoint[];
  /** Why there are no endpoints; undefined if there are. */
  readonly error: string | undefined;
}

interface JoinerOptions {
  /** Asks the machine to join; {@link Joiner.ended} tells how it went. */
  readonly join: (to: Endpoint, request: number) => void;
  readonly isOwn: (endpoint: Endpoint) => boolean;
  readonly lookup: Lookup;
}

type Attempt = Pick<JoinOutcome, "members" | "error" | "isRefused">;

/** Turns addresses into endpoints, and joins them, a few at a time. */
export class Joiner {
  readonly #options: JoinerOptions;
  readonly #waiting = new Map<number, (attempt: Attempt) => void>();
  #requests = 0;
  #stopped: string | undefined;

  constructor(options: JoinerOptions) {
    this.#options = options;
  }

  /** Joins all endpoints of all addresses. Never rejects. */
  async join(addresses: readonly string[], signal: AbortSignal): Promise<readonly JoinOutcome[]> {
    return await this.joinResolved(await this.resolve(addresses), signal);
  }

  /** Never rejects. */
  async resolve(addresses: readonly string[]): Promise<readonly ResolvedAddress[]> {
    return await inLanes(addresses, limits.gossipJoinsMax, (address) => this.#resolveOne(address));
  }

  /** Joins each endpoint once; an address is joined if one of its endpoints is. Never rejects. */
  async joinResolved(
    resolved: readonly ResolvedAddress[],
    signal: AbortSignal,
  ): Promise<readonly JoinOutcome[]> {
    const all = resolved.flatMap(({ endpoints }) => endpoints);
    const unique = new Map(all.map((endpoint) => [formatEndpoint(endpoint), endpoint]));
    const entries = [...unique].slice(0, limits.gossipSeedsMax);
    const attempts = new Map(
      await inLanes(entries, limits.gossipJoinsMax, async ([text, endpoint]): Promise<[string, Attempt]> => [
        text,
        await this.#attempt(endpoint, signal),
      ]),
    );
    return resolved.map(({ address, endpoints, error }) => {
      const own = endpoints.map((endpoint) => attempts.get(formatEndpoint(endpoint)) ?? leftOut);
      return error === undefined ? { address, ...bestOf(own) } : { address, members: 0, error };
    });
  }

  /** Takes the end of a join that was asked for. */
  ended({ request, members, error, isRefused }: Extract<Effect, { kind: "join-ended" }>): void {
    this.#waiting.get(request)?.({ members, error, ...(isRefused === true ? { isRefused } : {}) });
  }

  /** Ends all joins, which fail for the reason `why`, as do those that are asked for later. */
  stop(why: string): void {
    this.#stopped = why;
    for (const end of this.#waiting.values()) end({ members: 0, error: why });
  }

  async #resolveOne(address: string): Promise<ResolvedAddress> {
    try {
      const found = await resolveEndpoints(requirePeerAddress(address), this.#options.lookup);
      const endpoints = found.filter((endpoint) => !this.#options.isOwn(endpoint));
      const error = endpoints.length > 0 ? undefined : ownAddress;
      return { address, endpoints, error };
    } catch (error) {
      if (!(error instanceof LedgerError)) throw error;
      return { address, endpoints: [], error: error.message };
    }
  }

  async #attempt(to: Endpoint, signal: AbortSignal): Promise<Attempt> {
    const why = this.#stopped ?? (signal.aborted ? cancelled : undefined);
    if (why !== undefined) return { members: 0, error: why };
    this.#requests += 1;
    const request = this.#requests;
    const { promise, resolve } = Promise.withResolvers<Attempt>();
    this.#waiting.set(request, resolve);
    try {
      this.#options.join(to, request);
    } catch (error) {
      resolve({ members: 0, error: asError(error).message });
    }
    const attempt = await orAborted(promise, signal).catch(() => ({ members: 0, error: cancelled }));
    this.#waiting.delete(request);
    return attempt;
  }
}

const cancelled = "it was cancelled";
const leftOut: Attempt = { members: 0, error: `more than ${limits.gossipSeedsMax} addresses at once` };

/** Returns the attempt that learned of the most members. */
function bestOf(attempts: readonly Attempt[]): Attempt {
  const [first = leftOut, ...others] = attempts;
  return others.reduce((best, other) => {
    if (other.error !== undefined) return other.isRefused === true && best.error !== undefined ? other : best;
    return best.error !== undefined || other.members > best.members ? other : best;
  }, first);
}

/** While no seed is reached, one line in this time. */
const quietMs = 600_000;
/** Seeds that one line names. */
const namedMax = 4;

/**
 * Returns what writes into the log that no seed node is reachable, few lines however often it is tried, and at last that one was. It takes
 * how all seeds answered one try.
 */
export function seedLog(log: Log, now: () => number): (outcomes: readonly JoinOutcome[]) => void {
  let toldMs: number | undefined;
  return (outcomes) => {
    const joined = outcomes.find(({ error }) => error === undefined);
    if (joined !== undefined) {
      if (toldMs !== undefined) log.info("joined a seed", { seed: joined.address });
      toldMs = undefined;
      return;
    }
    const nowMs = now();
    const failed = outcomes.filter(({ error }) => error !== ownAddress);
    if (failed.length === 0 || (toldMs !== undefined && nowMs < toldMs + quietMs)) return;
    toldMs = nowMs;
    const failures = failed.slice(0, namedMax).map(({ address, error }) => `${address}: ${error}`);
    log.warn("no seed node reachable; retrying", { seeds: failed.length, failures });
  };
}
