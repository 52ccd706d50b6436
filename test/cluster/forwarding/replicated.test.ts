/**
 * Nodes that really replicate: what clients of any of them are told.
 *
 * @module
 */

import { describe, expect, spyOn, test } from "bun:test";
import { replicationTiming } from "../../../src/cluster/replication/timing.ts";
import { ReplicatedWorld } from "../support/replicated-world.ts";
import { RecordingSink } from "../../support/ledger-sink.ts";
import { pieces, snapshotOf } from "../../support/ledger-snapshot.ts";
import { entriesOf, factsOf, input } from "../../support/ledger-world.ts";
import { turnClock } from "../../support/turn-clock.ts";
import { until } from "../../support/until.ts";

const own = { minCopies: 0 };
const majority = { nodes: 4, replicas: 3, writeCopies: "majority" } as const;
const reading = {
  ...{ contextId: "c", key: "", afterSequence: 0n, limit: 0, maxBytes: 0, minSequence: 0n },
  resumeToken: new Uint8Array(),
};
const watching = {
  ...{ contextId: "c", key: "", from: { sequence: 0 }, heartbeatMs: 0, resets: false, proofs: false },
};

describe("nodes that replicate", () => {
  test("answer appends and reads everywhere, with the copies there are", async () => {
    using world = new ReplicatedWorld(majority);
    for (const [index, { ledger }] of world.nodes.entries()) {
      const appended = await ledger.append("c", input(), own);
      expect(appended).toMatchObject({ sequence: index + 1, holders: 3 });
      expect(appended.copies).toBeGreaterThanOrEqual(2);
    }
    for (const { ledger } of world.nodes) expect((await ledger.get(reading)).latestSequence).toBe(4);
    const [home, , , other] = await world.ordered("c");
    expect(await entriesOf(other?.local ?? home.local, "c")).toEqual([]);
    const { contexts, unanswered } = await home.ledger.list({ prefix: "", startAfter: "", limit: 0 });
    expect([contexts.map(({ head }) => head.latest), unanswered]).toEqual([[4], []]);
  });

  test("wait for as many copies as are asked for, and refuse more than there can be", async () => {
    using world = new ReplicatedWorld(majority);
    for (const { ledger } of world.nodes) {
      expect(await ledger.append("c", input(), { minCopies: 3 })).toMatchObject({ copies: 3, holders: 3 });
      expect(await factsOf(ledger.append("c", input(), { minCopies: 4 }))).toMatchObject({
        ...{ code: "FAILED_PRECONDITION", reason: "TOO_FEW_HOLDERS", limit: 3 },
      });
    }
    const [home] = await world.ordered("c");
    expect((await home.ledger.get(reading)).latestSequence).toBe(4);
  });

  test("go on with another home when one dies, unnoticed by clients of the others", async () => {
    using world = new ReplicatedWorld(majority);
    const [home, second, third, other] = await world.ordered("c");
    if (second === undefined || third === undefined || other === undefined) throw new Error("four nodes");
    const sink = new RecordingSink();
    (await other.ledger.watch(watching, sink)).wake();
    for (let sequence = 1; sequence <= 5; sequence += 1) await other.ledger.append("c", input(), own);
    world.kill(home);
    for (const { ledger } of [second, third, other]) await ledger.append("c", input(), own);
    expect((await other.ledger.get(reading)).latestSequence).toBe(8);
    await until("all entries", () => sink.received.length === 8);
    expect(sink.sequences).toEqual([1, 2, 3, 4, 5, 6, 7, 8]);
    // The last holder shows an entry only after its home has told it that the entry is committed.
    await until("the commit is known", async () => (await third.local.get(reading)).latestSequence === 8);
    world.kill(second);
    const lonely = other.ledger.append("c", input(), { minCopies: 0, timeoutMs: 100 });
    expect(await factsOf(lonely)).toMatchObject({ code: "UNAVAILABLE", reason: "TOO_FEW_COPIES" });
    expect((await other.ledger.get(reading)).latestSequence).toBe(8);
  });

  test("show what began while its home was away, whoever is asked", async () => {
    using world = new ReplicatedWorld(majority);
    const [home, second] = await world.ordered("c");
    world.kill(home);
    await second?.ledger.append("c", input(), own);
    // Nobody has told it yet.
    world.dead.delete(home.nodeId);
    for (const { ledger } of world.nodes) expect((await ledger.get(reading)).latestSequence).toBe(1);
  });

  test("go around a cut link between a client's node and the home", async () => {
    using world = new ReplicatedWorld(majority);
    const [home, , , other] = await world.ordered("c");
    if (other === undefined) throw new Error("four nodes");
    world.cut.add(`${other.nodeId}>${home.nodeId}`);
    expect(await other.ledger.append("c", input(), own)).toMatchObject({ sequence: 1 });
    expect((await other.ledger.get(reading)).latestSequence).toBe(1);
  });

  test("restore snapshots and prove appends, whoever is asked", async () => {
    using world = new ReplicatedWorld(majority);
    const [home, , , other] = await world.ordered("c");
    if (other === undefined) throw new Error("four nodes");
    const appended = await other.ledger.append("c", input(), own);
    expect(await other.ledger.prove("c", [appended])).toEqual(await home.ledger.prove("c", [appended]));
    const chunks: Uint8Array[] = [];
    for await (const part of other.ledger.snapshot("c")) if (part.kind === "chunk") chunks.push(part.bytes);
    async function* all(): AsyncGenerator<Uint8Array> {
      yield* chunks;
    }
    const options = { failIfExists: true, expectedRoot: "", allowUnverified: false };
    for (const [index, { ledger }] of world.nodes.entries()) {
      const contextId = `copy-${index}`;
      expect(await ledger.load({ contextId, ...options }, all())).toMatchObject({ latestSequence: 1 });
      expect((await other.ledger.get({ ...reading, contextId })).latestSequence).toBe(1);
    }
  });

  test("answer a load once others have copied it, however long that takes", async () => {
    using world = new ReplicatedWorld(majority);
    const [home] = await world.ordered("copy");
    await home.ledger.append("c", input(), own);
    const snapshot = await Array.fromAsync(home.ledger.snapshot("c"));
    async function* chunks(): AsyncGenerator<Uint8Array> {
      for (const part of snapshot) if (part.kind === "chunk") yield part.bytes;
    }
    for (const { replication } of world.nodes) {
      const { adopt } = replication.answers;
      spyOn(replication.answers, "adopt").mockImplementation(async (...asked) => {
        await turnClock.sleep(2 * replicationTiming.stallMs);
        return await adopt(...asked);
      });
    }
    const options = { failIfExists: true, expectedRoot: "", allowUnverified: false };
    const loaded = await home.ledger.load({ contextId: "copy", ...options }, chunks());
    expect(loaded).toMatchObject({ latestSequence: 1 });
  });

  test("let appends wait until others have copied a long history, whoever is asked", async () => {
    using world = new ReplicatedWorld(majority);
    const [home, , , other] = await world.ordered("copy");
    if (other === undefined) throw new Error("four nodes");
    const entries = Array.from({ length: 600 }, () => input());
    for (let batch = 0; batch < 2; batch += 1) await home.ledger.appendBatch("c", entries, own);
    const [source] = await world.ordered("c");
    const snapshot = await snapshotOf(source.local, "c");
    const [asked, copied] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    for (const { replication } of world.nodes) {
      const { adopt } = replication.answers;
      spyOn(replication.answers, "adopt").mockImplementation(async (...request) => {
        asked.resolve();
        await copied.promise;
        return await adopt(...request);
      });
    }
    const options = { failIfExists: true, expectedRoot: "", allowUnverified: false };
    const loaded = home.ledger.load({ contextId: "copy", ...options }, pieces(snapshot, 65_536));
    await Promise.race([asked.promise, loaded]);
    for (const { ledger } of [home, other])
      expect(await factsOf(ledger.append("copy", input(), { ...own, timeoutMs: 100 }))).toMatchObject({
        reason: "BEING_COPIED",
      });
    const appended = [home, other].map(({ ledger }) => ledger.append("copy", input(), own));
    copied.resolve();
    expect(await loaded).toMatchObject({ latestSequence: 1200 });
    const sequences = (await Promise.all(appended)).map(({ sequence }) => sequence);
    expect(sequences.toSorted((a, b) => a - b)).toEqual([1201, 1202]);
  });
});
