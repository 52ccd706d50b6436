/**
 * Warns of options that a call does not have. JavaScript checks no types, and an ignored filter widens an answer.
 *
 * @module
 */
type NameOf<Options> = Options extends unknown ? keyof Options : never;
/** Every name of `Options`. The compiler refuses a literal that lacks one, or has another. */
export type OptionNames<Options> = {
    readonly [Name in NameOf<Options>]: true;
};
/** False marks a name that is no option and gets no warning: the call refuses it itself, or it comes with a value of the client. */
type Names = Readonly<Record<string, boolean>>;
/** Null for an argument that is no options object. One that takes a `signal` is. */
type ArgumentNames<Arguments> = {
    readonly [At in keyof Arguments]-?: OptionNames<NonNullable<Arguments[At]>> | ("signal" extends NameOf<NonNullable<Arguments[At]>> ? never : null);
};
/** The names for each argument of each method. The compiler refuses a table that lacks a method. */
export type OptionTable<Calls> = {
    readonly [Name in keyof Calls]: Calls[Name] extends (...given: infer Arguments) => unknown ? ArgumentNames<Arguments> | "checks itself" : OptionTable<Calls[Name]>;
};
/** Warns once for each call and name. It reads no value, and accepts anything as `options`. */
export declare function warnOfUnknownOptions(call: string, options: unknown, names: Names): void;
/** For data, which may have any further fields: warns only of a name that is like one of `names`. */
export declare function warnOfMisspeltFields(subject: string, fields: object, names: readonly string[]): void;
/** Returns methods that warn, and then call those of `calls`. What `calls` pass to each other is not checked again. */
export declare function withOptionWarnings<Calls extends object>(calls: Calls, table: NoInfer<OptionTable<Calls>>, path?: string): Calls;
export {};
