import { answerSet } from "../../../src/cluster/peers/call-sets.ts";
import type { PeerCallKind, PeerRequest } from "../../../src/cluster/peers/messages.ts";
import type { Peers } from "../../../src/cluster/peers/peers.ts";
import type { Replicas } from "../../../src/cluster/replication/replicas.ts";
import { Replication } from "../../../src/cluster/replication/replication.ts";
import { noEpoch } from "../../../src/cluster/rules/epoch.ts";
import type { PeerRow, Position } from "../../../src/cluster/rules/peer-messages.ts";
import { placementOrder } from "../../../src/cluster/rules/placement.ts";
import type { ContextState } from "../../../src/record/ledger/context-state.ts";
import { frontierRoot } from "../../../src/core/merkle/frontier.ts";
import { type AskedPeer, FakeParts } from "./fake-parts.ts";
import { createClusterStore, sharedWorld } from "../support/shared-world.ts";
import { FaultyStore } from "../../support/ledger-store.ts";
import { append, hasher } from "../../support/ledger-world.ts";

/** The node under test, and the others that keep the context with it. */
export const holders = ["a", "b", "c"].map((digit) => digit.repeat(32));
export const [self = "", second = "", third = ""] = holders;
/** A context whose home is `self` if everybody is alive. */
export const contextId = firstAt(self);

/** The replication of one node over a store whose commits wait as a test says; other nodes are what the test says they are. */
export class OneNode implements Disposable {
  readonly store = new FaultyStore(createClusterStore());
  readonly fake = new FakeParts();
  readonly ledger = sharedWorld({ store: this.store }).ledger;
  readonly replication: Replication;

  constructor() {
    this.fake.roster = holders;
    this.fake.answer = hasNothing;
    this.replication = new Replication({
      ...this.fake.parts,
      // Calls wait a turn for others that could share their message, also while the time stands still.
      clock: { ...this.fake.parts.clock, yield: () => Promise.resolve() },
      peers: withSetsUnpacked(this.fake.parts),
      view: { ...this.fake.parts.view, selfId: self },
      replicas: this.ledger.replicas,
      appendMoved: (moved, lost) => this.ledger.appendMoved(moved, lost),
    });
  }

  [Symbol.dispose](): void {
    this.replication.stop();
  }

  /** Lets time go on until `work` has ended. */
  meanwhile<T>(work: Promise<T>): Promise<T> {
    return this.fake.time.meanwhile(work);
  }
}

/** A test answers each call of a set by itself. */
function withSetsUnpacked({ peers, clock }: FakeParts["parts"]): Peers {
  return {
    open: peers.open,
    call: (to, kind, request, options) =>
      kind === "set"
        ? (answerSet(clock, request as PeerRequest<"set">, (each, one) =>
            peers.call(to, each, one, options),
          ) as never)
        : peers.call(to, kind, request, options),
  };
}

/** Answers for a node that has nothing of the context, whoever asks. */
export function hasNothing({ kind, request }: AskedPeer): unknown {
  if (kind === "holding") return { holding: undefined };
  if (kind !== "prepare") return undefined;
  const { epoch, holders: named } = request as PeerRequest<"prepare">;
  const nothing = { committed: 0, latest: 0, root: new Uint8Array(32), leaving: false };
  return { kind: "promised", promised: epoch, accepted: noEpoch, holders: named, ...nothing };
}

/** What another node has of the context. */
export class OtherCopy {
  readonly #replicas: Replicas;
  readonly #state: ContextState;

  private constructor(replicas: Replicas, state: ContextState) {
    this.#replicas = replicas;
    this.#state = state;
  }

  static async of(rows: readonly PeerRow[]): Promise<OtherCopy> {
    const { replicas } = sharedWorld().ledger;
    const state = await replicas.acquire(contextId);
    const epoch = { counter: 1, nodeId: self };
    const terms = { promised: epoch, accepted: epoch, committed: 0, leaving: false, digestItem: undefined };
    await replicas.extend(state, rows, { contextId, holders, ...terms });
    return new OtherCopy(replicas, state);
  }

  async position(): Promise<Position> {
    const latest = this.#state.local?.latest ?? 0;
    const frontier = await this.#replicas.frontier(this.#state, latest);
    return { latest, root: frontierRoot(frontier, "rfc6962", hasher) };
  }

  /** Answers who compares copies, or takes this one. */
  async answer(kind: PeerCallKind, request: never): Promise<unknown> {
    const { size, runs, ...range } = request as PeerRequest<"nodes"> & PeerRequest<"rows">;
    if (kind === "nodes") return { hashes: await this.#replicas.nodes(this.#state, size, runs) };
    if (kind === "rows") return { rows: await this.#replicas.rows(this.#state, range) };
    throw new Error(`nobody answers ${kind}`);
  }
}

/** Returns entries as another home of the context gives them their places, from the first on. */
export async function rowsOf(payloads: readonly string[]): Promise<readonly PeerRow[]> {
  const { ledger } = sharedWorld();
  const entries = await Promise.all(payloads.map((payload) => append(ledger, contextId, { payload })));
  return entries.map(({ contentHash, wire }) => ({ contentHash, wire }));
}

function firstAt(nodeId: string): string {
  for (let number = 0; ; number += 1)
    if (placementOrder(`c${number}`, holders, hasher)[0] === nodeId) return `c${number}`;
}
