import type { GetRequest, Watching, WatchRequest } from "../ledger/ledger-api.ts";
import type { FollowEvent, FollowRequest } from "../ledger/order/follow-port.ts";
import type { GetResult } from "../ledger/reader.ts";
import type { WatchSink } from "../ledger/watcher.ts";
import type { Integrity } from "../proofs/integrity.ts";
import type { SnapshotPart } from "../snapshots/snapshots.ts";
import { GuardedLedger } from "./guarded-ledger.ts";
import { type CallReads, contextsOf } from "./read-log.ts";

/** The ledger of one call that passes entries on. It logs each context that it returns entries of. */
export class LoggedLedger extends GuardedLedger {
  readonly #reads: CallReads;

  constructor(reads: CallReads, ...guarded: ConstructorParameters<typeof GuardedLedger>) {
    super(...guarded);
    this.#reads = reads;
  }

  override get integrity(): Integrity {
    const integrity = super.integrity;
    return {
      ...integrity,
      entryBundle: async (log, bundle) => {
        const read = await integrity.entryBundle(log, bundle);
        if (log.kind === "context") this.#reads.gives([{ context: log.contextId }]);
        return read;
      },
    };
  }

  override async get(request: GetRequest, signal?: AbortSignal): Promise<GetResult> {
    const result = await super.get(request, signal);
    // A stream gets entries only to find its place.
    if (this.#reads.method.passesOn === "pages" && result.entries.length > 0)
      this.#reads.gives([{ context: request.contextId }]);
    return result;
  }

  override snapshot(contextId: string): AsyncGenerator<SnapshotPart, void> {
    return each(super.snapshot(contextId), () => this.#reads.gives([{ context: contextId }]));
  }

  override watch(request: WatchRequest, sink: WatchSink): Promise<Watching> {
    const logged =
      <Items>(take: (items: Items) => boolean) =>
      (items: Items): boolean => {
        this.#reads.write({ context: request.contextId });
        return take(items);
      };
    const proofItems = sink.proofItems?.bind(sink);
    return super.watch(request, {
      entries: logged(sink.entries.bind(sink)),
      ...(proofItems && { proofItems: logged(proofItems) }),
      heartbeat: sink.heartbeat.bind(sink),
      caughtUp: sink.caughtUp.bind(sink),
      reset: sink.reset.bind(sink),
      ended: sink.ended.bind(sink),
    });
  }

  override follow(request: FollowRequest, signal: AbortSignal): AsyncGenerator<readonly FollowEvent[], void> {
    return each(super.follow(request, signal), (events) => {
      const entries = events.flatMap(({ news }) => (news.kind === "entry" ? [news] : []));
      this.#reads.gives([{ prefix: request.prefix }, ...contextsOf(entries)]);
    });
  }
}

async function* each<T>(items: AsyncIterable<T>, before: (item: T) => void): AsyncGenerator<T, void> {
  for await (const item of items) {
    before(item);
    yield item;
  }
}
