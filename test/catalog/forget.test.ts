/** An erasure changes the catalog on a nearly full disk. */

import { expect, test } from "bun:test";
import type { CatalogWrite } from "../../src/record/store/catalog-store.ts";
import { NoRoomError } from "../../src/record/ledger/store-port.ts";
import { ledgerWorld } from "../support/ledger-world.ts";
import { catalogWorld } from "./catalog-world.ts";
import { eraseAll, say } from "./chats.ts";
import { viewOf } from "./fresh-reading.ts";
import { MemoryCatalog } from "./memory-catalog.ts";

/** As on a disk that has only its reserve left. */
class ReserveOnly extends MemoryCatalog {
  isNearlyFull = false;

  override write(write: CatalogWrite): Promise<boolean> {
    if (!this.isNearlyFull || write.isErasure === true) return super.write(write);
    return Promise.reject(new NoRoomError("add to the catalog", "only the reserve is left"));
  }
}

test("an erasure uses the reserve, so the rows of the other chats are not lost", async () => {
  const store = new ReserveOnly();
  const { ledger, call, catalog } = catalogWorld(ledgerWorld(), store);
  await say(ledger, "gone", "wombat", "user-7");
  await say(ledger, "kept", "hello");
  await viewOf(call());
  const key = (await catalog.writer.snapshot())?.keys.user("user-7") ?? 0;
  expect(await store.usedKeys([key])).toEqual([key]);
  store.isNearlyFull = true;
  await eraseAll(ledger, "gone");
  expect([await store.usedKeys([key]), store.tables.rows.has("kept")]).toEqual([[], true]);
});
