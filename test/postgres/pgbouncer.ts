import { SQL } from "bun";
import { statSync, writeFileSync } from "node:fs";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { freePort } from "../support/free-port.ts";
import { giveToPostgres } from "../support/postgres-server.ts";
import { until } from "../support/until.ts";

const program = Bun.which("pgbouncer");
export const lacksPgBouncer: boolean = program === null;

export interface PgBouncer extends AsyncDisposable {
  /** The address of the same database through the pooler. */
  readonly url: string;
  /** Sends the next transactions to the server at another port, and closes no connection of a client. */
  leadTo(port: number): Promise<void>;
}

/** Starts a pooler of transactions on loopback, in front of the database at `url`. */
export async function startPgBouncer(url: string): Promise<PgBouncer> {
  const folder = temporaryDirectory();
  giveToPostgres(folder.path);
  const { uid, gid } = statSync(folder.path);
  const address = new URL(url);
  const port = await freePort();
  const settings = `[databases]
* = host=127.0.0.1 port=${address.port} user=postgres
[pgbouncer]
listen_addr = 127.0.0.1
listen_port = ${port}
unix_socket_dir =
auth_type = any
pool_mode = transaction
; No setting of a session outlasts a transaction.
server_reset_query_always = 1
`;
  writeFileSync(`${folder.path}/pgbouncer.ini`, settings);
  const log = Bun.file(`${folder.path}/log`);
  const child = Bun.spawn([program ?? "", `${folder.path}/pgbouncer.ini`], {
    stdio: ["ignore", "ignore", log],
    ...(process.getuid?.() === 0 ? { uid, gid } : {}),
  });
  await until("PgBouncer listens", async () =>
    (await Bun.file(`${folder.path}/log`).text()).includes("process up"),
  );
  address.port = String(port);
  return {
    url: `${address.href}?prepare=false`,
    async leadTo(other) {
      writeFileSync(`${folder.path}/pgbouncer.ini`, settings.replace(/port=\d+/, `port=${other}`));
      child.kill("SIGHUP");
      await using client = new SQL(address.href, { max: 1, prepare: false });
      await until(
        "PgBouncer leads there",
        async () =>
          (await client.unsafe<unknown[]>(`SELECT 1 WHERE inet_server_port() = ${other}`)).length > 0,
      );
    },
    async [Symbol.asyncDispose]() {
      child.kill("SIGKILL");
      await child.exited;
      folder[Symbol.dispose]();
    },
  };
}
