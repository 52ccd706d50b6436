/**
 * The id of a conversation's user, which adapters record in the metadata of entries. It is readable there with any serializer.
 *
 * @module
 */
export declare const userMetadataName = "user";
/** Null, undefined and the empty string name no user. */
export type UserId = string | number | bigint | null | undefined;
/** One user, or a function that returns the user of each write. */
export type UserOption<Subject> = UserId | ((subject: Subject) => UserId);
export declare function userMetadata(user: string | undefined): Record<string, string>;
/** Returns undefined for a value that is no id. A number beyond 2^53 may have been rounded to another person's id. */
export declare function userText(id: unknown): string | undefined;
/** Checks a value of the option `userId`. */
export declare function givenUser(id: UserId): string | undefined;
/** Checks a value at once, and the result of a function at each call. */
export declare function userResolver<Subject>(option: UserOption<Subject>): (subject: Subject) => string | undefined;
/** Returns the first usable `user_id` or `userId`. */
export declare function userIdIn(...holders: unknown[]): string | undefined;
/** Takes the application's object for a run. A text in its `user` does not count, since it may be the login of a database. */
export declare function userOfRunContext(context: unknown): string | undefined;
/** Never throws, although a getter of the application may. */
export declare function memberOf(holder: unknown, name: string): unknown;
