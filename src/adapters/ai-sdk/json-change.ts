/**
 * The difference between two JSON values, as the live feed of a chat sends it. Its size follows the change, not the values.
 *
 * @module
 */

/** `[value]` replaces, `[]` removes, a text is appended, and an object changes members. An array's `length` is one of its members. */
export type JsonChange = readonly [unknown] | readonly [] | string | { readonly [key: string]: JsonChange };

type Members = Readonly<Record<string, unknown>>;

/** Returns undefined if the values are equal. Members that are the same object in both are not read. */
export function changeOf(before: unknown, after: unknown): JsonChange | undefined {
  if (before === after) return undefined;
  if (after === undefined) return [];
  if (typeof before === "string" && typeof after === "string" && after.startsWith(before))
    return after.slice(before.length);
  if (!hasMembers(before) || !hasMembers(after) || Array.isArray(before) !== Array.isArray(after))
    return [after];
  const keys = Array.isArray(after)
    ? [...Object.keys(after), "length"]
    : new Set([...Object.keys(before), ...Object.keys(after)]);
  const changes: [string, JsonChange][] = [];
  for (const key of keys) {
    const change = changeOf(memberOf(before, key), memberOf(after, key));
    if (change !== undefined) changes.push([key, change]);
  }
  return changes.length === 0 ? undefined : Object.fromEntries(changes);
}

/** Returns a new value, which shares its unchanged members with `before`. */
export function changed(before: unknown, change: JsonChange): unknown {
  if (typeof change === "string") return (before as string) + change;
  if (Array.isArray(change)) return change[0];
  const members = Object.entries(change).map(
    ([key, inner]) => [key, changed(memberOf(before as Members, key), inner as JsonChange)] as const,
  );
  if (Array.isArray(before)) return Object.assign([...before], Object.fromEntries(members));
  const merged = new Map([...Object.entries(before as Members), ...members]);
  return Object.fromEntries([...merged].filter(([, value]) => value !== undefined));
}

function hasMembers(value: unknown): value is Members {
  return typeof value === "object" && value !== null;
}

function memberOf(value: Members, key: string): unknown {
  return Object.hasOwn(value, key) ? value[key] : undefined;
}
