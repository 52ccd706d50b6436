import { describe, expect, test } from "bun:test";
import { gather, isEmpty, type Unit } from "../../src/record/ledger/commit-unit.ts";
import { ContextState } from "../../src/record/ledger/context-state.ts";
import type { CommitExtras, Head } from "../../src/record/ledger/store-port.ts";
import { sampleHead } from "../store/sample-rows.ts";

function unitOf(extras: CommitExtras): Unit {
  return {
    state: undefined,
    entries: 0,
    bytes: 0,
    plan() {},
    rows: () => [],
    headAfter: () => undefined,
    extras: () => extras,
    committed() {},
    failed() {},
  };
}

const signed = (contextId: string, size: number): CommitExtras => ({
  signed: [{ contextId, generation: 1, size, root: new Uint8Array(32) }],
});
const removal = (latest: number): CommitExtras => {
  const to = latest === 0 ? undefined : sampleHead(7, latest);
  return { removals: [{ contextId: "c", from: sampleHead(7, 9), to, archive: 8 }] };
};
const damage = { damage: [{ log: 1, sequence: 1, damaged: true }] };

describe("gather()", () => {
  test("keeps what units write beside rows in their order", () => {
    const all = [{ ...signed("c", 1), unneeded: [5], also: [{ kind: "a" }] }, damage, signed("c", 2)];
    const last = { ...removal(3), unneeded: [4, 6], also: [{ kind: "b" }, { kind: "a" }] };
    const { commit } = gather([...all, last].map(unitOf));
    expect(commit.signed?.map(({ size }) => size)).toEqual([1, 2]);
    expect(commit.removals).toEqual(removal(3).removals ?? []);
    expect(commit.unneeded).toEqual([5, 4, 6]);
    expect(commit.also).toEqual([{ kind: "a" }, { kind: "b" }, { kind: "a" }]);
  });

  test.each<[string, CommitExtras, Head | undefined]>([
    ["what a removal leaves", removal(3), sampleHead(7, 3)],
    ["nothing, if that is what it leaves", removal(0), undefined],
    ["the head, if there is none", damage, sampleHead(7, 9)],
  ])("bases a head change on %s", (_, extras, wanted) => {
    const state = new ContextState("c", sampleHead(7, 9));
    const unit = { ...unitOf(extras), state, headAfter: () => sampleHead(7, 12) };
    expect(gather([unit]).commit.heads).toEqual([{ contextId: "c", from: wanted, to: sampleHead(7, 12) }]);
  });
});

describe("isEmpty()", () => {
  test.each<[string, CommitExtras, boolean]>([
    ["nothing", {}, true],
    ["empty lists", { damage: [], also: [] }, true],
    ["marks of damage", damage, false],
    ["a removal", removal(3), false],
    ["a log that nobody needs", { unneeded: [1] }, false],
    ["something of another part of the server", { also: [{}] }, false],
  ])("of a commit with %s", (_, extras, wanted) => {
    expect(isEmpty(gather([unitOf(extras)]).commit)).toBe(wanted);
  });
});
