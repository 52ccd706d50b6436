/** A load can bring an erasure record from another history, in which other entries had its sequences. */

import { expect, test } from "bun:test";
import { entryBytes } from "../../src/core/entry.ts";
import { erasureRecord } from "../../src/core/erasure.ts";
import { latestEntries } from "../../src/answers/latest/latest.ts";
import type { ScanCall } from "../../src/answers/scan/scan.ts";
import { appendAt, callOf, selection } from "../search/scan/scanning.ts";
import { entriesOf, ledgerWorld } from "../support/ledger-world.ts";

async function latestKeys(call: ScanCall, offset = 0): Promise<string[]> {
  const flags = { newestFirst: false, withoutPayloads: false, allowGaps: false };
  const all = { selection: selection(), among: [], limit: 0, offset, pageToken: "" };
  const { entries } = await latestEntries(call, { ...flags, ...all });
  return entries.map(({ entry }) => entry.key);
}

test.each([
  ["its last entry", 3000n, ["a"]],
  ["an earlier entry", 2999n, ["a", "b", "c"]],
  ["a later entry", 3001n, ["a", "b", "c"]],
  ["its first entry", 2000n, ["a", "b", "c"]],
])("a record with the time of %s leaves the keys that the context still has", async (_, lastAtNs, keys) => {
  const world = ledgerWorld();
  for (const [at, key] of ["a", "b", "c"].entries())
    await appendAt(world, 1000n * BigInt(at + 1), "notes", { key });
  const kept = callOf(world);
  expect(await latestKeys(kept)).toEqual(["a", "b", "c"]);

  const record = erasureRecord({
    from: 2,
    to: 3,
    lastAtNs,
    isWhole: false,
    erasedAtNs: 1n,
    by: "x",
    reason: "",
  });
  const input = { ...record, bytes: entryBytes(record), receivedLamport: 0n, idempotencyKey: "" };
  await world.ledger["inside"].appender.append("notes", [input]);
  await world.ledger.erasures.finishPending();
  const stored = (await entriesOf(world.ledger, "notes")).slice(0, 3).filter(({ erased }) => !erased);
  expect(stored.map(({ key }) => key)).toEqual([...keys]);

  expect(await latestKeys(kept)).toEqual([...keys]);
  expect(await latestKeys(callOf(world))).toEqual([...keys]);
  for (const key of ["d", "e"]) await appendAt(world, 4000n, "notes", { key });
  // An offset counts the rows of the table without reading their entries.
  expect(await latestKeys(kept, keys.length + 1)).toEqual(["e"]);
});
