import { describe, expect, test } from "bun:test";
import {
  askEverybody,
  askWithoutLost,
  checkLost,
  holdersLeft,
} from "../../../src/cluster/replication/promise-round.ts";
import { noEpoch } from "../../../src/cluster/rules/epoch.ts";
import type { Holding, PrepareResult } from "../../../src/cluster/rules/peer-messages.ts";
import { rosterMark } from "../../../src/cluster/rules/view.ts";
import { FakeParts, unreachable } from "./fake-parts.ts";
import { hasher } from "../../support/ledger-world.ts";

const epoch = { counter: 1, nodeId: "a" };
const holders = ["a", "b", "c"];

function promised(counter: number, of: readonly string[] = holders): PrepareResult {
  const accepted = counter === 0 ? noEpoch : { counter, nodeId: "x" };
  const rest = { committed: 0, latest: 0, root: new Uint8Array(32), leaving: false };
  return { kind: "promised", promised: epoch, accepted, holders: of, ...rest };
}

async function begin(
  answers: Readonly<Record<string, PrepareResult | undefined>>,
  change: (fake: FakeParts) => void = () => {},
): Promise<string> {
  const fake = new FakeParts();
  change(fake);
  const [selfId = "", second = "", third = ""] = fake.roster;
  for (const nodeId of fake.roster) if (nodeId !== selfId && !(nodeId in answers)) fake.dead.add(nodeId);
  fake.answer = ({ to }) => answers[to] ?? unreachable();
  const wanted = [selfId, second, third];
  const rest = { accepted: noEpoch, committed: 0, latest: 0, root: new Uint8Array(32), holders: wanted };
  const round = { contextId: "x", epoch, holders: wanted, own: { nodeId: selfId, ...rest }, seen: () => {} };
  const parts = { ...fake.parts, view: { ...fake.parts.view, selfId } };
  const begun = askEverybody(parts, round).then(
    ({ candidates }) => candidates.map(({ nodeId }) => nodeId).join(),
    (error: Error) => error.message,
  );
  await fake.time.run(5000);
  return await begun;
}

describe("askEverybody()", () => {
  test("has promises of those as well that are not to keep the context", async () => {
    expect(await begin({ b: promised(0), c: promised(0), d: promised(0) })).toBe("a,b,c,d");
  });

  test("waits for nobody who was to keep it once and is off the roster", async () => {
    const answers = { b: promised(0), c: promised(0, ["c", "x", "y"]), d: promised(0) };
    expect(await begin(answers, ({ gone }) => gone.add("x").add("y"))).toBe("a,b,c,d");
    // Or it has joined, and this node has not heard of it yet.
    expect(await begin(answers, ({ gone }) => gone.add("x"))).toBe("a,b,c,d");
    expect(await begin(answers)).toContain("cannot begin without them: x, y");
  });

  test("does not begin what two that are dead may have begun, because somebody has promised it to one of them", async () => {
    const placed = (fake: FakeParts): void => {
      fake.roster = ["a", "b", "c", "d", "e"].map((digit) => digit.repeat(32));
      for (const nodeId of fake.roster.slice(3)) fake.placed.set(nodeId, rosterMark(fake.roster, hasher));
    };
    const [a = "", b = "", c = "", d = "", e = ""] = ["a", "b", "c", "d", "e"].map((digit) =>
      digit.repeat(32),
    );
    const answers = (of: readonly string[]) => ({ [b]: promised(0, [a, b, c]), [c]: promised(0, of) });
    expect(await begin(answers([a, b, c, d]), placed)).toBe([a, b, c].join());
    expect(await begin(answers([a, b, c, d, e]), placed)).toContain(`cannot begin without them: ${d}, ${e}`);
  });

  test("waits for a dead node that was to keep it with one that is gone", async () => {
    const answers = { b: promised(0, ["b", "c", "x"]), d: promised(0) };
    expect(await begin(answers, ({ gone }) => gone.add("x"))).toContain("cannot begin without them: c;");
  });

  test("goes without one that is dead", async () => {
    expect(await begin({ b: promised(0), d: promised(0) })).toBe("a,b,d");
  });

  test.each([
    ["has it", { b: promised(0), c: promised(0), d: promised(2) }, "does not lead"],
    [
      "knows who has it",
      { b: promised(0), c: promised(0), d: { kind: "not-holder", holders } },
      "does not lead",
    ],
    [
      "has promised another",
      { b: promised(0), c: { kind: "refused", promised: { counter: 1, nodeId: "b" } }, d: promised(0) },
      "another node is taking over",
    ],
    [
      "is alive and does not answer",
      { b: promised(0), c: promised(0), d: undefined },
      "cannot begin without them: d",
    ],
    ["has little company", { d: promised(0) }, "cannot begin without them: b, c"],
  ] as const)("refuses if one %s", async (_, answers, why) => {
    expect(await begin(answers)).toContain(why);
  });
});

const lostEpoch = { counter: 5, nodeId: "a" };
const former = ["a", "x", "y"];

describe("holdersLeft()", () => {
  const left = (holders: readonly string[], gone: readonly string[]): readonly string[] | undefined => {
    const fake = new FakeParts();
    for (const nodeId of gone) fake.gone.add(nodeId);
    return holdersLeft(fake.parts, holders);
  };

  test("are those on the roster once the others are too many, and known to have gone", () => {
    expect(left(["a", "x", "y"], ["x", "y"])).toEqual(["a"]);
    expect(left(["a", "b", "x", "y"], ["x", "y"])).toEqual(["a", "b"]);
  });

  test("are none that count while enough are there, or somebody may only not be known yet", () => {
    expect(left(["a", "b", "x"], ["x"])).toBeUndefined();
    expect(left(["a", "x", "y"], ["x"])).toBeUndefined();
  });
});

const promisedTerms = { committed: 0, latest: 3, root: new Uint8Array(32), leaving: false };

function promisedBy(accepted: number, holders: readonly string[]): PrepareResult {
  return {
    kind: "promised",
    promised: lostEpoch,
    accepted: { counter: accepted, nodeId: "x" },
    holders,
    ...promisedTerms,
  };
}

async function ask(
  answers: Readonly<Record<string, PrepareResult>>,
  dead: readonly string[] = [],
  since = noEpoch,
) {
  const fake = new FakeParts();
  for (const nodeId of dead) fake.dead.add(nodeId);
  fake.answer = ({ to }) => answers[to] ?? unreachable();
  const rest = { committed: 0, latest: 3, root: new Uint8Array(32) };
  const own = { nodeId: "a", accepted: { counter: 2, nodeId: "x" }, holders: former, ...rest };
  const round = { contextId: "c", epoch: lostEpoch, holders: ["a"], own, seen: () => {} };
  return await askWithoutLost(fake.parts, round, former, since).then(
    ({ holders }) => holders,
    (error: Error) => error.message,
  );
}

describe("checkLost()", () => {
  const check = async (
    holdings: Readonly<Record<string, Holding | undefined>>,
    dead: readonly string[] = [],
  ) => {
    const fake = new FakeParts();
    for (const nodeId of dead) fake.dead.add(nodeId);
    fake.answer = ({ to }) => (to in holdings ? { holding: holdings[to] } : unreachable());
    return await checkLost(fake.parts, "c", { accepted: { counter: 2, nodeId: "x" } }).then(
      () => "go on",
      (error: Error) => error.message,
    );
  };
  const kept = (counter: number, holders: readonly string[]): Holding => {
    const accepted = { counter, nodeId: "b" };
    return { ...promisedTerms, promised: accepted, accepted, holders };
  };

  test("lets the home go on if everybody has answered, and nobody has later holders", async () => {
    expect(await check({ b: undefined, c: undefined, d: undefined })).toBe("go on");
    expect(await check({ b: undefined, c: kept(1, ["c"]), d: undefined })).toBe("go on");
    expect(await check({ b: undefined, c: undefined })).toContain("cannot begin without them: d");
    expect(await check({ b: undefined, c: undefined }, ["d"])).toContain("cannot begin without them: d");
  });

  test("leaves later holders alone that have another home, whoever is silent", async () => {
    expect(await check({ b: undefined, c: kept(3, ["b", "c", "a"]) })).toContain("does not lead");
    expect(await check({ b: undefined, c: kept(3, ["a", "c", "b"]) })).toBe("go on");
  });
});

describe("askWithoutLost()", () => {
  const nothing = promisedBy(0, former);

  test("goes on with those that are left", async () => {
    expect(await ask({ b: nothing, c: nothing, d: nothing })).toEqual(["a"]);
    // It gave the context up to those that are lost.
    expect(await ask({ b: nothing, c: nothing, d: { kind: "not-holder", holders: former } })).toEqual(["a"]);
  });

  test("goes on with later holders that somebody knows of, if enough of them promise", async () => {
    const later = promisedBy(3, ["b", "c", "d"]);
    expect(await ask({ b: nothing, c: later, d: nothing })).toEqual(["b", "c", "d"]);
    expect(await ask({ b: nothing, c: later }, ["d"])).toEqual(["b", "c", "d"]);
    expect(await ask({ c: later }, ["b", "d"])).toContain("does not lead");
    // Of two changes the last one counts.
    expect(await ask({ b: promisedBy(4, ["a", "b", "x"]), c: later, d: nothing })).toEqual(["a", "b", "x"]);
  });

  test("does not go back to holders from before the lost ones, which this node has only heard of", async () => {
    const [earlier, since] = [promisedBy(3, ["a", "b", "c"]), { counter: 4, nodeId: "x" }];
    expect(await ask({ b: earlier, c: nothing, d: nothing }, [], since)).toEqual(["a"]);
    expect(await ask({ b: earlier, c: nothing }, ["d"], since)).toContain("cannot begin without them: d");
  });

  test("does not while anybody does not answer who may know of later holders", async () => {
    expect(await ask({ b: nothing, c: nothing }, ["d"])).toContain("cannot begin without them: d");
    expect(await ask({ b: nothing, c: nothing })).toContain("cannot begin without them: d");
    expect(await ask({ b: nothing }, ["c", "d"])).toContain("cannot begin without them: c, d");
    const later = { kind: "not-holder", holders: ["c", "d", "x"] } as const;
    expect(await ask({ b: later }, ["c", "d"])).toContain("cannot begin without them: c, d");
  });
});
