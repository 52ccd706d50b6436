import { afterAll, beforeAll, describe } from "bun:test";
import { SqliteCatalog } from "../../src/record/store/catalog/sqlite-catalog.ts";
import { openSqliteStore, type SqliteStore } from "../../src/record/store/sqlite-store.ts";
import { MemoryCatalog } from "../catalog/memory-catalog.ts";
import { testCatalogStoreContract } from "./catalog-store-contract.ts";
import { workerUrl } from "./sample-rows.ts";
import { temporaryDirectory } from "./temporary-directory.ts";

describe("the catalog in memory", () => testCatalogStoreContract(() => new MemoryCatalog()));

describe("the catalog in the file", () => {
  const resources = new AsyncDisposableStack();
  let store: SqliteStore;
  beforeAll(async () => {
    store = await openSqliteStore({ directory: resources.use(temporaryDirectory()).path, workerUrl });
    resources.defer(() => store.close());
  });
  afterAll(() => resources.disposeAsync());
  // With so small windows, the few rows of a test need every plan.
  testCatalogStoreContract(() => new SqliteCatalog(store, 12));
});
