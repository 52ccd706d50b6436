/**
 * Where each record repeats the history, the records that first had each text are together as large as the whole conversation. The
 * extract of a long one takes the newest record in their place, and older ones only for what that lacks.
 *
 * @module
 */

import { extractDifferencesOf, type Statement, statementsOf } from "../differences.ts";
import type { Reading } from "../reading.ts";

/** Up to `bytes`, an extract shows each text in the record that first had it. */
export const firstRecordsLimit = { bytes: 8 * 2 ** 20 };

/** A source is a context or an entry. */
interface Sources<Source> {
  readonly of: (statement: Statement) => readonly Source[];
  readonly read: (chosen: ReadonlySet<Source>) => Promise<Reading | undefined>;
}

/** Returns undefined if the sources that have all texts of `whole` are read in another way without the others. */
export async function newestFirst<Source>(
  whole: Reading,
  sources: Sources<Source>,
): Promise<Set<Source> | undefined> {
  const statements = statementsOf(whole).filter(({ isStock }) => !isStock);
  const chosen = new Set<Source>();
  let reading: Reading | undefined;
  // Each round takes twice as many, so all rounds together cost about two readings at most.
  for (let batch = 1; ; batch *= 2) {
    const found = new Set(reading && statementsOf(reading).map(({ key }) => key));
    const lacking = statements.filter(
      (statement) => !found.has(statement.key) && sources.of(statement).some((source) => !chosen.has(source)),
    );
    if (lacking.length === 0) break;
    for (const statement of lacking.slice(-batch))
      for (const source of sources.of(statement)) chosen.add(source);
    reading = await sources.read(chosen);
  }
  return reading !== undefined && extractDifferencesOf(whole, reading).length === 0 ? chosen : undefined;
}
