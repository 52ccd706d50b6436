/**
 * Lets a pipe be read more than once. The bytes wait in a temporary table of SQLite, which moves to a file without a name once it
 * outgrows a few megabytes.
 *
 * @module
 */

import { Database } from "bun:sqlite";
import { asError } from "../../../core/errors.ts";

export class Spool implements Disposable {
  readonly #database = new Database(":memory:");
  readonly #pipe: AsyncIterator<Uint8Array>;
  #chunks = 0;
  #keeps = true;
  /** A read that `endsWithin` has not waited for. */
  #pending: Promise<IteratorResult<Uint8Array>> | undefined;
  #failure: Error | undefined;

  constructor(pipe: AsyncIterable<Uint8Array>) {
    this.#pipe = pipe[Symbol.asyncIterator]();
    this.#database.run("PRAGMA temp_store = FILE; CREATE TEMP TABLE chunks (bytes BLOB); BEGIN");
  }

  /** Makes the next reading the last, so that the rest of a pipe without end takes no room. */
  stopKeeping(): void {
    this.#keeps = false;
  }

  /** Reads ahead for some time at most, and tells if the pipe has ended. */
  async endsWithin(ms: number): Promise<boolean> {
    for (const endMs = performance.now() + ms; performance.now() < endMs;) {
      // One promise for all reads would keep their bytes.
      const late = Promise.withResolvers<"late">();
      using _ = setTimeout(() => late.resolve("late"), endMs - performance.now());
      this.#pending ??= this.#pipe.next();
      if ((await Promise.race([this.#pending, late.promise])) === "late") break;
      if ((await this.#next()) === undefined) return true;
    }
    return false;
  }

  /** Yields all bytes from the beginning. A reading that ends early leaves the pipe open. */
  async *bytes(): AsyncGenerator<Uint8Array, void> {
    const read = this.#database.query<{ bytes: Uint8Array }, [number]>(
      "SELECT bytes FROM chunks WHERE rowid = ?",
    );
    for (let chunk = 1; chunk <= this.#chunks; chunk += 1)
      for (const { bytes } of read.all(chunk)) yield bytes;
    for (let next = await this.#next(); next !== undefined; next = await this.#next()) yield next;
  }

  [Symbol.dispose](): void {
    this.#database.close();
    this.#pipe.return?.().catch(() => {});
  }

  /** After a failure, no reading may take the pipe for complete. */
  async #next(): Promise<Uint8Array | undefined> {
    if (this.#failure !== undefined) throw this.#failure;
    try {
      const next = await (this.#pending ?? this.#pipe.next());
      this.#pending = undefined;
      if (next.done === true) return undefined;
      if (this.#keeps)
        this.#chunks += this.#database.run("INSERT INTO chunks VALUES (?)", [next.value]).changes;
      return next.value;
    } catch (error) {
      throw (this.#failure = asError(error));
    }
  }
}
