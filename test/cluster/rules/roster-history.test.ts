import { expect, test } from "bun:test";
import { mayHaveShrunk } from "../../../src/cluster/rules/roster-history.ts";
import { rosterMark } from "../../../src/cluster/rules/view.ts";
import { hasher } from "../../support/ledger-world.ts";

test.each([
  ["a b c", false],
  ["d a b c", false],
  ["a d e f g h b i j k l c", false],
  ["a b", true],
  ["a b d", true],
  ["a b d e f", true],
])("from a, b and c to %s, a node may have gone: %p", (today, expected) => {
  expect(mayHaveShrunk(today.split(" "), rosterMark(["a", "b", "c"], hasher), hasher)).toBe(expected);
});

test("a roster with too many parts to try may have shrunk", () => {
  const roster = Array.from({ length: 200 }, (_, node) => `${node}`);
  const since = (joined: number): boolean =>
    mayHaveShrunk(roster, rosterMark(roster.slice(0, -joined), hasher), hasher);
  expect([since(1), since(100)]).toEqual([false, true]);
});
