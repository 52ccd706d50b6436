import { expect, test } from "bun:test";
import { decodeEntry } from "../../../src/core/entry-wire.ts";
import { entryBytes } from "../../../src/core/entry.ts";
import { damageOf, never, request } from "../../erasure/erasing.ts";
import { appendMany } from "../../support/ledger-world.ts";
import { SharedCopy } from "../support/shared-copy.ts";
import { sharedWorld } from "../support/shared-world.ts";

/** The home appends 6 entries and a record that erases `from` to `to`, and then 2 more entries. */
async function homeCopy(from: number, to: number): Promise<SharedCopy> {
  const world = sharedWorld();
  await appendMany(world.ledger, "c", 6);
  await world.ledger.erasures.record(request("c", from, to));
  await appendMany(world.ledger, "c", 2);
  return await SharedCopy.of(world);
}

test.each([
  ["no erased entry", 2, 3, 7],
  ["all erased entries", 5, 6, 4],
  ["some erased entries", 3, 6, 4],
  ["all but one erased entry", 1, 6, 1],
  ["only the record of an erasure", 2, 3, 6],
  ["everything", 2, 3, 0],
])("a copy has the size of its entries after a fork that takes out %s", async (_, from, to, after) => {
  const world = sharedWorld();
  const { ledger } = world;
  const copy = await SharedCopy.of(world);
  const expectRightSize = async (): Promise<void> => {
    const bytes = (await copy.rows()).reduce((sum, { wire }) => sum + entryBytes(decodeEntry(wire)), 0);
    const { contexts } = await ledger.list({ prefix: "", startAfter: "", limit: 1 });
    expect([contexts[0]?.head.bytes ?? 0, (await ledger.totals()).bytes]).toEqual([bytes, bytes]);
    // The record of an erasure is missing until the archive's entries are appended again.
    const damage = contexts.length > 0 ? await damageOf(ledger, "c") : [];
    expect(damage.filter((text) => !text.endsWith("no entry records that"))).toEqual([]);
  };
  await copy.extend(await (await homeCopy(from, to)).rows());
  await ledger.erasures.finish("c", 7, never);
  await expectRightSize();
  await copy.truncate(after);
  await expectRightSize();
  await copy.append(["a later entry"]);
  await expectRightSize();
});
