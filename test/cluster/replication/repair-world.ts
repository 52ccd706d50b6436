import type { PeerCallKind } from "../../../src/cluster/peers/messages.ts";
import type { Peers } from "../../../src/cluster/peers/peers.ts";
import { type PeerAnswers, Replication } from "../../../src/cluster/replication/replication.ts";
import type { ClusterView } from "../../../src/cluster/rules/view.ts";
import { SharedLedger } from "../../../src/cluster/shared-ledger.ts";
import { LedgerError } from "../../../src/core/errors.ts";
import { hex } from "../../../src/core/hex.ts";
import type { WriteCopies } from "../../../src/core/write-copies.ts";
import { type StoredEntry, StoreError } from "../../../src/record/ledger/store-port.ts";
import type { LastingStore } from "../../../src/record/store/replaceable-store.ts";
import { createZstd, inflate } from "../../../src/system/decoders.ts";
import { createSystemClock, systemRandom } from "../../../src/system/system-clock.ts";
import { clusterCommit, type ClusterCommit, kept, written } from "../store/cluster-commit.ts";
import { createClusterStore } from "../support/shared-world.ts";
import { FakeSigner } from "../../support/fake-signer.ts";
import { hasher, input } from "../../support/ledger-world.ts";
import { silentLog } from "../../support/silent-log.ts";
import { until } from "../../support/until.ts";

export const contextId = "c";

/** Part of a file that cannot be read, nor written. */
export interface BrokenPart {
  readonly log: number;
  /** Entries after `after`, up to `through`. */
  readonly after: number;
  readonly through: number;
  /** What lies there, if it is not the entries: the index of their keys, nodes of their tree, or a page that only a deletion reads. */
  readonly what?: "keys" | "tree" | "neighbour";
}

/** A node whose store outlives its processes. */
export class RepairNode {
  readonly nodeId: string;
  readonly broken: BrokenPart[] = [];
  /** False if the process ends before it deletes what nobody needs any more. */
  discards = true;
  readonly store: LastingStore = this.#breakable(createClusterStore());
  readonly #world: RepairWorld;
  /** What was told about damage, and about mending it. */
  readonly told: string[] = [];
  #ledger: SharedLedger | undefined;
  #replication: Replication | undefined;

  constructor(world: RepairWorld, nodeId: string) {
    this.#world = world;
    this.nodeId = nodeId;
  }

  get ledger(): SharedLedger {
    if (this.#ledger === undefined) throw new Error("the node is down");
    return this.#ledger;
  }

  get replication(): Replication {
    if (this.#replication === undefined) throw new Error("the node is down");
    return this.#replication;
  }

  get isUp(): boolean {
    return this.#ledger !== undefined;
  }

  /** Returns a store that fails where the file is broken, as SQLite does. */
  #breakable(store: LastingStore): LastingStore {
    const check = (
      range: { readonly log: number; readonly after: number; readonly through: number },
      ...kinds: readonly BrokenPart["what"][]
    ): void => {
      const isHit = this.broken.some(
        ({ log, after, through, what }) =>
          log === range.log && kinds.includes(what) && range.after < through && range.through > after,
      );
      if (isHit) throw new StoreError("io", "database disk image is malformed (SQLITE_CORRUPT)");
    };
    const breakable: Partial<LastingStore> = {
      discard: async (log, after) => {
        if (!this.discards) throw new StoreError("closed", "the process has ended");
        return await store.discard(log, after);
      },
      async read(range) {
        const rows = await store.read(range);
        const through = Math.min(range.through, range.after + Math.max(1, rows.length));
        check({ ...range, through }, undefined, range.key === undefined ? undefined : "keys");
        return rows;
      },
      async subtreeRoots(log, level, first, count) {
        check({ log, after: first * 256, through: (first + count) * 256 }, "tree");
        return await store.subtreeRoots(log, level, first, count);
      },
      async contentHashes(log, first, count) {
        check({ log, after: first - 1, through: first - 1 + count }, undefined);
        return await store.contentHashes(log, first, count);
      },
      async commit(commit) {
        for (const { row } of written(commit, "repair"))
          check({ log: row.log, after: row.sequence - 1, through: row.sequence }, undefined);
        for (const { log, index } of commit.subtrees ?? [])
          check({ log, after: index * 256, through: index * 256 + 1 }, "tree");
        for (const { from, to } of commit.removals ?? [])
          check({ log: from.log, after: to?.latest ?? 0, through: from.latest }, "neighbour");
        return await store.commit(commit);
      },
    };
    return new Proxy(store, {
      get(target, name) {
        const own = breakable[name as keyof LastingStore] ?? target[name as keyof LastingStore];
        return typeof own === "function" ? own.bind(target) : own;
      },
    });
  }

  start(): void {
    const { clock, peersOf, viewOf, writeCopies } = this.#world;
    const ledger = new SharedLedger({
      ...{ store: this.store, clock, random: systemRandom, hasher, zstd: createZstd(), inflate },
      ...{ scrubRate: 100_000, signer: new FakeSigner() },
      observer: {
        commit: () => {},
        found: ({ sequence, detail }) => void this.told.push(`found ${sequence}: ${detail}`),
        healed: ({ sequence }) => void this.told.push(`healed ${sequence}`),
        scrubFailed: (error) => void this.told.push(`scrub failed: ${String(error)}`),
      },
    });
    this.#ledger = ledger;
    this.#replication = new Replication({
      ...{ replicas: ledger.replicas, clock, hasher, random: Math.random, log: silentLog },
      ...{ peers: peersOf(this.nodeId), view: viewOf(this.nodeId), rules: { replicas: 3, writeCopies } },
      appendMoved: (moved, lost) => ledger.appendMoved(moved, lost),
      repairs: { pauseMs: 1, retryMsMin: 50, retryMsMax: 100 },
      antiEntropy: { intervalMs: 200, returnedMs: 20, askMs: 1000 },
    });
  }

  stop(): void {
    this.#replication?.stop();
    this.#ledger = undefined;
    this.#replication = undefined;
  }

  restart(): void {
    this.stop();
    this.start();
  }

  /** Verifies a context, as the scrub does; resolves when the walk over it is over. */
  async verify(): Promise<void> {
    for await (const _ of this.ledger.integrity.verify({ kind: "context", contextId }, undefined));
  }

  /** What is stored, entry by entry. */
  async rows(): Promise<StoredEntry[]> {
    const head = await this.store.head(contextId);
    if (head === undefined) return [];
    const all = { after: 0, through: head.latest, entriesMax: 1e9, bytesMax: 1e12 };
    return await this.store.read({ log: head.log, ...all });
  }

  /** Returns an entry that is not where the file is broken. */
  async intact(sequence: number): Promise<StoredEntry> {
    const one = { after: sequence - 1, through: sequence, entriesMax: 1, bytesMax: 1e12 };
    const [row] = await this.store.read({ log: await this.log(), ...one });
    if (row === undefined) throw new Error("there is no such entry");
    return row;
  }

  async log(): Promise<number> {
    return (await this.store.head(contextId))?.log ?? 0;
  }

  /** Writes to the store as nobody should. */
  async spoil(commit: ClusterCommit): Promise<void> {
    await this.store.commit(clusterCommit(commit));
  }

  /** Changes what is stored of an entry. */
  async spoilRow(sequence: number, edit: (row: StoredEntry) => Partial<StoredEntry>): Promise<void> {
    const row = (await this.rows()).find((each) => each.sequence === sequence);
    if (row === undefined) throw new Error("there is no such entry");
    const repair = { ...row, ...edit(row), log: await this.log(), key: "k", findableId: undefined };
    await this.spoil({ repairs: [repair] });
  }
}

/** Three nodes on memory stores, whose calls go straight to each other. */
export class RepairWorld implements Disposable {
  readonly clock = createSystemClock();
  readonly nodes: readonly RepairNode[];
  readonly writeCopies: WriteCopies;
  /** Nodes that the others do not reach. */
  readonly away = new Set<string>();
  /** Calls by kind, and what they brought over, roughly. */
  readonly calls: { readonly from: string; readonly kind: PeerCallKind; readonly bytes: number }[] = [];
  readonly #listeners = new Set<() => void>();
  /** Where damage is known: such a node says that it cannot write. */
  readonly peersOf = (from: string): Peers => this.#peersOf(from);
  readonly viewOf = (selfId: string): ClusterView => this.#viewOf(selfId);

  constructor(options: { writeCopies?: WriteCopies } = {}) {
    this.writeCopies = options.writeCopies ?? "majority";
    const ids = [1, 2, 3].map((number) => String(number).padStart(32, "0"));
    this.nodes = ids.map((nodeId) => new RepairNode(this, nodeId));
    for (const node of this.nodes) node.start();
  }

  /** Returns the nodes, that which is first to be home first. */
  async ordered(): Promise<readonly [RepairNode, RepairNode, RepairNode]> {
    const holders = await this.up.replication.holdersOf(contextId);
    const [first, second, third] = holders.map((nodeId) => this.nodes.find((node) => node.nodeId === nodeId));
    if (first === undefined || second === undefined || third === undefined) throw new Error("three holders");
    return [first, second, third];
  }

  get up(): RepairNode {
    const node = this.nodes.find(({ nodeId, isUp }) => isUp && !this.away.has(nodeId));
    if (node === undefined) throw new Error("all nodes are down");
    return node;
  }

  /** Appends entries at the home, wherever that is; resolves when all nodes that are up have them. */
  async append(count: number): Promise<void> {
    const payloads = Array.from({ length: count }, (_, index) => `payload ${index} ${crypto.randomUUID()}`);
    const inputs = payloads.map((payload) => input({ key: "k", payload }));
    for (let start = 0; start < count; start += 500)
      await until("an append is taken", async () => {
        try {
          const home = await this.home();
          await home.replication.lead(contextId);
          await home.ledger.appendBatch(contextId, inputs.slice(start, start + 500), { minCopies: 0 });
          return true;
        } catch (error) {
          if (!(error instanceof LedgerError)) throw error;
          return undefined;
        }
      });
  }

  async home(): Promise<RepairNode> {
    const { up } = this;
    const route = await up.replication.route(contextId);
    const nodeId = route.kind === "here" ? up.nodeId : route.nodeId;
    return this.nodes.find((node) => node.nodeId === nodeId) ?? up;
  }

  /** The cluster looks different to everybody. */
  changed(): void {
    for (const listener of [...this.#listeners]) listener();
  }

  /** Resolves when all nodes have the same bytes and nobody knows of damage. */
  async equal(): Promise<void> {
    await until("all copies are equal and sound", async () => {
      const copies = await Promise.all(this.nodes.map(async (node) => textOf(await node.rows())));
      const seen = await Promise.all(
        this.nodes.map(async ({ ledger }) => (await ledger.describe(contextId)).head.latest),
      );
      // A node that starts again knows what was committed as far as that was written.
      const written = await Promise.all(
        this.nodes.map(async ({ store }) => (await kept(store).replica(contextId))?.committed),
      );
      const length = (await this.up.rows()).length;
      if (length === 0 || [...seen, ...written].some((latest) => latest !== length)) return undefined;
      const known = this.nodes.map(({ ledger }) => ledger.scrubbed.damaged);
      return copies.every((copy) => copy === copies[0]) && known.every((damaged) => damaged === 0)
        ? true
        : undefined;
    });
  }

  [Symbol.dispose](): void {
    for (const node of this.nodes) node.stop();
  }

  #viewOf(selfId: string): ClusterView {
    const node = (nodeId: string): RepairNode | undefined =>
      this.nodes.find((other) => other.nodeId === nodeId);
    return {
      selfId,
      roster: () => this.nodes.map(({ nodeId }) => nodeId),
      isAlive: (nodeId) => nodeId === selfId || (node(nodeId)?.isUp === true && !this.away.has(nodeId)),
      canWrite: (nodeId) => node(nodeId)?.ledger.scrubbed.damaged === 0,
      hasExchanged: true,
      isLeaving: () => false,
      mayKeepAlone: () => false,
      isSilent: () => false,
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

  #peersOf(from: string): Peers {
    return {
      call: async (nodeId, kind, request) => {
        const target = this.nodes.find((other) => other.nodeId === nodeId);
        if (target?.isUp !== true || this.away.has(nodeId) || this.away.has(from))
          throw new LedgerError("UNAVAILABLE", "cut", { reason: "PEER_UNREACHABLE" });
        const answers: Partial<PeerAnswers> = target.replication.answers;
        const answer = await answers[kind]?.(request, from, new AbortController().signal);
        this.calls.push({ from, kind, bytes: sizeOf(request) + sizeOf(answer) });
        return answer as never;
      },
      open: () => {
        throw new Error("nobody opens streams here");
      },
    };
  }
}

export function textOf(rows: readonly StoredEntry[]): string {
  return rows
    .map(({ sequence, contentHash, wire }) => `${sequence} ${hex(contentHash)} ${hex(wire)}`)
    .join("\n");
}

/** Flips a bit in the payload of an entry. */
export function flipped({ wire }: StoredEntry): { wire: Uint8Array } {
  const changed = wire.slice();
  const at = Buffer.from(wire).indexOf("payload");
  changed[at] = (changed[at] ?? 0) ^ 1;
  return { wire: changed };
}

/** Bytes of everything in a message, roughly. */
function sizeOf(value: unknown): number {
  if (value instanceof Uint8Array) return value.length + 4;
  if (typeof value === "string") return value.length + 2;
  if (Array.isArray(value)) return value.reduce((sum: number, each) => sum + sizeOf(each), 2);
  if (typeof value === "object" && value !== null) return sizeOf(Object.values(value));
  return 8;
}
