/**
 * Follows the order over all contexts through a store of its own, whose connections meet the faults of the first server.
 *
 * @module
 */

import { sameBytes } from "../../src/core/same-bytes.ts";
import { type Store, StoreError } from "../../src/record/ledger/store-port.ts";
import { Postgres } from "../../src/record/store/postgres/postgres-store.ts";
import { StoreOpenError } from "../../src/record/store/sqlite-failure.ts";
import { sleepUpTo } from "./chance.ts";
import type { FollowedOrder } from "./history.ts";
import type { World } from "./world.ts";

export class OrderFollower implements FollowedOrder, AsyncDisposable {
  readonly entries: FollowedOrder["entries"] = [];
  resets = 0;
  readonly #running: Promise<void>;
  #orderId: Uint8Array | undefined;
  #postgres: Postgres | undefined;
  #hasEnded = false;

  constructor(world: World) {
    this.#running = this.#run(world);
    // It is awaited at the end.
    this.#running.catch(() => {});
  }

  get knowsOfStandby(): boolean {
    return this.#postgres?.durability.copies === 2;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#hasEnded = true;
    await this.#running;
  }

  async #run(world: World): Promise<void> {
    while (!this.#hasEnded) {
      await this.#follow(world).catch((error: unknown) => {
        if (!(error instanceof StoreError || error instanceof StoreOpenError)) throw error;
      });
      await sleepUpTo(100);
    }
  }

  async #follow(world: World): Promise<void> {
    // In an upgrade it is for a server to migrate the schema.
    const isMigrated = await world.sql("SELECT to_regclass('ledger.change') IS NOT NULL").catch(() => false);
    if (isMigrated !== true) return;
    const address = { url: world.servers[0]?.storeUrl ?? "", env: {}, passwordFile: undefined };
    this.#postgres = new Postgres({ address, mayCreate: false });
    await using store = await this.#postgres.open();
    for (; !this.#hasEnded; await sleepUpTo(60)) await this.#readPage(store);
  }

  /** Each entry takes one position, so their number is the cursor. */
  async #readPage(store: Store): Promise<void> {
    const { entries } = this;
    const { changes } = await store.changes({ after: entries.length, prefix: "", limit: 1000 });
    const { id } = await store.order();
    const isReplaced = !sameBytes(id, this.#orderId ?? id);
    this.#orderId = id;
    if (isReplaced) {
      entries.length = 0;
      this.resets += 1;
      return;
    }
    for (const { position, contextId, through } of changes)
      while (entries.length < position)
        entries.push({ contextId, sequence: through - (position - entries.length) + 1 });
  }
}
