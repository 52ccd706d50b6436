/**
 * The conversations of the same name that are not known to be halves of a chat.
 *
 * @module
 */

import type { Row } from "../../../readers/rows/row.ts";
import { areApart, type PrefixWords, prefixWordsOf } from "../../../readers/twins/prefixes.ts";
import { isTraced, type NotedHalf } from "./note.ts";

type Place = Pick<NotedHalf, "id" | "source">;

/** Returns the namesakes on the other side, except those whose prefix is another tenant's. */
export function oppositesOf({ id, source }: Place, namesakes: readonly Row[]): Row[] {
  const words = prefixWordsOf({ id, source });
  return namesakes.filter((other) => {
    const isOpposite = other.source === undefined || isTraced(other) !== isTraced({ source });
    return other.id !== id && isOpposite && !areApart(words, prefixWordsOf(other));
  });
}

/** Returns the namesakes whose steps leave it open, or cannot be compared: encrypted, damaged or too large ones. */
export function doubtfulOf(half: Row, namesakes: readonly Row[]): Row[] {
  const lacksSteps = ({ gap, steps }: Row): boolean => gap !== undefined || steps.length === 0;
  const uncompared = oppositesOf(half, namesakes).filter(
    (other) =>
      other.twins.length === 0 && [half, other].some(lacksSteps) && !areOtherUsers(half.users, other.users),
  );
  return namesakes.filter((other) => half.doubtful.includes(other.id) || uncompared.includes(other));
}

/** True if both name users, and have none in common. */
export function areOtherUsers(users: Iterable<string>, others: Iterable<string>): boolean {
  const [one, other] = [new Set(users), new Set(others)];
  return one.size > 0 && other.size > 0 && one.isDisjointFrom(other);
}

/** True if neither prefix has a word that the other lacks. */
export function haveOneTenant(stored: Place, traced: Place): boolean {
  const wordsOf = ({ id, source }: Place): PrefixWords => prefixWordsOf({ id, source });
  const [one, other] = [wordsOf(stored), wordsOf(traced)];
  return one.chosen.isSubsetOf(other.all) && other.chosen.isSubsetOf(one.all);
}
