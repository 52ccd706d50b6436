import { describe, expect, test } from "bun:test";
import { limits } from "../../../src/core/limits.ts";
import { fromStoreError } from "../../../src/record/ledger/store-failure.ts";
import { StoreError } from "../../../src/record/ledger/store-port.ts";
import { ClusterWorld, refusal } from "../support/cluster-world.ts";
import { entriesOf, factsOf, failureOf, input } from "../../support/ledger-world.ts";
import { turnClock } from "../../support/turn-clock.ts";

const own = { minCopies: 0 };
const latestOf = async (world: ClusterWorld, number: number): Promise<number> =>
  (await entriesOf(world.node(number).local, "c")).length;

describe("an append", () => {
  test("at the home is answered there", async () => {
    const world = new ClusterWorld({ nodes: 3, holders: 3 });
    expect(await world.node(1).ledger.append("c", input(), own)).toMatchObject({ sequence: 1, copies: 1 });
    expect(world.calls).toEqual([]);
  });

  test("at any other node is answered by the home, with the same bytes", async () => {
    const world = new ClusterWorld({ nodes: 3, holders: 2 });
    const metadata: [string, string][] = [
      ["b", "2"],
      ["__proto__", "p"],
      ["", ""],
    ];
    const given = input({ payload: new Uint8Array(300).fill(255), metadata, receivedLamport: 7n });
    const appended = await world.node(3).ledger.append("c", given, own);
    const again = await world.node(1).local.get({
      ...{ contextId: "c", key: "", afterSequence: 0n, limit: 0, maxBytes: 0, minSequence: 0n },
      resumeToken: new Uint8Array(),
    });
    expect(appended).toMatchObject({ sequence: 1, lamport: 8n, duplicate: false, copies: 1, holders: 1 });
    expect(again.entries.map(({ wire }) => wire)).toEqual([appended.wire]);
    expect(again.entries.map(({ contentHash }) => contentHash)).toEqual([appended.contentHash]);
    expect(world.calls).toEqual(["n3>n1 append 1"]);
  });

  test("of a batch comes back with every receipt", async () => {
    const world = new ClusterWorld({ nodes: 2, holders: 1 });
    const batch = [input({ idempotencyKey: "a" }), input({ payload: "2" }), input({ idempotencyKey: "a" })];
    const there = await world.node(2).ledger.appendBatch("c", batch, own);
    expect(there.map(({ sequence, duplicate }) => [sequence, duplicate])).toEqual([
      [1, false],
      [2, false],
      [1, true],
    ]);
    const entries = await entriesOf(world.node(1).local, "c");
    expect(there.slice(0, 2).map(({ id }) => id)).toEqual(entries.map(({ id }) => id));
  });

  test.each([
    ["no context id", "", {}],
    ["no key", "c", { key: "" }],
    ["a Lamport jump", "c", { receivedLamport: 2n ** 50n }],
    ["an idempotency key of another entry", "c", { idempotencyKey: "k", payload: "other" }],
  ])("with %s fails as at the home", async (_, contextId, parts) => {
    const world = new ClusterWorld({ nodes: 2, holders: 1 });
    await world.node(1).ledger.append("c", input({ idempotencyKey: "k" }), own);
    const [here, there] = [world.node(1), world.node(2)].map(({ ledger }) =>
      failureOf(ledger.append(contextId, input(parts), own)),
    );
    const [a, b] = [await here, await there];
    expect([b?.code, b?.message, b?.facts]).toEqual([a?.code, a?.message, a?.facts]);
  });

  test.each(["full", "io", "closed", "unknown"] as const)(
    "that the storage of the home fails (%s) is answered alike by every node",
    async (failure) => {
      const world = new ClusterWorld({ nodes: 3, holders: 2 });
      world.node(1).local.append = () =>
        Promise.reject(fromStoreError(new StoreError(failure, "the disk says no")));
      const failures = await Promise.all(
        world.nodes.map(({ ledger }) => failureOf(ledger.append("c", input(), own))),
      );
      expect(failures[0]?.code).toBe(failure === "full" ? "RESOURCE_EXHAUSTED" : "UNAVAILABLE");
      const [here, ...elsewhere]: unknown[] = failures.map(({ code, message, facts }) => [
        code,
        message,
        facts,
      ]);
      expect(elsewhere).toEqual([here, here]);
    },
  );

  test("goes over two nodes if those disagree about the home, and no further", async () => {
    const world = new ClusterWorld({ nodes: 3, holders: 3 });
    world.node(3).routing.home = "n2";
    expect(await world.node(3).ledger.append("c", input(), own)).toMatchObject({ sequence: 1 });
    expect(world.calls).toEqual(["n3>n2 append 1", "n2>n1 append 2"]);
    world.node(1).routing.home = "n3";
    const error = await failureOf(world.node(3).ledger.append("c", input(), own));
    expect(error.facts.reason).toBe("HOME_DISPUTED");
    expect(error.message).toContain(
      "name-n3 takes name-n2 for its leader, name-n2 takes name-n1 for its leader, name-n1 takes name-n3 for its leader",
    );
    expect(await latestOf(world, 1)).toBe(1);
  });

  test("finds the home that the others know of", async () => {
    const world = new ClusterWorld({ nodes: 4, holders: 3 });
    const { routing, ledger } = world.node(4);
    routing.home = "n2";
    world.node(2).routing.leadFailures.push(refusal("NOT_HOME"));
    world.node(2).routing.home = "n2";
    routing.relocated = "n1";
    expect(await ledger.append("c", input(), own)).toMatchObject({ sequence: 1 });
    expect(routing.asked).toEqual(["relocate"]);
    expect(world.calls).toEqual(["n4>n2 append 1", "n4>n1 append 1"]);
  });

  test("goes around a cut link", async () => {
    const world = new ClusterWorld({ nodes: 3, holders: 3 });
    world.cut.add("n3>n1");
    expect(await world.node(3).ledger.append("c", input(), own)).toMatchObject({ sequence: 1 });
    expect(world.calls).toEqual(["n3>n2 append 1", "n2>n1 append 2"]);
  });

  test("waits for a new home", async () => {
    const world = new ClusterWorld({ nodes: 3, holders: 3 });
    world.kill(1);
    turnClock.after(30, () => world.moveHome(2));
    expect(await world.node(3).ledger.append("c", input(), own)).toMatchObject({ sequence: 1 });
    expect(await latestOf(world, 2)).toBe(1);
  });

  test.each(["NOT_HOME", "TOO_FEW_COPIES", "NOT_JOINED", "DEPOSED", "PEER_HISTORY_MOVED"])(
    "is tried again after %s of the home",
    async (reason) => {
      const world = new ClusterWorld({ nodes: 2, holders: 2 });
      world.node(1).routing.leadFailures.push(refusal(reason), refusal(reason));
      expect(await world.node(2).ledger.append("c", input(), own)).toMatchObject({ sequence: 1 });
      expect(await latestOf(world, 1)).toBe(1);
    },
  );

  test("waits with as many others as fit in memory", async () => {
    const world = new ClusterWorld({ nodes: 2, holders: 1 });
    const { ledger, routing } = world.node(2);
    routing.home = undefined;
    const payload = new Uint8Array(limits.payloadBytesMax);
    const count = Math.floor(limits.queuedBytesMax / limits.payloadBytesMax);
    const waiting = Array.from({ length: count }, () => ledger.append("c", input({ payload }), own));
    const outcomes = await Promise.allSettled(waiting);
    const reasons = outcomes.map((outcome) => outcome.status === "rejected" && outcome.reason.facts.reason);
    expect(reasons).toEqual([...reasons.slice(1).map(() => "NO_HOME"), "OVERLOADED"]);
    routing.home = "n1";
    expect(await ledger.append("c", input(), own)).toMatchObject({ sequence: 1 });
  });

  test("is given up in time, with what the home said", async () => {
    const world = new ClusterWorld({ nodes: 2, holders: 2 });
    const failures = Array.from({ length: 1000 }, () => refusal("TOO_FEW_COPIES"));
    world.node(1).routing.leadFailures.push(...failures);
    const work = world.node(2).ledger.append("c", input(), { minCopies: 0, timeoutMs: 40 });
    expect(await factsOf(work)).toMatchObject({ code: "UNAVAILABLE", reason: "TOO_FEW_COPIES" });
  });

  test("whose answer was lost is not sent again", async () => {
    const world = new ClusterWorld({ nodes: 3, holders: 3 });
    world.lossy.add("n3>n1");
    const facts = await factsOf(world.node(3).ledger.append("c", input(), own));
    expect(facts).toMatchObject({ code: "UNAVAILABLE", reason: "OUTCOME_UNKNOWN" });
    expect(world.calls).toHaveLength(1);
    expect(await latestOf(world, 1)).toBe(1);
  });

  test("whose answer was lost between two other nodes is not sent again", async () => {
    const world = new ClusterWorld({ nodes: 3, holders: 3 });
    world.cut.add("n3>n1");
    world.lossy.add("n2>n1");
    const facts = await factsOf(world.node(3).ledger.append("c", input(), own));
    expect(facts).toMatchObject({ code: "UNAVAILABLE", reason: "OUTCOME_UNKNOWN" });
    expect(await latestOf(world, 1)).toBe(1);
  });

  test("with an idempotency key is sent again whatever became of it, and is one entry", async () => {
    const world = new ClusterWorld({ nodes: 2, holders: 2 });
    world.lossy.add("n2>n1");
    turnClock.after(20, () => world.lossy.clear());
    const appended = await world.node(2).ledger.append("c", input({ idempotencyKey: "k" }), own);
    expect(appended).toMatchObject({ sequence: 1, duplicate: true });
    expect(await latestOf(world, 1)).toBe(1);
  });

  test.each(["at another node", "here"])(
    "that may have been written %s is not said to be nowhere because later attempts wrote nothing",
    async (where) => {
      const world = new ClusterWorld({ nodes: 2, holders: 2 });
      const [home, other] = [world.node(1), world.node(2)];
      const { ledger } = where === "here" ? home : other;
      await home.ledger.append("c", input(), own);
      const { append } = home.local;
      home.local.append = async (...call) => {
        await append.apply(home.local, call);
        for (const { routing } of world.nodes) routing.home = undefined;
        throw refusal("OUTCOME_UNKNOWN");
      };
      const given = input({ idempotencyKey: "k" });
      expect(await factsOf(ledger.append("c", given, own))).toMatchObject({ reason: "OUTCOME_UNKNOWN" });
      expect(await latestOf(world, 1)).toBe(2);
    },
  );

  test("at a node that has just lost its part goes to the new home", async () => {
    const world = new ClusterWorld({ nodes: 2, holders: 2 });
    const { ledger, local } = world.node(1);
    await ledger.append("c", input(), own);
    await world.copy(1, 2);
    const { append } = local;
    local.append = () => {
      local.append = append;
      world.moveHome(2);
      return Promise.reject(refusal("NOT_HOME"));
    };
    expect(await ledger.append("c", input(), own)).toMatchObject({ sequence: 2 });
    expect([await latestOf(world, 1), await latestOf(world, 2)]).toEqual([1, 2]);
  });
});

describe("min_copies", () => {
  test.each([1, 3])(
    "above the holders is refused before anything is written, asked of node %d",
    async (number) => {
      const world = new ClusterWorld({ nodes: 3, holders: 2 });
      const { ledger } = world.node(number);
      const refused = { code: "FAILED_PRECONDITION", reason: "TOO_FEW_HOLDERS", value: 3, limit: 2 };
      expect(await factsOf(ledger.append("c", input(), { minCopies: 3 }))).toMatchObject(refused);
      expect(await factsOf(ledger.appendBatch("c", [input()], { minCopies: 3 }))).toMatchObject(refused);
      expect(await latestOf(world, 1)).toBe(0);
    },
  );

  test.each([1, 3])("is waited for, and told, asked of node %d", async (number) => {
    const world = new ClusterWorld({ nodes: 3, holders: 2 });
    world.node(1).routing.copies = 2;
    const { ledger } = world.node(number);
    expect(await ledger.append("c", input(), { minCopies: 2 })).toMatchObject({ copies: 2, holders: 2 });
    const batch = await ledger.appendBatch("c", [input(), input()], { minCopies: 2 });
    expect(batch.map(({ copies, holders }) => [copies, holders])).toEqual([
      [2, 2],
      [2, 2],
    ]);
  });

  test("whose count fails after the entry was written does not write it twice", async () => {
    const world = new ClusterWorld({ nodes: 3, holders: 2 });
    world.node(1).routing.copied = () => Promise.reject(refusal("REPLICATION_RESTARTING"));
    const work = world.node(3).ledger.append("c", input(), { minCopies: 2 });
    expect(await factsOf(work)).toMatchObject({ code: "UNAVAILABLE", reason: "OUTCOME_UNKNOWN" });
    expect(await latestOf(world, 1)).toBe(1);
  });

  test("that is not reached leaves the entry there, and is not tried again", async () => {
    const world = new ClusterWorld({ nodes: 3, holders: 2 });
    const work = world.node(3).ledger.append("c", input({ idempotencyKey: "k" }), { minCopies: 2 });
    expect(await factsOf(work)).toMatchObject({ code: "UNAVAILABLE", reason: "MIN_COPIES_NOT_REACHED" });
    expect(await latestOf(world, 1)).toBe(1);
    expect(world.calls).toHaveLength(1);
  });
});
