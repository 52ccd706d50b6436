/**
 * A small ledger with rows in all its tables, and copies of it in which one value has a flipped bit.
 *
 * @module
 */

import { Database } from "bun:sqlite";
import { writeFileSync } from "node:fs";
import { parseIdleRetention, parseRetention } from "../../src/core/retention.ts";
import { verifyData } from "../../src/record/damage/verify-data.ts";
import { queryOnce } from "../../src/record/store/sqlite-failure.ts";
import { never } from "../erasure/erasing.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { prepareLazily } from "../support/lazy-statements.ts";
import { LedgerClock } from "../support/ledger-clock.ts";
import { FaultyStore } from "../support/ledger-store.ts";
import { append, appendMany, hasher, type LedgerWorld, ledgerWorld } from "../support/ledger-world.ts";
import { emptyLedger, storeOn } from "../support/memory-store.ts";
import { caughtUp } from "../support/order-reader.ts";

export const hourNs = 3_600_000_000_000n;

const rules = [
  parseIdleRetention("orders/*=1h"),
  parseIdleRetention("threads/*/**=1h"),
  parseRetention("long=1h"),
].flatMap((rule) => rule ?? []);

export function openImage(image: Uint8Array): Database {
  const db = Database.deserialize(image, { safeIntegers: true, strict: true });
  prepareLazily(db);
  return db;
}

/** Returns a ledger whose clock is two hours past that of a new one. */
export function worldOn(db: Database): LedgerWorld {
  const clock = new LedgerClock();
  clock.wallNs += 2n * hourNs;
  return ledgerWorld({ store: new FaultyStore(storeOn(db)), clock });
}

/** Only `threads/t` is old, and its group is active. The newest commits are still in digests. */
export async function sampleImage(): Promise<Uint8Array> {
  const db = openImage(emptyLedger());
  const { ledger, clock, store } = worldOn(db);
  clock.wallNs -= 2n * hourNs;
  await append(ledger, "threads/t");
  clock.wallNs += 2n * hourNs;
  await appendMany(ledger, "threads/t/sub", 3);
  await ledger.erasures.erase(
    { contextId: "threads/t/sub", from: 1n, to: 1n, by: "me", reason: "", idempotencyKey: "" },
    never,
  );
  for (let round = 0; round < 3; round += 1)
    for (const name of ["0", "1", "2"])
      await append(ledger, `orders/${name}`, { idempotencyKey: `k${round}` });
  const { cursor } = await caughtUp(ledger, { prefix: "orders/" });
  const row = {
    name: "billing",
    prefix: "orders/",
    key: "",
    cursor,
    savedAtNs: clock.nowNs(),
    isDeleted: false,
  };
  await store.commit({ rows: [], heads: [], consumers: [{ kind: "put", row }] });
  await ledger.updateNodeLog();
  await appendMany(ledger, "long", 130);
  for (const contextId of ["orders/3", "long", "orders/0"]) await append(ledger, contextId);
  return db.serialize();
}

export interface Flip {
  readonly table: string;
  readonly column: string;
  /** Selects one row. */
  readonly where: string;
  readonly bit: number;
}

/** Returns false if the flip cannot be made in SQL, because another row has the resulting key. */
export function flip(db: Database, { table, column, where, bit }: Flip): boolean {
  const value = queryOnce(db, `SELECT "${column}" FROM ${table} WHERE ${where}`)[0]?.[0] as
    bigint | Uint8Array;
  const at = bit >> 3;
  const flipped =
    typeof value === "bigint"
      ? BigInt.asIntN(64, value ^ (1n << BigInt(bit)))
      : value.with(at, (value[at] ?? 0) ^ (1 << (bit & 7)));
  return db.run(`UPDATE OR IGNORE ${table} SET "${column}" = ? WHERE ${where}`, [flipped]).changes > 0;
}

/** Returns what `verify --data` finds. */
export async function findingsIn(db: Database): Promise<string[]> {
  using directory = temporaryDirectory();
  writeFileSync(`${directory.path}/ledger.db`, db.serialize());
  const steps = await Array.fromAsync(verifyData(directory.path, hasher));
  return steps.flatMap((step) => (step.kind === "damage" ? step.detail : []));
}

/** Runs a round of each rule. Returns how many erasures that has recorded, whether or not it fails. */
export async function erasuresOfRetention({ ledger, store }: LedgerWorld): Promise<number> {
  for (const rule of rules) await ledger.erasures.expire(rule, rules, ledger.erasures, never).catch(() => {});
  return (await store.pendingErasures({ log: 0, sequence: 0 }, 100)).length;
}
