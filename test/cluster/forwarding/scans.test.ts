import { describe, expect, spyOn, test } from "bun:test";
import { countEntries } from "../../../src/answers/scan/count.ts";
import { type ScanCall, scanEntries } from "../../../src/answers/scan/scan.ts";
import { ContextSet } from "../../../src/record/ledger/context-set.ts";
import { callOf, selection } from "../../search/scan/scanning.ts";
import { failureOf } from "../../support/ledger-world.ts";
import { lagging } from "../support/lagging.ts";

async function scanned(call: ScanCall, selected = selection()): Promise<number> {
  const request = { selection: selected, keepParts: true, allowGaps: true, resumeToken: "" };
  return (await Array.fromAsync(scanEntries(call, request))).flatMap(({ entries }) => entries).length;
}

async function counted(call: ScanCall): Promise<number> {
  const request = { selection: selection(), groupBy: ["key"], sums: [], timeZone: "", allowGaps: true };
  const { tally } = await countEntries(call, { ...request, pageToken: "" });
  return tally.total.count;
}

async function expectTooShort(reading: Promise<number>): Promise<void> {
  const { code, facts, message } = await failureOf(reading);
  expect([code, facts.reason]).toEqual(["UNAVAILABLE", "HOME_NOT_READY"]);
  expect(message).toContain("fewer entries than were listed");
}

test("an erasure's set of contexts does not take a replica that is behind for the whole context", async () => {
  const cluster = await lagging();
  const { world, ledger } = cluster.node(2);
  const call = callOf(world);
  const set = new ContextSet(ledger, undefined, call.signal);
  set.expect(["c"]);
  await set.describe("c");
  cluster.dead.add("n1");
  const ofContext = selection({ contexts: { id: "c", isPrefix: false } });
  await expectTooShort(scanned({ ...call, ledger: set }, ofContext));
});

describe.each([
  ["a scan", scanned],
  ["a count", counted],
])("%s that has listed more entries than the answering replica has", (_, read) => {
  test.each([2, 4])("is unavailable at node %d until the leader is back", async (number) => {
    const cluster = await lagging();
    const { world, ledger } = cluster.node(number);
    const get = ledger.get.bind(ledger);
    const losingLeader = spyOn(ledger, "get").mockImplementation((request) => {
      cluster.dead.add("n1");
      return get(request);
    });
    await expectTooShort(read(callOf(world, { ledger })));
    losingLeader.mockRestore();
    cluster.dead.clear();
    expect(await read(callOf(world, { ledger }))).toBe(3);
  });

  test("is unavailable at a node that still takes itself for the leader", async () => {
    const { world, ledger, routing } = (await lagging()).node(2);
    routing.home = routing.selfId;
    await routing.lead();
    await expectTooShort(read(callOf(world, { ledger })));
  });
});
