import type { DigestEntry, PeerAnswer, PeerRequest } from "../peers/messages.ts";
import { othersAlive } from "../rules/view.ts";
import { logFailure, type ReplicationParts } from "./parts.ts";
import type { ReplicationInside } from "./replication-inside.ts";
import { pageMax } from "./pages.ts";
import { SerialQueue } from "../../system/tasks/serial.ts";
import type { ContextReplica, Digested } from "./context-replica.ts";
import { bucketCount, bucketOf, differingBuckets, Digest } from "../rules/digest.ts";
import { isHeld } from "../rules/terms.ts";
import type { Replica } from "../store/tables.ts";
import { compareCodePoints } from "../../core/entry.ts";
import { limits } from "../../core/limits.ts";
import { sameBytes } from "../../core/same-bytes.ts";
import { inLanes } from "../../system/in-lanes.ts";
import { antiEntropyTiming, type AntiEntropyTiming } from "./timing.ts";

export interface AntiEntropyParts extends ReplicationParts {
  readonly digests: DigestKeeper;
  /** Makes the leader of a context bring its holders to one history. */
  readonly nudge: (contextId: string) => Promise<void>;
}

/** Contexts that are asked for at once. */
const askedMax = 256;
/** Contexts that one comparison sees to; the next one goes on from there. */
const nudgesMax = 1024;
/** Under load the sums always differ, and a list reads every replica. So a node then rests at least so long for each of them. */
const restPerContextMs = 2;

/**
 * Compares what this node keeps with what others keep, one at a time: at intervals, and soon after one is back. Where two
 * differ, the leader of the context is told.
 */
export class AntiEntropy {
  readonly #parts: AntiEntropyParts;
  readonly #timing: AntiEntropyTiming;
  #cancel: (() => void) | undefined;
  /** Nodes that are compared with first: they are back, or there was too much to see to at once. */
  readonly #returned = new Set<string>();
  /** Where the last comparison with a node ended, because more differed than it sees to. */
  readonly #seenThrough = new Map<string, string>();
  /** Contexts that have changed here during this comparison. */
  readonly #changing = new Set<string>();
  /** How many contexts this comparison has had to look through. */
  #listed = 0;
  /** Before this time, only a node that is back is compared with. */
  #restEndMs = 0;
  #alive: ReadonlySet<string>;
  #isRunning = false;
  #isStopped = false;
  /** Comparisons that ended well, and contexts that differed in them. */
  readonly counts = { rounds: 0, differing: 0 };

  constructor(parts: AntiEntropyParts, timing = antiEntropyTiming) {
    this.#parts = parts;
    this.#timing = timing;
    this.#alive = new Set(othersAlive(parts.view));
    this.#arm(this.#timing.intervalMs);
  }

  /** The cluster looks different. */
  changed(): void {
    const alive = new Set(othersAlive(this.#parts.view));
    for (const nodeId of alive) if (!this.#alive.has(nodeId)) this.#returned.add(nodeId);
    this.#alive = alive;
    if (this.#returned.size > 0 && !this.#isRunning) this.#arm(this.#timing.returnedMs);
  }

  /** A node answers again, which gossip may never have missed. */
  returned(nodeId: string): void {
    if (this.#returned.size === 0 && !this.#isRunning) this.#arm(this.#timing.returnedMs);
    this.#returned.add(nodeId);
  }

  /**
   * A context changes. During a comparison it differs for that reason, and has a leader that sees to its replicas. Where one copy is
   * enough it may have two, which only a comparison tells.
   */
  changing(contextId: string): void {
    if (this.#isRunning && this.#parts.rules.writeCopies !== "1") this.#changing.add(contextId);
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancel?.();
  }

  #arm(afterMs: number): void {
    this.#cancel?.();
    if (this.#isStopped) return;
    const waitMs = afterMs * (0.75 + this.#parts.random() / 2);
    this.#cancel = this.#parts.clock.after(waitMs, () => {
      this.#round().catch(reportError);
    });
  }

  async #round(): Promise<void> {
    const { clock, digests, log, view } = this.#parts;
    this.#isRunning = true;
    this.#listed = 0;
    const others = [...othersAlive(view)];
    const [returned] = this.#returned;
    const nodeId = returned ?? others[Math.floor(this.#parts.random() * others.length)];
    if (returned !== undefined) this.#returned.delete(returned);
    try {
      // Until they are in the sums, changed contexts take memory.
      if (returned === undefined && clock.monotonicMs() < this.#restEndMs) await digests.settle();
      else if (nodeId !== undefined && others.includes(nodeId) && view.hasExchanged)
        await this.#compare(nodeId);
    } catch (error) {
      logFailure(log, "a comparison with another node failed", error, { node: view.nameOf(nodeId ?? "") });
    } finally {
      this.#isRunning = false;
      this.#changing.clear();
      const { intervalMs, returnedMs } = this.#timing;
      const restMs = this.#listed * restPerContextMs;
      if (restMs > intervalMs) this.#restEndMs = clock.monotonicMs() + restMs;
      this.#arm(this.#returned.size > 0 ? returnedMs : intervalMs);
    }
  }

  async #compare(nodeId: string): Promise<void> {
    const { digests, nudge } = this.#parts;
    const buckets = await digests.differing(nodeId, this.#timing.askMs);
    const { found, isCut } = await this.#differing(nodeId, buckets);
    const unequal = new Set([...found, ...[...digests.unsettled].slice(0, nudgesMax)]);
    let repaired = 0;
    await inLanes([...unequal], limits.peerSetCallsMax, async (contextId) => {
      if (this.#isStopped || this.#changing.has(contextId)) return;
      this.counts.differing += 1;
      try {
        await nudge(contextId);
        repaired += 1;
      } catch (error) {
        logFailure(this.#parts.log, "copies of a context stay different", error, { context: contextId });
      }
    });
    // The others are not to wait for the next interval, unless nothing can be done.
    if (isCut && repaired > 0) this.#returned.add(nodeId);
    this.counts.rounds += 1;
  }

  /** Returns contexts of which this node and another have something else, and if there may be more. */
  async #differing(
    nodeId: string,
    buckets: readonly number[],
  ): Promise<{ readonly found: readonly string[]; readonly isCut: boolean }> {
    const startAfter = this.#seenThrough.get(nodeId) ?? "";
    this.#seenThrough.delete(nodeId);
    const found: string[] = [];
    if (buckets.length === 0) return { found, isCut: false };
    const range = { buckets, startAfter, limit: askedMax };
    for await (const { contextId, own, theirs } of pairsWith(
      this.#parts,
      nodeId,
      range,
      this.#timing.askMs,
    )) {
      this.#listed += bucketCount / buckets.length;
      if (this.#changing.has(contextId)) continue;
      if (own !== undefined && theirs !== undefined && sameBytes(own.item, theirs.item)) continue;
      if (found.push(contextId) < nudgesMax) continue;
      this.#seenThrough.set(nodeId, contextId);
      return { found, isCut: true };
    }
    return { found, isCut: startAfter !== "" };
  }
}

/** After so many an answer says how far it has come. */
const pagesPerAnswerMax = 64;
/** Digests that are computed at the same time share a commit. */
const digestsAtOnce = 256;
const noItem = new Uint8Array();

type DigestKeeperParts = Omit<ReplicationInside, "locations" | "counts">;

/** What of a context is in the sums. */
type Counted = Omit<Digested, "isSaved">;

/**
 * Sums over everything this node keeps together with each other node. They are made of what is stored beside each context,
 * and follow what changes once that has come to rest; memory does not grow with the number of contexts.
 */
export class DigestKeeper {
  readonly #parts: DigestKeeperParts;
  readonly #turns = new SerialQueue();
  readonly #digests = new Map<string, Digest>();
  /** Contexts that are not in the sums as they are, with what is. */
  readonly #dirty = new Map<string, Counted | undefined>();
  /** Contexts at rest with entries that are not committed, as far as this node knows. */
  readonly unsettled = new Set<string>();
  /** Contexts that this node leads: their entries come without a word about the replica, so nothing is stored of them. */
  readonly #unsaved = new Map<string, Counted>();
  /** Contexts up to this one are in the sums; undefined once all are. */
  #scannedThrough: string | undefined = "";
  #scanning: Promise<void> | undefined;

  constructor(parts: DigestKeeperParts) {
    this.#parts = parts;
  }

  /** A context is about to change; `before` is what is stored of it. */
  changing(contextId: string, before: Replica | undefined): void {
    this.unsettled.delete(contextId);
    if (this.#dirty.has(contextId)) return;
    const unsaved = this.#unsaved.get(contextId);
    this.#unsaved.delete(contextId);
    const isCounted = before?.digestItem !== undefined && this.#isScanned(contextId);
    const { holders = [], digestItem = noItem } = before ?? {};
    this.#dirty.set(contextId, unsaved ?? (isCounted ? { holders, item: digestItem } : undefined));
  }

  /** Brings the sums up to date, as far as contexts have come to rest. */
  settle(): Promise<void> {
    return this.#turns.run(() => this.#settle());
  }

  async #settle(): Promise<void> {
    await (this.#scanning ??= this.#scan());
    const { contexts, clock } = this.#parts;
    const dirty = [...this.#dirty.keys()];
    for (let at = 0; at < dirty.length; at += digestsAtOnce) {
      if (at > 0) await clock.yield();
      await inLanes(dirty.slice(at, at + digestsAtOnce), digestsAtOnce, (contextId) =>
        contexts.use(contextId, (replica) => this.#count(replica)),
      );
    }
  }

  /** Puts a context into the sums as it is now, if it is at rest. */
  async #count(replica: ContextReplica): Promise<void> {
    if (replica.isBusy) return;
    const { contextId } = replica;
    const counted = this.#dirty.get(contextId);
    if (counted !== undefined) this.#change(contextId, counted, "subtract");
    this.#dirty.delete(contextId);
    const now = await replica.digested().catch((error: unknown) => {
      // It could not be written, and is not in the sums any more.
      this.#dirty.set(contextId, undefined);
      throw error;
    });
    // It has changed again before it was counted.
    if (this.#dirty.has(contextId)) this.#dirty.set(contextId, undefined);
    if (now === undefined || this.#dirty.has(contextId)) return;
    if (replica.isUnsettled) this.unsettled.add(contextId);
    this.#change(contextId, now, "add");
    if (!now.isSaved) this.#unsaved.set(contextId, now);
  }

  /** Contexts that are in no sum, because they have not come to rest since they began. */
  uncounted(): readonly string[] {
    return [...this.#dirty].flatMap(([contextId, counted]) => (counted === undefined ? [contextId] : []));
  }

  /** Answers another node that compares. */
  async compare(fromNodeId: string, { all, buckets }: PeerRequest<"digest">): Promise<PeerAnswer<"digest">> {
    await this.settle();
    const digest = this.#digestOf(fromNodeId);
    const { hasher } = this.#parts;
    if (Buffer.compare(digest.all(hasher), all) === 0) return { kind: "equal" };
    if (buckets.length === 0) return { kind: "differs" };
    return { kind: "buckets", differing: differingBuckets(digest.sums(), buckets) };
  }

  /** Asks another node if it has the same of all that both keep. Costs one short message. */
  async areEqual(nodeId: string, timeoutMs: number): Promise<boolean> {
    await this.settle();
    const { peers, hasher } = this.#parts;
    const all = this.#digestOf(nodeId).all(hasher);
    const answer = await peers.call(nodeId, "digest", { all, buckets: noItem }, { timeoutMs });
    return answer.kind === "equal";
  }

  /** Asks another node in which buckets it has something else. */
  async differing(nodeId: string, timeoutMs: number): Promise<readonly number[]> {
    if (await this.areEqual(nodeId, timeoutMs)) return [];
    const { peers, hasher } = this.#parts;
    const digest = this.#digestOf(nodeId);
    const all = digest.all(hasher);
    const second = await peers.call(nodeId, "digest", { all, buckets: digest.sums() }, { timeoutMs });
    return second.kind === "buckets" ? second.differing : [];
  }

  /** Returns what this node keeps of some buckets with another, after a look at a bounded number of contexts. */
  async buckets(
    fromNodeId: string,
    { buckets, startAfter, limit }: PeerRequest<"buckets">,
  ): Promise<PeerAnswer<"buckets">> {
    const { replicas, view, hasher, clock } = this.#parts;
    const wanted = new Set(buckets);
    const entries: DigestEntry[] = [];
    let through = startAfter;
    for (let pages = 0; pages < pagesPerAnswerMax; pages += 1) {
      const page = await replicas.replicas(through, pageMax);
      for (const replica of page) {
        const { contextId, committed, accepted, digestItem } = replica;
        if (entries.length >= limit) return { entries, through };
        through = contextId;
        if (!isHeld(replica, view.selfId) || !replica.holders.includes(fromNodeId)) continue;
        if (!wanted.has(bucketOf(contextId, hasher))) continue;
        const item = digestItem ?? this.#unsaved.get(contextId)?.item ?? noItem;
        entries.push({ contextId, latest: committed, committed, accepted, item });
      }
      if (page.length < pageMax) return { entries, through: undefined };
      await clock.yield();
    }
    return { entries, through };
  }

  /** Adds up what is stored. */
  async #scan(): Promise<void> {
    const { replicas, clock, log, view } = this.#parts;
    try {
      for (;;) {
        const page = await replicas.replicas(this.#scannedThrough ?? "", pageMax);
        for (const replica of page) {
          const { contextId, holders, digestItem } = replica;
          this.#scannedThrough = contextId;
          if (this.#dirty.has(contextId)) continue;
          if (digestItem !== undefined) this.#change(contextId, { holders, item: digestItem }, "add");
          else if (isHeld(replica, view.selfId)) this.#dirty.set(contextId, undefined);
        }
        if (page.length < pageMax) break;
        await clock.yield();
      }
      this.#scannedThrough = undefined;
    } catch (error) {
      this.#scanning = undefined;
      logFailure(log, "the digests for comparing replicas could not be computed", error);
      throw error;
    }
  }

  #isScanned(contextId: string): boolean {
    return this.#scannedThrough === undefined || compareCodePoints(contextId, this.#scannedThrough) <= 0;
  }

  #change(contextId: string, { holders, item }: Counted, how: "add" | "subtract"): void {
    const { view, hasher } = this.#parts;
    if (!holders.includes(view.selfId)) return;
    const bucket = bucketOf(contextId, hasher);
    for (const nodeId of holders) if (nodeId !== view.selfId) this.#digestOf(nodeId)[how](bucket, item);
  }

  #digestOf(nodeId: string): Digest {
    return this.#digests.getOrInsertComputed(nodeId, () => new Digest());
  }
}

/** What two nodes have of one context; undefined for one that has nothing. */
interface Pair {
  readonly contextId: string;
  readonly own: DigestEntry | undefined;
  readonly theirs: DigestEntry | undefined;
}

/**
 * Reads side by side what this node and another have in some buckets, in the byte order of ids, so that no more than a page of
 * either is in memory.
 */
export async function* pairsWith(
  { digests, peers }: Pick<AntiEntropyParts, "digests" | "peers">,
  nodeId: string,
  range: PeerRequest<"buckets">,
  timeoutMs: number,
): AsyncGenerator<Pair, void> {
  const own = entriesOf(range, (next) => digests.buckets(nodeId, next));
  const theirs = entriesOf(range, (next) => peers.call(nodeId, "buckets", next, { timeoutMs }));
  let mine = await own.next();
  let other = await theirs.next();
  while (mine.done !== true || other.done !== true) {
    const ids = [mine, other].flatMap(({ value }) => (value === undefined ? [] : [value.contextId]));
    const [contextId = ""] = ids.sort(compareCodePoints);
    const isMine = mine.value?.contextId === contextId;
    const isTheirs = other.value?.contextId === contextId;
    yield { contextId, own: isMine ? mine.value : undefined, theirs: isTheirs ? other.value : undefined };
    if (isMine) mine = await own.next();
    if (isTheirs) other = await theirs.next();
  }
}

/** Gives all contexts of some buckets that a node has, which is asked for one page after the other. */
async function* entriesOf(
  range: PeerRequest<"buckets">,
  ask: (next: PeerRequest<"buckets">) => Promise<PeerAnswer<"buckets">>,
): AsyncGenerator<DigestEntry, undefined> {
  for (let after: string | undefined = range.startAfter; after !== undefined;) {
    const { entries, through }: PeerAnswer<"buckets"> = await ask({ ...range, startAfter: after });
    yield* entries;
    after = through;
  }
  return undefined;
}
