import { addCount } from "../../core/add-count.ts";
import { hasReason, ofContext } from "../rules/failures.ts";
import { othersToTry } from "../rules/view.ts";
import { asHome, askAgain, callFailure, isHomeless, notCurrent } from "./outcomes.ts";
import type { ClusterParts } from "./cluster-parts.ts";
import { LinkShares } from "./link-shares.ts";
import { decodeWatchNews, encodeStreamRequest, encodeWatchOpen, type WatchNews } from "./streams.ts";
import type { Cursor } from "../../core/cursor.ts";
import { LedgerError } from "../../core/errors.ts";
import type { Hasher } from "../../core/hasher.ts";
import { asLedgerError, refused } from "../../core/reasons.ts";
import { checkContextId, checkKeyFilter } from "../../core/validate.ts";
import type { Share } from "../../core/shared-pool.ts";
import type { Watching, WatchRequest } from "../../record/ledger/ledger-api.ts";
import { checkHeartbeat } from "../../record/ledger/request-checks.ts";
import type { StoredEntry } from "../../record/ledger/store-port.ts";
import { Span } from "../../record/ledger/tail.ts";
import type { WatchSink } from "../../record/ledger/watcher.ts";
import { withProofs } from "../../record/proofs/watch-proofs.ts";

/** Watches: of this node's copy if it has one, else of another node's. */
export class ClusterWatches {
  readonly #parts: ClusterParts;
  readonly #links: LinkShares;
  readonly #proxies = new Set<WatchProxy>();
  /** By context, where it is not 0, what {@link elsewhere} tells. */
  readonly #elsewhere = new Map<string, number>();

  constructor(parts: ClusterParts) {
    this.#parts = parts;
    this.#links = new LinkShares(parts.clock);
  }

  /** How many watches read from another node. */
  get proxied(): number {
    return this.#proxies.size;
  }

  async watch(request: WatchRequest, sink: WatchSink): Promise<Watching> {
    const { contextId } = request;
    checkContextId(contextId);
    checkKeyFilter(request.key);
    checkHeartbeat(request.heartbeatMs);
    const { routing, view } = this.#parts;
    const holders = await routing.keepers(contextId);
    if (!holders.includes(view.selfId)) return await this.#proxy(request, sink, holders);
    try {
      return await this.#parts.local.watch(request, sink);
    } catch (error) {
      if (!hasReason(error, "SEQUENCE_ABOVE_HEAD")) throw error;
      // The home knows if there is an entry at the cursor.
      const route = await routing.route(contextId);
      if (route.kind === "there") return await this.#proxy(request, sink, [route.nodeId]);
      return await this.#atHome(request, sink);
    }
  }

  /** How many more clients of this node watch a context than there are watches of its copy: those elsewhere, less those for others. */
  elsewhere(contextId: string): number {
    return this.#elsewhere.get(contextId) ?? 0;
  }

  /** Serves another node. It looks elsewhere if this one cannot. */
  async serve(request: WatchRequest, sink: WatchSink): Promise<Watching> {
    const { contextId } = request;
    const watching = await this.#serve(request, sink);
    addCount(this.#elsewhere, contextId, -1);
    let isOpen = true;
    return {
      wake: () => watching.wake(),
      resume: () => watching.resume(),
      close: () => {
        if (isOpen) addCount(this.#elsewhere, contextId, 1);
        isOpen = false;
        watching.close();
      },
    };
  }

  async #serve(request: WatchRequest, sink: WatchSink): Promise<Watching> {
    const { contextId } = request;
    checkContextId(contextId);
    const { routing, view, local } = this.#parts;
    if (!(await routing.keepers(contextId)).includes(view.selfId)) throw noCopy(contextId);
    const route = await routing.route(contextId).catch(() => undefined);
    if (route?.kind !== "here") return await local.watch(request, sink);
    return await this.#atHome(request, sink);
  }

  /** Ends every watch that reads from another node. */
  end(error: LedgerError): void {
    for (const proxy of this.#proxies) proxy.end(error);
  }

  /** Watches the copy of this node, which is the home. */
  async #atHome(request: WatchRequest, sink: WatchSink): Promise<Watching> {
    const { contextId } = request;
    const { routing, local } = this.#parts;
    const copy = await routing.readable(contextId);
    return await asHome(copy === "current", () => local.watch(request, sink));
  }

  async #proxy(request: WatchRequest, sink: WatchSink, nodes: readonly string[]): Promise<Watching> {
    const source = await this.#openAny(request, nodes);
    const cuttable = (opened: SharedSource): WatchSource => {
      opened.share.onCut(() => proxy.end(displaced()));
      return opened;
    };
    const proxy: WatchProxy = new WatchProxy(
      {
        request,
        sink,
        hasher: this.#parts.hasher,
        resume: (rest, failure) => this.#resume(rest, failure, () => this.#proxies.has(proxy)).then(cuttable),
        onOver: () => {
          this.#proxies.delete(proxy);
          addCount(this.#elsewhere, request.contextId, -1);
        },
      },
      cuttable(source),
    );
    addCount(this.#elsewhere, request.contextId, 1);
    this.#proxies.add(proxy);
    return proxy;
  }

  /** Opens the rest of a watch on any node that serves it; tries for a while. */
  async #resume(request: WatchRequest, failure: unknown, isWanted: () => boolean): Promise<SharedSource> {
    const { contextId } = request;
    if (!mayGoOn(failure)) throw failure;
    const open = async (): Promise<SharedSource> =>
      await this.#openAny(request, await this.#parts.routing.locate(contextId));
    return await askAgain(this.#parts, open, {
      forMs: this.#parts.timing.watchResumeMs,
      mayRepeat: (error) => mayGoOn(error) && isWanted(),
      prepare: async (error) => {
        if (isHomeless(error)) await this.#parts.routing.relocate(contextId);
      },
    });
  }

  /** Opens a watch on the first of these nodes that serves it. */
  async #openAny(request: WatchRequest, nodes: readonly string[]): Promise<SharedSource> {
    const { view } = this.#parts;
    let failure: unknown = noCopy(request.contextId);
    for (const nodeId of othersToTry(view, nodes)) {
      try {
        return await this.#openShared(nodeId, request);
      } catch (error) {
        // The next copy may reach further.
        failure = hasReason(error, "SEQUENCE_ABOVE_HEAD")
          ? await this.#aboveHead(request, nodeId, error)
          : error;
        if (!mayGoOn(failure)) throw failure;
      }
    }
    throw failure;
  }

  /** Returns what it means that a node has no entry at a cursor: only the home can tell that there is none. */
  async #aboveHead({ contextId }: WatchRequest, nodeId: string, error: unknown): Promise<unknown> {
    const route = await this.#parts.routing.route(contextId).catch(() => undefined);
    return route?.kind === "there" && route.nodeId === nodeId ? error : notCurrent(error);
  }

  async #openShared(nodeId: string, request: WatchRequest): Promise<SharedSource> {
    const share = this.#links.take(nodeId, request.holder);
    try {
      const source = await this.#links.withRoom(share, () => this.#open(nodeId, request));
      const close = (): void => {
        share.close();
        source.close();
      };
      return { ...source, close, share };
    } catch (error) {
      share.close();
      throw error;
    }
  }

  /** Opens a watch on a node. Rejects with what it refuses it with. */
  async #open(nodeId: string, request: WatchRequest): Promise<WatchSource> {
    const { peers, view } = this.#parts;
    const gone = new AbortController();
    // Other nodes are asked for all entries if there is something to prove: what is left out is proved too.
    const asked = request.proofs ? { ...request, key: "" } : request;
    const body = encodeStreamRequest("watch", encodeWatchOpen(asked));
    const messages = peers.open(nodeId, "watch", body, gone.signal)[Symbol.asyncIterator]();
    const stopLooking = view.onChange(() => {
      if (!view.isAlive(nodeId)) gone.abort();
    });
    const close = (): void => {
      stopLooking();
      gone.abort();
      messages.return?.().catch(() => {});
    };
    const next = async (): Promise<WatchNews | undefined> => {
      try {
        const { done, value } = await messages.next();
        return done === true ? undefined : decodeWatchNews(value);
      } catch (error) {
        throw callFailure(error, { node: view.nameOf(nodeId), writes: false });
      }
    };
    try {
      await next();
    } catch (error) {
      close();
      throw error;
    }
    return { next, close };
  }
}

/** A watch that ended so may go on elsewhere. */
function mayGoOn(error: unknown): boolean {
  if (error === undefined || hasReason(error, "TOO_MANY_WATCHERS", "PEER_BUSY")) return true;
  return error instanceof LedgerError && error.code === "UNAVAILABLE";
}

function displaced(): LedgerError {
  const text =
    "this caller has the most watches that read from another node, and another caller needs the capacity";
  return refused("TOO_MANY_WATCHERS", text, {
    remedy: "watch fewer contexts, or retry when others have ended",
  });
}

function noCopy(contextId: string): LedgerError {
  const text = `no node that stores context ${JSON.stringify(contextId.slice(0, 64))} serves it`;
  return refused("NOT_HOME", text, { ...ofContext(contextId), retryAfterMs: 200 });
}

/** One connection of a proxied watch to a node that serves it. */
export interface WatchSource {
  /** Resolves with undefined at the end. */
  next(): Promise<WatchNews | undefined>;
  /** The node is not wanted any more. */
  close(): void;
}

interface SharedSource extends WatchSource {
  readonly share: Share;
}

export interface ProxyOptions {
  readonly request: WatchRequest;
  readonly sink: WatchSink;
  readonly hasher: Hasher;
  /**
   * Finds a node that serves the rest of a watch after its last one was lost, and goes on trying. Rejects when there is no
   * point in that any more.
   */
  readonly resume: (request: WatchRequest, failure: unknown) => Promise<WatchSource>;
  /** Called once, when the watch is over. */
  readonly onOver: () => void;
}

/**
 * A watch of a context that this node does not keep. It reads from a node that does, and goes on with another one after the
 * last entry it has given to its sink: without a gap, without a repeat, and unnoticed.
 */
export class WatchProxy implements Watching {
  readonly isElsewhere = true;
  readonly #options: ProxyOptions;
  #source: WatchSource;
  #sink: WatchSink;
  #cursor: Cursor;
  #isCaughtUp = false;
  /** The next edge is where proofs begin; later ones say what is known. */
  #wantsEdge: boolean;
  #isOver = false;
  #isPumping = false;
  #isBlocked = false;
  #unblock: () => void = () => {};

  constructor(options: ProxyOptions, source: WatchSource) {
    this.#options = options;
    this.#source = source;
    this.#sink = options.sink;
    this.#cursor = options.request.from;
    this.#wantsEdge = options.request.proofs;
  }

  wake(): void {
    if (this.#isPumping || this.#isOver) return;
    this.#isPumping = true;
    this.#pump().catch(reportError);
  }

  resume(): void {
    this.#isBlocked = false;
    this.#unblock();
    this.wake();
  }

  close(): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#source.close();
    this.#unblock();
    this.#options.onOver();
  }

  /** Ends the watch and tells the client why. Idempotent. */
  end(error: LedgerError): void {
    if (this.#isOver) return;
    this.close();
    try {
      this.#options.sink.ended(error);
    } catch {
      // A sink that throws has no client.
    }
  }

  /** Gives the sink what comes, until the watch is over. Never rejects. */
  async #pump(): Promise<void> {
    while (!this.#isOver) {
      let failure: unknown;
      try {
        for (;;) {
          const news = await this.#source.next();
          if (this.#isOver) return;
          if (news === undefined) break;
          this.#give(news);
          if (this.#isOver) return;
          // Nothing is taken from the other node while the client does not take it from this one.
          while (this.#isBlocked && !this.#isOver)
            await new Promise<void>((resolve) => (this.#unblock = resolve));
        }
      } catch (error) {
        failure = error;
      }
      if (this.#isOver) return;
      this.#source.close();
      try {
        const source = await this.#options.resume({ ...this.#options.request, from: this.#cursor }, failure);
        this.#source = source;
        if (this.#isOver) source.close();
      } catch (error) {
        this.end(asLedgerError(error));
      }
    }
  }

  #give(news: WatchNews): void {
    try {
      switch (news.case) {
        case undefined:
        case "begun":
          return;
        case "entries":
          return this.#giveEntries(news.value);
        case "heartbeat":
          this.#isBlocked = !this.#sink.heartbeat(news.value);
          return;
        case "caughtUp":
          if (this.#cursor.sequence === "latest") this.#cursor = { sequence: news.value };
          if (this.#isCaughtUp) return;
          this.#isCaughtUp = true;
          return this.#sink.caughtUp(news.value);
        case "reset":
          this.#cursor = { sequence: news.value };
          this.#wantsEdge = this.#options.request.proofs;
          return this.#options.sink.reset(news.value);
        case "edge":
          return this.#begin(news.value);
      }
    } catch {
      // A sink that throws although it must not is one whose client has gone.
      this.close();
    }
  }

  #giveEntries(entries: readonly StoredEntry[]): void {
    // What was given is not given again, whatever the other node thinks.
    const { sequence } = this.#cursor;
    const after = sequence === "latest" ? 0 : sequence;
    const fresh = entries.filter((entry) => entry.sequence > after);
    const last = fresh.at(-1);
    if (last === undefined) return;
    this.#cursor = { sequence: last.sequence, hashPrefix: last.contentHash.slice(0, 8) };
    this.#isBlocked = !this.#sink.entries(new Span(fresh));
  }

  /** Proofs are made here, of entries and the edge of the tree that they follow. */
  #begin(frontier: Parameters<typeof withProofs>[1]["frontier"]): void {
    if (this.#cursor.sequence === "latest") this.#cursor = { sequence: frontier.size };
    if (!this.#wantsEdge) return;
    this.#wantsEdge = false;
    const { sink, request, hasher } = this.#options;
    this.#sink = withProofs(sink, { key: request.key, frontier, hasher });
  }
}
