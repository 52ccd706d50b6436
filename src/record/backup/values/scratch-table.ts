import { Database, type SQLQueryBindings } from "bun:sqlite";
import { accessSync, constants } from "node:fs";
import { tmpdir } from "node:os";
import { asError } from "../../../core/errors.ts";
import { unlessThrown } from "../../../core/unless-thrown.ts";
import { freeBytes } from "../../store/room/free-bytes.ts";

const cacheKiB = 16 * 1024;

/** The temporary file cannot be made, or has no room. Its table is of no more use. */
export class ScratchError extends Error {}

/** Until the result is disposed of, all temporary files of SQLite go to `directory`, if that has more room than TMPDIR. */
export function scratchAlsoIn(directory: string): Disposable | undefined {
  if (roomIn(directory) <= roomIn(tmpdir())) return undefined;
  const choose = (path: string): void => {
    using database = new Database(":memory:");
    database.run(`PRAGMA temp_store_directory = '${path.replaceAll("'", "''")}'`);
  };
  choose(directory);
  return { [Symbol.dispose]: () => choose("") };
}

function roomIn(directory: string): number {
  const room = unlessThrown(() => {
    accessSync(directory, constants.W_OK);
    return freeBytes(directory);
  });
  return room ?? 0;
}

/** The table `scratch`, which moves to a temporary file without a name once it outgrows its cache. */
export class ScratchTable implements Disposable {
  readonly #database = new Database(":memory:");

  /** Takes what follows the name in CREATE TABLE. */
  constructor(definition: string) {
    this.#database
      .run(`PRAGMA temp_store = FILE; PRAGMA temp.journal_mode = OFF; PRAGMA temp.cache_size = -${cacheKiB};
      CREATE TEMP TABLE scratch ${definition}; BEGIN`);
  }

  /** Runs a statement, and returns the first column of its first row, if it has one. Throws ScratchError. */
  ask(sql: string, ...values: SQLQueryBindings[]): unknown {
    try {
      // Bun gives null for a statement without columns.
      return (this.#database.query(sql).values(...values) as unknown[][] | null)?.[0]?.[0];
    } catch (cause) {
      const remedy = "set TMPDIR to a directory with more room";
      throw new ScratchError(`cannot use a temporary file: ${asError(cause).message}; ${remedy}`, { cause });
    }
  }

  [Symbol.dispose](): void {
    this.#database.close();
  }
}
