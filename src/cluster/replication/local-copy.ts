import { packedHashes } from "./incoming-rows.ts";
import type { ReplicationParts } from "./parts.ts";
import { SerialQueue } from "../../system/tasks/serial.ts";
import { deposed } from "./refusals.ts";
import { type SharedContext, sharedOf } from "./shared-context.ts";
import { type Epoch, noEpoch, sameEpoch } from "../rules/epoch.ts";
import type { Holding, Position } from "../rules/peer-messages.ts";
import { type HolderView, isHeld, type Terms, termsOf } from "../rules/terms.ts";
import type { Replica } from "../store/tables.ts";
import type { Frontier } from "../../core/hasher.ts";
import type { ContextState } from "../../record/ledger/context-state.ts";
import type { StoredEntry } from "../../record/ledger/store-port.ts";
import { emptyFrontier, frontierRoot } from "../../core/merkle/frontier.ts";

const nothing = new Uint8Array();
const noTerms: Terms = { holders: [], promised: noEpoch, accepted: noEpoch, committed: 0, leaving: false };

/** One context as this node has it: entries, the root over them, and what was promised and accepted. */
export class LocalCopy {
  readonly contextId: string;
  readonly state: ContextState;
  readonly parts: ReplicationParts;
  /** What is written about the context, one after the other. */
  readonly turns = new SerialQueue();
  /** The edge of the tree over all entries, if it is known. */
  #tip: { readonly frontier: Frontier; readonly root: Uint8Array } | undefined;

  constructor(parts: ReplicationParts, state: ContextState) {
    this.contextId = state.id;
    this.state = state;
    this.parts = parts;
  }

  /** Undefined if nothing was promised about the context, and nobody else keeps it. */
  get shared(): SharedContext | undefined {
    return sharedOf(this.state);
  }

  get latest(): number {
    return this.state.local?.latest ?? 0;
  }

  /** The newest entry that may be seen, which is committed. */
  get committed(): number {
    return this.state.head?.latest ?? 0;
  }

  get terms(): Terms | undefined {
    const { selfId } = this.parts.view;
    return termsOf({ selfId, latest: this.latest, root: nothing, terms: this.shared?.replica });
  }

  /** True if this copy counts. */
  get isHolder(): boolean {
    return isHeld(this.terms, this.parts.view.selfId);
  }

  /** True if there are entries of which this node does not know that they are committed. */
  get isUnsettled(): boolean {
    return this.latest > this.committed;
  }

  /** What is written, or would be, of what was promised and accepted. */
  get replica(): Replica | undefined {
    return this.shared?.replica ?? (this.terms && this.#replicaOf(this.terms));
  }

  /** Where the entries end, if that is known without a look at the store. */
  get tip(): Position | undefined {
    if (this.#tip === undefined && this.latest === 0) this.#setTip(emptyFrontier);
    const tip = this.#tip;
    return tip?.frontier.size === this.latest ? { latest: this.latest, root: tip.root } : undefined;
  }

  /** Where the entries end. */
  async position(): Promise<Position> {
    for (;;) {
      const known = this.tip;
      if (known !== undefined) return known;
      const { latest } = this;
      const frontier = await this.parts.replicas.frontier(this.state, latest);
      if (this.latest === latest) this.#setTip(frontier);
    }
  }

  /** The local head has moved; `rows` are the entries in between, if they are at hand. */
  moved(rows: readonly StoredEntry[] | undefined): void {
    const tip = this.#tip;
    if (rows === undefined || tip === undefined || tip.frontier.size + rows.length !== this.latest) {
      this.#tip = undefined;
      return;
    }
    this.#setTip(this.parts.hasher.extend(tip.frontier, packedHashes(rows), "rfc6962"));
  }

  async view(): Promise<HolderView> {
    return this.viewAt(await this.position());
  }

  viewAt({ latest, root }: Position): HolderView {
    return { latest, root, selfId: this.parts.view.selfId, terms: this.shared?.replica };
  }

  async holding(): Promise<Holding> {
    const position = await this.position();
    const { holders, promised, accepted, leaving, ...written } = this.terms ?? noTerms;
    // What is seen is committed, also if that is not written yet.
    const committed = Math.max(written.committed, this.committed);
    return { ...position, holders, promised, accepted, committed, leaving };
  }

  async save(terms: Terms): Promise<void> {
    await this.parts.replicas.save(this.state, this.#replicaOf(terms));
  }

  /** Does something as the node that was promised `epoch` last. Rejects with DEPOSED if that is another one now. */
  holdPromise(epoch: Epoch, act: (now: Terms) => Promise<void>): Promise<void> {
    return this.turns.run(async () => {
      const now = this.terms;
      if (now === undefined || !sameEpoch(now.promised, epoch)) throw deposed(this.contextId);
      await act(now);
    });
  }

  /** What is written once the history of `epoch` is here. */
  accepted(holders: readonly string[], epoch: Epoch, committed: number): Replica {
    return this.#replicaOf({ holders, promised: epoch, accepted: epoch, committed, leaving: false });
  }

  /** True if more entries are known to be committed than the stored replica says. */
  get hasUnsavedMark(): boolean {
    const { shared } = this;
    return shared !== undefined && this.committed > shared.replica.committed;
  }

  /** Writes how far entries are committed, after all earlier turns. Never rejects: other nodes can tell a lost mark again. */
  async saveMark(): Promise<void> {
    if (this.turns.isIdle && !this.hasUnsavedMark) return;
    try {
      await this.turns.run(async () => {
        const { shared, committed } = this;
        if (shared !== undefined && this.hasUnsavedMark) await this.save({ ...shared.replica, committed });
      });
    } catch {
      this.parts.log.debug("a committed sequence was not written", { context: this.contextId });
    }
  }

  #replicaOf({ holders, promised, accepted, committed, leaving }: Terms): Replica {
    const { contextId } = this;
    return { contextId, holders, promised, accepted, committed, leaving, digestItem: undefined };
  }

  #setTip(frontier: Frontier): void {
    this.#tip = { frontier, root: frontierRoot(frontier, "rfc6962", this.parts.hasher) };
  }
}
