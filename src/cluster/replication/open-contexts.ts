import { addCount } from "../../core/add-count.ts";
import type { Replicas } from "./replicas.ts";
import type { Replica } from "../store/tables.ts";
import { limits } from "../../core/limits.ts";
import type { ContextState } from "../../record/ledger/context-state.ts";
import type { ContextReplica } from "./context-replica.ts";

/** Contexts looked at, at most, to find some that can be forgotten. */
const looksMax = 8;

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
  readonly #contexts = new Map<string, ContextReplica>();
  readonly #opening = new Map<string, Promise<ContextReplica>>();
  /** How many use each context, also such as are being read. */
  readonly #uses = new Map<string, number>();
  #isStopped = false;

  constructor(parts: OpenContextsParts) {
    this.#parts = parts;
  }

  get(contextId: string): ContextReplica | undefined {
    return this.#contexts.get(contextId);
  }

  /** Those that this node leads. Costs a look at each that is in memory. */
  get led(): LedCounts {
    const led: LedCounts = { contexts: 0, behind: 0, short: 0, entriesWaiting: 0 };
    for (const { lead, isShort } of this.#contexts.values()) {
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
      this.#contexts.delete(contextId);
      this.#contexts.set(contextId, known);
      return Promise.resolve(known);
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
    for (const context of this.#contexts.values()) this.#close(context);
    this.#contexts.clear();
  }

  async #read(contextId: string): Promise<ContextReplica> {
    const state = await this.#parts.replicas.acquire(contextId);
    const replica = this.#parts.create(contextId, state);
    if (this.#isStopped) this.#parts.replicas.release(state);
    else {
      this.#evict();
      // Nobody has used it yet.
      this.#contexts.set(contextId, replica);
    }
    return replica;
  }

  /** Forgets contexts that nobody needs now; a leader that is forgotten takes over again. */
  #evict(): void {
    let looks = looksMax;
    for (const [contextId, replica] of this.#contexts) {
      if (this.#contexts.size < limits.replicasCachedMax || looks === 0) return;
      looks -= 1;
      this.#contexts.delete(contextId);
      if (replica.isInUse || this.#uses.has(contextId)) this.#contexts.set(contextId, replica);
      else {
        if (replica.lead !== undefined) this.#parts.forgets(contextId, replica.shared?.replica);
        this.#close(replica);
      }
    }
  }

  #close(replica: ContextReplica): void {
    replica.close();
    this.#parts.replicas.release(replica.state);
  }
}

/** What replication has done since it was started. */
export class ReplicationCounts {
  /** Times that this node became the leader of a context. */
  takeovers = 0;
  /** Times that acknowledged entries were superseded here. */
  forks = 0;
  /** Entries and nodes of trees that were put right, and tries that put nothing right. */
  readonly repairs = { entries: 0, nodes: 0, copies: 0, failures: 0 };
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
