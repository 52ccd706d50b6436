import { afterAll, beforeAll, describe } from "bun:test";
import { Postgres, type PostgresStore } from "../../src/record/store/postgres/postgres-store.ts";
import { lacksPostgres, type PostgresServer, startPostgres } from "../support/postgres-server.ts";

/** Describes tests that share one server, and are skipped without PostgreSQL. */
export function describePostgres(name: string, tests: (server: () => PostgresServer) => void): void {
  describe.skipIf(lacksPostgres)(`${name} (needs postgresql)`, () => {
    let server: PostgresServer;
    beforeAll(async () => {
      server = await startPostgres();
    });
    tests(() => server);
    afterAll(() => server[Symbol.asyncDispose]());
  });
}

export interface Opened extends AsyncDisposable {
  readonly postgres: Postgres;
  readonly store: PostgresStore;
}

export async function openAt(
  url: string,
  env: Record<string, string> = {},
  passwordFile?: string,
): Promise<Opened> {
  const postgres = new Postgres({ address: { url, env, passwordFile }, mayCreate: true });
  const store = await postgres.open();
  return { postgres, store, [Symbol.asyncDispose]: () => store.close() };
}
