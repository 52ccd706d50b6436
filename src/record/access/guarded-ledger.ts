import { secretContextId } from "../../core/own-contexts.ts";
import type { AppendInput } from "../../core/validate.ts";
import type { Appended, Receipt } from "../ledger/append-unit.ts";
import type {
  AppendTerms,
  ContextInfo,
  ContextPage,
  GetRequest,
  LedgerApi,
  RecentPage,
  Watching,
  WatchRequest,
} from "../ledger/ledger-api.ts";
import type {
  FollowEvent,
  FollowRequest,
  Lag,
  LagRequest,
  ReadableContexts,
} from "../ledger/order/follow-port.ts";
import type { GetResult } from "../ledger/reader.ts";
import type { LastChangedRange, ListRange } from "../ledger/store-port.ts";
import type { WatchSink } from "../ledger/watcher.ts";
import type { Integrity, LogName } from "../proofs/integrity.ts";
import type { LoadInput, LoadResult } from "../snapshots/loader.ts";
import type { SnapshotPart } from "../snapshots/snapshots.ts";
import type { Turns } from "../../system/tasks/turns.ts";
import type { Need } from "./decide.ts";
import type { Pass } from "./pass.ts";
import { listReadable, listRecentReadable, readableContexts } from "./readable-list.ts";
import type { ReservedContexts } from "./reserved-contexts.ts";
import { covers, onAll, onContext, type Scope } from "./scopes.ts";

export type Writes = Pick<LedgerApi, "append" | "appendBatch" | "load">;

/** The ledger as one caller may use it. Streams are ended by their protocols, see `Pass.whileValid`. */
export class GuardedLedger implements LedgerApi {
  readonly #pass: Pass;
  readonly #ledger: LedgerApi;
  readonly #writes: Writes;
  readonly #reserved: ReservedContexts;

  constructor(pass: Pass, ledger: LedgerApi, writes: Writes, reserved: ReservedContexts) {
    this.#pass = pass;
    this.#ledger = ledger;
    this.#writes = writes;
    this.#reserved = reserved;
  }

  get integrity(): Integrity {
    return guardedIntegrity(this.#pass, this.#ledger);
  }

  get turns(): Turns {
    return this.#ledger.turns;
  }

  get hasOthers(): boolean {
    return this.#ledger.hasOthers;
  }

  append(contextId: string, input: AppendInput, terms: AppendTerms): Promise<Appended> {
    return this.appendUnder(onContext("append", contextId), contextId, input, terms);
  }

  /** Asks for `scope` in place of the scope to append. Only for entries whose context, key and form the server has chosen. */
  appendUnder(scope: Scope, contextId: string, input: AppendInput, terms: AppendTerms): Promise<Appended> {
    return this.#change(scope, contextId, () => this.#writes.append(contextId, input, this.#authored(terms)));
  }

  appendBatch(
    contextId: string,
    inputs: readonly AppendInput[],
    terms: AppendTerms,
  ): Promise<readonly Receipt[]> {
    return this.#change(onContext("append", contextId), contextId, () =>
      this.#writes.appendBatch(contextId, inputs, this.#authored(terms)),
    );
  }

  load(input: LoadInput, chunks: AsyncIterable<Uint8Array>): Promise<LoadResult> {
    const mayErase = this.#pass.may(onContext("erase", input.contextId));
    return this.#change(onContext("load", input.contextId), input.contextId, () =>
      this.#writes.load({ ...input, mayErase, holder: this.#pass.caller }, this.#whileValid(chunks)),
    );
  }

  /** Part of the answer to an append that was allowed: a refusal now would say that nothing was written. */
  prove(...entries: Parameters<LedgerApi["prove"]>): ReturnType<LedgerApi["prove"]> {
    return this.#ledger.prove(...entries);
  }

  async get(request: GetRequest, signal?: AbortSignal): Promise<GetResult> {
    demandContents(this.#pass, request.contextId);
    const result = await this.#ledger.get(this.#held(request), signal);
    // It may have waited for an entry that came after a revocation.
    if (request.minSequence > 0n) this.#pass.demand("caller");
    return result;
  }

  async watch(request: WatchRequest, sink: WatchSink): Promise<Watching> {
    demandContents(this.#pass, request.contextId);
    return await this.#ledger.watch(this.#held(request), sink);
  }

  follow(request: FollowRequest, signal: AbortSignal): AsyncGenerator<readonly FollowEvent[], void> {
    const readable = this.#readable(request.prefix);
    return this.#ledger.follow(this.#held({ ...request, readable }), signal);
  }

  async lag(request: LagRequest): Promise<Lag> {
    return await this.#ledger.lag({ ...request, readable: this.#readable(request.prefix) });
  }

  list(range: ListRange): Promise<ContextPage> {
    return listReadable(this.#pass, range, (part) => this.#list(part));
  }

  listRecent(range: LastChangedRange): Promise<RecentPage> {
    return listRecentReadable(this.#pass, range, {
      list: (part) => this.#list(part),
      listRecent: (part) => this.#listRecent(part),
    });
  }

  onChange(listener: (contextId: string) => void): () => void {
    return this.#ledger.onChange((contextId) => {
      if (covers(this.#pass.caller.scopes, onContext("read", contextId))) listener(contextId);
    });
  }

  async describe(contextId: string): Promise<ContextInfo> {
    this.#pass.demand(onContext("read", contextId));
    return await this.#ledger.describe(contextId);
  }

  snapshot(contextId: string): AsyncGenerator<SnapshotPart, void> {
    demandContents(this.#pass, contextId);
    return this.#ledger.snapshot(contextId, this.#pass.caller);
  }

  async #list(range: ListRange): Promise<ContextPage> {
    await this.turns.share(this.#pass.caller);
    const page = await this.#ledger.list(range);
    const contexts = page.contexts.filter(({ contextId }) => !this.#hides(contextId));
    // The next page begins after the last context of this one.
    const isSkipped = page.more && contexts.length === 0 && page.contexts.length > 0;
    return isSkipped ? await this.#list({ ...range, startAfter: secretContextId }) : { ...page, contexts };
  }

  async #listRecent(range: LastChangedRange): Promise<RecentPage> {
    await this.turns.share(this.#pass.caller);
    const page = await this.#ledger.listRecent(range);
    return { ...page, contexts: page.contexts.filter(({ contextId }) => !this.#hides(contextId)) };
  }

  #readable(prefix: string): ReadableContexts | undefined {
    const readable = readableContexts(this.#pass, prefix);
    if (!secretContextId.startsWith(prefix) || !this.#hides(secretContextId)) return readable;
    return {
      prefix: readable?.prefix ?? prefix,
      includes: (contextId) => contextId !== secretContextId && (readable?.includes(contextId) ?? true),
    };
  }

  /** A program that reads all that is listed must not meet a refusal. */
  #hides(contextId: string): boolean {
    return contextId === secretContextId && !covers(this.#pass.caller.scopes, onAll("operate"));
  }

  /** Not `async`, which would cost every append further promises. */
  #change<T>(scope: Scope, contextId: string, change: () => Promise<T>): Promise<T> {
    try {
      this.#pass.demand(scope);
      return this.#reserved.unlessReserved(contextId, change);
    } catch (error) {
      return Promise.reject(error);
    }
  }

  #authored(terms: AppendTerms): AppendTerms {
    const { caller } = this.#pass;
    return caller.author === "" ? terms : { ...terms, author: caller.author, holder: caller };
  }

  #held<Request extends GetRequest | WatchRequest | FollowRequest>(request: Request): Request {
    const { caller } = this.#pass;
    return caller.id === "" ? request : { ...request, holder: caller };
  }

  async *#whileValid(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    for await (const chunk of chunks) {
      this.#pass.demand("caller");
      yield chunk;
    }
    this.#pass.demand("caller");
  }
}

/** The ledger's secret is only for operators, whose backups have it anyway. */
function demandContents(pass: Pass, contextId: string): void {
  pass.demand(onContext("read", contextId));
  if (contextId === secretContextId) pass.demand(onAll("operate"));
}

/** Every caller may have hashes, checkpoints and keys of the log of logs. Its records name all contexts. */
export function needOfLog(log: LogName, part: "hashes" | "records"): Need {
  if (log.kind === "context") return onContext("read", log.contextId);
  return part === "hashes" ? "caller" : onAll("read");
}

function guardedIntegrity(pass: Pass, { integrity, turns }: LedgerApi): Integrity {
  const given = (need: Need): Integrity => {
    pass.demand(need);
    return integrity;
  };
  const withContents = (contextId: string): Integrity => {
    demandContents(pass, contextId);
    return integrity;
  };
  return {
    inclusion: async (id, sequence, size, profile) =>
      given(onContext("read", id)).inclusion(id, sequence, size, profile, pass.caller),
    evidence: async (id, sequence) => withContents(id).evidence(id, sequence),
    contextEvidence: async (id) => given(onContext("read", id)).contextEvidence(id),
    cosignedEvidence: async (id, sequence, cosigned) =>
      withContents(id).cosignedEvidence(id, sequence, cosigned, pass.caller),
    sealExtract: async (reading) => given("caller").sealExtract(reading),
    treeHead: async (log, size, profile) =>
      given(needOfLog(log, "hashes")).treeHead(log, size, profile, pass.caller),
    consistency: async (log, ...rest) => given(needOfLog(log, "hashes")).consistency(log, ...rest),
    checkpoint: async (log) => given(needOfLog(log, "hashes")).checkpoint(log),
    verifierKeys: async (log) => given(needOfLog(log, "hashes")).verifierKeys(log),
    tile: async (log, tile) => given(needOfLog(log, "hashes")).tile(log, tile),
    entryBundle: async (log, bundle) => {
      await turns.next(pass.caller);
      if (log.kind === "context") demandContents(pass, log.contextId);
      return await given(needOfLog(log, "records")).entryBundle(log, bundle);
    },
    verify: (log, signal) => given(needOfLog(log, "records")).verify(log, signal, pass.caller),
  };
}
