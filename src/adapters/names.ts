/**
 * Ids of users as parts of context ids and keys. Different ids have different names, and a name is ASCII without `/`, `:`, `@` or `*`.
 *
 * @module
 */

import { sha256Of } from "./text.ts";

/** Three names and a prefix fit in a context id or key. */
const nameLengthMax = 256;
/** Separates the beginning of a long name from its hash. */
const hashMark = "~";

/** Percent-encodes all but letters, digits, `_`, `.` and `-`. A lone surrogate, which has no UTF-8, becomes `%uD800`. */
export function encodeName(id: string): string {
  return id.replaceAll(/^\.(?=\.?$)|[^\w.-]/gu, (character) => {
    const unit = character.charCodeAt(0);
    const hex = unit.toString(16).toUpperCase().padStart(2, "0");
    if (unit < 0x80) return `%${hex}`;
    return character.isWellFormed() ? encodeURIComponent(character) : `%u${hex}`;
  });
}

/** Like `encodeName`, but a name of more than `lengthMax` (at least 65) characters is cut, and ends with its SHA-256. */
export async function nameOf(id: string, lengthMax = nameLengthMax): Promise<string> {
  const name = encodeName(id);
  if (name.length <= lengthMax) return name;
  const end = hashMark + (await sha256Of(name));
  return name.slice(0, lengthMax - end.length) + end;
}

/** Returns the id of a name, or undefined if the name was cut or is not one of ours. */
export function idOf(name: string): string | undefined {
  try {
    const id = name.replaceAll(/%u([\dA-F]{4})|(?:%[\dA-F]{2})+/g, (escapes, unit?: string) =>
      unit === undefined ? decodeURIComponent(escapes) : String.fromCharCode(Number.parseInt(unit, 16)),
    );
    return encodeName(id) === name ? id : undefined;
  } catch {
    return undefined;
  }
}

/** Like `nameOf`. Throws a TypeError that names the field if the id is missing or empty. */
export async function requiredNameOf(field: string, id: unknown): Promise<string> {
  return await nameOf(requiredId(field, id));
}

export function requiredId(field: string, id: unknown): string {
  if (typeof id === "string" && id !== "") return id;
  throw new TypeError(
    `${field} is ${id === "" ? "empty" : `of type ${typeof id}`}: give text of at least one character`,
  );
}
