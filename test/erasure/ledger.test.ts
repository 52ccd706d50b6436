import { describe, expect, test } from "bun:test";
import * as fc from "fast-check";
import { idempotentId, randomKeyPrefix } from "../../src/core/entry-id.ts";
import { contentHash } from "../../src/core/entry.ts";
import { erasureIn, erasureKey, erasureRecord, tombstone } from "../../src/core/erasure.ts";
import { parseRetention, retentionOf, type RetentionRule } from "../../src/core/retention.ts";
import { judgeRows } from "../../src/record/damage/verification-rows.ts";
import { LocalErasures } from "../../src/record/erasure/local-erasures.ts";
import { Recorder } from "../../src/record/erasure/recorder.ts";
import type { Ledger } from "../../src/record/ledger/ledger.ts";
import { SequenceWaits } from "../../src/record/ledger/sequence-waits.ts";
import { OpenErasures } from "../../src/record/snapshots/format/open-erasures.ts";
import { SnapshotWriter } from "../../src/record/snapshots/format/snapshot-writer.ts";
import { RecordingSink } from "../support/ledger-sink.ts";
import { loadSnapshot, pieces, snapshotOf, snapshotOfEntries } from "../support/ledger-snapshot.ts";
import {
  append,
  appendMany,
  decoded,
  entriesOf,
  factsOf,
  failureOf,
  get,
  hasher,
  input,
  ledgerWorld,
} from "../support/ledger-world.ts";
import { until } from "../support/until.ts";
import { damageOf, erase, never, request, shape, worldOf } from "./erasing.ts";
import { blocksTable } from "../store/entry-table.ts";
import { sized } from "../support/sized.ts";

const log = { kind: "context", contextId: "c" } as const;
const unrecorded = {
  sequence: 9,
  from: 2,
  to: 2,
  lastAtNs: 0n,
  isWhole: false,
  erasedAtNs: 1n,
  by: "x",
  reason: "",
};

async function listed(ledger: Ledger, limit = 0, withErased = false): Promise<string[]> {
  const { contexts, more } = await ledger.list({ prefix: "", startAfter: "", limit, withErased });
  return [...contexts.map(({ contextId }) => contextId), ...(more ? ["more"] : [])];
}

describe("an erasure", () => {
  test("of a whole context by two callers at once has one record, and leaves it unlisted", async () => {
    const { ledger } = await worldOf(2);
    const results = await Promise.all([erase(ledger, "c"), erase(ledger, "c")]);
    expect(results.map(({ duplicate }) => duplicate)).toEqual([false, true]);
    expect([await shape(ledger, "c"), await listed(ledger)]).toEqual(["- - R", []]);
  });

  test("leaves sequence, times and hash, and says who erased and why", async () => {
    const { ledger, clock } = await worldOf(1);
    const before = await append(ledger, "c", { key: "k", metadata: [["a", "b"]] });
    const proof = await ledger.integrity.inclusion("c", 2n, 2n, "rfc6962");
    expect(await erase(ledger, "c", 2)).toEqual({
      from: 2,
      to: 2,
      recordSequence: 3,
      duplicate: false,
      pending: [],
    });
    expect((await entriesOf(ledger, "c"))[1]).toMatchObject({
      ...{ id: "", key: "", payload: new Uint8Array(0), metadata: [] },
      ...{ sequence: 2, appendedAtNs: before.appendedAtNs, lamport: before.lamport },
      erased: { by: "operator", reason: "asked", recordSequence: 3n, erasedAtNs: clock.nowNs() },
    });
    expect(await ledger.integrity.inclusion("c", 2n, 2n, "rfc6962")).toEqual(proof);
    expect((await get(ledger, "c", { key: "k" })).entries).toEqual([]);
    expect(await factsOf(ledger.integrity.evidence("c", 2n))).toMatchObject({ reason: "ENTRY_ERASED" });
    expect(await factsOf(ledger.integrity.treeHead(log, 2n, "seed"))).toMatchObject({
      reason: "ENTRY_ERASED",
    });
  });

  test("of any ranges keeps roots, verifies, and travels in snapshots", async () => {
    const range = fc.tuple(fc.integer({ min: 1, max: 600 }), fc.integer({ min: 1, max: 600 }));
    const property = fc.property(fc.array(range, { minLength: 1, maxLength: 4 }), async (pairs) => {
      const { ledger } = await worldOf(600);
      const root = await ledger.integrity.treeHead(log, 600n, "rfc6962");
      const expected = (await shape(ledger, "c")).split(" ");
      for (const pair of pairs) {
        const { from, to, duplicate } = await erase(ledger, "c", Math.min(...pair), Math.max(...pair));
        expect(duplicate).toBe(expected.slice(from - 1, to).every((text) => text === "-"));
        expected.fill("-", from - 1, to).push(...(duplicate ? [] : ["R"]));
      }
      const other = ledgerWorld().ledger;
      const snapshot = await snapshotOf(ledger, "c");
      for (const id of ["c", "d"]) await loadSnapshot(other, id, snapshot);
      for (const [one, id] of [
        [ledger, "c"],
        [other, "c"],
        [other, "d"],
      ] as const)
        expect([await shape(one, id), await damageOf(one, id)]).toEqual([expected.join(" "), []]);
      expect(await other.integrity.treeHead(log, 600n, "rfc6962")).toEqual(root);
    });
    await fc.assert(property, { numRuns: sized(4, 8) });
  });

  test("of a whole context takes it off lists until it grows, and frees its bytes", async () => {
    const { ledger } = await worldOf(1);
    for (const id of ["c", "d", "e"]) await append(ledger, id, { payload: "x".repeat(5000) });
    await erase(ledger, "c");
    expect([await listed(ledger), await listed(ledger, 1), await listed(ledger, 0, true)]).toEqual([
      ["d", "e"],
      ["d", "more"],
      ["c", "d", "e"],
    ]);
    expect((await ledger.describe("c")).head.bytes).toBeLessThan(300);
    expect(await erase(ledger, "c")).toMatchObject({ to: 2, recordSequence: 3, duplicate: true });
    await append(ledger, "c");
    expect(await listed(ledger)).toEqual(["c", "d", "e"]);
  });

  test("that is retried spares what came since", async () => {
    const { ledger } = await worldOf(1);
    await erase(ledger, "c", undefined, undefined, { idempotencyKey: "once" });
    await appendMany(ledger, "c", 1);
    expect(await erase(ledger, "c", undefined, undefined, { idempotencyKey: "once" })).toMatchObject({
      duplicate: true,
    });
    expect(await factsOf(erase(ledger, "c", 3, 3, { idempotencyKey: "once" }))).toMatchObject({
      reason: "IDEMPOTENCY_KEY_REUSED",
    });
    expect(await shape(ledger, "c")).toBe("- R p3");
  });

  test("that was only recorded is carried out after a restart", async () => {
    const { ledger, store } = await worldOf(3);
    await ledger.erasures.record(request("c", 1, 2));
    const restarted = ledgerWorld({ store }).ledger;
    await restarted.erasures.finishPending();
    expect(await shape(restarted, "c")).toBe("- - p3 R");
    expect(await store.pendingErasures({ log: 0, sequence: 0 }, 10)).toEqual([]);
  });

  test("that a fork interrupts is answered only when it is done", async () => {
    const { ledger, store } = await worldOf(1000);
    const state = await ledger["inside"].contexts.load("c");
    const write = store.erase.bind(store);
    store.erase = (steps) => {
      store.erase = write;
      state.cuts += 1;
      return write(steps);
    };
    expect((await erase(ledger, "c")).pending).toEqual([]);
    expect(await shape(ledger, "c")).not.toContain("p");
  });

  test("does not read again what the one before has erased", async () => {
    const { ledger, store } = await worldOf(1000);
    await erase(ledger, "c");
    await appendMany(ledger, "c", 1);
    store.reads.length = 0;
    await erase(ledger, "c");
    expect(store.reads.filter(({ after, key }) => after < 999 && key === undefined)).toEqual([]);
    expect([await listed(ledger), (await shape(ledger, "c")).slice(-7)]).toEqual([[], "- R - R"]);
  });

  test("is not taken for done because of a record that was meant for other entries", async () => {
    const { ledger, clock } = await worldOf(2);
    const record = erasureRecord({ ...unrecorded, from: 1, to: 1, isWhole: true, lastAtNs: 7n });
    const entries = (await entriesOf(ledger, "c")).map((entry, i) =>
      i === 1 ? { ...entry, ...record } : entry,
    );
    for (const contextId of ["d", "e"])
      await loadSnapshot(ledger, contextId, snapshotOfEntries({ contextId }, entries).bytes);
    await ledger.erasures.finishPending();
    expect(await shape(ledger, "d")).toBe("p1 R");
    await erase(ledger, "d");
    clock.wallNs += 5_000_000_000n;
    const rule = { pattern: "e", age: "1s", ageMs: 1000 };
    await ledger.erasures.expire(rule, [rule], ledger.erasures, never);
    await ledger.erasures.finishPending();
    expect([await shape(ledger, "d"), await shape(ledger, "e")]).toEqual(["- R R", "- R R"]);
  });

  test("whose record is damaged erases nothing", async () => {
    const { ledger, store } = await worldOf(3);
    await ledger.erasures.record(request("c", 3));
    store.editPage = (page) =>
      page.map((row) => ({
        ...row,
        wire: Buffer.from(Buffer.from(row.wire).toString("latin1").replace('"from":3', '"from":1'), "latin1"),
      }));
    expect(await factsOf(ledger.erasures.finishPending())).toMatchObject({ reason: "ENTRY_DAMAGED" });
    expect(await shape(ledger, "c")).toBe("p1 p2 p3 R");
  });

  test("cannot be appended by a client", async () => {
    const { ledger } = await worldOf(2);
    const record = erasureRecord(unrecorded);
    expect(await factsOf(append(ledger, "c", record))).toMatchObject({ reason: "METADATA_NAME_RESERVED" });
    await append(ledger, "c", { key: erasureKey, payload: record.payload });
    await ledger.erasures.finishPending();
    expect(await shape(ledger, "c")).toBe("p1 p2 R");
    await erase(ledger, "c", 3);
    expect(await shape(ledger, "c")).toBe("p1 p2 - R");
  });

  test("reaches what watchers share in memory", async () => {
    const { ledger } = ledgerWorld();
    const watch = async (): Promise<RecordingSink> => {
      const sink = new RecordingSink();
      (
        await ledger.watch(
          { contextId: "c", key: "", from: { sequence: 0 }, heartbeatMs: 0, resets: false, proofs: false },
          sink,
        )
      ).wake();
      return sink;
    };
    await watch();
    await appendMany(ledger, "c", 2);
    await erase(ledger, "c", 1);
    const { received } = await watch();
    await until("all have come", () => received.length === 3);
    expect(received.map(({ key }) => key)).toEqual(["", "facts", erasureKey]);
  });

  test("during a verification is no damage", async () => {
    const { ledger, store } = await worldOf(3);
    const read = store.read.bind(store);
    store.read = async (range) => {
      store.read = read;
      const rows = await read(range);
      await erase(ledger, "c", 2);
      return rows;
    };
    expect(await damageOf(ledger, "c")).toEqual([]);
  });

  test.each([
    [request("none"), "CONTEXT_NOT_FOUND"],
    [request("converge-ledger/access"), "CONTEXT_ID_RESERVED"],
    [request("c", 0, 1), "ERASURE_RANGE_INVALID"],
    [request("c", 2, 1), "ERASURE_RANGE_INVALID"],
    [request("c", 2, 4), "SEQUENCE_ABOVE_HEAD"],
    [request("c", 3), "ERASURE_RECORDS_STAY"],
    [request("c", 2, 2, { reason: "ü".repeat(129) }), "ERASURE_REASON_TOO_LONG"],
  ])("is refused: %#", async (asked, reason) => {
    const { ledger } = await worldOf(2);
    await erase(ledger, "c", 1);
    expect(await factsOf(ledger.erasures.erase(asked, never))).toMatchObject({ reason });
    expect(await shape(ledger, "c")).toBe("- p2 R");
  });
});

describe("an entry with an idempotency key", () => {
  const add = (ledger: Ledger, parts: Parameters<typeof input>[0]) =>
    ledger.append("c", input(parts), { minCopies: 0, salt: true });

  test("cannot be guessed from its hash", async () => {
    const added = await add(ledgerWorld().ledger, { idempotencyKey: "order-1", payload: "yes" });
    const guess = { ...decoded(added), id: idempotentId("c", "order-1", hasher), metadata: [] };
    expect(contentHash("c", guess, hasher)).not.toEqual(added.contentHash);
  });

  test("needs no salt if the key is random, and takes none from its client", async () => {
    const parts = {
      idempotencyKey: randomKeyPrefix + "a".repeat(24),
      metadata: [["converge-ledger/salt", "x"]] as const,
    };
    expect(decoded(await add(ledgerWorld().ledger, parts)).metadata).toEqual([]);
  });

  test("is not brought back by a retry, here or where its snapshot is loaded, and no retry tells what it was", async () => {
    const { ledger } = ledgerWorld();
    const first = await add(ledger, { idempotencyKey: "k", payload: "yes" });
    expect(await add(ledger, { idempotencyKey: "k", payload: "yes" })).toEqual({ ...first, duplicate: true });
    await erase(ledger, "c", 1);
    const other = ledgerWorld().ledger;
    await loadSnapshot(other, "c", await snapshotOf(ledger, "c"));
    for (const one of [ledger, other]) {
      for (const payload of ["yes", "no"])
        expect(await add(one, { idempotencyKey: "k", payload })).toMatchObject({
          sequence: 1,
          id: "",
          duplicate: true,
        });
      expect(await shape(one, "c")).toBe("- R");
    }
  });
});

describe("a tombstone", () => {
  test("with any changed byte is damaged", async () => {
    const { ledger } = ledgerWorld();
    await append(ledger, "c", { idempotencyKey: "k" });
    await erase(ledger, "c", 1);
    const rows = (await get(ledger, "c", { limit: 1 })).entries;
    const changed = rows.flatMap((row) =>
      (["wire", "contentHash"] as const).flatMap((part) =>
        Array.from(row[part], (byte, at) => ({ ...row, [part]: row[part].with(at, byte ^ 1) })),
      ),
    );
    expect(changed.length).toBeGreaterThan(80);
    expect(judgeRows("c", changed, hasher).filter(({ problem }) => problem === undefined)).toEqual([]);
  });

  test.each(["none", "another range", "another reason"])(
    "is damage, in the store and in a snapshot, if its record has %s",
    async (kind) => {
      const { ledger, store } = await worldOf(3);
      if (kind !== "none") await ledger.erasures.record(request("c", kind === "another range" ? 1 : 2));
      const { entries } = await get(ledger, "c");
      const said = {
        ...unrecorded,
        ...entries.map(erasureIn)[3],
        ...(kind === "another reason" && { reason: "other" }),
      };
      const tombstones = entries.slice(1, 2).flatMap((row) => tombstone(row, said, hasher) ?? []);
      await store.erase([{ log: (await store.head("c"))?.log ?? 0, tombstones }]);
      const text = "entry 2 is erased, and no entry records that";
      expect(await damageOf(ledger, "c")).toEqual([text]);
      const writer = new SnapshotWriter({
        contextId: "c",
        createdAtNs: 1n,
        hasher,
        damaged: () => new Error("damaged"),
      });
      const blocks = [...writer.add(entries.toSpliced(1, 1, ...tombstones)), ...writer.rest()];
      const bytes = Buffer.concat([
        ...writer.begin(),
        ...blocks.flatMap((block) => writer.compressed(Bun.zstdCompressSync(block), block.length)),
        ...writer.finish().chunks,
      ]);
      expect((await failureOf(loadSnapshot(ledger, "d", bytes))).message).toContain(text);
    },
  );
});

describe("a snapshot", () => {
  test.each(["c", "d"])(
    "from before brings nothing back, and one from after erases in the copy %s",
    async (id) => {
      const { ledger } = await worldOf(2);
      const other = ledgerWorld().ledger;
      const before = await snapshotOf(ledger, "c");
      await loadSnapshot(other, id, before);
      await erase(ledger, "c", 1);
      const after = await snapshotOf(ledger, "c");
      const rules = {
        contextId: id,
        failIfExists: false,
        expectedRoot: "",
        allowUnverified: false,
        mayErase: false,
      };
      expect(await factsOf(other.load(rules, pieces(after, 100)))).toMatchObject({
        reason: "SNAPSHOT_ERASES",
      });
      await loadSnapshot(other, id, after);
      await other.erasures.finishPending();
      await appendMany(ledger, "c", 1);
      for (const snapshot of [before, await snapshotOf(ledger, "c")]) await loadSnapshot(other, id, snapshot);
      expect([await shape(other, id), await damageOf(other, id)]).toEqual(["- p2 R p4", []]);
    },
  );

  test("that is being loaded keeps no copy of what is erased meanwhile", async () => {
    const source = (await worldOf(1)).ledger;
    const { ledger, store } = ledgerWorld();
    await loadSnapshot(ledger, "c", await snapshotOf(source, "c"));
    await appendMany(source, "c", 4100);
    const snapshot = await snapshotOf(source, "c");
    const rows = async (): Promise<number> =>
      Number((await store.query("count", `SELECT total(count) FROM ${blocksTable}`))[0]?.[0]);
    async function* paused(): AsyncGenerator<Uint8Array> {
      yield snapshot.subarray(0, -1);
      await until("rows are staged", async () => (await rows()) > 1);
      await erase(ledger, "c", 1);
      expect(await rows()).toBe(2);
      yield snapshot.subarray(-1);
    }
    const rules = { contextId: "c", failIfExists: false, expectedRoot: "", allowUnverified: false };
    expect(await factsOf(ledger.load(rules, paused()))).toMatchObject({ reason: "HEAD_MOVED" });
  });

  test.each(["appendedAtNs", "lamport"])(
    "cannot move the %s of a context by an erased entry",
    async (field) => {
      const { ledger } = await worldOf(1);
      await erase(ledger, "c", 1);
      const open = new OpenErasures(hasher);
      for (const entry of await entriesOf(ledger, "c"))
        open.add(entry.erased ? { ...entry, [field]: 2n ** 62n } : entry);
      expect(open.first).toBe(1);
    },
  );

  test("that an erasure overtakes has its record", async () => {
    const { ledger, store } = await worldOf(2);
    const read = store.read.bind(store);
    store.read = async (range) => {
      store.read = read;
      await erase(ledger, "c", 2);
      return await read(range);
    };
    await loadSnapshot(ledger, "d", await snapshotOf(ledger, "c"));
    expect(await shape(ledger, "d")).toBe("p1 - R");
  });

  test("may bring entries without a key, which are erased like others", async () => {
    const { ledger } = await worldOf(1);
    const entries = (await entriesOf(ledger, "c")).map((entry) => ({ ...entry, key: "" }));
    await loadSnapshot(ledger, "d", snapshotOfEntries({ contextId: "d" }, entries).bytes);
    await erase(ledger, "d");
    expect(await shape(ledger, "d")).toBe("- R");
  });
});

describe("retention", () => {
  const rules = ["t/*=10s", "t/kept/*=forever", "t/long=1h"].flatMap((text) => parseRetention(text) ?? []);

  test("erases what is old enough, once, by the most specific rule", async () => {
    const { ledger, clock } = ledgerWorld();
    const ids = ["t/a", "t/kept/a", "t/long", "u"];
    const after = async (seconds: number): Promise<string> => {
      clock.wallNs += BigInt(seconds) * 1_000_000_000n;
      for (const rule of rules.filter(({ ageMs }) => ageMs < Infinity))
        await ledger.erasures.expire(rule, rules, ledger.erasures, never);
      await ledger.erasures.finishPending();
      return await shape(ledger, "t/a");
    };
    for (const id of ids) await appendMany(ledger, id, 2);
    expect(await after(9)).toBe("p1 p2");
    await appendMany(ledger, "t/a", 1);
    expect([await after(2), await after(1), await listed(ledger)]).toEqual(["- - p3 R", "- - p3 R", ids]);
    expect([await after(8), await after(100), await listed(ledger)]).toEqual([
      "- - - R R",
      "- - - R R",
      ids.slice(1),
    ]);
    for (const id of ids.slice(1)) expect(await shape(ledger, id)).toBe("p1 p2");
    expect((await entriesOf(ledger, "t/a"))[0]?.erased).toMatchObject({
      by: "retention",
      reason: "older than 10s",
    });
  });

  test("of two servers at once leaves no context listed", async () => {
    const { ledger, clock } = ledgerWorld();
    const [rule] = rules as [RetentionRule];
    const other = new LocalErasures({
      ...ledger["inside"],
      ledger,
      waits: new SequenceWaits(clock),
      others: undefined,
    });
    for (const id of ["t/a", "t/older"]) await appendMany(ledger, id, 1);
    clock.wallNs += 20_000_000_000n;
    // A server of 0.5.0 appends its record whatever has come first.
    const record = { from: 1, to: 1, lastAtNs: 0n, isWhole: true, by: "retention", reason: "older than 10s" };
    for (const _ of [1, 2]) await new Recorder(ledger["inside"]).append("t/older", record);
    for (const _ of [1, 2, 3]) {
      await Promise.all([ledger.erasures, other].map((each) => each.expire(rule, [rule], each, never)));
      await ledger.erasures.finishPending();
    }
    expect([await shape(ledger, "t/a"), await shape(ledger, "t/older")]).toEqual(["- R", "- R R R"]);
    expect(await listed(ledger)).toEqual([]);
  });

  test.each(["", "=1d", "a", "a=1", "a=0d", "a=1.5d", "a=1M", "a=6mo", "a/=1d", "*a=1d", "a**=1d", "a=1d\n"])(
    "%p is no rule",
    (text) => {
      expect(parseRetention(text)).toBeUndefined();
    },
  );

  test("a rule is read as it is written", async () => {
    const prefixes = fc.string({ unit: "grapheme" }).filter((text) => !/[*\p{Cc}]/u.test(text));
    await fc.assert(
      fc.property(prefixes, fc.integer({ min: 1, max: 999_999 }), (prefix, days) => {
        const read = [`${prefix}*=${days}d`, "*=1s"].flatMap((text) => parseRetention(text) ?? []);
        expect(retentionOf(read, `${prefix}x`)?.ageMs).toBe(days * 86_400_000);
      }),
    );
  });
});
