import { expect, test } from "bun:test";
import { ReplaceableStore } from "../../src/record/store/replaceable-store.ts";
import { openSqliteStore } from "../../src/record/store/sqlite-store.ts";
import { append, workerUrl } from "./sample-rows.ts";
import { temporaryDirectory } from "./temporary-directory.ts";

const closed = expect.objectContaining({ failure: "closed" }) as Error;

test("a store that outlives its storage answers while one is attached, and else that it is closed", async () => {
  using directory = temporaryDirectory();
  const replaceable = new ReplaceableStore();
  // An async function may hand it over: it is no promise itself.
  const store = await Promise.resolve(replaceable.store);
  expect(await store.totals().catch((error: unknown) => error)).toEqual(closed);
  expect(() => store.newLog()).toThrow("the storage is not open");

  const storage = await openSqliteStore({ directory: directory.path, workerUrl });
  replaceable.attach(storage);
  await append(storage, "c", 3);
  expect((await store.head("c"))?.latest).toBe(3);

  replaceable.detach();
  expect(await store.head("c").catch((error: unknown) => error)).toEqual(closed);
  await storage.close();
});
