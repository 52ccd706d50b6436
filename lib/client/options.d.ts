/**
 * Refuses the options that a call would ignore or misread. JavaScript checks no types, and an ignored filter widens an answer.
 *
 * @module
 */
/** Throws if `value` is unusable as the option `name` of `call`. It sees every option that is named, even with undefined. */
export type Rule = (value: unknown, name: string, call: string) => void;
/** True for an option whose value the call checks itself. False for a field of the client's own values, which is not advised. */
export type Rules = Readonly<Record<string, Rule | boolean>>;
type NameOf<Options> = Options extends unknown ? keyof Options : never;
/** A rule for every name of `Options`. The compiler refuses a literal that lacks one, or has another. */
export type OptionRules<Options> = {
    readonly [Name in NameOf<Options>]: Rule | true;
};
/** Throws TypeError for an unknown name or a wrong type, and RangeError for an unusable value. No message has a value. */
export declare function checkOptions(call: string, options: unknown, rules: Rules, path?: string): void;
/** Returns the rule of an option that may be undefined. `wanted` completes "give …". */
export declare function ruleOf(wanted: string, accepts: (value: unknown) => boolean): Rule;
/** For an option whose absence widens the call: a variable that is undefined by mistake must not pass for that. */
export declare function neverUndefined(rule: Rule): Rule;
/** For a filter that the server would take for none if it is an empty text or list. */
export declare function neverEmpty(rule: Rule, wanted?: string): Rule;
export declare function nested(rules: Rules): Rule;
/** For an argument that may be a whole entry or message: of its further fields, only one that is like an option is refused. */
export declare function partOf(rules: Rules): Rule;
export declare const text: Rule;
/** The prefix of a call that reads. `checkedCalls` removes a final star, which stands for any rest, as in scopes. */
export declare const readPrefix: Rule;
export declare const flag: Rule;
export declare const callback: Rule;
export declare const object: Rule;
export declare const record: Rule;
export declare const bytes: Rule;
export declare const textList: Rule;
export declare const texts: Rule;
/** As for `fetch`, null is none. */
export declare const signal: Rule;
export declare const amount: Rule;
export declare const whole: Rule;
export declare function numberRule(wanted: string, accepts: (value: number) => boolean): Rule;
export declare function oneOf(...choices: readonly string[]): Rule;
/** Tells if a copy of an object has all that the object stands for, unlike that of a Map, or of an instance with getters. */
export declare function isRecord(value: unknown): value is Readonly<Record<string, unknown>>;
export {};
