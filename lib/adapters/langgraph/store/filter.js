import { jsonText } from "../../../client/json-text.js";
import { quote } from "../../../core/errors.js";
import { fieldFilters } from "./layout.js";
import { instantOf } from "./times.js";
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
    checkOperand(filter, "filter");
    for (const [field, condition] of Object.entries(filter))
        for (const [name] of comparisonsOf(condition))
            if (!operators.has(name))
                throw new TypeError(`the filter on ${quote(field)} has the operator ${quote(name)}: use ${[...operators.keys()].join(", ")}`);
}
function checkOperand(operand, path) {
    if (typeof operand !== "object" || operand === null)
        return;
    const members = Object.entries(operand);
    if (members.length === 0)
        jsonText(operand, path);
    for (const [name, member] of members)
        checkOperand(member, `${path}.${name}`);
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
    const byValue = signOf(numberOf(value), numberOf(operand));
    if (rules === "in-memory")
        return byValue;
    if (value === null)
        return Number.NaN;
    if (operand instanceof Date && typeof value === "string")
        return orderOfTime(value, operand);
    if (typeof operand !== "string")
        return byValue;
    if (!Number.isNaN(byValue) && ![value, operand].some(isBlank))
        return byValue;
    return compareCodePoints(typeof value === "string" ? value : JSON.stringify(value), operand);
}
function orderOfTime(value, time) {
    return signOf(instantOf(value) ?? Number.NaN, BigInt(time.getTime()) * 1000000n);
}
function signOf(a, b) {
    if (Number.isNaN(a) || Number.isNaN(b))
        return Number.NaN;
    return Number(a > b) - Number(a < b);
}
function numberOf(value) {
    const isExact = typeof value === "string" || (isNumber(value) && typeof value !== "number");
    const digits = isExact ? String(value) : "";
    return /^-?\d{16,4300}$/.test(digits) ? BigInt(digits) : Number(value);
}
function isNumber(value) {
    return typeof value === "bigint" || Object.prototype.toString.call(value) === "[object Number]";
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
        return orderOfTime(a, b) === 0;
    if (isNumber(a) && isNumber(b))
        return signOf(numberOf(a), numberOf(b)) === 0;
    if (!isContainer(a) || !isContainer(b))
        return a === b;
    const names = Object.keys(a);
    return (Array.isArray(a) === Array.isArray(b) &&
        names.length === Object.keys(b).length &&
        names.every((name) => isEqual(a[name], b[name])));
}
function isContainer(value) {
    return typeof value === "object" && value !== null && !(value instanceof Date || isNumber(value));
}
