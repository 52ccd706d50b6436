import { expect, test } from "bun:test";
import { datedLedger } from "../support/dated-ledger.ts";
import { loadSnapshot, snapshotOf } from "../support/ledger-snapshot.ts";
import { append, ledgerWorld } from "../support/ledger-world.ts";

const hourNs = 3_600_000_000_000n;

test("an append after one by a clock that was far ahead is told, until the clock has caught up", async () => {
  const { ledger, clock, told } = datedLedger();
  clock.wallNs += 30n * hourNs;
  await append(ledger, "c");
  await append(ledger, "fine");
  expect(told).toEqual([]);
  clock.wallNs -= 30n * hourNs;
  await clock.advance(1000);
  await append(ledger, "c");
  await append(ledger, "c");
  await append(ledger, "other");
  expect(told.splice(0)).toEqual(["c", 1]);
  await clock.advance(60_000);
  expect(told.splice(0)).toEqual([1]);
  clock.wallNs += 29n * hourNs + 10n;
  await clock.advance(60_000);
  expect(told.splice(0)).toEqual([0]);
  await clock.advance(600_000);
  expect(told).toEqual([]);
});

test("entries that are dated ahead are told if they come in a snapshot", async () => {
  const { ledger: from, clock: theirs } = ledgerWorld();
  theirs.wallNs += 2n * hourNs;
  await append(from, "c");
  const loading = datedLedger();
  await loadSnapshot(loading.ledger, "c", await snapshotOf(from, "c"));
  expect(loading.told).toEqual(["c", 1]);
});

test("a clock that is set forward between two appends dates nothing ahead", async () => {
  const { ledger, clock, told } = datedLedger();
  await append(ledger, "c");
  clock.wallNs += 30n * hourNs;
  await append(ledger, "c");
  expect(told).toEqual([]);
});
