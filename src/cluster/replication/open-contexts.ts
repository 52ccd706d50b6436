import { addCount } from "../../core/add-count.ts";
import type { Replicas } from "./replicas.ts";
import type { Replica } from "../store/tables.ts";
import { limits } from "../../core/limits.ts";
import type { ContextState } from "../../record/ledger/context-state.ts";
import type { ContextReplica } from "./context-replica.ts";

/** Contexts that are forgotten together: finding the oldest key of a Map steps over all that were deleted before it. */
const evictedAtOnce = Math.ceil(limits.replicasCachedMax / 64);
/** Contexts looked at, at most, to find those. */
const looksMax = 8 * evictedAtOnce;
/** So many of the newest contexts keep their place when they are opened again. */
const recentPlaces = limits.replicasCachedMax / 4;

interface OpenContext {
  readonly replica: ContextReplica;
  /** Rises from the oldest context to the newest. */
  readonly place: number;
}

export interface OpenContextsParts {
  readonly replicas: Pick<Replicas, "acquire" | "release">;
  readonly create: (contextId: string, state: ContextState) => ContextReplica;
  /** A context that this node led is forgotten; `before` is what is stored of it. */
  readonly forgets: (contextId: string, before: Replica | undefined) => void;
}

/** The contexts that replication has in memory: those that are in use, and as many others as fit. */
export class OpenContexts {
  readonly #parts: OpenContextsParts;
  /** Least recently opened first. */
  readonly #contexts = new Map<string, OpenContext>();
  readonly #opening = new Map<string, Promise<ContextReplica>>();
  /** How many use each context, also such as are being read. */
  readonly #uses = new Map<string, number>();
  #lastPlace = 0;
  #evictAtSize: number = limits.replicasCachedMax;
  #isStopped = false;

  constructor(parts: OpenContextsParts) {
    this.#parts = parts;
  }

  get(contextId: string): ContextReplica | undefined {
    return this.#contexts.get(contextId)?.replica;
  }

  all(): ContextReplica[] {
    return Array.from(this.#contexts.values(), ({ replica }) => replica);
  }

  /** Those that this node leads. Costs a look at each that is in memory. */
  get led(): LedCounts {
    const led: LedCounts = { contexts: 0, behind: 0, short: 0, entriesWaiting: 0 };
    for (const { lead, isShort } of this.all()) {
      if (lead === undefined) continue;
      led.contexts += 1;
      if (lead.latest > 0 && lead.copiesOf(lead.latest) < lead.holders.length) led.behind += 1;
      if (isShort) led.short += 1;
      led.entriesWaiting += lead.latest - lead.committed;
    }
    return led;
  }

  /** Returns a context, which is read if it is not in memory. Rejects with LedgerError if it cannot be. */
  open(contextId: string): Promise<ContextReplica> {
    const known = this.#contexts.get(contextId);
    if (known !== undefined) {
      if (this.#lastPlace - known.place > recentPlaces) this.#putLast(contextId, known.replica);
      return Promise.resolve(known.replica);
    }
    return this.#opening.getOrInsertComputed(contextId, () =>
      this.#read(contextId).finally(() => this.#opening.delete(contextId)),
    );
  }

  /** Does something with a context, which is not forgotten before that is over. */
  async use<Result>(contextId: string, work: (replica: ContextReplica) => Promise<Result>): Promise<Result> {
    addCount(this.#uses, contextId, 1);
    try {
      return await work(await this.open(contextId));
    } finally {
      addCount(this.#uses, contextId, -1);
    }
  }

  /** Forgets all of them. */
  stop(): void {
    this.#isStopped = true;
    for (const context of this.all()) this.#close(context);
    this.#contexts.clear();
  }

  async #read(contextId: string): Promise<ContextReplica> {
    const state = await this.#parts.replicas.acquire(contextId);
    const replica = this.#parts.create(contextId, state);
    if (this.#isStopped) this.#parts.replicas.release(state);
    else {
      if (this.#contexts.size >= this.#evictAtSize) this.#evict();
      // Nobody has used it yet.
      this.#putLast(contextId, replica);
    }
    return replica;
  }

  #putLast(contextId: string, replica: ContextReplica): void {
    this.#lastPlace += 1;
    this.#contexts.delete(contextId);
    this.#contexts.set(contextId, { replica, place: this.#lastPlace });
  }

  /** Forgets contexts that nobody needs now; a leader that is forgotten takes over again. */
  #evict(): void {
    for (const [contextId, { replica }] of this.#contexts.entries().take(looksMax)) {
      if (this.#contexts.size <= limits.replicasCachedMax - evictedAtOnce) break;
      if (replica.isInUse || this.#uses.has(contextId)) this.#putLast(contextId, replica);
      else {
        this.#contexts.delete(contextId);
        if (replica.lead !== undefined) this.#parts.forgets(contextId, replica.shared?.replica);
        this.#close(replica);
      }
    }
    this.#evictAtSize = this.#contexts.size + evictedAtOnce;
  }

  #close(replica: ContextReplica): void {
    replica.close();
    this.#parts.replicas.release(replica.state);
  }
}

/** The contexts that this node leads, as far as they are in memory. */
export interface LedCounts {
  contexts: number;
  /** Of which a holder is not known to have everything. */
  behind: number;
  /** Of which fewer holders are alive than an entry needs. */
  short: number;
  /** Entries that are stored here and not yet on enough others. */
  entriesWaiting: number;
}
