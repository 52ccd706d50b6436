import { describe, expect, test } from "bun:test";
import {
  checkNobodyHas,
  claimOf,
  Locations,
  placedHolders,
} from "../../../src/cluster/replication/locations.ts";
import type { Holding } from "../../../src/cluster/rules/peer-messages.ts";
import { placementOrder } from "../../../src/cluster/rules/placement.ts";
import type { Terms } from "../../../src/cluster/rules/terms.ts";
import { rosterMark } from "../../../src/cluster/rules/view.ts";
import type { WriteCopies } from "../../../src/core/write-copies.ts";
import { FakeParts, unreachable } from "./fake-parts.ts";
import { hasher } from "../../support/ledger-world.ts";

function holding(counter: number, latest: number, holders: readonly string[], leaving = false): Holding {
  const epoch = { counter, nodeId: "b" };
  return { holders, promised: epoch, accepted: epoch, committed: 0, leaving, latest, root: new Uint8Array() };
}

function locating(answers: Readonly<Record<string, Holding | "silent" | undefined>>) {
  const fake = new FakeParts();
  fake.answer = ({ to }) => {
    const answer = answers[to];
    return answer === "silent" ? unreachable() : { holding: answer };
  };
  return { fake, locations: new Locations(fake.parts) };
}

describe("Locations", () => {
  test("believes who has the newest history", async () => {
    const { locations } = locating({ b: holding(2, 9, ["b"]), c: holding(3, 1, ["c"]), d: undefined });
    expect((await locations.find("x")).newest?.holders).toEqual(["c"]);
    expect(locations.known("x")).toEqual(["c"]);
    locations.forget("x");
    expect(locations.known("x")).toBeUndefined();
  });

  test("knows nothing of a context any more once everybody says that there is none", async () => {
    const answers: Record<string, Holding | "silent" | undefined> = { c: holding(3, 1, ["c"]) };
    const { locations } = locating(answers);
    await locations.find("x");
    answers["c"] = "silent";
    await locations.find("x");
    expect(locations.known("x")).toEqual(["c"]);
    answers["c"] = undefined;
    await locations.find("x");
    expect(locations.known("x")).toBeUndefined();
  });

  test("remembers nobody who is off the roster", async () => {
    const { fake, locations } = locating({ c: holding(3, 1, ["c"]) });
    await locations.find("x");
    fake.roster = ["a", "b", "d"];
    expect(locations.known("x")).toBeUndefined();
  });

  test("does not believe who gives the context up", async () => {
    const { locations } = locating({ b: holding(2, 9, ["b"]), c: holding(3, 9, ["d"], true) });
    expect((await locations.find("x")).newest?.holders).toEqual(["b"]);
  });

  test("takes a promise of which nothing came for nothing", async () => {
    const { locations } = locating({ b: holding(0, 0, ["b"]) });
    expect((await locations.find("x")).newest).toBeUndefined();
    expect(locations.known("x")).toBeUndefined();
  });

  describe("seek() says to a reader", () => {
    type Answers = Readonly<Record<string, Holding | "silent" | undefined>>;
    const ask = async (
      answers: Answers,
      change: (fake: FakeParts) => void = () => {},
      own: string[] = [],
    ) => {
      const fake = new FakeParts();
      change(fake);
      fake.answer = ({ to }) => {
        const answer = answers[to];
        if (answer === "silent") return unreachable();
        return to in answers ? { holding: answer } : undefined;
      };
      let found: unknown = "nothing yet";
      void new Locations(fake.parts).seek("x", own).then(
        (holders) => (found = holders ?? "nobody"),
        (error: Error) => (found = error.message.replace(/.* them: ([^;]*);.*/, "not without $1")),
      );
      await fake.time.run(1);
      return found;
    };
    const dead =
      (...nodeIds: readonly string[]) =>
      (fake: FakeParts): void =>
        nodeIds.forEach((nodeId) => fake.dead.add(nodeId));
    const kept = holding(1, 1, ["b", "c"]);

    test("nothing while a promise names a dead node and one that this node has not heard of", async () => {
      const promised = holding(0, 0, ["a", "d", "e"]);
      expect(await ask({ b: promised, c: undefined }, dead("d"))).toStartWith("not without");
      expect(await ask({ b: promised, c: undefined, d: undefined })).toBe("nobody");
    });

    test("who keeps a context", async () => {
      expect(await ask({ b: undefined, c: kept, d: undefined }, dead("d"))).toEqual(["b", "c"]);
    });

    const isPlaced =
      (...nodeIds: readonly string[]) =>
      (fake: FakeParts): void =>
        nodeIds.forEach((nodeId) => fake.placed.set(nodeId, rosterMark(fake.roster, hasher)));

    test("that there is nothing, as soon as too few are missing for it", async () => {
      expect(await ask({ b: undefined, c: undefined }, isPlaced("d"))).toBe("nobody");
      expect(await ask({ b: undefined }, isPlaced("c", "d"))).toBe("nothing yet");
      expect(await ask({ b: undefined, c: undefined }, dead("d"))).toBe("nobody");
      expect(await ask({ b: undefined }, dead("d"))).toBe("nothing yet");
    });

    test("nothing before everybody has answered who is there, and may have what others do not know of", async () => {
      expect(await ask({ b: undefined, c: undefined }, isPlaced("b", "c"))).toBe("nothing yet");
      expect(await ask({ b: undefined, c: undefined, d: "silent" })).toBe("not without d");
    });

    test("that it does not know, if enough are missing", async () => {
      expect(await ask({ b: undefined }, dead("c", "d"))).toBe("not without c, d");
      expect(await ask({ b: undefined, c: "silent" }, dead("d"))).toBe("not without c, d");
    });

    test("that it does not know, if those are missing that were to keep it, or the one that may keep it alone", async () => {
      const placed = (fake: FakeParts): void => {
        fake.roster = ["a", "b", "c", "d", "e"].map((digit) => digit.repeat(32));
        const mark = rosterMark(fake.roster, hasher);
        for (const nodeId of fake.roster.slice(3)) fake.placed.set(nodeId, mark);
        dead(...fake.roster.slice(3))(fake);
      };
      const [a = "", b = "", c = "", d = "", e = ""] = ["a", "b", "c", "d", "e"].map((digit) =>
        digit.repeat(32),
      );
      const nothing = { [a]: undefined, [b]: undefined, [c]: undefined };
      expect(await ask(nothing, placed)).toBe("nobody");
      expect(await ask(nothing, placed, [c, d, e])).toBe(`not without ${d}, ${e}`);
      expect(await ask({ ...nothing, [c]: holding(0, 0, [c, d, e]) }, placed)).toBe(`not without ${d}, ${e}`);
      const alone = (fake: FakeParts): void => {
        fake.dead.add("d");
        fake.alone.add("d");
      };
      expect(await ask({ b: undefined, c: undefined }, alone)).toBe("not without d");
    });

    test("that it does not know, if somebody has given up what nobody has who answers", async () => {
      const former = holding(1, 1, ["d"], true);
      expect(await ask({ b: undefined, c: former }, dead("d"))).toBe("not without d");
    });

    test("nothing of what the dead have where one copy is enough", async () => {
      const one = (fake: FakeParts): void => {
        Object.assign(fake.parts.rules, { writeCopies: "1" });
        dead("c", "d")(fake);
      };
      expect(await ask({ b: undefined }, one)).toBe("nobody");
      expect(await ask({}, one)).toBe("nothing yet");
    });
  });

  test("tells who is silent, and asks nothing of the dead", async () => {
    const { fake, locations } = locating({ c: "silent" });
    fake.dead.add("d");
    expect(await locations.find("x")).toEqual({ newest: undefined, silent: ["d", "c"] });
    expect(fake.asked.map(({ to }) => to)).toEqual(["b", "c"]);
    expect(locations.known("x")).toBeUndefined();
  });
});

describe("checkNobodyHas()", () => {
  test.each([
    ["majority", ["d"], false],
    ["majority", ["c", "d"], true],
    ["all", ["d"], false],
    // What all three had may be on these two, and on one that has left.
    ["all", ["c", "d"], true],
    ["1", ["b", "c", "d"], false],
  ] as const)("with %s and %j dead refuses: %s", (writeCopies, dead, isRefused) => {
    const fake = new FakeParts(writeCopies);
    for (const nodeId of dead) fake.dead.add(nodeId);
    const check = (): void => checkNobodyHas(fake.parts, "x", dead);
    if (isRefused)
      expect(check).toThrow(`do not answer, and it cannot begin without them: ${dead.join(", ")}`);
    else expect(check).not.toThrow();
  });

  test.each([
    ["majority", ["d"], ["e"], true],
    ["majority", [], ["e", "f"], false],
    ["1", ["d"], ["e", "f"], false],
  ] as const)("with %s, %j dead and %j that left refuses: %s", (writeCopies, dead, left, isRefused) => {
    const fake = new FakeParts(writeCopies);
    for (const nodeId of dead) fake.dead.add(nodeId);
    fake.left = left;
    const check = (): void => checkNobodyHas(fake.parts, "x", dead);
    if (isRefused) expect(check).toThrow(`it cannot begin without them: ${dead.join(", ")}`);
    else expect(check).not.toThrow();
  });

  test("refuses if one that is dead may have kept it alone", () => {
    const check = (writeCopies: WriteCopies): (() => void) => {
      const fake = new FakeParts(writeCopies);
      fake.dead.add("d");
      fake.alone.add("d").add("b");
      return () => checkNobodyHas(fake.parts, "x", ["d"]);
    };
    expect(check("majority")).toThrow("it cannot begin without them: d");
    expect(check("1")).not.toThrow();
    const fake = new FakeParts();
    fake.alone.add("b");
    fake.dead.add("d");
    expect(() => checkNobodyHas(fake.parts, "x", ["d"])).not.toThrow();
  });

  describe("where half of five nodes or fewer are dead", () => {
    const ids = ["1", "2", "3", "4", "5"].map((digit) => digit.repeat(32));
    const order = placementOrder("x", ids, hasher);
    const refuses = (dead: readonly string[], change: (fake: FakeParts) => void = () => {}): boolean => {
      const fake = new FakeParts();
      fake.roster = ids;
      for (const nodeId of dead) fake.dead.add(nodeId);
      for (const nodeId of dead) fake.placed.set(nodeId, rosterMark(ids, hasher));
      change(fake);
      try {
        checkNobodyHas(fake.parts, "x", dead);
        return false;
      } catch {
        return true;
      }
    };

    const among =
      (roster: readonly string[]) =>
      (fake: FakeParts): void => {
        fake.roster = roster;
        for (const nodeId of fake.dead) fake.placed.set(nodeId, rosterMark(roster, hasher));
      };

    test("goes on if all that they had has found its place", () => {
      expect([refuses(order.slice(0, 2)), refuses(order.slice(3))]).toEqual([false, false]);
    });

    test("refuses if that is not known of one, or was said of other nodes", () => {
      const [first = "", second = ""] = order;
      expect(refuses([first, second], ({ placed }) => placed.delete(second))).toBe(true);
      const before = rosterMark(ids.slice(1), hasher);
      expect(refuses([first, second], ({ placed }) => placed.set(second, before))).toBe(true);
    });

    test("refuses so with more copies too, because the cluster was smaller once", () => {
      const [first = "", second = ""] = order;
      const fake = new FakeParts("majority", 5);
      fake.roster = ids;
      for (const nodeId of [first, second]) fake.dead.add(nodeId);
      expect(() => checkNobodyHas(fake.parts, "x", [first, second])).toThrow("it cannot begin without them");
      expect(() => checkNobodyHas(fake.parts, "x", [first])).not.toThrow();
    });

    test("refuses if one may keep something alone, or somebody is about to leave", () => {
      expect(refuses(order.slice(0, 2), ({ alone }) => alone.add(order[0] ?? ""))).toBe(true);
      expect(refuses(order.slice(0, 2), ({ leaving }) => leaving.add(order[4] ?? ""))).toBe(true);
    });

    test("refuses if more are dead, or half of an even number", () => {
      expect(refuses(order.slice(2))).toBe(true);
      expect(refuses(order.slice(2), among([...ids, "6".repeat(32)]))).toBe(true);
    });

    test("refuses if all are dead that are to keep it", () => {
      const seven = [...ids, "6".repeat(32), "7".repeat(32)];
      const best = placementOrder("x", seven, hasher);
      const dead = [best.slice(0, 3), best.slice(1, 4)];
      expect(dead.map((nodeIds) => refuses(nodeIds, among(seven)))).toEqual([true, false]);
    });
  });

  test("takes one that is alive and cannot write for dead", () => {
    const fake = new FakeParts();
    fake.full.add("d");
    expect(() => checkNobodyHas(fake.parts, "x", ["d"])).not.toThrow();
    expect(() => checkNobodyHas(fake.parts, "x", ["c", "d"])).toThrow("it cannot begin without them: c, d");
  });

  test("refuses if one that is alive does not answer", () => {
    expect(() => checkNobodyHas(new FakeParts().parts, "x", ["d"])).toThrow(
      "it cannot begin without them: d",
    );
  });
});

test("placedHolders() passes over nodes that are about to leave, as long as others stay", () => {
  const fake = new FakeParts();
  fake.roster = ["1", "2", "3", "4"].map((digit) => digit.repeat(32));
  const all = placedHolders(fake.parts, "x");
  const [first = ""] = all;
  fake.leaving.add(first);
  expect(placedHolders(fake.parts, "x").toSorted()).toEqual(fake.roster.filter((id) => id !== first));
  for (const nodeId of fake.roster) fake.leaving.add(nodeId);
  expect(placedHolders(fake.parts, "x")).toEqual(all);
});

test("placedHolders() takes nodes that are alive if too few of the best placed are", () => {
  const fake = new FakeParts();
  fake.roster = ["1", "2", "3", "4", "5"].map((digit) => digit.repeat(32));
  const [a = "", b = "", c = "", d = "", e = ""] = placementOrder("x", fake.roster, hasher);
  fake.dead.add(a);
  expect(placedHolders(fake.parts, "x")).toEqual([a, b, c]);
  fake.dead.add(c);
  expect(placedHolders(fake.parts, "x")).toEqual([b, d, e]);
  fake.full.add(d);
  expect(placedHolders(fake.parts, "x")).toEqual([b, e, a]);
});

describe("claimOf()", () => {
  const epoch = (counter: number) => ({ counter, nodeId: "e" });
  const terms = (accepted: number): Terms => ({
    ...{ holders: ["b", "c"], promised: epoch(9), accepted: epoch(accepted) },
    ...{ committed: 0, leaving: true },
  });
  const holding = (accepted: number): Holding => ({
    ...{ holders: ["a", "d"], promised: epoch(accepted), accepted: epoch(accepted) },
    ...{ committed: 0, leaving: false, latest: 0, root: new Uint8Array(32) },
  });
  const claim = (own: Terms | undefined, newest: Holding | undefined, silent: readonly string[] = []) =>
    claimOf(fake.parts, "x", own, { newest, silent });
  const fake = new FakeParts();
  fake.roster = ["1", "2", "3", "4"].map((digit) => digit.repeat(32));

  test("names the holders of the newest history that others have", () => {
    const found = { holders: ["a", "d"], isNew: false };
    expect([claim(undefined, holding(3)), claim(terms(3), holding(3)), claim(terms(0), holding(3))]).toEqual([
      found,
      found,
      found,
    ]);
  });

  test("refuses if this node knew later holders, who do not answer", () => {
    expect(() => claim(terms(4), holding(3))).toThrow("this node does not lead");
    expect(() => claim(terms(4), undefined)).toThrow("this node does not lead");
  });

  test("names those that are placed best of a context that nobody has", () => {
    const { holders, isNew } = claim(undefined, undefined);
    expect([holders.length, isNew]).toEqual([3, true]);
    expect(claim(terms(0), undefined)).toEqual({ holders, isNew });
    expect(() => claim(terms(0), undefined, ["b", "c"])).toThrow("it cannot begin without them: b, c");
  });
});
