import { Database } from "bun:sqlite";
import { expect, test } from "bun:test";
import { accessContextId } from "../../src/core/own-contexts.ts";
import { migrate, migrations } from "../../src/record/store/migrations.ts";

test("the upgrade of a file notes how much clients had written to the access context", () => {
  using db = new Database(":memory:");
  migrate(db, "released", migrations.slice(0, 5));
  db.run(
    "INSERT INTO context (id, log, latest, lamport, appended_at_ns, bytes, created_at_ns) VALUES (?, 1, 7, 7, 0, 0, 0)",
    [Buffer.from(accessContextId)],
  );
  migrate(db, "upgraded");
  expect(db.query("SELECT latest FROM inherited_access").values()).toEqual([[7]]);
});
