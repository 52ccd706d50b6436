import { quote } from "../core/errors.js";
import { likelyOption } from "./likely-option.js";
export function checkOptions(call, options, rules, path = "") {
    if (options === undefined)
        return;
    if (!isRecord(options))
        throw new TypeError(`${path || `the options argument of ${call}`} is ${typeText(options)}: give a plain object with any of ${namesIn(rules).join(", ")}`);
    for (const name of Object.keys(options)) {
        if (!Object.hasOwn(rules, name))
            throw unknownOption(call, path, name, rules);
        const rule = rules[name];
        if (typeof rule === "function")
            rule(options[name], path === "" ? name : `${path}.${name}`, call);
    }
}
export function ruleOf(wanted, accepts) {
    return (value, name) => {
        if (value !== undefined && !accepts(value))
            throw new TypeError(`${name} is ${typeText(value)}: give ${wanted}`);
    };
}
export function neverUndefined(rule) {
    return (value, name, call) => {
        if (value === undefined)
            throw new TypeError(`${name} is undefined: give a value, or leave it out`);
        rule(value, name, call);
    };
}
export function neverEmpty(rule, wanted = "a value") {
    return (value, name, call) => {
        rule(value, name, call);
        if (value === "" || (Array.isArray(value) && value.length === 0))
            throw new RangeError(`${name} is empty: give ${wanted}, or leave it out`);
    };
}
export function nested(rules) {
    return (value, name, call) => checkOptions(call, value, rules, name);
}
export function partOf(rules) {
    return (value, name, call) => {
        object(value, name, call);
        for (const [field, member] of Object.entries(value ?? {})) {
            const rule = Object.hasOwn(rules, field) ? rules[field] : undefined;
            if (typeof rule === "function")
                rule(member, `${name}.${field}`, call);
            if (rule === undefined && likelyOption(field, namesIn(rules)) !== undefined)
                throw unknownOption(call, name, field, rules);
        }
    };
}
export const text = ruleOf("text", isText);
export const readPrefix = ruleOf("text", isText);
export const flag = ruleOf("true or false", (value) => typeof value === "boolean");
export const callback = ruleOf("a function", (value) => typeof value === "function");
export const object = ruleOf("an object", (value) => typeof value === "object" && value !== null);
export const record = ruleOf("a plain object", isRecord);
export const bytes = ruleOf("a Uint8Array", (value) => ArrayBuffer.isView(value));
export const textList = ruleOf("a list of texts", isTextList);
export const texts = ruleOf("a text or a list of texts", (value) => isText(value) || isTextList(value));
export const signal = ruleOf("an AbortSignal", (value) => value === null || (typeof value === "object" && "aborted" in value));
export const amount = numberRule("a number from 0 on", (value) => value >= 0);
export const whole = numberRule("a whole number from 0 on", (value) => value >= 0 && Math.floor(value) === value);
export function numberRule(wanted, accepts) {
    const type = ruleOf(wanted, (value) => typeof value === "number");
    return (value, name, call) => {
        type(value, name, call);
        if (typeof value === "number" && !accepts(value))
            throw new RangeError(`${name} is ${value}: give ${wanted}`);
    };
}
export function oneOf(...choices) {
    return ruleOf(choices.map((choice) => `"${choice}"`).join(" or "), (value) => choices.includes(value));
}
export function isRecord(value) {
    if (typeof value !== "object" || value === null)
        return false;
    let prototype = Object.getPrototypeOf(value);
    if (prototype === Object.prototype)
        return true;
    if (Object.prototype.toString.call(value) !== "[object Object]")
        return false;
    for (; prototype !== null; prototype = Object.getPrototypeOf(prototype))
        for (const [name, member] of Object.entries(Object.getOwnPropertyDescriptors(prototype)))
            if (name !== "__proto__" && (member.enumerable === true || "get" in member))
                return false;
    return true;
}
function isText(value) {
    return typeof value === "string";
}
function isTextList(value) {
    return Array.isArray(value) && Array.from(value).every(isText);
}
function unknownOption(call, path, name, rules) {
    const names = namesIn(rules);
    const likely = likelyOption(name, names);
    const advice = likely === undefined ? `it takes ${names.join(", ")}` : `did you mean ${likely}?`;
    const problem = path === "" ? `${call} has no option` : `${path} of ${call} has no field`;
    return new TypeError(`${problem} ${quote(name)}; ${advice}`);
}
function namesIn(rules) {
    return Object.keys(rules).filter((name) => rules[name] !== false);
}
function typeText(value) {
    if (value === null)
        return "null";
    if (typeof value !== "object")
        return `of type ${typeof value}`;
    return Array.isArray(value) ? "a list" : `of type ${value.constructor?.name || "object"}`;
}
