import { afterAll, beforeAll } from "bun:test";
import { testIndexStoreContract } from "../store/index-store-contract.ts";
import { describePostgres, openAt, type Opened } from "./with-postgres.ts";

describePostgres("indexes in PostgreSQL", (server) => {
  let opened: Opened;
  beforeAll(async () => {
    opened = await openAt(await server().newDatabase());
  });
  afterAll(() => opened.store.close());
  testIndexStoreContract(() => opened.postgres.indexes);
});
