/**
 * Replicated nodes in one process, each with a catalog. No job runs unless a test starts it.
 *
 * @module
 */

import { expect } from "bun:test";
import { anonymous } from "../../../src/record/access/caller.ts";
import { Pass } from "../../../src/record/access/pass.ts";
import { ReservedContexts } from "../../../src/record/access/reserved-contexts.ts";
import { Catalog } from "../../../src/indexes/catalog/catalog.ts";
import { findRows } from "../../../src/indexes/catalog/stored-rows.ts";
import { ClusterCatalog } from "../../../src/cluster/catalog/cluster-catalog.ts";
import { ClusterErasures } from "../../../src/cluster/forwarding/cluster-erasures.ts";
import type { ClusterParts } from "../../../src/cluster/forwarding/cluster-parts.ts";
import { type CopyRules, rosterMark } from "../../../src/cluster/rules/view.ts";
import type { SharedLedger } from "../../../src/cluster/shared-ledger.ts";
import type { LedgerApi } from "../../../src/record/ledger/ledger-api.ts";
import type { Store } from "../../../src/record/ledger/store-port.ts";
import { noPrices } from "../../../src/readers/prices/pricer.ts";
import { ScanPool } from "../../../src/answers/scan/scan-pool.ts";
import { systemRandom } from "../../../src/system/system-clock.ts";
import type { CatalogCall } from "../../catalog/catalog-world.ts";
import { rowsIn, wholeLedger } from "../../catalog/fresh-reading.ts";
import { MemoryCatalog } from "../../catalog/memory-catalog.ts";
import { input } from "../../support/ledger-world.ts";
import { silentLog } from "../../support/silent-log.ts";
import { ReplicatedWorld } from "../support/replicated-world.ts";

export const { signal } = new AbortController();

export class CatalogNode {
  readonly nodeId: string;
  readonly rows = new MemoryCatalog();
  readonly source: ClusterCatalog;
  readonly catalog: Catalog;
  readonly erasures: ClusterErasures;
  isPaused = false;
  wipes = 0;

  constructor(
    readonly cluster: CatalogCluster,
    readonly parts: ClusterParts,
    readonly local: SharedLedger,
    readonly store: Store,
  ) {
    const { view, clock } = parts;
    this.nodeId = view.selfId;
    view.placedAmong = () => rosterMark(view.roster(), parts.hasher);
    store.wipe = async () => void (this.wipes += 1);
    const roster = (): string[] => view.roster().filter((nodeId) => !cluster.gone.has(nodeId));
    this.source = new ClusterCatalog({
      cluster: {
        ...parts,
        view: { ...view, roster, placedAmong: (nodeId) => view.placedAmong(nodeId) },
        clock: { ...clock, after: (delayMs, ring) => clock.after(delayMs / 500, ring) },
      },
      local,
      store,
      ledger: () => this.ledger,
      isPaused: () => this.isPaused,
    });
    const common = { generation: 0, lanes: 4, clock, random: systemRandom, log: silentLog };
    this.catalog = new Catalog(
      { ...common, ...this.source.parts, store: this.rows, wipe: () => store.wipe() },
      signal,
    );
    this.source.attach(this.catalog);
    local.erasures.addDerived(this.catalog);
    this.erasures = new ClusterErasures(parts, local, this.source);
  }

  get ledger(): LedgerApi {
    return (
      this.cluster.world.nodes.find(({ nodeId }) => nodeId === this.nodeId)?.ledger ?? expect.unreachable()
    );
  }

  get call(): CatalogCall {
    const { ledger } = this;
    const catalog = this.catalog.of(new Pass(anonymous, { ledger, reserved: new ReservedContexts(ledger) }));
    const pool = new ScanPool(this.parts.clock);
    return {
      pause: () => undefined,
      hold() {},
      pool,
      prices: noPrices,
      ledger,
      catalog,
      holder: anonymous,
      signal,
    };
  }

  async say(contextId: string, user: string): Promise<void> {
    const payload = Buffer.from(JSON.stringify({ role: "user", content: "Where is my order?", user }));
    await this.ledger.append(contextId, input({ key: "message", payload }), { minCopies: 0 });
  }

  /** Asks the catalog for the users of all conversations. */
  async users(): Promise<string[] | "live"> {
    const { call } = this;
    const view = await call.catalog.view(call, wholeLedger);
    return view?.kind === "view" ? (await rowsIn(view)).flatMap(({ users }) => users).toSorted() : "live";
  }

  async storedUsers(): Promise<string[]> {
    return (await findRows(this.rows, {})).flatMap(({ users }) => users);
  }

  /** Differs after a rebuild. */
  async seed(): Promise<number | undefined> {
    return (await this.catalog.writer.snapshot())?.manifest.seed;
  }

  runJob(): AsyncDisposable {
    const job = this.source.start();
    return { [Symbol.asyncDispose]: () => job.stop() };
  }

  kill(): void {
    const { world } = this.cluster;
    for (const node of world.nodes) if (node.nodeId === this.nodeId) world.kill(node);
  }
}

export class CatalogCluster implements Disposable {
  readonly world: ReplicatedWorld;
  readonly nodes: CatalogNode[] = [];
  /** The nodes that are off the roster, as the catalogs see it. */
  readonly gone = new Set<string>();

  constructor(readonly rules: CopyRules = { replicas: 3, writeCopies: "majority" }) {
    this.world = new ReplicatedWorld({
      ...rules,
      nodes: 4,
      further: (parts, local, store) => {
        const node = new CatalogNode(this, parts, local, store);
        this.nodes.push(node);
        return [...node.source.answers, ...node.erasures.answers];
      },
    });
  }

  /** Begins `chat` with a message of `user-1`, which every catalog has read. `outsider` has no replica of it. */
  async begin(): Promise<Record<"leader" | "second" | "third" | "outsider", CatalogNode>> {
    const ordered = await this.world.ordered("chat");
    const at = (index: number): CatalogNode =>
      this.nodes.find(({ nodeId }) => nodeId === ordered[index]?.nodeId) ?? expect.unreachable();
    await at(0).say("chat", "user-1");
    for (const node of this.nodes) expect(await node.users()).toEqual(["user-1"]);
    return { leader: at(0), second: at(1), third: at(2), outsider: at(3) };
  }

  [Symbol.dispose](): void {
    this.world[Symbol.dispose]();
  }
}
