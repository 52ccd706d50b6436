/**
 * Recognises messages without ids in the next state of their list. A person may say the same twice, so contents alone do not tell.
 *
 * @module
 */

/** Returns for each element of `next` its position in `known`, if it has one. */
export function aligned(known: readonly string[], next: readonly string[]): (number | undefined)[] {
  const overlap = overlapOf(known, next);
  const scattered = subsequenceOf(known, next);
  // A window slides, unless more of its beginning is found elsewhere.
  if (overlap === 0 || [...scattered, undefined].indexOf(undefined) > overlap) return scattered;
  return next.map((_, at) => (at < overlap ? known.length - overlap + at : undefined));
}

/** Returns the length of the longest end of `known` that `next` begins with, by the prefix function of Knuth, Morris and Pratt. */
export function overlapOf(known: readonly string[], next: readonly string[]): number {
  const joined = [...next, undefined, ...known.slice(-next.length)];
  const borders = [0];
  let length = 0;
  for (const element of joined.slice(1)) {
    while (length > 0 && element !== joined[length]) length = borders[length - 1] ?? 0;
    if (element === joined[length]) length += 1;
    borders.push(length);
  }
  return length;
}

function subsequenceOf(known: readonly string[], next: readonly string[]): (number | undefined)[] {
  // Descending, so that `pop` takes the first.
  const positions = Map.groupBy([...known.keys()].toReversed(), (at) => known[at]);
  let reached = -1;
  return next.map((element) => {
    const own = positions.get(element) ?? [];
    let position = own.pop();
    while (position !== undefined && position <= reached) position = own.pop();
    reached = position ?? reached;
    return position;
  });
}
