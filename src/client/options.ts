/**
 * Refuses the options that a call would ignore or misread. JavaScript checks no types, and an ignored filter widens an answer.
 *
 * @module
 */

import { quote } from "../core/errors.ts";
import { likelyOption } from "./likely-option.ts";

/** Throws if `value` is unusable as the option `name` of `call`. It sees every option that is named, even with undefined. */
export type Rule = (value: unknown, name: string, call: string) => void;

/** True for an option whose value the call checks itself. False for a field of the client's own values, which is not advised. */
export type Rules = Readonly<Record<string, Rule | boolean>>;

type NameOf<Options> = Options extends unknown ? keyof Options : never;

/** A rule for every name of `Options`. The compiler refuses a literal that lacks one, or has another. */
export type OptionRules<Options> = { readonly [Name in NameOf<Options>]: Rule | true };

/** Throws TypeError for an unknown name or a wrong type, and RangeError for an unusable value. No message has a value. */
export function checkOptions(call: string, options: unknown, rules: Rules, path = ""): void {
  if (options === undefined) return;
  if (!isRecord(options))
    throw new TypeError(
      `${path || `the options argument of ${call}`} is ${typeText(options)}: give a plain object with any of ${namesIn(rules).join(", ")}`,
    );
  for (const name of Object.keys(options)) {
    if (!Object.hasOwn(rules, name)) throw unknownOption(call, path, name, rules);
    const rule = rules[name];
    if (typeof rule === "function") rule(options[name], path === "" ? name : `${path}.${name}`, call);
  }
}

/** Returns the rule of an option that may be undefined. `wanted` completes "give …". */
export function ruleOf(wanted: string, accepts: (value: unknown) => boolean): Rule {
  return (value, name) => {
    if (value !== undefined && !accepts(value))
      throw new TypeError(`${name} is ${typeText(value)}: give ${wanted}`);
  };
}

/** For an option whose absence widens the call: a variable that is undefined by mistake must not pass for that. */
export function neverUndefined(rule: Rule): Rule {
  return (value, name, call) => {
    if (value === undefined) throw new TypeError(`${name} is undefined: give a value, or leave it out`);
    rule(value, name, call);
  };
}

/** For a filter that the server would take for none if it is an empty text or list. */
export function neverEmpty(rule: Rule, wanted = "a value"): Rule {
  return (value, name, call) => {
    rule(value, name, call);
    if (value === "" || (Array.isArray(value) && value.length === 0))
      throw new RangeError(`${name} is empty: give ${wanted}, or leave it out`);
  };
}

export function nested(rules: Rules): Rule {
  return (value, name, call) => checkOptions(call, value, rules, name);
}

/** For an argument that may be a whole entry or message: of its further fields, only one that is like an option is refused. */
export function partOf(rules: Rules): Rule {
  return (value, name, call) => {
    object(value, name, call);
    for (const [field, member] of Object.entries(value ?? {})) {
      const rule = Object.hasOwn(rules, field) ? rules[field] : undefined;
      if (typeof rule === "function") rule(member, `${name}.${field}`, call);
      if (rule === undefined && likelyOption(field, namesIn(rules)) !== undefined)
        throw unknownOption(call, name, field, rules);
    }
  };
}

export const text = ruleOf("text", isText);
/** The prefix of a call that reads. `checkedCalls` removes a final star, which stands for any rest, as in scopes. */
export const readPrefix = ruleOf("text", isText);
export const flag = ruleOf("true or false", (value) => typeof value === "boolean");
export const callback = ruleOf("a function", (value) => typeof value === "function");
export const object = ruleOf("an object", (value) => typeof value === "object" && value !== null);
export const record = ruleOf("a plain object", isRecord);
export const bytes = ruleOf("a Uint8Array", (value) => ArrayBuffer.isView(value));
export const textList = ruleOf("a list of texts", isTextList);
export const texts = ruleOf("a text or a list of texts", (value) => isText(value) || isTextList(value));
/** As for `fetch`, null is none. */
export const signal = ruleOf(
  "an AbortSignal",
  (value) => value === null || (typeof value === "object" && "aborted" in value),
);

export const amount = numberRule("a number from 0 on", (value) => value >= 0);
export const whole = numberRule(
  "a whole number from 0 on",
  (value) => value >= 0 && Math.floor(value) === value,
);

export function numberRule(wanted: string, accepts: (value: number) => boolean): Rule {
  const type = ruleOf(wanted, (value) => typeof value === "number");
  return (value, name, call) => {
    type(value, name, call);
    if (typeof value === "number" && !accepts(value))
      throw new RangeError(`${name} is ${value}: give ${wanted}`);
  };
}

export function oneOf(...choices: readonly string[]): Rule {
  return ruleOf(choices.map((choice) => `"${choice}"`).join(" or "), (value) =>
    choices.includes(value as string),
  );
}

/** Tells if a copy of an object has all that the object stands for, unlike that of a Map, or of an instance with getters. */
export function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  if (typeof value !== "object" || value === null) return false;
  let prototype: object | null = Object.getPrototypeOf(value) as object | null;
  if (prototype === Object.prototype) return true;
  if (Object.prototype.toString.call(value) !== "[object Object]") return false;
  for (; prototype !== null; prototype = Object.getPrototypeOf(prototype) as object | null)
    for (const [name, member] of Object.entries(Object.getOwnPropertyDescriptors(prototype)))
      if (name !== "__proto__" && (member.enumerable === true || "get" in member)) return false;
  return true;
}

function isText(value: unknown): boolean {
  return typeof value === "string";
}

function isTextList(value: unknown): boolean {
  return Array.isArray(value) && Array.from(value).every(isText);
}

function unknownOption(call: string, path: string, name: string, rules: Rules): TypeError {
  const names = namesIn(rules);
  const likely = likelyOption(name, names);
  const advice = likely === undefined ? `it takes ${names.join(", ")}` : `did you mean ${likely}?`;
  const problem = path === "" ? `${call} has no option` : `${path} of ${call} has no field`;
  return new TypeError(`${problem} ${quote(name)}; ${advice}`);
}

function namesIn(rules: Rules): string[] {
  return Object.keys(rules).filter((name) => rules[name] !== false);
}

function typeText(value: unknown): string {
  if (value === null) return "null";
  if (typeof value !== "object") return `of type ${typeof value}`;
  return Array.isArray(value) ? "a list" : `of type ${value.constructor?.name || "object"}`;
}
