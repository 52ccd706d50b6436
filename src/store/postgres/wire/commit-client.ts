/**
 * The client for statements that wait for synchronous standbys. If that wait is cancelled, PostgreSQL reports success, and only a warning
 * tells that the commit may be on no standby. Bun's client drops warnings, and an ordinary role has no other way to learn of it.
 *
 * @module
 */

import { SQL } from "bun";
import type { Socket } from "node:net";
import { asError } from "../../../core/errors.ts";
import { Authentication, type Login } from "./authentication.ts";
import {
  execution,
  messageReader,
  noticeFields,
  type Parameter,
  parse,
  simpleQuery,
  startup,
  sync,
} from "./messages.ts";
import { type Decoder, decodersOf, rowOf } from "./rows.ts";
import { openSocket, type SocketAddress } from "./socket.ts";

export interface CommitClientOptions extends SocketAddress, Login {
  readonly database: string;
  /** Further startup parameters. */
  readonly settings: Readonly<Record<string, string>>;
  /** False if statements must have no names. */
  readonly prepare: boolean;
}

/** The statement is committed on the primary, which has stopped waiting for its standbys. */
export class UnreplicatedError extends Error {}

/** Runs in the transaction of each statement, because a role may have turned warnings off, and a pooler keeps no setting. */
const warningsSql = "SELECT set_config('client_min_messages', 'warning', true)";
/** The function that a notice names as its source. Its text depends on the language, and it has no SQLSTATE of its own. */
const waitRoutine = "SyncRepWaitForLSN";

type Rows = unknown[][];

interface Call extends PromiseWithResolvers<Rows> {
  /** The rows of each statement that has ended. */
  readonly results: Rows[];
  /** The index in `results` of the caller's statement. */
  readonly resultAt: number;
  /** The statements that it prepares. */
  readonly names: Map<string, string>;
  error?: Error;
}

/** One connection, which is never opened again. */
export class CommitClient {
  readonly #options: CommitClientOptions;
  readonly #onClose: () => void;
  readonly #closing = new AbortController();
  /** In the order of their answers. The login is the first. */
  readonly #calls: Call[] = [];
  /** The names of prepared statements, by their text and the types of their values. */
  readonly #prepared = new Map<string, string>();
  #statements = 0;
  #connecting: Promise<Socket> | undefined;
  #columns: Decoder[] = [];
  #rows: Rows = [];

  constructor(options: CommitClientOptions, onClose: () => void) {
    this.#options = options;
    this.#onClose = onClose;
  }

  /**
   * Runs one statement in a transaction of its own, or without values several, and returns the rows of the last. Rejects with
   * UnreplicatedError, with PostgresError for an error of the database, or with the error of the connection.
   */
  async query(text: string, values: readonly Parameter[]): Promise<Rows> {
    const socket = await (this.#connecting ??= this.#connect());
    this.#closing.signal.throwIfAborted();
    // In both forms `pg_stat_activity` shows the caller's text first.
    if (values.length === 0) return await this.#send(socket, [simpleQuery(`${text}\n;${warningsSql}`)], -2);
    const names = new Map<string, string>();
    const messages = [
      ...this.#statement(warningsSql, [], names),
      ...this.#statement(text, values, names),
      sync,
    ];
    return await this.#send(socket, messages, -1, names);
  }

  /** What is pending rejects. */
  close(error: Error = new Error("the connection was closed")): void {
    if (this.#closing.signal.aborted) return;
    this.#closing.abort(error);
    for (const call of this.#calls.splice(0)) call.reject(call.error ?? error);
    this.#onClose();
  }

  async #connect(): Promise<Socket> {
    const { username: user, database, settings } = this.#options;
    const { signal } = this.#closing;
    try {
      signal.throwIfAborted();
      const { socket, certificate } = await openSocket(this.#options, signal, (error) => this.close(error));
      signal.throwIfAborted();
      const authentication = new Authentication(this.#options, certificate);
      const read = messageReader((type, body) => {
        const answer = type === "R" ? authentication.answer(body) : undefined;
        if (answer !== undefined) socket.write(answer);
        if (type === "Z" && !authentication.isComplete) throw new Error("the database has skipped the login");
        this.#receive(type, body);
      });
      socket.on("data", (chunk: Buffer) => {
        try {
          read(chunk);
        } catch (error) {
          this.close(asError(error));
        }
      });
      await this.#send(socket, [startup({ user, database, client_encoding: "UTF8", ...settings })]);
      return socket;
    } catch (error) {
      this.close(asError(error));
      throw signal.aborted && asError(error).name === "AbortError" ? signal.reason : error;
    }
  }

  /** Returns the messages that run a statement. If they prepare it too, its name is added to `names`. */
  #statement(text: string, values: readonly Parameter[], names: Map<string, string>): Buffer[] {
    const key = `${values.map((value) => Number(value instanceof Uint8Array)).join("")} ${text}`;
    const known = this.#prepared.get(key);
    if (known !== undefined) return execution(known, values);
    const name = this.#options.prepare ? `ledger_${++this.#statements}` : "";
    if (name !== "") names.set(key, name);
    return [parse(name, text, values), ...execution(name, values)];
  }

  #send(
    socket: Socket,
    messages: readonly Buffer[],
    resultAt = 0,
    names: Call["names"] = new Map(),
  ): Promise<Rows> {
    const call = { ...Promise.withResolvers<Rows>(), results: [], resultAt, names };
    this.#calls.push(call);
    socket.write(Buffer.concat(messages));
    return call.promise;
  }

  #receive(type: string, body: Buffer): void {
    const [call] = this.#calls;
    if (call === undefined) return;
    switch (type) {
      case "1": {
        // Statements are parsed in the order in which they were sent.
        const [[key, name] = []] = call.names;
        if (key !== undefined && name !== undefined && call.names.delete(key)) this.#prepared.set(key, name);
        break;
      }
      case "T":
        this.#columns = decodersOf(body);
        break;
      case "D":
        this.#rows.push(rowOf(body, this.#columns));
        break;
      case "C":
        call.results.push(this.#rows);
        this.#rows = [];
        break;
      case "N":
        if (noticeFields(body).get("R") === waitRoutine)
          call.error ??= new UnreplicatedError("the wait for the synchronous standby was cancelled");
        break;
      case "E":
        call.error = serverError(noticeFields(body));
        break;
      case "Z":
        this.#calls.shift();
        this.#rows = [];
        if (call.error === undefined) call.resolve(call.results.at(call.resultAt) ?? []);
        else call.reject(call.error);
        break;
      default:
    }
  }
}

function serverError(fields: ReadonlyMap<string, string>): Error {
  const errno = fields.get("C") ?? "";
  return new SQL.PostgresError(fields.get("M") ?? "", { code: "ERR_POSTGRES_SERVER_ERROR", errno });
}
