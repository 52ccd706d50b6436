/**
 * The ledger of a node of a cluster: it answers every request, with the help of the nodes that keep what is asked for.
 *
 * @module
 */

import type { Holder } from "../../core/shared-pool.ts";
import { compareCodePoints } from "../../core/entry.ts";
import { longestCopies } from "../../record/ledger/recent-lists.ts";
import type { PeerRequest } from "../peers/messages.ts";
import type { ForwardedCall } from "./call-codecs.ts";
import {
  forwardedAppend,
  forwardedBatch,
  forwardedDescribe,
  forwardedGet,
  forwardedList,
  forwardedLoad,
  forwardedStoredKeys,
} from "./calls.ts";
import { ClusterAppends } from "./cluster-appends.ts";
import { censusPages, forwardedCensus, ownCensus } from "./cluster-census.ts";
import { changedOnAllNodes, forwardedChangedContexts } from "./cluster-changed-contexts.ts";
import { ClusterCopies, ClusterLoads } from "./cluster-copies.ts";
import { ClusterIntegrity, forwardedProve, forwardedTile, prove, proverNames } from "./cluster-integrity.ts";
import type { CallTerms, ClusterParts } from "./cluster-parts.ts";
import { ClusterReads } from "./cluster-reads.ts";
import { forwardedRecentList, listAllRecent } from "./cluster-recent-lists.ts";
import { ClusterWatches } from "./cluster-watches.ts";
import { anyCopySuffix, Forwarder } from "./forwarder.ts";
import { listsOfAll, withReport } from "./node-lists.ts";
import { toldToPeer, shorterThanKnown } from "./outcomes.ts";
import { decodeWatchOpen, snapshotParts, verifySteps, watchMessages } from "./streams.ts";
import { ClusterFollowing } from "../following/cluster-following.ts";
import {
  forwardedOrderLag,
  forwardedOrderNews,
  forwardedOrderPage,
  forwardedOrderSizes,
  forwardedOrderStart,
} from "../following/order-calls.ts";
import type { LedgerError } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import { asLedgerError, refused } from "../../core/reasons.ts";
import { decodeUtf8 } from "../../core/utf8.ts";
import type { AppendInput } from "../../core/validate.ts";
import type { Appended, Receipt } from "../../record/ledger/append-unit.ts";
import {
  type AppendTerms,
  type ChangedRange,
  type ChangeReport,
  type ContextInfo,
  type ContextPage,
  getDefaults,
  type GetRequest,
  type LedgerApi,
  type RecentPage,
  type Watching,
  type WatchRequest,
} from "../../record/ledger/ledger-api.ts";
import { uint64Max } from "../../core/cursor.ts";
import type { FollowEvent, FollowRequest, Lag, LagRequest } from "../../record/ledger/order/follow-port.ts";
import type { GetResult } from "../../record/ledger/reader.ts";
import { checkListRange } from "../../record/ledger/request-checks.ts";
import type { LastChangedRange, ListRange, StoredEntry } from "../../record/ledger/store-port.ts";
import type { WatchSink } from "../../record/ledger/watcher.ts";
import type { Inclusion, Integrity } from "../../record/proofs/integrity.ts";
import type { LoadInput, LoadResult } from "../../record/snapshots/loader.ts";
import type { SnapshotPart } from "../../record/snapshots/snapshots.ts";
import type { Turns } from "../../system/tasks/turns.ts";
import { type StreamRequest, StreamRequestSchema } from "../../gen/converge/peer/v1/forward_pb.ts";
import { fromBinary } from "@bufbuild/protobuf";

export type Answer<Input = Uint8Array, Output = Uint8Array> = (
  input: Input,
  terms: CallTerms & { readonly signal: AbortSignal },
) => Promise<Output>;

/**
 * A {@link LedgerApi} over all nodes. What this node is the home of, it answers as a ledger alone does; the rest goes where it
 * belongs. Errors of other nodes come back as they are.
 */
export class ClusterLedger implements LedgerApi {
  readonly integrity: Integrity;
  readonly watches: ClusterWatches;
  /** Refuses watches while it is set. */
  cutOff: LedgerError | undefined;
  readonly #parts: ClusterParts;
  readonly #appends: ClusterAppends;
  readonly #reads: ClusterReads;
  readonly following: ClusterFollowing;
  readonly #copies: ClusterCopies;
  readonly #loads: ClusterLoads;
  /** Answers to calls that other nodes pass on. */
  readonly #answers: ReadonlyMap<string, Answer>;

  /** `further` are calls of other nodes that other parts answer. */
  constructor(parts: ClusterParts, further: readonly [string, Answer][] = []) {
    const forwarder = new Forwarder(parts);
    this.#parts = parts;
    this.#appends = new ClusterAppends(parts, forwarder);
    this.#reads = new ClusterReads(parts, forwarder);
    this.watches = new ClusterWatches(parts);
    this.following = new ClusterFollowing(parts, this);
    this.#copies = new ClusterCopies(parts);
    this.#loads = new ClusterLoads(parts, forwarder);
    this.integrity = this.#proofs({ hops: 0 });
    this.#answers = new Map([...this.#allAnswers(), ...further]);
  }

  append(contextId: string, input: AppendInput, terms: AppendTerms): Promise<Appended> {
    return this.#appends.append(contextId, input, { ...terms, hops: 0 });
  }

  appendBatch(
    contextId: string,
    inputs: readonly AppendInput[],
    terms: AppendTerms,
  ): Promise<readonly Receipt[]> {
    return this.#appends.appendBatch(contextId, inputs, { ...terms, hops: 0 });
  }

  prove(
    contextId: string,
    entries: readonly Pick<StoredEntry, "sequence" | "contentHash">[],
  ): readonly Inclusion[] | Promise<readonly Inclusion[]> {
    const { routing, local } = this.#parts;
    if (routing.isCurrent(contextId)) return local.prove(contextId, entries);
    return this.#reads.prove({ contextId, leaves: entries }, { hops: 0 });
  }

  get(request: GetRequest, signal?: AbortSignal): Promise<GetResult> {
    const { routing, local } = this.#parts;
    const { contextId, knownSequence, holder } = request;
    const reading = routing.isCurrent(contextId)
      ? local.get(request, signal)
      : this.#reads.get(request, { hops: 0, signal, holder });
    if (knownSequence === undefined) return reading;
    return reading.then((answer) => {
      if (answer.latestSequence < knownSequence) throw shorterThanKnown(contextId);
      return answer;
    });
  }

  watch(request: WatchRequest, sink: WatchSink): Promise<Watching> {
    const { routing, local } = this.#parts;
    if (this.cutOff !== undefined) return Promise.reject(this.cutOff);
    if (routing.isCurrent(request.contextId)) return local.watch(request, sink);
    if (request.from.sequence === "latest") return this.#watchNewEntries(request, sink);
    return this.watches.watch(request, sink);
  }

  /** A copy may be behind, and would take entries that were acknowledged before the watch for new ones. */
  async #watchNewEntries(request: WatchRequest, sink: WatchSink): Promise<Watching> {
    const { contextId, holder } = request;
    const { latestSequence } = await this.get({
      ...getDefaults,
      contextId,
      holder,
      afterSequence: uint64Max,
    });
    return await this.watch({ ...request, from: { sequence: latestSequence } }, sink);
  }

  async *follow(request: FollowRequest, signal: AbortSignal): AsyncGenerator<readonly FollowEvent[], void> {
    if (this.cutOff !== undefined) throw this.cutOff;
    yield* this.following.follow(request, signal);
  }

  lag(request: LagRequest): Promise<Lag> {
    return this.following.lag(request);
  }

  list(range: ListRange): Promise<ContextPage> {
    return listAll(this.#parts, range, (contextId) => this.describe(contextId));
  }

  listRecent(range: LastChangedRange): Promise<RecentPage> {
    return listAllRecent(this.#parts, range, (contextId) => this.describe(contextId));
  }

  changedContexts(range: ChangedRange): Promise<ChangeReport> {
    return changedOnAllNodes(this.#parts, range);
  }

  /** As `Census.list`. */
  async census(range: ListRange): Promise<ContextPage> {
    const { pages, unanswered } = await censusPages(this.#parts, range);
    return { ...mergedList(pages, range), unanswered };
  }

  onChange(listener: (contextId: string) => void): () => void {
    return this.#parts.local.onChange(listener);
  }

  get turns(): Turns {
    return this.#parts.local.turns;
  }

  get hasOthers(): boolean {
    return this.#parts.view.roster().length > 1;
  }

  describe(contextId: string): Promise<ContextInfo> {
    return this.#reads.describe(contextId, { hops: 0 });
  }

  storedKeys(contextId: string, keys: readonly string[]): Promise<readonly string[]> {
    return this.#reads.storedKeys(contextId, keys, { hops: 0 });
  }

  snapshot(contextId: string, holder?: Holder): AsyncGenerator<SnapshotPart, void> {
    return this.#copies.snapshot(contextId, holder);
  }

  load(input: LoadInput, chunks: AsyncIterable<Uint8Array>): Promise<LoadResult> {
    return this.#loads.load(input, chunks);
  }

  /** Answers a call of a client of another node. Rejects with LedgerError. */
  async handleForward(
    request: PeerRequest<"forward">,
    signal: AbortSignal,
  ): Promise<{ readonly body: Uint8Array }> {
    const { method, hops, body } = request;
    const anyCopy = method.endsWith(anyCopySuffix);
    const answer = this.#answers.get(anyCopy ? method.slice(0, -anyCopySuffix.length) : method);
    if (answer === undefined) throw unknownMethod(method);
    try {
      return { body: await answer(body, { hops, signal, anyCopy }) };
    } catch (error) {
      throw asLedgerError(toldToPeer(error));
    }
  }

  /** Serves another node a stream: a watch, or what goes through a whole copy. Throws LedgerError. */
  async *handleOpen(body: Uint8Array, signal: AbortSignal): AsyncGenerator<Uint8Array, void> {
    try {
      yield* this.#stream(fromBinary(StreamRequestSchema, body), signal);
    } catch (error) {
      throw asLedgerError(toldToPeer(error));
    }
  }

  async *#stream({ method, body }: StreamRequest, signal: AbortSignal): AsyncGenerator<Uint8Array, void> {
    const { local } = this.#parts;
    if (method === "watch") {
      const request = decodeWatchOpen(body);
      yield* watchMessages((sink) => this.watches.serve(request, sink), signal);
    } else if (method === "snapshot") {
      const contextId = decodeUtf8(body);
      for await (const part of this.#copies.serve(contextId, () => local.snapshot(contextId))) {
        if (signal.aborted) return;
        yield snapshotParts.encode(part);
      }
    } else if (method === "verify") {
      const log = { kind: "context", contextId: decodeUtf8(body) } as const;
      for await (const step of this.#copies.serve(log.contextId, () => local.integrity.verify(log, signal)))
        yield verifySteps.encode(step);
    } else throw unknownMethod(method);
  }

  /** What is proven for a call that came like this. */
  #proofs(terms: CallTerms): ClusterIntegrity {
    return new ClusterIntegrity(this.#parts.local.integrity, this.#reads, this.#copies, terms);
  }

  #allAnswers(): [string, Answer][] {
    return [
      on(forwardedAppend, ({ contextId, given, minCopies, salt, author }, terms) =>
        this.#appends.append(contextId, given, { ...terms, minCopies, salt, author }),
      ),
      on(forwardedBatch, ({ contextId, given, minCopies, salt, author }, terms) =>
        this.#appends.appendBatch(contextId, given, { ...terms, minCopies, salt, author }),
      ),
      on(forwardedGet, (request, terms) => this.#reads.get(request, terms)),
      on(forwardedDescribe, ({ contextId }, terms) => this.#reads.describe(contextId, terms)),
      on(forwardedStoredKeys, ({ contextId, keys }, terms) => this.#reads.storedKeys(contextId, keys, terms)),
      on(forwardedList, async (range) => withReport(this.#parts, await this.#parts.local.list(range))),
      on(forwardedRecentList, async (range) =>
        withReport(this.#parts, await this.#parts.local.listRecent(range)),
      ),
      on(forwardedChangedContexts, (range) => this.#parts.local.changedContexts(range)),
      on(forwardedCensus, (range) => ownCensus(this.#parts, range)),
      on(forwardedOrderStart, (from) => this.following.own.start(from)),
      on(forwardedOrderPage, (place) => this.following.pageForNode(place)),
      on(forwardedOrderSizes, (place) => this.following.own.sizes(place, place.contextIds)),
      on(forwardedOrderLag, (place) => this.following.countForNode(place)),
      on(forwardedOrderNews, (known) => this.following.news(known)),
      on(forwardedLoad, (step, terms) => this.#loads.step(step, terms)),
      on(forwardedProve, (call, terms) => this.#reads.prove(call, terms)),
      on(forwardedTile, ({ contextId, entries, ...tile }, terms) => {
        const log = { kind: "context", contextId } as const;
        const tiles = this.#proofs(terms);
        return entries ? tiles.entryBundle(log, tile) : tiles.tile(log, tile);
      }),
      ...proverNames.map((name): [string, Answer] => [
        name,
        (body, terms) => prove(this.#proofs(terms), name, body),
      ]),
    ];
  }
}

export function on<Input, Output>(
  call: ForwardedCall<Input, Output>,
  answer: Answer<Input, Output>,
): [string, Answer] {
  return [
    call.method,
    async (body, terms) => call.answer.encode(await answer(call.question.decode(body), terms)),
  ];
}

function unknownMethod(method: string): LedgerError {
  return refused("FORWARD_UNKNOWN", `this node knows no operation ${JSON.stringify(method.slice(0, 64))}`, {
    value: method.slice(0, 64),
  });
}

/** Lists the contexts of all nodes, and says which were not heard. */
export async function listAll(
  parts: ClusterParts,
  range: ListRange,
  describe: LedgerApi["describe"],
): Promise<ContextPage> {
  checkListRange(range);
  const { pages, described, unanswered } = await listsOfAll(parts, {
    ...range,
    call: forwardedList,
    range,
    ownPage: () => parts.local.list(range),
    describe,
  });
  return { ...mergedList([...pages, { contexts: described, more: false }], range), unanswered };
}

/**
 * Returns the next page of what all nodes have, from a page of each: every context once, as the node with the most of it
 * says. Goes only as far as every node that has more has told.
 */
function mergedList(pages: readonly ContextPage[], { limit }: Pick<ListRange, "limit">): ContextPage {
  const unfinished = pages.filter(({ more }) => more);
  const [bound] = unfinished
    .flatMap(({ contexts }) => contexts.at(-1)?.contextId ?? [])
    .sort(compareCodePoints);
  const sorted = longestCopies(pages).sort((a, b) => compareCodePoints(a.contextId, b.contextId));
  const contexts = sorted
    .filter(({ contextId }) => bound === undefined || compareCodePoints(contextId, bound) <= 0)
    .slice(0, limit || limits.listContextsDefault);
  return { contexts, more: unfinished.length > 0 || contexts.length < sorted.length };
}
