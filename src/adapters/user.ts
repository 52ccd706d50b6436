/**
 * The id of a conversation's user, which adapters record in the metadata of entries. It is readable there with any serializer.
 *
 * @module
 */

import { unlessThrown } from "../core/unless-thrown.ts";

export const userMetadataName = "user";
const idLengthMax = 1024;
/** NUL and lone surrogates. */
const unstorable = /[\0\p{Surrogate}]/u;

/** Null, undefined and the empty string name no user. */
export type UserId = string | number | bigint | null | undefined;

/** One user, or a function that returns the user of each write. */
export type UserOption<Subject> = UserId | ((subject: Subject) => UserId);

export function userMetadata(user: string | undefined): Record<string, string> {
  return user === undefined ? {} : { [userMetadataName]: user };
}

/** Returns undefined for a value that is no id. A number beyond 2^53 may have been rounded to another person's id. */
export function userText(id: unknown): string | undefined {
  if (typeof id !== "string" && typeof id !== "bigint" && !Number.isSafeInteger(id)) return undefined;
  const text = String(id);
  return text === "" || text.length > idLengthMax || unstorable.test(text) ? undefined : text;
}

/** Checks a value of the option `userId`. */
export function givenUser(id: UserId): string | undefined {
  const text = userText(id);
  if (text === undefined && (id ?? "") !== "")
    throw new TypeError(
      `userId is an unusable ${typeof id}: give a safe integer, a bigint, or valid text of at most ${idLengthMax} characters`,
    );
  return text;
}

/** Checks a value at once, and the result of a function at each call. */
export function userResolver<Subject>(option: UserOption<Subject>): (subject: Subject) => string | undefined {
  if (typeof option === "function") return (subject) => givenUser(option(subject));
  const user = givenUser(option);
  return () => user;
}

/** Returns the first usable `user_id` or `userId`. */
export function userIdIn(...holders: unknown[]): string | undefined {
  for (const holder of holders) {
    const user = userText(memberOf(holder, "user_id")) ?? userText(memberOf(holder, "userId"));
    if (user !== undefined) return user;
  }
  return undefined;
}

/** Takes the application's object for a run. A text in its `user` does not count, since it may be the login of a database. */
export function userOfRunContext(context: unknown): string | undefined {
  return userIdIn(context) ?? userText(memberOf(memberOf(context, "user"), "id"));
}

/** Never throws, although a getter of the application may. */
export function memberOf(holder: unknown, name: string): unknown {
  if (typeof holder !== "object" || holder === null) return undefined;
  return unlessThrown((): unknown => (holder instanceof Map ? holder.get(name) : Reflect.get(holder, name)));
}
