import { referenceText } from "../core/causes.js";
import { defined } from "../core/defined.js";
import { LedgerError, quote } from "../core/errors.js";
import { isOperator, operators } from "../core/filter-text.js";
import { labelFieldFilters, labelFieldPrefix } from "../core/label-filter.js";
import { limits } from "../core/limits.js";
import { periodForms, periodOfSelection } from "../core/period.js";
import { parseTime, timeAdvice } from "../core/time-text.js";
import { readReference } from "./causes.js";
export function selectionMessage(options) {
    const { context = "", prefix = "", text = "", key, by, where, label = [], timeField = "" } = options;
    const fields = [
        ...Object.entries(defined({ key, by })),
        ...Object.entries(where ?? {}),
    ];
    const { since, until } = boundsOf(options);
    return {
        contextId: context,
        prefix,
        text,
        filters: [
            ...fields.flatMap(([field, given]) => filterMessages(field, given)),
            ...withRangeErrors(() => labelFieldFilters([label].flat())),
        ],
        sinceNs: boundOf("since", since),
        untilNs: boundOf("until", until),
        timeField,
    };
}
export function boundsOf(options, columns = []) {
    const { during, since, until, where = {}, label = [], timeField, timeZone } = options;
    if (during === undefined)
        return { since, until };
    if (typeof during !== "string")
        throw new RangeError(`during is no text: write ${periodForms}`);
    const { groupBy = [], sum = [], median = [], p95 = [] } = options;
    const labelFields = [label].flat().map(() => labelFieldPrefix);
    const fields = [Object.keys(where), labelFields, groupBy, sum, median, p95, columns].flat();
    const hasSinceOrUntil = (since ?? until) !== undefined;
    const { sinceNs, untilNs } = withRangeErrors(() => periodOfSelection(during, Date.now(), { fields, timeField, timeZone, hasSinceOrUntil }));
    return { since: sinceNs, until: untilNs };
}
function withRangeErrors(check) {
    try {
        return check();
    }
    catch (error) {
        throw error instanceof LedgerError ? new RangeError(error.message, { cause: error }) : error;
    }
}
function filterMessages(field, given) {
    const isPlain = given instanceof Object && Object.getPrototypeOf(given) === Object.prototype;
    const compares = isPlain && (field !== "cause" || Object.keys(given).some(isOperator));
    const comparisons = Object.entries(compares ? given : { "=": given });
    const advice = `use one of ${operators.join(" ")}`;
    if (comparisons.length === 0)
        throw new TypeError(`where has no operator for ${quote(field)}: ${advice}`);
    return comparisons.flatMap(([operator, operand]) => {
        if (!isOperator(operator))
            throw new TypeError(`where has the operator ${quote(operator)}: ${advice}`);
        if (operand === undefined && operator !== "=")
            return [];
        const isFiniteBound = [operand].flat().every((each) => typeof each !== "number" || Number.isFinite(each));
        if (/[<>]/.test(operator) && !isFiniteBound)
            throw new RangeError(`where has no finite bound for ${quote(field)}: give one, or leave ${operator} out`);
        const values = [operand].flat().map((value) => valueText(field, value));
        return operator === "=" ? { field, values } : { field, comparison: { operator, values } };
    });
}
function valueText(field, value) {
    if (value instanceof Date)
        return value.toISOString();
    if (field === "cause" && typeof value !== "string")
        return referenceText(readReference(value, "where.cause"));
    const text = String(value);
    if (value === undefined ||
        typeof value === "function" ||
        (typeof value === "object" && text.startsWith("[object ")))
        throw new TypeError(`where has a value of type ${typeof value} for ${quote(field)}: give text, a number, a boolean or null, or leave the field out`);
    return text;
}
export function boundOf(name, time) {
    if (time === undefined)
        return 0n;
    const ns = typeof time === "string" ? parseTime(time, Date.now()) : nanosecondsOf(time);
    if (ns === undefined)
        throw new RangeError(`${name} is ${quote(String(time))}: give a Date, or ${timeAdvice}`);
    // 0 would mean no bound.
    return ns < 1n ? 1n : ns > limits.timeNsMax ? limits.timeNsMax : ns;
}
function nanosecondsOf(time) {
    if (typeof time === "bigint")
        return time;
    return time instanceof Date && !Number.isNaN(time.getTime())
        ? BigInt(time.getTime()) * 1000000n
        : undefined;
}
export function stepsMember(steps) {
    return steps.length === 0 ? {} : { steps: steps.map(({ fields }) => fields) };
}
