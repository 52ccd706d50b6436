/**
 * Checks the arguments of a client's methods against a table, before anything is sent.
 *
 * @module
 */

import { defined } from "../core/defined.ts";
import { checkOptions, type OptionRules, readPrefix, type Rule, type Rules } from "./options.ts";

/** The rules of an object of options, a check of the whole argument, or null if the call checks it. */
type ArgumentRule = Rules | ((value: unknown, call: string) => void) | null;

/** An argument that takes a `signal` is an object of options. */
type ArgumentRules<Arguments> = {
  readonly [At in keyof Arguments]-?:
    | OptionRules<NonNullable<Arguments[At]>>
    | ("signal" extends keyof NonNullable<Arguments[At]> ? never : Exclude<ArgumentRule, Rules>);
};

/** A method with several forms has a function that picks the rules. */
type Row<Arguments> =
  ArgumentRules<Arguments> | ((first: unknown, second: unknown) => readonly ArgumentRule[]);

/** A method that returns a promise rejects it; one that `iterates` throws. The compiler refuses a table that lacks a method. */
export type CallTable<Calls> = {
  readonly [Name in keyof Calls]: Calls[Name] extends (...given: infer Arguments) => infer Result
    ? Result extends Promise<unknown>
      ? Row<Arguments>
      : { readonly iterates: Row<Arguments> }
    : CallTable<Calls[Name]>;
};

type Method = (...given: unknown[]) => unknown;
type AnyRow = readonly ArgumentRule[] | ((first: unknown, second: unknown) => readonly ArgumentRule[]);

/** Returns the check of an argument that is no object of options. */
export function argument(name: string, rule: Rule): (value: unknown, call: string) => void {
  return (value, call) => rule(value, name, call);
}

/** Returns methods that check their arguments, and then call those of `calls`. What `calls` pass to each other is not checked again. */
export function checkedCalls<Calls extends object>(
  calls: Calls,
  table: NoInfer<CallTable<Calls>>,
  path = "",
): Calls {
  const members = Object.entries(calls).map(([name, member]: [string, unknown]) => {
    const row = table[name as keyof Calls] as AnyRow | { readonly iterates: AnyRow };
    if (typeof member !== "function") return [name, checkedCalls(member as object, row, `${path}${name}.`)];
    const checked = checkedMethod(path + name, member as Method, row);
    return [
      name,
      Object.defineProperties(checked, { name: { value: name }, length: { value: member.length } }),
    ];
  });
  return Object.fromEntries(members) as Calls;
}

function checkedMethod(call: string, method: Method, row: AnyRow | { readonly iterates: AnyRow }): Method {
  const iterates = "iterates" in row;
  const rules = iterates ? row.iterates : row;
  return (...given) => {
    try {
      const ofForm = typeof rules === "function" ? rules(given[0], given[1]) : rules;
      checkArguments(call, given, ofForm);
      for (const [at, rule] of ofForm.entries())
        if (typeof rule === "object" && rule?.["prefix"] === readPrefix) given[at] = withoutStars(given[at]);
    } catch (error) {
      if (iterates) throw error;
      return Promise.reject(error);
    }
    return method(...given);
  };
}

function withoutStars(options: unknown): unknown {
  if (options === undefined) return options;
  const { prefix, prefixes } = options as { readonly prefix?: string; readonly prefixes?: readonly string[] };
  const bare = (text: string): string => text.replace(/\*$/, "");
  return { ...options, ...defined({ prefix: prefix && bare(prefix), prefixes: prefixes?.map(bare) }) };
}

function checkArguments(call: string, given: readonly unknown[], rules: readonly ArgumentRule[]): void {
  for (let at = 0; at < Math.max(given.length, rules.length); at++) {
    const rule = rules[at];
    if (typeof rule === "function") rule(given[at], call);
    else if (rule === undefined && given[at] !== undefined)
      throw new TypeError(`${call} has no argument ${at + 1} in this form: give all options in one object`);
    else if (rule) checkOptions(call, given[at], rule);
  }
}
