import { quote } from "../../text.js";
const operators = new Map([
    ["$eq", isEqual],
    ["$ne", (value, operand) => !isEqual(value, operand)],
    ["$gt", (value, operand) => Number(value) > Number(operand)],
    ["$gte", (value, operand) => Number(value) >= Number(operand)],
    ["$lt", (value, operand) => Number(value) < Number(operand)],
    ["$lte", (value, operand) => Number(value) <= Number(operand)],
    ["$in", isAmong],
    ["$nin", (value, operand) => !isAmong(value, operand)],
]);
export function checkFilter(filter) {
    for (const [field, condition] of Object.entries(filter))
        for (const [name] of comparisonsOf(condition))
            if (!operators.has(name))
                throw new TypeError(`the filter on ${quote(field)} has the operator ${quote(name)}: use ${[...operators.keys()].join(", ")}`);
}
export function matchesFilter(value, filter) {
    return Object.entries(filter).every(([field, condition]) => comparisonsOf(condition).every(([name, operand]) => operators.get(name)?.(value[field], operand)));
}
export function requiredStrings(filter) {
    return Object.entries(filter).flatMap(([field, condition]) => comparisonsOf(condition).flatMap(([name, operand]) => name === "$eq" && typeof operand === "string" ? [[field, operand]] : []));
}
function comparisonsOf(condition) {
    if (!isContainer(condition) || Array.isArray(condition))
        return [["$eq", condition]];
    const names = Object.keys(condition);
    const hasOperators = names.length === 0 || names.some((name) => name.startsWith("$"));
    return hasOperators ? Object.entries(condition) : [["$eq", condition]];
}
function isAmong(value, list) {
    return Array.isArray(list) && list.some((each) => isEqual(value, each));
}
function isEqual(a, b) {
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
