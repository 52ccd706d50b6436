/**
 * Ids of users as parts of context ids and keys. Different ids have different names, and a name is ASCII without `/`, `:`, `@` or `*`.
 *
 * @module
 */
/** Percent-encodes all but letters, digits, `_`, `.` and `-`. A lone surrogate, which has no UTF-8, becomes `%uD800`. */
export declare function encodeName(id: string): string;
/** Like `encodeName`, but a name of more than `lengthMax` (at least 65) characters is cut, and ends with its SHA-256. */
export declare function nameOf(id: string, lengthMax?: number): Promise<string>;
/** Returns the id of a name, or undefined if the name was cut or is not one of ours. */
export declare function idOf(name: string): string | undefined;
/** Like `nameOf`. Throws a TypeError that names the field if the id is missing or empty. */
export declare function requiredNameOf(field: string, id: unknown): Promise<string>;
