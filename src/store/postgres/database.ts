/**
 * The connections to the primary, whichever host that is. If one is lost, all are made anew and what was under way is sent again:
 * every statement of the ledger may be repeated.
 *
 * @module
 */

import { backoffMs } from "../../core/backoff.ts";
import type { Notices } from "../../core/log.ts";
import { withoutPassword } from "../../core/postgres-url.ts";
import { DatabaseError, type StoreFailure } from "../../ledger/store-port.ts";
import { StoreOpenError } from "../sqlite-failure.ts";
import { Connection, type Parameter, type Query, sqlState } from "./connection.ts";
import { endpointsOf, type PostgresAddress } from "./endpoints.ts";
import { failureText, type Primary, PrimaryFinder, promisesOf } from "./primary.ts";

/** What may wait for a lock or a disk has a connection of its own, so that nothing else waits behind it. */
const lanes = { commits: [0], turns: [1], signals: [2], reads: [3, 4, 5] } as const;
const connectionCount = 6;

type Lane = keyof typeof lanes;

/** How long calls wait for a database that is away. */
const patienceMs = 10_000;
/** After so long without an answer the other hosts are asked if one was promoted; after so long the connection counts as lost. */
const silence = { suspiciousMs: 750, lostMs: 8000, checkMs: 250 };
const reconnecting = { firstMs: 20, maxMs: 400 };
const notice = "database";

interface Session {
  readonly primary: Primary;
  readonly connections: readonly Connection[];
}

export interface DatabaseOptions {
  readonly address: PostgresAddress;
  readonly notices: Notices;
  /** Is called on each primary, before any other statement is sent there. What it throws says why that one will not do. */
  readonly arrive: (connection: Connection, primary: Primary) => Promise<void>;
}

export class Database {
  /** The address without its password. */
  readonly name: string;
  /** How often the connections were lost. */
  losses = 0;
  readonly #options: DatabaseOptions;
  readonly #finder: PrimaryFinder;
  #session: Session | undefined;
  /** Resolves when there is a session again, or when calls have waited long enough. */
  #back = Promise.withResolvers<void>();
  #watchdog: Timer | undefined;
  #isClosed = false;

  /** Throws StoreOpenError. */
  constructor(options: DatabaseOptions) {
    this.name = withoutPassword(options.address.url);
    this.#options = options;
    this.#finder = new PrimaryFinder(endpointsOf(options.address));
  }

  /** These four reject with StoreError. */
  readonly read: Query = (text, ...values) => this.#query("reads", text, values);
  readonly commit: Query = (text, ...values) => this.#query("commits", text, values);
  readonly turn: Query = (text, ...values) => this.#query("turns", text, values);
  readonly signal: Query = (text, ...values) => this.#query("signals", text, values);

  /** Runs statements that may take long, once, on a further connection. Rejects with StoreError. */
  async apart<T>(work: (query: Query) => Promise<T>): Promise<T> {
    const { primary } = this;
    if (primary === undefined) throw new DatabaseError("closed", "the database does not answer");
    const connection = new Connection(primary.endpoint);
    // It outlasts the session, which may be given up because it waits for this very work.
    const watch = setInterval(() => {
      if (this.#isClosed || (this.primary ?? primary).startedAt !== primary.startedAt) connection.close();
    }, silence.checkMs);
    try {
      return await work(connection.query);
    } catch (cause) {
      if (cause instanceof DatabaseError) throw cause;
      throw new DatabaseError(
        failureOf(sqlState(cause) ?? "", "reads"),
        `PostgreSQL says: ${failureText(cause)}`,
        { cause },
      );
    } finally {
      clearInterval(watch);
      connection.close();
    }
  }

  /** Undefined while it is away. */
  get primary(): Primary | undefined {
    return this.#session?.primary;
  }

  /** For how long an answer has been due; without end while it is away. */
  get silentMs(): number {
    const { connections } = this.#session ?? {};
    return connections === undefined ? Infinity : Math.max(...connections.map((one) => one.silentMs));
  }

  /** Rejects with StoreOpenError if no host will do. */
  async open(): Promise<void> {
    while (this.#session === undefined) {
      const why = await this.#connect();
      if (why !== undefined) throw new StoreOpenError("io", `Cannot use ${this.name}: ${why}`);
    }
    this.#watch();
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#watchdog);
    this.drop("it is closed");
    this.#back.resolve();
  }

  /** Gives up the connections, and looks for the primary. */
  drop(why: string, session = this.#session): void {
    if (session === undefined || session !== this.#session) return;
    this.#session = undefined;
    this.#back = Promise.withResolvers();
    for (const connection of session.connections) connection.close();
    if (!this.#isClosed) this.#reconnect(`${session.primary.endpoint.name}: ${why}`).catch(reportError);
  }

  async #query<Row extends readonly unknown[]>(
    lane: Lane,
    text: string,
    values: Parameter[],
  ): Promise<Row[]> {
    let mayBeWritten = false;
    let giveUpMs = Number.POSITIVE_INFINITY;
    let cause: unknown;
    while (performance.now() < giveUpMs) {
      if (this.#session === undefined) await this.#back.promise;
      const session = this.#session;
      if (session === undefined) break;
      try {
        return await leastBusy(session, lane).query<Row>(text, ...values);
      } catch (error) {
        cause = error;
        giveUpMs = Math.min(giveUpMs, performance.now() + patienceMs);
        const state = sqlState(error);
        if (state === undefined || /^(?:08|57P|25006)/.test(state)) {
          mayBeWritten = lane === "commits";
          this.drop(failureText(error), session);
        } else if (!/^(?:40|55P03)/.test(state)) {
          const failure = mayBeWritten ? "unknown" : failureOf(state, lane);
          throw new DatabaseError(failure, `PostgreSQL says: ${failureText(error)} (${state})`, { cause });
        }
      }
    }
    const why = this.#session === undefined ? "does not answer" : "waits for a lock or a synchronous standby";
    throw new DatabaseError(mayBeWritten ? "unknown" : "closed", `the database ${why}`, { cause });
  }

  async #reconnect(lost: string): Promise<void> {
    const { notices } = this.#options;
    const back = this.#back;
    const late = setTimeout(back.resolve, patienceMs);
    this.losses += 1;
    let why = lost;
    for (let tries = 1; !this.#isClosed && this.#back === back && this.#session === undefined; tries += 1) {
      // One try without a word: connections that a proxy has closed are no reason to leave a load balancer.
      if (tries > 1) notices.raise(notice, { ok: false, detail: `no primary can be used: ${why}` });
      await Bun.sleep(backoffMs(reconnecting, tries, Math.random));
      why = (await this.#connect()) ?? why;
    }
    clearTimeout(late);
    notices.clear(notice);
    back.resolve();
  }

  /** Tries to make a session. Returns why there is none, if that is known by now. */
  async #connect(): Promise<string | undefined> {
    const primary = await this.#finder.look();
    if (primary === undefined) return this.#finder.why;
    const connections: Connection[] = [];
    const session = { primary, connections };
    let isLost = false;
    const closeAll = (): void => connections.forEach((connection) => connection.close());
    const late = setTimeout(closeAll, primary.endpoint.connectMs + silence.lostMs);
    const begin = async (): Promise<void> => {
      const connection = new Connection(primary.endpoint);
      connections.push(connection);
      const promises = await promisesOf(connection.query);
      if (typeof promises === "string") throw new Error(promises);
      if (promises.startedAt !== primary.startedAt)
        throw new Error("it leads to several servers; name the primary");
      connection.onLost = () => {
        isLost = true;
        this.drop("the connection was closed", session);
      };
    };
    try {
      await Promise.all(Array.from({ length: connectionCount }, begin));
      await this.#options.arrive(leastBusy(session, "signals"), primary);
      if (isLost || this.#isClosed) throw new Error("the connection was closed");
      this.#session = session;
      return undefined;
    } catch (error) {
      closeAll();
      return `${primary.endpoint.name}: ${failureText(error)}`;
    } finally {
      clearTimeout(late);
    }
  }

  /** A host that has lost its power or its network closes no connection. */
  #watch(): void {
    const check = async (): Promise<void> => {
      const session = this.#session;
      const { silentMs } = this;
      if (session === undefined || silentMs < silence.suspiciousMs) return;
      if (silentMs > silence.lostMs) return this.drop(`no answer for ${silence.lostMs} ms`);
      const found = await this.#finder.look();
      if (found !== undefined && found.startedAt !== session.primary.startedAt)
        this.drop("another server is the primary", session);
    };
    if (this.#isClosed) return;
    this.#watchdog = setTimeout(() => {
      check().then(() => this.#watch(), reportError);
    }, silence.checkMs);
  }
}

function leastBusy({ connections }: Session, lane: Lane): Connection {
  const ofLane = lanes[lane].map((index) => connections[index] as Connection);
  return ofLane.reduce((best, one) => (one.pending < best.pending ? one : best));
}

/** [Error codes](https://www.postgresql.org/docs/current/errcodes-appendix.html) */
function failureOf(state: string, lane: Lane): StoreFailure {
  if (state === "53100") return "full";
  // Staged rows are gone, as after a restart.
  if (state === "CL001") return "closed";
  // A read that fails with `io` marks entries as damaged, which a timeout or a missing right must not.
  return lane === "commits" || /^(?:XX|58)/.test(state) ? "io" : "closed";
}
