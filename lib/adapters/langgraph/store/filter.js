import { quote } from "../../../core/errors.js";
import { fieldFilters } from "./layout.js";
const operators = new Map([
    ["$eq", isEqual],
    ["$ne", (value, operand) => !isEqual(value, operand)],
    ["$gt", (value, operand, rules) => orderOf(value, operand, rules) > 0],
    ["$gte", (value, operand, rules) => orderOf(value, operand, rules) >= 0],
    ["$lt", (value, operand, rules) => orderOf(value, operand, rules) < 0],
    ["$lte", (value, operand, rules) => orderOf(value, operand, rules) <= 0],
    ["$in", isAmong],
    ["$nin", (value, operand) => !isAmong(value, operand)],
    ["$exists", (value, operand) => (value !== undefined) === Boolean(operand)],
]);
const negations = new Map([
    ["$eq", ["!<", "!>"]],
    ["$gt", ["!<="]],
    ["$gte", ["!<"]],
    ["$lt", ["!>="]],
    ["$lte", ["!>"]],
]);
const serverFieldsMax = 3;
export function checkFilter(filter) {
    for (const [field, condition] of Object.entries(filter))
        for (const [name] of comparisonsOf(condition))
            if (!operators.has(name))
                throw new TypeError(`the filter on ${quote(field)} has the operator ${quote(name)}: use ${[...operators.keys()].join(", ")}`);
}
export function matchesFilter(value, filter, rules) {
    return Object.entries(filter).every(([field, condition]) => {
        const found = Object.hasOwn(value, field) ? value[field] : undefined;
        return comparisonsOf(condition).every(([name, operand]) => {
            const asksForMissing = name === "$exists" || operand === undefined;
            if (found === undefined && rules === "postgres" && !asksForMissing)
                return false;
            return operators.get(name)?.(found, operand, rules);
        });
    });
}
export function requiredStrings(filter) {
    return Object.entries(filter).flatMap(([field, condition]) => comparisonsOf(condition).flatMap(([name, operand]) => name === "$eq" && typeof operand === "string" ? [[field, operand]] : []));
}
export function serverFilters(filter) {
    const numbers = Object.entries(filter).flatMap(([field, condition]) => {
        const bounds = comparisonsOf(condition)
            .filter(([, bound]) => typeof bound === "number" && Math.abs(bound) <= Number.MAX_SAFE_INTEGER)
            .flatMap(([name, bound]) => negations.get(name)?.map((negation) => [negation, bound]) ?? []);
        return bounds.length > 0 && /^[\w-]{1,200}$/.test(field)
            ? [[`json.${field}`, Object.fromEntries(bounds)]]
            : [];
    });
    const strings = fieldFilters(requiredStrings(filter).slice(0, serverFieldsMax));
    return { ...strings, ...Object.fromEntries(numbers.slice(0, serverFieldsMax)) };
}
function comparisonsOf(condition) {
    if (!isContainer(condition) || Array.isArray(condition))
        return [["$eq", condition]];
    const names = Object.keys(condition);
    const hasOperators = names.length === 0 || names.some((name) => name.startsWith("$"));
    return hasOperators ? Object.entries(condition) : [["$eq", condition]];
}
function orderOf(value, operand, rules) {
    const [number, bound] = [Number(value), Number(operand)];
    const byValue = number === bound ? 0 : number - bound;
    if (rules === "in-memory")
        return byValue;
    if (value === null)
        return Number.NaN;
    const text = operand instanceof Date && typeof value === "string" ? operand.toJSON() : operand;
    if (typeof text !== "string")
        return byValue;
    if (!Number.isNaN(byValue) && ![value, text].some(isBlank))
        return byValue;
    return compareCodePoints(typeof value === "string" ? value : JSON.stringify(value), text);
}
function isBlank(value) {
    return typeof value === "string" && value.trim() === "";
}
function compareCodePoints(a, b) {
    let at = 0;
    while (at < a.length && a[at] === b[at])
        at += 1;
    return (a.codePointAt(at) ?? -1) - (b.codePointAt(at) ?? -1);
}
function isAmong(value, list) {
    return Array.isArray(list) && list.some((each) => isEqual(value, each));
}
function isEqual(a, b) {
    if (b instanceof Date)
        return typeof a === "string" && a === b.toJSON();
    if (!isContainer(a) || !isContainer(b))
        return a === b;
    const names = Object.keys(a);
    return (Array.isArray(a) === Array.isArray(b) &&
        names.length === Object.keys(b).length &&
        names.every((name) => isEqual(a[name], b[name])));
}
function isContainer(value) {
    return typeof value === "object" && value !== null && !(value instanceof Date);
}
