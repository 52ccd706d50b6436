import type { IndexStore } from "../derived/index-store.ts";
import { SqliteIndexes } from "../store/indexes/sqlite-indexes.ts";
import type { Foundation } from "./foundation.ts";

/** Returns the index tables of the server's database or file. While the storage restarts, calls fail with `closed`. */
export function indexStoreOf({ postgres, storage }: Pick<Foundation, "postgres" | "storage">): IndexStore {
  return postgres?.indexes ?? new SqliteIndexes(storage.store);
}
