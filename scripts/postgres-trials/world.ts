/**
 * A new database with its servers.
 *
 * @module
 */

import { basename, join } from "node:path";
import { temporaryDirectory } from "../../test/store/temporary-directory.ts";
import { runExecutable } from "../../test/support/server-process.ts";
import type { Hosts } from "./hosts.ts";
import { Server } from "./server.ts";

export interface World extends AsyncDisposable {
  readonly hosts: Hosts;
  readonly servers: readonly Server[];
  /** Returns the first value that a statement answers in the ledger's database, past the proxies. */
  sql(text: string): Promise<unknown>;
  /** Returns what `verify --store` says if it fails. */
  damage(): Promise<string | undefined>;
}

export async function startWorld(hosts: Hosts, serverCount: number, executable?: string): Promise<World> {
  await using starting = new AsyncDisposableStack();
  const keyFile = join(starting.use(temporaryDirectory()).path, "ledger.key");
  const keygen = await runExecutable(["keygen", "--key-file", keyFile]);
  if (keygen.code !== 0) throw new Error(`There is no key: ${keygen.stderr}`);
  const database = basename(await hosts.primary.newDatabase());
  starting.defer(async () => void (await hosts.primary.sql(`DROP DATABASE ${database} (FORCE)`)));
  const servers = Array.from({ length: serverCount }, () => starting.use(new Server(hosts)));
  const opening = servers.map((server) => server.open(database, keyFile, executable));
  // One that still starts could not be ended.
  await Promise.allSettled(opening);
  await Promise.all(opening);
  const url = (): string => `postgres://postgres@127.0.0.1:${hosts.primary.port}/${database}`;
  const started = starting.move();
  return {
    ...{ hosts, servers },
    sql: async (text) => (await hosts.primary.sql(text, url()))[0]?.[0],
    async damage() {
      const { code, stdout, stderr } = await runExecutable(["verify", "--store", url()]);
      return code === 0 ? undefined : `${stdout}${stderr}`.trim();
    },
    [Symbol.asyncDispose]: () => started.disposeAsync(),
  };
}
