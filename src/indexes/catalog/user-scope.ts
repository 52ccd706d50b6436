/**
 * Narrows the stale rows that a question waits for to those that can change an answer about some users.
 *
 * @module
 */

import type { CatalogStore, StaleMark } from "../../record/store/catalog-store.ts";
import type { StaleScope } from "./catch-up.ts";
import type { Keys } from "./keys.ts";
import { chatNameOf } from "./relatives.ts";
import type { StaleUsers } from "./stale-users.ts";
import { findStored, pageRows } from "./stored-rows.ts";

/** Users with more rows than these are looked for among the namesakes of the marks. */
const ownRowsMax = 64;
const namesakesMax = 2048;

/**
 * Yields the marks whose next reading can name one of the users. Then it yields those that share their name with a row that is theirs
 * or undecided: that row itself, and all that may be its other half.
 */
export function scopeOfUsers(
  { store, staleUsers }: { readonly store: CatalogStore; readonly staleUsers: StaleUsers },
  scope: StaleScope,
  users: readonly string[],
): StaleScope {
  return async function* (keys, signal, target) {
    staleUsers.noteQuestion();
    const others: StaleMark[] = [];
    let followed: Promise<void> | undefined;
    for await (const marks of scope(keys, signal, target)) {
      if (marks.length === 0) continue;
      await (followed ??= staleUsers.follow());
      const verdicts = await staleUsers.mayBeOf(users, marks, signal, target);
      others.push(...marks.filter((_, at) => verdicts[at] === false));
      yield marks.filter((_, at) => verdicts[at] !== false);
    }
    if (others.length === 0) return;
    // The rows are looked up last, because the job may have given the users one meanwhile.
    const wanted = [keys.undecided, ...users.map((user) => keys.user(user))];
    const own = await findStored(store, { keys: wanted, withLines: false }, ownRowsMax);
    for (let at = 0; at < others.length; at += pageRows) {
      const marks = others.slice(at, at + pageRows);
      const rows = own.length < ownRowsMax ? own : await namesakesWith(store, keys, wanted, marks);
      const names = rows && new Set(rows.map(({ id }) => chatNameOf(id)));
      yield marks.filter(({ id }) => names?.has(chatNameOf(id)) ?? true);
    }
  };
}

/** Returns the rows with one of the keys that have the name of a mark; undefined if there are too many to tell. */
async function namesakesWith(
  store: CatalogStore,
  keys: Keys,
  wanted: readonly number[],
  marks: readonly StaleMark[],
): Promise<{ readonly id: string }[] | undefined> {
  const names = [...new Set(marks.flatMap(({ id }) => keys.names(id)))];
  const namesakes = await findStored(store, { keys: names, withLines: false }, namesakesMax);
  if (namesakes.length >= namesakesMax) return undefined;
  return await findStored(store, { ids: namesakes.map(({ id }) => id), keys: wanted, withLines: false });
}
