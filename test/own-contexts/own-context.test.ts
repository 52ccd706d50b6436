import { expect, test } from "bun:test";
import { limits } from "../../src/core/limits.ts";
import { decodeUtf8 } from "../../src/core/utf8.ts";
import type { GetRequest } from "../../src/record/ledger/ledger-api.ts";
import {
  appendOwnRecord,
  OwnContextReader,
  type PagesSince,
} from "../../src/record/own-contexts/own-context.ts";
import { ledgerWorld } from "../support/ledger-world.ts";

const contextId = "converge-ledger/test";

/** A reader whose ledger can be replaced, as by a restore. */
function world() {
  const state = { ledger: ledgerWorld().ledger };
  const reader = new OwnContextReader({ get: (request: GetRequest) => state.ledger.get(request) }, contextId);
  const append = (key: string, value: unknown): Promise<number> =>
    appendOwnRecord(state.ledger, contextId, { key, value });
  return { state, reader, append };
}

async function collect(
  since: PagesSince,
  isRestart: boolean,
): Promise<{ values: unknown[]; isRestart: boolean }> {
  const values: unknown[] = [];
  for (const key of ["a", "b"])
    for await (const { entries } of since(key))
      values.push(...entries.map(({ payload }): unknown => JSON.parse(decodeUtf8(payload))));
  return { values, isRestart };
}

test("newest() and at() find records by key and by sequence", async () => {
  const { reader, append } = world();
  expect(await reader.newest()).toMatchObject({ entries: [], latestSequence: 0 });
  expect([await append("a", 1), await append("a", 2), await append("b", 3)]).toEqual([1, 2, 3]);
  expect(await reader.newest("a")).toMatchObject({ entries: [{ sequence: 2 }], latestSequence: 3 });
  expect(await reader.newest()).toMatchObject({ entries: [{ sequence: 3 }] });
  expect([(await reader.at(2))?.sequence, await reader.at(4)]).toEqual([2, undefined]);
});

test("readNew() gives each record once, over several pages", async () => {
  const { reader, append } = world();
  const large = ["1", "2", "3"].map((digit) => digit.repeat(limits.readPageBytes / 2));
  for (const value of large) await append("a", value);
  expect(await reader.readNew(collect)).toEqual({ values: large, isRestart: false });
  await append("b", "next");
  await append("other", "not read");
  expect(await reader.readNew(collect)).toEqual({ values: ["next"], isRestart: false });
});

test("readNew() keeps its positions if the collector fails", async () => {
  const { reader, append } = world();
  await append("a", 1);
  const failing = reader.readNew((since) =>
    collect(since, false).then(() => Promise.reject(new Error("no"))),
  );
  await expect(failing).rejects.toThrow("no");
  expect(await reader.readNew(collect)).toEqual({ values: [1], isRestart: false });
});

test.each([
  ["a shorter", ["new"]],
  ["a longer", ["new", "newer", "newest"]],
])("readNew() starts again after %s history has replaced the old one", async (_, values) => {
  const { state, reader, append } = world();
  await append("a", "old");
  await append("b", "older");
  await reader.readNew(collect);
  state.ledger = ledgerWorld().ledger;
  for (const value of values) await append("a", value);
  expect(await reader.readNew(collect)).toEqual({ values, isRestart: true });
  expect(await reader.readNew(collect)).toEqual({ values: [], isRestart: false });
});
