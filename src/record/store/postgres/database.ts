/**
 * The connections to the primary, whichever host that is. If one is lost, all are made anew and what was under way is sent again:
 * every statement of the ledger may be repeated. So is one whose wait for a standby was cancelled, which then waits again. A connection
 * whose statement waits in the database is not lost, however long that takes.
 *
 * @module
 */

import { backoffMs } from "../../../core/backoff.ts";
import type { Notices } from "../../../core/log.ts";
import { withoutPassword } from "../../../core/postgres-url.ts";
import { DatabaseError, type StoreFailure } from "../../ledger/store-port.ts";
import { SerialQueue } from "../../../system/tasks/serial.ts";
import { StoreOpenError } from "../sqlite-failure.ts";
import { Backends, tieToConnection } from "./backends.ts";
import { UnreplicatedError } from "./commit-client.ts";
import { Connection, type Parameter, type Query, sqlState, StalledError } from "./connection.ts";
import { endpointsOf, type PostgresAddress } from "./endpoints.ts";
import { failureText, type Primary, PrimaryFinder, promisesOf } from "./primary.ts";

/** What may wait for a lock or a disk has a connection of its own, so that nothing else waits behind it. */
const lanes = { commits: [0], turns: [1], signals: [2], reads: [3, 4, 5] } as const;
const connectionCount = 6;
/** The connections whose statements wait for synchronous standbys. */
const durable: readonly number[] = [...lanes.commits, ...lanes.turns];

type Lane = keyof typeof lanes;

export interface Deadlines {
  /** How long calls wait for a database that is away, or for a statement. */
  readonly patienceMs: number;
  /** A connection is lost after so long without an answer, or a sign that the database has its statement. */
  readonly lostMs: number;
}

const usualDeadlines: Deadlines = { patienceMs: 10_000, lostMs: 8000 };
/** After so long without an answer all hosts are asked if one was promoted, and the primary for the statement. */
const silence = { suspiciousMs: 750, checkMs: 250 };
const reconnecting = { firstMs: 20, maxMs: 400 };
const notice = "database";

interface Session {
  readonly primary: Primary;
  readonly connections: readonly Connection[];
}

export interface DatabaseOptions {
  readonly address: PostgresAddress;
  readonly processId: string;
  readonly notices: Notices;
  readonly deadlines?: Deadlines | undefined;
  /** Is called on each primary, before any other statement is sent there. What it throws says why that one will not do. */
  readonly arrive: (connection: Connection, primary: Primary) => Promise<void>;
}

export class Database {
  /** The address without its password. */
  readonly name: string;
  readonly hasDurableStorage: boolean;
  /** How often the connections were lost. */
  losses = 0;
  readonly #options: DatabaseOptions;
  readonly #deadlines: Deadlines;
  readonly #backends: Backends;
  readonly #finder: PrimaryFinder;
  readonly #longWork = new SerialQueue();
  #session: Session | undefined;
  /** Resolves when there is a session again, or when calls have waited long enough. */
  #back = Promise.withResolvers<void>();
  #watchdog: Timer | undefined;
  /** When the primary was last seen to have all the statements whose answers are due. */
  #seenBusyMs = 0;
  #isClosed = false;
  #closedBy: DatabaseError | undefined;

  /** Throws StoreOpenError. */
  constructor(options: DatabaseOptions) {
    this.name = withoutPassword(options.address.url);
    this.#options = options;
    this.#deadlines = options.deadlines ?? usualDeadlines;
    this.#backends = new Backends(options.processId);
    const endpoints = endpointsOf(options.address);
    this.hasDurableStorage = endpoints.every((endpoint) => endpoint.hasDurableStorage);
    this.#finder = new PrimaryFinder(endpoints, this.#backends);
  }

  /** These four reject with StoreError. */
  readonly read: Query = (text, ...values) => this.#query("reads", text, values);
  readonly commit: Query = (text, ...values) => this.#query("commits", text, values);
  readonly turn: Query = (text, ...values) => this.#query("turns", text, values);
  readonly signal: Query = (text, ...values) => this.#query("signals", text, values);

  /** Runs statements that may take long, once, on one further connection. Rejects with StoreError. */
  apart<T>(work: (query: Query) => Promise<T>): Promise<T> {
    return this.#longWork.run(() => this.#runApart(work));
  }

  async #runApart<T>(work: (query: Query) => Promise<T>): Promise<T> {
    const { primary } = this;
    if (primary === undefined) throw new DatabaseError("closed", "the database does not answer");
    const connection = new Connection(primary.endpoint);
    // It outlasts the session, which may be given up because it waits for this very work.
    const watch = setInterval(() => {
      if (this.#isClosed || (this.primary ?? primary).startedAt !== primary.startedAt) connection.close();
    }, silence.checkMs);
    try {
      await tieToConnection(connection.query);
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
      if (why === undefined) continue;
      const kind = this.#finder.lacksHost ? "unreachable" : "io";
      throw new StoreOpenError(kind, `Cannot use ${this.name}: ${why}`);
    }
    this.#watch();
  }

  /** Statements that wait, and later ones, reject with `reason` if one is given. */
  close(reason?: DatabaseError): void {
    this.#closedBy ??= reason;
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
    const { patienceMs } = this.#deadlines;
    let mayBeWritten = false;
    let giveUpMs = Number.POSITIVE_INFINITY;
    let cause: unknown;
    while (performance.now() < giveUpMs) {
      if (this.#session === undefined) await this.#back.promise;
      const session = this.#session;
      if (session === undefined) break;
      const connection = leastBusy(session, lane);
      if (connection.isStalled) {
        // Statements would pile up behind the one that waits.
        giveUpMs = Math.min(giveUpMs, performance.now() + patienceMs);
        await Bun.sleep(silence.checkMs);
        continue;
      }
      try {
        return await connection.query<Row>(text, ...values);
      } catch (error) {
        cause = error;
        if (error instanceof StalledError) {
          mayBeWritten = lane === "commits";
          break;
        }
        giveUpMs = Math.min(giveUpMs, performance.now() + patienceMs);
        const state = sqlState(error);
        if (error instanceof UnreplicatedError) mayBeWritten = lane === "commits";
        else if (state === undefined || /^(?:08|57P|25006)/.test(state)) {
          mayBeWritten = lane === "commits";
          this.drop(failureText(error), session);
        } else if (!/^(?:40|55P03)/.test(state)) {
          const failure = mayBeWritten ? "unknown" : failureOf(state, lane);
          throw new DatabaseError(failure, `PostgreSQL says: ${failureText(error)} (${state})`, { cause });
        }
      }
    }
    if (this.#closedBy !== undefined) throw this.#closedBy;
    const why = this.#session === undefined ? "does not answer" : "waits for a lock or a synchronous standby";
    throw new DatabaseError(mayBeWritten ? "unknown" : "closed", `the database ${why}`, { cause });
  }

  async #reconnect(lost: string): Promise<void> {
    const { notices } = this.#options;
    const back = this.#back;
    const late = setTimeout(back.resolve, this.#deadlines.patienceMs);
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
    const late = setTimeout(closeAll, primary.endpoint.connectMs + this.#deadlines.lostMs);
    const begin = async (): Promise<Connection> => {
      // Bun's client is faster, so it stays where no standby is waited for.
      const waits = primary.durability.copies > 1 && durable.includes(connections.length);
      const kind = waits ? "commitClient" : "client";
      const connection = new Connection(primary.endpoint, this.#backends.comment, kind);
      connections.push(connection);
      const promises = await promisesOf(connection.query, primary.endpoint);
      if (typeof promises === "string") throw new Error(promises);
      if (promises.startedAt !== primary.startedAt)
        throw new Error("it leads to several servers; name the primary");
      await tieToConnection(connection.query);
      connection.onLost = () => {
        isLost = true;
        this.drop("the connection was closed", session);
      };
      return connection;
    };
    try {
      await this.#backends.endAbandoned((await begin()).query);
      await Promise.all(Array.from({ length: connectionCount - 1 }, begin));
      await this.#options.arrive(leastBusy(session, "signals"), primary);
      if (isLost || this.#isClosed) throw new Error("the connection was closed");
      this.#session = session;
      this.#finder.accept(primary);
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
    if (this.#isClosed) return;
    this.#watchdog = setTimeout(() => {
      this.#checkSilence().then(() => this.#watch(), reportError);
    }, silence.checkMs);
  }

  async #checkSilence(): Promise<void> {
    const { patienceMs, lostMs } = this.#deadlines;
    const session = this.#session;
    if (session === undefined || this.silentMs < silence.suspiciousMs) return;
    if (Math.min(this.silentMs, performance.now() - this.#seenBusyMs) > lostMs)
      return this.drop(`no answer for ${lostMs} ms`);
    const found = await this.#finder.look();
    if (found !== undefined && found.startedAt !== session.primary.startedAt)
      return this.drop("another server is the primary", session);
    const silent = session.connections.filter(({ silentMs }) => silentMs >= silence.suspiciousMs);
    if (found !== undefined && found.slowStatements >= silent.length) this.#seenBusyMs = performance.now();
    for (const connection of silent) if (connection.silentMs > patienceMs) connection.stall();
  }
}

function leastBusy({ connections }: Session, lane: Lane): Connection {
  const ofLane = lanes[lane].map((index) => connections[index] as Connection);
  const load = ({ isStalled, pending }: Connection): number => (isStalled ? Infinity : pending);
  return ofLane.reduce((best, one) => (load(one) < load(best) ? one : best));
}

/** [Error codes](https://www.postgresql.org/docs/current/errcodes-appendix.html) */
function failureOf(state: string, lane: Lane): StoreFailure {
  if (state === "53100") return "full";
  // Staged rows are gone, as after a restart.
  if (state === "CL001") return "closed";
  // A read that fails with `io` marks entries as damaged, which a timeout or a missing right must not.
  return lane === "commits" || /^(?:XX|58)/.test(state) ? "io" : "closed";
}
