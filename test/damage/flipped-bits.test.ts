import type { Database } from "bun:sqlite";
import { describe, expect, test } from "bun:test";
import { sealed } from "../../src/record/store/checksum.ts";
import { consumerColumns, consumerOfValues } from "../../src/record/store/consumer-columns.ts";
import { queryOnce } from "../../src/record/store/sqlite-failure.ts";
import { SeededRandom } from "../sim/harness/seeded-random.ts";
import { append, entriesOf, type LedgerWorld } from "../support/ledger-world.ts";
import { caughtUp } from "../support/order-reader.ts";
import { sized } from "../support/sized.ts";
import {
  erasuresOfRetention,
  findingsIn,
  type Flip,
  flip,
  hourNs,
  openImage,
  sampleImage,
  worldOn,
} from "./flipped-ledger.ts";

const image = await sampleImage();
const intact = openImage(image);
const contextIds = ["long", "orders/0", "orders/1", "orders/2", "orders/3", "threads/t", "threads/t/sub"];

/** Those of the search index have checksums, and tests of their own. */
const tables = [
  "heap",
  "digest",
  "totals",
  "context",
  "head",
  "stretch",
  "finder",
  "change",
  "node",
  "consumer",
];

const headOf = (contextId: string): string => `id = CAST('${contextId}' AS BLOB)`;

function randomFlip(random: SeededRandom, table: string, column: string): Flip | undefined {
  const keys = queryOnce(intact, `SELECT name FROM pragma_table_info('${table}') WHERE pk > 0`).flat();
  const key = keys.length === 0 ? ["rowid"] : (keys as string[]);
  const where = key.map((name) => `'${name} = ' || quote(${name})`).join(" || ' AND ' || ");
  const rows = queryOnce(intact, `SELECT ${where}, "${column}" FROM ${table} WHERE length("${column}") > 0`);
  if (rows.length === 0) return undefined;
  const [row, value] = rows[random.below(rows.length)] as [string, bigint | Uint8Array];
  // SQLite stores an integer in as few bytes as it needs.
  const bytes = typeof value === "bigint" ? Math.ceil(value.toString(2).length / 8) : value.length;
  return { table, column, where: row, bit: random.below(8 * bytes) };
}

/** What clients get: the same as from the intact ledger, or else the flip was not harmless. */
async function answers({ ledger }: LedgerWorld): Promise<unknown> {
  const retried = await append(ledger, "orders/1", { idempotencyKey: "k1" });
  for (const contextId of [...contextIds, "new"]) await append(ledger, contextId);
  const { contexts } = await ledger.list({ prefix: "", startAfter: "", limit: 100 });
  const reads = await Array.fromAsync(contextIds, async (contextId) =>
    (await entriesOf(ledger, contextId)).map(
      ({ sequence, key, payload }) => `${sequence} ${key} ${payload.length}`,
    ),
  );
  const sizes = contexts.map(({ contextId, head }) => `${contextId} ${head.latest}`);
  return { retried: retried.duplicate, sizes, reads, followed: (await caughtUp(ledger)).texts };
}

/** Returns what the consumer gets. As the clients do, it is refused if its row has another prefix or key. */
async function consumed(db: Database, { ledger }: LedgerWorld): Promise<string[] | "refused"> {
  const sql = `SELECT ${consumerColumns} FROM consumer WHERE name = CAST('billing' AS BLOB) AND NOT is_deleted`;
  const { prefix, cursor } = queryOnce(db, sql).map(consumerOfValues)[0] ?? { prefix: "orders/", cursor: "" };
  if (prefix !== "orders/") return "refused";
  return await caughtUp(ledger, { prefix, after: cursor }).then(
    ({ texts }) => texts,
    () => "refused" as const,
  );
}

const expected = await answers(worldOn(openImage(image)));

test("the intact ledger has no findings, and retention leaves it alone", async () => {
  expect(await findingsIn(intact)).toEqual([]);
  expect(await erasuresOfRetention(worldOn(openImage(image)))).toBe(0);
  const later = worldOn(openImage(image));
  later.clock.wallNs += 2n * hourNs;
  expect(await erasuresOfRetention(later)).toBe(contextIds.length);
});

test.each(tables)(
  "a flipped bit in any column of %s is noticed or harmless, and erases nothing",
  async (table) => {
    const random = new SeededRandom(table.length);
    const columns = queryOnce(intact, `SELECT name FROM pragma_table_info('${table}')`).flat() as string[];
    let flips = 0;
    for (const column of columns) {
      for (let round = 0; round < sized(1, 12); round += 1) {
        const one = randomFlip(random, table, column);
        using db = openImage(image);
        if (one === undefined || !flip(db, one)) continue;
        flips += 1;
        const isNoticed = (await findingsIn(db)).length > 0;
        const world = worldOn(db);
        const name = JSON.stringify(one);
        expect(await erasuresOfRetention(world), name).toBe(0);
        if (isNoticed) continue;
        const got = await consumed(db, world);
        if (got !== "refused")
          expect(got, name).toEqual(expect.arrayContaining(["orders/3:1", "orders/0:4"]));
        expect(await answers(world), name).toEqual(expected);
      }
    }
    expect(flips).toBeGreaterThan(0);
  },
);

describe("retention erases nothing", () => {
  test.each<[string, Flip]>([
    [
      "by the time of a head",
      { table: "head", column: "appended_at_ns", where: headOf("orders/1"), bit: 60 },
    ],
    [
      "by the time of another head of the group",
      { table: "head", column: "appended_at_ns", where: headOf("threads/t/sub"), bit: 60 },
    ],
    [
      "by a mark that hides another context of the group",
      { table: "erased", column: "hidden_at", where: "1", bit: 4 },
    ],
    [
      "by a list that lacks another context of the group",
      { table: "context", column: "id", where: headOf("threads/t/sub"), bit: 9 },
    ],
  ])("%s", async (_, one) => {
    using db = openImage(image);
    expect(flip(db, one)).toBe(true);
    expect(await erasuresOfRetention(worldOn(db))).toBe(0);
  });

  test("as idle whose newest entry is damaged", async () => {
    using db = openImage(image);
    const where = `last = 3 AND log = (SELECT log FROM context WHERE ${headOf("orders/1")})`;
    flip(db, { table: "heap", column: "hashes", where, bit: 0 });
    const world = worldOn(db);
    world.clock.wallNs += 2n * hourNs;
    expect(await erasuresOfRetention(world)).toBe(contextIds.length - 1);
  });
});

test.each([
  ["latest", 0],
  ["merged", 14],
])(
  "an append to a head with a damaged column %s is refused, and those of its commit are not",
  async (column, bit) => {
    using db = openImage(image);
    flip(db, { table: "head", column, where: headOf("orders/1"), bit });
    expect(await findingsIn(db)).not.toEqual([]);
    const { ledger } = worldOn(db);
    const ids = ["orders/0", "orders/1", "orders/2", "orders/1", "orders/2"];
    const outcomes = ids.map((id) => append(ledger, id).then(() => "stored", String));
    const refusal = expect.stringContaining("is damaged");
    expect(await Promise.all(outcomes)).toEqual(["stored", refusal, "stored", refusal, "stored"]);
    await expect(append(ledger, "orders/1")).rejects.toThrow("is damaged");
  },
);

test("verify --data finds a malformed digest with a right checksum, a low next log, and a damaged consumer", async () => {
  using db = openImage(image);
  const position = Number(queryOnce(db, "SELECT max(position) FROM digest")[0]?.[0]);
  db.run("UPDATE digest SET records = ? WHERE position = ?", [
    sealed(new Uint8Array(20), position),
    position,
  ]);
  db.run("UPDATE totals SET next_log = 2");
  flip(db, { table: "consumer", column: "prefix", where: "1", bit: 0 });
  expect(await findingsIn(db)).toEqual([
    expect.stringContaining(`the digest at position ${position} is malformed`),
    expect.stringContaining("the number of the next log"),
    expect.stringContaining('the consumer "billing" is damaged'),
  ]);
});
