import { afterAll, beforeAll, describe } from "bun:test";
import { Postgres, type PostgresStore } from "../../src/store/postgres/postgres-store.ts";
import { testStoreContract } from "../store/store-contract.ts";
import { lacksPostgres, type PostgresServer, startPostgres } from "../support/postgres-server.ts";

const tables = ["context", "entry", "subtree", "signed", "damaged", "staging", "replaced"];

describe.skipIf(lacksPostgres)("the store in PostgreSQL (needs postgresql)", () => {
  let server: PostgresServer;
  let postgres: Postgres;
  let store: PostgresStore;
  beforeAll(async () => {
    server = await startPostgres();
    postgres = new Postgres({ address: { url: await server.newDatabase(), env: {} }, mayCreate: true });
    store = await postgres.open();
  });
  afterAll(async () => {
    await using _ = server;
    await store.close();
  });

  testStoreContract(
    async (use) => {
      await postgres.execute(tables.map((table) => `DELETE FROM ledger.${table};`).join(""));
      await use(store);
    },
    { hasOtherWriters: true },
  );
});
