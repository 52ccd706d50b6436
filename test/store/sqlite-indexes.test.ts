import { afterAll, beforeAll, describe } from "bun:test";
import { SqliteIndexes } from "../../src/record/store/indexes/sqlite-indexes.ts";
import { openSqliteStore, type SqliteStore } from "../../src/record/store/sqlite-store.ts";
import { MemoryIndexStore } from "../support/memory-index-store.ts";
import { testIndexStoreContract } from "./index-store-contract.ts";
import { workerUrl } from "./sample-rows.ts";
import { temporaryDirectory } from "./temporary-directory.ts";

describe("indexes in memory", () => testIndexStoreContract(() => new MemoryIndexStore()));

describe("indexes in the file", () => {
  const resources = new AsyncDisposableStack();
  let store: SqliteStore;
  beforeAll(async () => {
    store = await openSqliteStore({ directory: resources.use(temporaryDirectory()).path, workerUrl });
    resources.defer(() => store.close());
  });
  afterAll(() => resources.disposeAsync());
  testIndexStoreContract(() => new SqliteIndexes(store));
});
