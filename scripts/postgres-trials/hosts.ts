/**
 * The two hosts of the database. One has the primary; the other nothing, a standby, or the primary before.
 *
 * @module
 */

import { type PostgresServer, startPostgres } from "../../test/support/postgres-server.ts";
import { until } from "../../test/support/until.ts";

export type Host = 0 | 1;

const settings = {
  // A crash then loses as much as it may of what was committed asynchronously.
  wal_writer_delay: "10s",
  shared_buffers: "32MB",
  // Behind a silent proxy connections stay open that their server has given up.
  max_connections: "200",
};

export class Hosts implements AsyncDisposable {
  primary: PostgresServer;
  primaryHost: Host = 0;
  #other: PostgresServer | undefined;

  private constructor(primary: PostgresServer) {
    this.primary = primary;
  }

  static async start(): Promise<Hosts> {
    return new Hosts(await startPostgres({ settings }));
  }

  portOf(host: Host): number | undefined {
    return (host === this.primaryHost ? this.primary : this.#other)?.port;
  }

  async addStandby(): Promise<void> {
    this.#other = await startPostgres({ standbyOf: this.primary.port });
    await this.#untilStandbys(1, "state = 'streaming'");
  }

  /** The standby was copied before, so once it is promoted it waits for nobody. */
  async makeSynchronous(): Promise<void> {
    await this.primary.set("synchronous_standby_names", "*");
    await this.#untilStandbys(1, "sync_state = 'sync'");
  }

  /** The standby gets nothing of what is committed from now on. */
  async lag(): Promise<void> {
    await this.#standby().set("primary_conninfo", "");
    await this.#untilStandbys(0, "true");
  }

  async promote(): Promise<void> {
    const standby = this.#standby();
    await standby.promote();
    this.#other = this.primary;
    this.primary = standby;
    this.primaryHost = this.primaryHost === 0 ? 1 : 0;
  }

  async removeOther(): Promise<void> {
    await using _ = this.#other;
    this.#other = undefined;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await using _ = this.primary;
    await this.removeOther();
  }

  #standby(): PostgresServer {
    if (this.#other === undefined) throw new Error("There is no standby");
    return this.#other;
  }

  async #untilStandbys(count: number, condition: string): Promise<void> {
    const query = `SELECT pid FROM pg_stat_replication WHERE ${condition}`;
    await until(`${count} rows of ${query}`, async () => (await this.primary.sql(query)).length === count);
  }
}
