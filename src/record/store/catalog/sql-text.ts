/**
 * Statements of SQLite that are put together from parts.
 *
 * @module
 */

type Value = number | bigint | Uint8Array | null;

export class Sql {
  readonly text: string;
  readonly values: readonly Value[];

  constructor(text: string, values: readonly Value[] = []) {
    this.text = text;
    this.values = values;
  }
}

/** Returns the rows of a statement. */
export type RunSql = (statement: Sql) => Promise<unknown[][]>;

/** A template tag. Parts are inserted, and values become parameters. Without the plus, SQLite compiles many statements again for each run. */
export function sql(texts: TemplateStringsArray, ...parts: readonly (Sql | Value)[]): Sql {
  let text = texts[0] ?? "";
  const values: Value[] = [];
  for (const [at, part] of parts.entries()) {
    if (part instanceof Sql) values.push(...part.values);
    else values.push(part);
    text += (part instanceof Sql ? part.text : "+?") + texts[at + 1];
  }
  return new Sql(text, values);
}

/** An id or a bound of ids. SQLite compares texts by their bytes, valid or not, but takes a byte order mark off a string. */
export function idSql(id: string | Uint8Array): Sql {
  return sql`CAST(${typeof id === "string" ? Buffer.from(id) : id} AS TEXT)`;
}

/** The most ids or keys of a statement. */
export const listLengthMax = 64;

/** The operand of IN. It is filled up with nulls, so that few statements are prepared. */
export function listSql(items: readonly number[] | readonly bigint[] | readonly string[]): Sql {
  let length = 4;
  while (length < items.length) length *= 16;
  const values = items.map((item): Value => (typeof item === "string" ? Buffer.from(item) : item));
  while (values.length < length) values.push(null);
  const parameter = typeof items[0] === "string" ? "CAST(? AS TEXT)" : "?";
  return new Sql(`(${parameter}${`,${parameter}`.repeat(length - 1)})`, values);
}
