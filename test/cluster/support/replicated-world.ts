import { type ClusterParts, clusterTiming } from "../../../src/cluster/forwarding/cluster-parts.ts";
import { type Answer, ClusterLedger } from "../../../src/cluster/forwarding/cluster-ledger.ts";
import type { Peers } from "../../../src/cluster/peers/peers.ts";
import { type PeerAnswers, Replication } from "../../../src/cluster/replication/replication.ts";
import type { ClusterView } from "../../../src/cluster/rules/view.ts";
import { SharedLedger } from "../../../src/cluster/shared-ledger.ts";
import { LedgerError } from "../../../src/core/errors.ts";
import type { WriteCopies } from "../../../src/core/write-copies.ts";
import type { Store } from "../../../src/record/ledger/store-port.ts";
import { createZstd, inflate } from "../../../src/system/decoders.ts";
import { systemRandom } from "../../../src/system/system-clock.ts";
import { createClusterStore } from "./shared-world.ts";
import { FakeSigner } from "../../support/fake-signer.ts";
import { hasher } from "../../support/ledger-world.ts";
import { silentLog } from "../../support/silent-log.ts";
import { turnClock } from "../../support/turn-clock.ts";

export interface ReplicatedNode {
  readonly nodeId: string;
  readonly local: SharedLedger;
  readonly replication: Replication;
  readonly ledger: ClusterLedger;
  readonly view: ClusterView;
}

/** Builds further parts of a node, and returns their answers to other nodes. */
export type FurtherParts = (
  parts: ClusterParts,
  local: SharedLedger,
  store: Store,
) => readonly [string, Answer][];

/** Nodes that really keep copies of each other's contexts, in one process. */
export class ReplicatedWorld implements Disposable {
  readonly nodes: readonly ReplicatedNode[];
  readonly dead = new Set<string>();
  /** Only the hint: these nodes still answer. */
  readonly silent = new Set<string>();
  readonly cut = new Set<string>();
  readonly #listeners = new Set<() => void>();
  readonly #streams = new Set<{ readonly nodeId: string; readonly abort: AbortController }>();

  constructor(options: {
    nodes: number;
    replicas: number;
    writeCopies: WriteCopies;
    further?: FurtherParts;
  }) {
    const { replicas, writeCopies } = options;
    const ids = Array.from({ length: options.nodes }, (_, index) => String(index + 1).padStart(32, "0"));
    const zstd = createZstd();
    const clock = turnClock;
    this.nodes = ids.map((nodeId) => {
      const store = createClusterStore();
      const local = new SharedLedger({
        ...{ store, clock, random: systemRandom, hasher, zstd, inflate, scrubRate: 0 },
        ...{ signer: new FakeSigner(), observer: { commit() {}, found() {}, healed() {}, scrubFailed() {} } },
      });
      const peers = this.#peersOf(nodeId);
      const common = {
        peers,
        view: this.#viewOf(nodeId, ids),
        clock,
        hasher,
        rules: { replicas, writeCopies },
      };
      const replication = new Replication({
        ...{ ...common, replicas: local.replicas, log: silentLog },
        random: Math.random,
        appendMoved: (contextId, lost) => local.appendMoved(contextId, lost),
      });
      const parts: ClusterParts = {
        ...common,
        ...{ relays: peers, local, routing: replication, random: Math.random, timing: clusterTiming },
      };
      const ledger = new ClusterLedger(parts, options.further?.(parts, local, store));
      return { nodeId, local, replication, ledger, view: common.view };
    });
  }

  /** Returns the nodes that keep a context, its home first, then the others. */
  async ordered(contextId: string): Promise<readonly [ReplicatedNode, ...ReplicatedNode[]]> {
    const holders = (await this.nodes[0]?.replication.locate(contextId)) ?? [];
    const rest = this.nodes.filter(({ nodeId }) => !holders.includes(nodeId));
    const [first, ...others] = [
      ...holders.flatMap((nodeId) => this.nodes.filter((node) => node.nodeId === nodeId)),
      ...rest,
    ];
    if (first === undefined) throw new Error("there are no nodes");
    return [first, ...others];
  }

  kill({ nodeId }: ReplicatedNode): void {
    this.dead.add(nodeId);
    for (const stream of this.#streams) if (stream.nodeId === nodeId) stream.abort.abort();
    for (const listener of this.#listeners) listener();
  }

  heal(): void {
    this.dead.clear();
    this.cut.clear();
    for (const listener of this.#listeners) listener();
  }

  [Symbol.dispose](): void {
    for (const { replication } of this.nodes) replication.stop();
  }

  #viewOf(selfId: string, ids: readonly string[]): ClusterView {
    return {
      selfId,
      roster: () => ids,
      isAlive: (nodeId) => !this.dead.has(nodeId),
      canWrite: () => true,
      hasExchanged: true,
      isLeaving: () => false,
      mayKeepAlone: () => false,
      isSilent: (nodeId) => nodeId !== selfId && this.silent.has(nodeId),
      placedAmong: () => undefined,
      isGone: () => false,
      leftWith: () => [],
      nameOf: (nodeId) => `n${Number(nodeId)}`,
      onChange: (listener) => {
        this.#listeners.add(listener);
        return () => this.#listeners.delete(listener);
      },
    };
  }

  #target(from: string, nodeId: string): ReplicatedNode {
    const node = this.nodes.find((other) => other.nodeId === nodeId);
    if (
      node === undefined ||
      this.dead.has(nodeId) ||
      this.dead.has(from) ||
      this.cut.has(`${from}>${nodeId}`)
    )
      throw new LedgerError("UNAVAILABLE", "cut", { reason: "PEER_UNREACHABLE" });
    return node;
  }

  #peersOf(from: string): Peers {
    return {
      call: async (nodeId, kind, request, { signal = new AbortController().signal }) => {
        const { replication, ledger } = this.#target(from, nodeId);
        const answers: Partial<PeerAnswers> = {
          ...replication.answers,
          forward: (forwarded, _from, until) => ledger.handleForward(forwarded, until),
        };
        const answer = await answers[kind]?.(request, from, signal);
        if (this.dead.has(nodeId)) throw new LedgerError("UNAVAILABLE", "lost", { reason: "PEER_LOST" });
        return answer as never;
      },
      open: (nodeId, _kind, body, signal) => this.#open(from, nodeId, body, signal),
    };
  }

  async *#open(
    from: string,
    nodeId: string,
    body: Uint8Array,
    signal: AbortSignal,
  ): AsyncGenerator<Uint8Array> {
    const node = this.#target(from, nodeId);
    const abort = new AbortController();
    const stream = { nodeId, abort };
    this.#streams.add(stream);
    const gone = Promise.withResolvers<never>();
    gone.promise.catch(() => {});
    signal.addEventListener("abort", () => abort.abort());
    abort.signal.addEventListener("abort", () =>
      gone.reject(new LedgerError("UNAVAILABLE", "lost", { reason: "PEER_LOST" })),
    );
    const items = node.ledger.handleOpen(body, abort.signal);
    try {
      for (;;) {
        const next = await Promise.race([items.next(), gone.promise]);
        if (next.done === true) return;
        yield next.value;
      }
    } finally {
      this.#streams.delete(stream);
      abort.abort();
    }
  }
}
