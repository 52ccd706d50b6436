/** The questions that the erasure of a user asks the catalog. */

import { expect, test } from "bun:test";
import { Keys } from "../../src/indexes/catalog/keys.ts";
import { emptyRow } from "../../src/indexes/catalog/read-row.ts";
import type { ListedRow } from "../../src/readers/rows/row.ts";
import { append } from "../support/ledger-world.ts";
import { type CatalogCall, catalogWorld } from "./catalog-world.ts";
import { eraseAll, say } from "./chats.ts";
import { viewOf } from "./fresh-reading.ts";

test("chats without a user are counted by prefix and rights", async () => {
  const { ledger, call } = catalogWorld();
  const count = (caller: CatalogCall, prefix: string) => caller.catalog.countWithoutUser(caller, prefix);
  for (const id of ["a/1", "a/2", "b/1"]) await say(ledger, id, "Hello", "");
  await append(ledger, "a/note", { payload: "no chat" });
  expect([await count(call(), ""), await count(call(), "a/"), await count(call("b/*"), "")]).toEqual([
    3, 2, 1,
  ]);
  await say(ledger, "a/1", "It is me");
  await eraseAll(ledger, "a/2");
  expect(await count(call(), "a/")).toBe(0);
});

test("a chat of several halves counts once under each prefix, unless a half names the user", () => {
  const keys = new Keys(1);
  const halfOf = (id: string, users: string[] = []): ListedRow => {
    const row = emptyRow("conversation", id);
    return {
      ...row,
      users,
      source: id.includes("otel") ? "otel" : "langgraph",
      line: { ...row.line, hasTalk: true },
    };
  };
  const count = (halves: ListedRow[], prefix: string): number =>
    halves
      .filter(({ id }) => id.startsWith(prefix))
      .flatMap((row) =>
        keys.of(
          row,
          halves.filter((half) => half !== row),
        ),
      )
      .filter((key) => keys.withoutUser(prefix).includes(key)).length;
  const halves = ["t/threads/1", "t/otel/a/1", "t/otel/b/1"].map((id) => halfOf(id));
  for (const prefix of ["", "t/", "t/threads/", "t/o", "t/otel/", "t/otel/b/"])
    expect(count(halves, prefix)).toBe(1);
  expect(count([...halves, halfOf("t/otel/c/1", ["u1"])], "")).toBe(0);
});

test("contexts are found by a label without a list of all, and an erased store leaves no row", async () => {
  const { ledger, call, catalogStore } = catalogWorld();
  const wanted = ["s/topic/user_u7/", "s/u7", "tail/u7/notes"];
  const ids = [...Array.from({ length: 200 }, (_, at) => `s/${at}`), ...wanted];
  await Promise.all(ids.map((id) => append(ledger, id, { payload: "{}" })));
  const caller = call();
  const found = async (): Promise<string[]> =>
    (await Array.fromAsync((await caller.catalog.labelled(caller, ["u7"])) ?? [])).flat();
  expect(await found()).toContainValues(wanted);
  await viewOf(caller);
  expect(await found()).toContainValues(wanted);
  expect(await found()).not.toContain("s/99");
  await eraseAll(ledger, "s/topic/user_u7/");
  await viewOf(caller);
  expect(catalogStore.tables.rows.size).toBe(0);
});
