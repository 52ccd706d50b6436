import { describe, expect, test } from "bun:test";
import * as fc from "fast-check";
import type { WriteCopies } from "../../../src/core/write-copies.ts";
import { nextHolderChange } from "../../../src/cluster/rules/holder-change.ts";

const everybody = ["a", "b", "c", "d", "e"];

interface Case {
  readonly holders: readonly string[];
  readonly placed?: readonly string[];
  readonly dead?: readonly string[];
  readonly givenUp?: readonly string[];
  readonly selfId?: string;
  readonly writeCopies?: WriteCopies;
}

function next(given: Case) {
  const { holders, placed = everybody, dead = [], givenUp = [], writeCopies = "majority" } = given;
  const { selfId = holders[0] ?? "" } = given;
  const view = { selfId, isAlive: (nodeId: string) => !dead.includes(nodeId) };
  const rules = { replicas: 3, writeCopies } as const;
  return nextHolderChange({ holders, placed, rules, view, isGivenUp: (id) => givenUp.includes(id) });
}

describe("nextHolderChange()", () => {
  test.each([
    ["as it should be", { holders: ["a", "b", "c"] }, undefined],
    ["one that belongs here is missing", { holders: ["b", "c"] }, ["add", "a"]],
    ["one too many", { holders: ["a", "b", "c", "e"] }, ["remove", "e"]],
    ["one placed better comes before another goes", { holders: ["b", "c", "d"] }, ["add", "a"]],
    ["who is placed better and dead is not waited for", { holders: ["b", "c", "d"], dead: ["a"] }, undefined],
    ["the dead stay for a while", { holders: ["a", "b", "c"], dead: ["c"] }, undefined],
    ["and are replaced", { holders: ["a", "b", "c"], dead: ["c"], givenUp: ["c"] }, ["add", "d"]],
    ["and go", { holders: ["a", "b", "c", "d"], dead: ["c"], givenUp: ["c"] }, ["remove", "c"]],
    [
      "who is dead goes before who is placed worst",
      { holders: ["a", "b", "d", "e"], placed: ["a", "b", "c", "d", "e"], dead: ["d"] },
      ["remove", "d"],
    ],
    [
      "with fewer nodes than copies the dead stay",
      { holders: ["a", "b", "c"], placed: ["a", "b", "c"], dead: ["c"], givenUp: ["c"] },
      undefined,
    ],
    ["a home does not remove itself", { holders: ["a", "b", "c", "e"], selfId: "e" }, undefined],
    ["who left the roster goes", { holders: ["a", "b", "c", "z"] }, ["remove", "z"]],
    ["another node takes the place of one that leaves", { holders: ["a", "b", "z"] }, ["add", "c"]],
    [
      "be it one that is placed worse than a dead one",
      { holders: ["a", "b", "z"], dead: ["c"] },
      ["add", "d"],
    ],
    [
      "and who leaves goes before that one does",
      { holders: ["a", "b", "d", "z"], dead: ["c"] },
      ["remove", "z"],
    ],
    [
      "without another node it goes all the same",
      { holders: ["a", "b", "z"], placed: ["a", "b"] },
      ["remove", "z"],
    ],
    ["until one is left", { holders: ["a", "z"], placed: ["a"] }, ["remove", "z"]],
    [
      "who has left before who is about to",
      { holders: ["a", "y", "z"], placed: ["a"], dead: ["y"] },
      ["remove", "y"],
    ],
    [
      "a home that leaves does not remove itself",
      { holders: ["z"], placed: ["a"], dead: ["a"], selfId: "z" },
      undefined,
    ],
    [
      "a dead node that could take the place is waited for",
      { holders: ["a", "b", "z"], placed: ["a", "b", "c"], dead: ["c"] },
      undefined,
    ],
    [
      "until it is given up",
      { holders: ["a", "b", "z"], placed: ["a", "b", "c"], dead: ["c"], givenUp: ["c"] },
      ["remove", "z"],
    ],
    [
      "nobody goes without whom too few could write",
      { holders: ["a", "b", "z"], placed: ["a", "b"], dead: ["b"] },
      undefined,
    ],
    [
      "which one copy is enough for",
      { holders: ["a", "b", "z"], placed: ["a", "b"], dead: ["b"], writeCopies: "1" },
      ["remove", "z"],
    ],
  ] as const)("%s", (_, given, expected) => {
    const change = next(given);
    expect(change && ([change.kind, change.nodeId] as const)).toEqual(expected as never);
  });

  test("leaves those that stay, down to one, when others leave one after the other", () => {
    let holders: readonly string[] = ["a", "b", "c"];
    const changes: string[] = [];
    for (const placed of [["a", "b"], ["a"]])
      for (let change = next({ holders, placed }); change !== undefined; change = next({ holders, placed })) {
        changes.push(`${change.kind} ${change.nodeId}`);
        ({ holders } = change);
      }
    expect([changes, holders]).toEqual([["remove c", "remove b"], ["a"]]);
  });

  test("comes to an end, one at a time, with the best placed that are alive", async () => {
    const some = fc.shuffledSubarray(everybody, { minLength: 1, maxLength: 4 });
    await fc.assert(
      fc.property(some, fc.shuffledSubarray(everybody, { minLength: 5 }), (begun, placed) => {
        let holders: readonly string[] = begun;
        let changes = 0;
        for (;;) {
          // Whoever is placed best of them is the home.
          const selfId = placed.find((nodeId) => holders.includes(nodeId)) ?? "";
          const change = next({ holders, placed, selfId });
          if (change === undefined) break;
          const difference = Math.abs(change.holders.length - holders.length);
          expect(difference).toBe(1);
          expect(change.holders.length).toBeGreaterThanOrEqual(Math.min(3, holders.length));
          holders = change.holders;
          changes += 1;
          expect(changes).toBeLessThan(10);
        }
        expect(holders.toSorted()).toEqual(placed.slice(0, 3).toSorted());
        const missing = placed.slice(0, 3).filter((nodeId) => !begun.includes(nodeId)).length;
        const surplus = begun.filter((nodeId) => !placed.slice(0, 3).includes(nodeId)).length;
        expect(changes).toBe(missing + surplus);
      }),
    );
  });
});
