import { expect, test } from "bun:test";
import { CutOffDetector } from "../../src/cluster/cut-off.ts";
import type { WriteCopies } from "../../src/core/write-copies.ts";

/** Each letter is a node: alive, dead or silent. */
function detector(nodes: string[], writeCopies: WriteCopies = "majority"): CutOffDetector {
  const view = {
    hasExchanged: true,
    roster: () => nodes.map((_, index) => String(index)),
    isAlive: (nodeId: string) => nodes[Number(nodeId)] !== "d",
    isSilent: (nodeId: string) => nodes[Number(nodeId)] === "s",
    nameOf: (nodeId: string) => `node-${nodeId}`,
  };
  return new CutOffDetector(view, { replicas: 3, writeCopies });
}

test.each([
  ["aad", "majority", false],
  ["add", "majority", true],
  ["ad", "majority", false],
  ["aadd", "majority", true],
  ["aaadd", "majority", false],
  ["add", "1", false],
  ["add", "all", false],
] as const)("the nodes %s with the write copies %s cut the first off: %p", (nodes, writeCopies, expected) => {
  expect(detector(nodes.split(""), writeCopies).check(0) !== undefined).toBe(expected);
});

test("silence cuts a node off only when it lasts", () => {
  const nodes = ["a", "s", "d"];
  const cutOff = detector(nodes);
  expect([cutOff.check(0), cutOff.check(4999)]).toEqual([undefined, undefined]);
  expect(cutOff.check(5000)?.message).toContain("node-1, node-2 do not answer");
  nodes[1] = "a";
  expect(cutOff.check(5001)).toBeUndefined();
  nodes[1] = "s";
  expect(cutOff.check(5002)).toBeUndefined();
});
