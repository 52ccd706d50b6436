import { afterAll, beforeAll, describe, expect, spyOn, test } from "bun:test";
import { rangeOf } from "../../src/indexes/catalog/id-ranges.ts";
import type { CatalogWrite } from "../../src/record/store/catalog-store.ts";
import { RememberingCatalog } from "../../src/record/store/catalog/remembering-catalog.ts";
import { allIds } from "../../src/record/store/catalog/row-pages.ts";
import { openSqliteStore, type SqliteStore } from "../../src/record/store/sqlite-store.ts";
import { testCatalogStoreContract } from "./catalog-store-contract.ts";
import { workerUrl } from "./sample-rows.ts";
import { temporaryDirectory } from "./temporary-directory.ts";

const resources = new AsyncDisposableStack();
let file: SqliteStore;
beforeAll(async () => {
  file = await openSqliteStore({ directory: resources.use(temporaryDirectory()).path, workerUrl });
  resources.defer(() => file.close());
});
afterAll(() => resources.disposeAsync());

describe("a catalog that remembers", () => testCatalogStoreContract(() => new RememberingCatalog(file)));

async function emptyCatalog(): Promise<{ catalog: RememberingCatalog; version: number }> {
  const catalog = new RememberingCatalog(file);
  await catalog.clear((await catalog.state()).version);
  return { catalog, version: (await catalog.state()).version };
}

function marking(version: number, ...ids: string[]): CatalogWrite {
  return { version, manifest: Uint8Array.of(1), marks: ids.map((id) => ({ id, first: 1, last: 1, key: 1 })) };
}

function idsOf(marks: readonly { readonly id: string }[]): string[] {
  return marks.map(({ id }) => id);
}

test("between two writes the state and all marks are asked for once", async () => {
  const { catalog, version } = await emptyCatalog();
  await catalog.write(marking(version, "a/1", "b/1", "b/2", "c"));
  expect(idsOf(await catalog.marks(allIds, 2))).toEqual(["a/1", "b/1"]);
  expect(await catalog.countMarks()).toBe(4);
  await Promise.all([catalog.state(), catalog.marks(allIds, 5)]);
  using query = spyOn(file, "query");
  expect((await catalog.state()).version).toBe(version + 1);
  expect(idsOf(await catalog.marks(rangeOf({ id: "b/", isPrefix: true }), 5))).toEqual(["b/1", "b/2"]);
  expect(idsOf(await catalog.marks(allIds, 1))).toEqual(["a/1"]);
  expect([idsOf(await catalog.marksOf(["c", "d"])), await catalog.countMarks()]).toEqual([["c"], 4]);
  expect(query).not.toHaveBeenCalled();
  await catalog.write(marking(version + 1, "d"));
  expect([(await catalog.state()).version, await catalog.countMarks()]).toEqual([version + 2, 5]);
});

test("a read that ends after a write is not remembered", async () => {
  const { catalog, version } = await emptyCatalog();
  const [asked, answer] = [Promise.withResolvers<void>(), Promise.withResolvers<[]>()];
  using _ = spyOn(file, "query").mockImplementationOnce(() => {
    asked.resolve();
    return answer.promise;
  });
  const early = catalog.marks(allIds, 5);
  await asked.promise;
  await catalog.write(marking(version, "a"));
  answer.resolve([]);
  await early;
  expect(idsOf(await catalog.marks(allIds, 5))).toEqual(["a"]);
});

test("a write shows once it is stored, also if its answer is late and a failure", async () => {
  const { catalog, version } = await emptyCatalog();
  const [write, answer] = [marking(version, "a"), Promise.withResolvers<never>()];
  using _ = spyOn(file, "changeCatalog").mockReturnValueOnce(answer.promise);
  const written = catalog.write(write).catch(() => "failed");
  expect([(await catalog.state()).version, await catalog.marks(allIds, 5)]).toEqual([version, []]);
  await file.changeCatalog({ kind: "write", write });
  expect([(await catalog.state()).version, await catalog.countMarks()]).toEqual([version + 1, 1]);
  answer.reject(new Error("the writer has ended"));
  expect([await written, (await catalog.state()).version]).toEqual(["failed", version + 1]);
});
