import { Code, ConnectError } from "@connectrpc/connect";
import { referenceText } from "../core/causes.js";
import { quote } from "../core/errors.js";
import { parseTime, timeAdvice } from "../core/time-text.js";
import { readReference } from "./causes.js";
export function selectionMessage(options) {
    const { context = "", prefix = "", text = "", key, by, where, timeField = "" } = options;
    const fields = [
        ["key", key],
        ["by", by],
        ...Object.entries(where ?? {}),
    ];
    return {
        contextId: context,
        prefix,
        text,
        filters: fields.flatMap(([field, given]) => given === undefined ? [] : { field, values: [given].flat().map((value) => valueText(field, value)) }),
        sinceNs: boundOf("since", options.since),
        untilNs: boundOf("until", options.until),
        timeField,
    };
}
function valueText(field, value) {
    return field === "cause" && typeof value !== "string"
        ? referenceText(readReference(value, "where.cause"))
        : String(value);
}
export function boundOf(name, time) {
    if (time === undefined)
        return 0n;
    const ns = typeof time === "string" ? parseTime(time, Date.now()) : nanosecondsOf(time);
    if (ns === undefined)
        throw new RangeError(`${name} is ${quote(String(time))}: give a Date, or ${timeAdvice}`);
    // 0 would mean no bound.
    return ns < 1n ? 1n : ns;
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
export function explainedSteps(error) {
    if (!(error instanceof ConnectError) ||
        !/(?:no field|grouped by) "step\..*span\.NAME/s.test(error.rawMessage))
        return error;
    return new ConnectError("the fields step.NAME need a server newer than 0.3.0; update it", Code.Unimplemented);
}
