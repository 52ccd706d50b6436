/**
 * A window that moves over a context. It only grows by reading the range next to it, one read at a time, so it has no gaps and no
 * duplicates. The watch only says that there is something to read.
 *
 * @module
 */

import { signal } from "@preact/signals";
import { pause } from "../../src/client/pause.ts";
import type { WatchItem } from "../../src/client/watch.ts";
import { sameBytes } from "../../src/core/same-bytes.ts";
import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import {
  type Bound,
  copyOf,
  type Direction,
  extended,
  type Filter,
  type Get,
  matcher,
  type Range,
  readStretch,
  type Stretch,
  walk,
  windowBound,
} from "./stretch.ts";

export interface Source {
  readonly get: Get;
  /** Follows all keys from now on. */
  readonly watch: (signal: AbortSignal) => AsyncIterable<WatchItem>;
  readonly explain: (error: unknown) => string;
}

export interface FeedState extends Stretch {
  readonly isOpen: boolean;
  readonly latest: bigint;
  /** False while the window is somewhere in the past, where it stays until the reader moves it. */
  readonly isAttached: boolean;
  /** Entries that pass the filter and came since the window last had the newest one. */
  readonly fresh: number;
  /** Everything that the window has been moved over. */
  readonly covered: Range;
  readonly wasReset: boolean;
  readonly problem: string;
}

const step: Bound = { entries: 50, bytes: windowBound.bytes / 3 };
const full: Bound = { ...windowBound, bytes: windowBound.bytes - 4 * 2 ** 20 };
/** A live window that is further behind starts again at the newest entry. */
const backlogMax = 2000n;
const erasesName = "converge-ledger/erases";
const nothing: Stretch = { after: 0n, through: 0n, entries: [], damaged: [] };

export class Feed {
  readonly state = signal<FeedState>({
    ...nothing,
    isOpen: false,
    latest: 0n,
    isAttached: true,
    fresh: 0,
    covered: nothing,
    wasReset: false,
    problem: "",
  });
  readonly isMoving = signal(false);
  readonly #source: Source;
  readonly #filter: Filter;
  readonly #at: bigint | undefined;
  #work = Promise.resolve();
  #latest = 0n;
  /** New entries that pass the filter: how many came, and how many of them the window has reached. */
  #arrived = 0;
  #reached = 0;
  /** The last erasures. The server records one before it removes the contents. */
  #erasures: Range[] = [];
  #ticksSinceErasure = 0;

  constructor(source: Source, filter: Filter, at?: bigint) {
    this.#source = source;
    this.#filter = filter;
    this.#at = at;
  }

  /** Follows the context until `stop`, and can be called again after that. */
  follow(stop: AbortSignal, isReading: () => boolean, everyMs = 200): void {
    const tick = async (): Promise<void> => {
      for (;;) {
        await pause(everyMs, stop);
        await this.#inTurn(() => this.#advance(isReading));
      }
    };
    Promise.all([this.#watch(stop), tick()]).catch((error: unknown) => stop.aborted || this.#fail(error));
  }

  /** Moves the window, unless the last move is still under way. */
  move(to: Direction): void {
    if (this.isMoving.peek()) return;
    this.isMoving.value = true;
    const done = (): boolean => (this.isMoving.value = false);
    this.#inTurn(async () => this.#show(await this.#moved(to, step))).then(done, done);
  }

  async #watch(stop: AbortSignal): Promise<void> {
    const matches = matcher(this.#filter);
    for await (const item of this.#source.watch(stop)) {
      if (item.kind === "caught-up") await this.#inTurn(() => this.#resume(item.latestSequence));
      else if (item.kind === "reset") {
        // This stream would send the whole new history.
        await this.#inTurn(async () => this.#forget());
        break;
      } else if (item.kind === "entry") {
        this.#latest = item.entry.sequence;
        if (matches(item.entry)) this.#arrived += 1;
        if (item.entry.metadata[erasesName]) {
          const { from, to } = item.entry.json<{ from: number; to: number }>();
          this.#erasures = [...this.#erasures.slice(-999), { after: BigInt(from - 1), through: BigInt(to) }];
          this.#ticksSinceErasure = 0;
        }
      }
    }
    await this.#watch(stop);
  }

  /** Makes up for the time without a watch. */
  async #resume(latest: bigint): Promise<void> {
    const missed = { after: this.#latest, through: latest };
    this.#latest = latest;
    if (latest < missed.after) this.#forget();
    await this.#reread();
    if (!this.state.peek().isOpen) return this.#show(await this.#opened(this.#at));
    const { key, search } = this.#filter;
    this.#arrived +=
      key + search === ""
        ? Number(latest - missed.after)
        : (await this.#read(missed, "older", full)).entries.length;
  }

  #forget(): void {
    this.#erasures = [];
    this.#show({ ...nothing, isOpen: false, wasReset: true });
  }

  /** Replaces entries that were erased, and empties the window if they are of another history. */
  async #reread(): Promise<void> {
    const now = this.state.peek();
    const { key, search } = this.#filter;
    const ranges =
      search === ""
        ? [now]
        : now.entries.map(({ sequence }) => ({ after: sequence - 1n, through: sequence }));
    const entries: Entry[] = [];
    const damaged = new Set(now.damaged);
    for (const range of ranges)
      for await (const item of walk(this.#source.get, range, "older", key, 2 * windowBound.entries)) {
        if (typeof item === "bigint") damaged.add(item);
        else if (!damaged.has(item.sequence)) {
          const known = now.entries.find(({ sequence }) => sequence === item.sequence);
          if (known === undefined || !sameBytes(known.contentHash, item.contentHash)) return this.#forget();
          if (item.erased === undefined || known.erased !== undefined) entries.push(known);
          else if (search === "") entries.push(copyOf(item));
        }
      }
    this.#show({ entries, damaged: [...damaged] });
  }

  async #advance(isReading: () => boolean): Promise<void> {
    const isStale = ({ sequence, erased, metadata }: Entry): boolean =>
      !erased &&
      !metadata[erasesName] &&
      this.#erasures.some(({ after, through }) => sequence > after && sequence <= through);
    // A large erasure takes long: the window is read again at once, and then now and again.
    const ticks = this.#ticksSinceErasure++;
    if ((ticks < 5 || ticks % 15 === 0) && this.state.peek().entries.some(isStale)) {
      await this.#reread();
      if (!this.state.peek().isOpen) this.#show(await this.#opened(this.#at));
    }
    const { isOpen, isAttached, through, latest } = this.state.peek();
    const target = this.#latest;
    if (!isReading() && isOpen && isAttached && through < target) {
      // A search keeps what it has found.
      const maySkip = this.#filter.search === "";
      let next = maySkip && target - through > backlogMax ? undefined : await this.#moved("newer", full);
      // Large payloads would take too long to go through.
      if (next === undefined || (maySkip && next.through < target && next.entries.length < full.entries))
        next = await this.#opened();
      if (!isReading()) this.#show(next);
    } else if (latest !== target || this.state.peek().fresh !== this.#arrived - this.#reached) this.#show({});
  }

  /** Returns a window around an entry, or at the newest. */
  async #opened(at = this.#latest): Promise<Change> {
    const [latest, reached] = [this.#latest, this.#arrived];
    const through = at < latest ? at : latest;
    const lower = await this.#read({ after: 0n, through }, "older", {
      entries: 100,
      bytes: (at < latest ? step : full).bytes,
    });
    const upper = await this.#read({ after: through, through: latest }, "newer", step);
    const window = extended(lower, upper, "newer");
    return {
      ...window,
      covered: { after: window.after, through: window.through },
      isOpen: true,
      isAttached: window.through === latest,
      reached,
    };
  }

  async #moved(to: Direction, bound: Bound): Promise<Change> {
    const [now, latest, arrived] = [this.state.peek(), this.#latest, this.#arrived];
    const range =
      to === "older" ? { after: 0n, through: now.after } : { after: now.through, through: latest };
    const window = extended(now, await this.#read(range, to, bound), to);
    const { after, through } = now.covered;
    const isAtEnd = window.through === latest;
    return {
      ...window,
      covered: {
        after: window.after < after ? window.after : after,
        through: window.through > through ? window.through : through,
      },
      isAttached: isAtEnd || (now.isAttached && window.through >= now.through),
      reached: isAtEnd ? arrived : this.#reached,
    };
  }

  #read(range: Range, to: Direction, bound: Bound): Promise<Stretch> {
    return readStretch(this.#source.get, this.#filter, range, to, bound);
  }

  #show({ reached = this.#reached, ...change }: Partial<Change>): void {
    this.#reached = reached;
    this.state.value = {
      ...this.state.peek(),
      ...change,
      latest: this.#latest,
      fresh: this.#arrived - reached,
    };
  }

  #inTurn(work: () => Promise<void>): Promise<void> {
    const unlessFailed = (): Promise<void> | undefined =>
      this.state.peek().problem === "" ? work() : undefined;
    this.#work = this.#work.then(unlessFailed).catch((error: unknown) => this.#fail(error));
    return this.#work;
  }

  #fail(error: unknown): void {
    this.#show({ problem: this.#source.explain(error) });
  }
}

type Change = Stretch & Partial<FeedState> & { readonly reached: number };
