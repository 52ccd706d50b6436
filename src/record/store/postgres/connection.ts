/**
 * One connection to PostgreSQL, and how values are written for it.
 *
 * @module
 */

import { SQL } from "bun";
import { assert } from "../../../core/assert.ts";
import { CommitClient, type Parameter } from "./commit-client.ts";
import type { Endpoint } from "./endpoints.ts";

export type { Parameter };

/** Answers rows as arrays of columns, with int8 as bigint. */
export type Query = <Row extends readonly unknown[]>(text: string, ...values: Parameter[]) => Promise<Row[]>;

/** So many bytes are sent and written in a millisecond at least. */
const bytesPerMsMin = 1000;

/** The caller has stopped waiting; the database may still run the statement. */
export class StalledError extends Error {}

/** It is never opened again: the same address may lead to another server then. */
export class Connection {
  /** Statements that wait for their answers. */
  pending = 0;
  /** True from `stall` until the next answer. */
  isStalled = false;
  onLost = (): void => {};
  readonly #client: SQL | CommitClient;
  readonly #comment: string;
  readonly #waiting = new Set<(error: unknown) => void>();
  #isClosed = false;
  /** Since when an answer is due. */
  #dueMs = 0;

  /** `comment` goes before each statement. */
  constructor(endpoint: Endpoint, comment = "", kind: "client" | "commitClient" = "client") {
    this.#comment = comment;
    this.#client = endpoint[kind](() => {
      if (!this.#isClosed) this.onLost();
    });
  }

  /** For how long it has owed an answer and given none. */
  get silentMs(): number {
    return this.pending === 0 ? 0 : performance.now() - this.#dueMs;
  }

  /** Rejects with what the client throws, or with StalledError. */
  readonly query: Query = (text, ...values) =>
    new Promise<never>((resolve, reject) => {
      this.#waiting.add(reject);
      this.#send(text, values)
        .finally(() => this.#waiting.delete(reject))
        .then(resolve, reject);
    });

  /** Rejects the calls that wait, and keeps the connection for their statements. */
  stall(): void {
    this.isStalled = true;
    for (const reject of this.#waiting) reject(new StalledError("the statement has not ended"));
    this.#waiting.clear();
  }

  async #send(text: string, values: Parameter[]): Promise<never> {
    if (this.pending === 0) this.#dueMs = performance.now();
    // The client for commits sends bytes in hexadecimal.
    const bytesPerMs = this.#client instanceof CommitClient ? bytesPerMsMin / 2 : bytesPerMsMin;
    for (const value of values) if (value instanceof Uint8Array) this.#dueMs += value.length / bytesPerMs;
    this.pending += 1;
    const [client, statement] = [this.#client, this.#comment + text];
    try {
      return (await (client instanceof CommitClient
        ? client.query(statement, values)
        : client.unsafe(statement, values).values())) as never;
    } finally {
      this.pending -= 1;
      this.isStalled = false;
      this.#dueMs = performance.now();
    }
  }

  /** Listens on a further connection, which the client opens again by itself and closes with this one. */
  async listen(channel: string, heard: (payload: string) => void, began: () => void): Promise<void> {
    assert(!(this.#client instanceof CommitClient), "a connection for commits does not listen");
    await this.#client.listen(channel, heard, began);
  }

  /** What is pending rejects. */
  close(): void {
    this.#isClosed = true;
    if (this.#client instanceof CommitClient) this.#client.close();
    else this.#client.close({ timeout: 0 }).catch(() => {});
  }
}

/** Returns the SQLSTATE of an error that the server has sent; undefined for any other. */
export function sqlState(error: unknown): string | undefined {
  return error instanceof SQL.PostgresError && error.code === "ERR_POSTGRES_SERVER_ERROR"
    ? error.errno
    : undefined;
}

/** A text is a word of this program, of letters and digits. What clients have chosen is bytes. */
type Field = Exclude<Parameter, null> | undefined;

/** Returns the text of an array. */
export function array(items: readonly NonNullable<Field>[]): string {
  return `{${items.map((item) => (item instanceof Uint8Array ? `\\\\x${item.toHex()}` : item)).join(",")}}`;
}

/** Returns the text of an array of a composite type; undefined is NULL. */
export function records<Item>(items: readonly Item[], fieldsOf: (item: Item) => readonly Field[]): string {
  return `{${items.map((item) => `"(${fieldsOf(item).map(fieldText).join(",")})"`).join(",")}}`;
}

function fieldText(field: Field): Exclude<Field, Uint8Array> {
  return field instanceof Uint8Array ? bytesField(field) : field;
}

/** Returns the text of bytes in a record in an array. */
export function bytesField(bytes: Uint8Array): string {
  return `\\\\\\\\x${bytes.toHex()}`;
}
