/**
 * Warns of options that a call does not have. JavaScript checks no types, and an ignored filter widens an answer.
 *
 * @module
 */

import { quote } from "../core/errors.ts";
import { unlessThrown } from "../core/unless-thrown.ts";
import { likelyOption } from "./likely-option.ts";

type NameOf<Options> = Options extends unknown ? keyof Options : never;

/** Every name of `Options`. The compiler refuses a literal that lacks one, or has another. */
export type OptionNames<Options> = { readonly [Name in NameOf<Options>]: true };

/** False marks a name that is no option and gets no warning: the call refuses it itself, or it comes with a value of the client. */
type Names = Readonly<Record<string, boolean>>;

/** Null for an argument that is no options object. One that takes a `signal` is. */
type ArgumentNames<Arguments> = {
  readonly [At in keyof Arguments]-?:
    | OptionNames<NonNullable<Arguments[At]>>
    | ("signal" extends NameOf<NonNullable<Arguments[At]>> ? never : null);
};

/** The names for each argument of each method. The compiler refuses a table that lacks a method. */
export type OptionTable<Calls> = {
  readonly [Name in keyof Calls]: Calls[Name] extends (...given: infer Arguments) => unknown
    ? ArgumentNames<Arguments> | "checks itself"
    : OptionTable<Calls[Name]>;
};

/** Names can come from data, such as the query of a request. */
const warningsMax = 200;
const warned = new Set<string>();
const checkedFields = new Set<string>();

/** Warns once for each call and name. It reads no value, and accepts anything as `options`. */
export function warnOfUnknownOptions(call: string, options: unknown, names: Names): void {
  if (typeof options === "string")
    warnOnce(`${call} was given a text in the place of its options`, () => takes(names));
  if (typeof options !== "object" || options === null) return;
  // A proxy may throw.
  for (const name of unlessThrown(() => givenNames(options)) ?? [])
    if (typeof names[name] !== "boolean") warnOfName(call, name, names);
}

/** For data, which may have any further fields: warns only of a name that is like one of `names`. */
export function warnOfMisspeltFields(subject: string, fields: object, names: readonly string[]): void {
  for (const name in fields) {
    if (names.includes(name) || checkedFields.has(name) || checkedFields.size === warningsMax) continue;
    checkedFields.add(name);
    const likely = likelyOption(name, names);
    if (likely !== undefined)
      warnOnce(`${subject} has no field ${quote(name)}, so it is ignored`, () => `did you mean ${likely}?`);
  }
}

/** An instance of a class, such as an array, has fields that are not meant as options. */
function givenNames(options: object): string[] {
  const prototype: unknown = Object.getPrototypeOf(options);
  // The literals of another realm have another `Object.prototype`.
  return prototype === null || Object.getPrototypeOf(prototype) === null ? Object.keys(options) : [];
}

/** Returns methods that warn, and then call those of `calls`. What `calls` pass to each other is not checked again. */
export function withOptionWarnings<Calls extends object>(
  calls: Calls,
  table: NoInfer<OptionTable<Calls>>,
  path = "",
): Calls {
  const members = Object.entries(calls).map(([name, member]: [string, unknown]) => {
    const row: unknown = table[name as keyof Calls];
    // The console's build leaves out the calls that it does not use.
    if (member === undefined) return [name, member];
    if (typeof member !== "function")
      return [name, withOptionWarnings(member as object, row as object, `${path}${name}.`)];
    if (!Array.isArray(row)) return [name, member];
    const call = path + name;
    const checked = (...given: unknown[]): unknown => {
      for (const [at, names] of (row as (Names | null)[]).entries())
        if (names !== null) warnOfUnknownOptions(call, given[at], names);
      return (member as (...given: unknown[]) => unknown)(...given);
    };
    return [
      name,
      Object.defineProperties(checked, { name: { value: name }, length: { value: member.length } }),
    ];
  });
  return Object.fromEntries(members) as Calls;
}

function warnOfName(call: string, name: string, names: Names): void {
  warnOnce(`${call} has no option ${quote(name)}, so it is ignored`, () => {
    const likely = likelyOption(name, optionsIn(names));
    return likely === undefined ? takes(names) : `did you mean ${likely}?`;
  });
}

function takes(names: Names): string {
  return `it takes ${optionsIn(names).join(", ")}`;
}

function optionsIn(names: Names): string[] {
  return Object.keys(names).filter((name) => names[name]);
}

function warnOnce(problem: string, adviceOf: () => string): void {
  if (warned.size === warningsMax || warned.has(problem)) return;
  warned.add(problem);
  const last = warned.size === warningsMax ? " (further unknown options are not reported)" : "";
  // oxlint-disable-next-line no-console -- released programs pass such options, and must not begin to throw
  console.warn(`converge-ledger: ${problem}; ${adviceOf()}${last}`);
}
