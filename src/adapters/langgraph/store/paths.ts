/**
 * The paths of `index` and `fields`, such as `title`, `chapters[*].text`, `tags[-1]` and `{title,author.name}`. LangGraph exports only a
 * reader that knows fewer forms than its own stores.
 *
 * @module
 */

const step = /\[[^\]]*\]|\{[^}]*\}|[^.[{]+/g;

/** Returns strings as they are, and other values as JSON. */
export function textsAt(value: unknown, path: string): string[] {
  return valuesAt(value, path).flatMap((found) => {
    if (found === null || found === undefined) return [];
    return typeof found === "string" ? found : JSON.stringify(found, null, 2);
  });
}

function valuesAt(value: unknown, path: string): unknown[] {
  const steps = path === "$" ? [] : (path.match(step) ?? []);
  return steps.reduce((values, name) => values.flatMap((each) => childrenAt(each, name)), [value]);
}

function childrenAt(value: unknown, name: string): unknown[] {
  if (typeof value !== "object" || value === null) return [];
  if (name === "*") return Object.values(value);
  const inner = name.slice(1, -1);
  if (name.startsWith("{")) return inner.split(",").flatMap((path) => valuesAt(value, path.trim()));
  if (!name.startsWith("[")) return Object.hasOwn(value, name) ? [Reflect.get(value, name)] : [];
  if (!Array.isArray(value)) return [];
  if (inner === "*") return value;
  return /^-?\d+$/.test(inner) ? [value.at(Number(inner))] : [];
}
