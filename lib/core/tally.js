import { addDecimals, parseDecimal, zero } from "./decimal.js";
import { compareCodePoints } from "./entry.js";
const numberLengthMax = 100;
const noSum = { sum: zero, values: 0, skipped: 0 };
export function totalsOf(fields) {
    const sumOf = (texts) => {
        const numbers = texts.flatMap((text) => parseDecimal(text, numberLengthMax) ?? []);
        return {
            sum: numbers.reduce(addDecimals, zero),
            values: numbers.length,
            skipped: texts.length - numbers.length,
        };
    };
    return { count: 1, sums: fields.map(sumOf) };
}
export class Tally {
    total;
    valueLength = 0;
    #groups = new Map();
    constructor(summedFields) {
        this.total = { count: 0, sums: Array.from({ length: summedFields }, () => noSum) };
    }
    get size() {
        return this.#groups.size;
    }
    addTotal(totals) {
        this.total = added(this.total, totals);
    }
    addGroup(values, totals) {
        const name = JSON.stringify(values);
        const group = this.#groups.get(name);
        if (group !== undefined) {
            group.totals = added(group.totals, totals);
            return;
        }
        // A value may be a slice that keeps its whole payload in memory.
        this.#groups.set(name, { values: JSON.parse(name), totals });
        this.valueLength += name.length;
    }
    groups() {
        return [...this.#groups.values()].sort((a, b) => compareValues(a.values, b.values));
    }
}
function added(a, b) {
    const sums = a.sums.map(({ sum, values, skipped }, index) => {
        const other = b.sums[index] ?? noSum;
        return {
            sum: addDecimals(sum, other.sum),
            values: values + other.values,
            skipped: skipped + other.skipped,
        };
    });
    return { count: a.count + b.count, sums };
}
function compareValues(a, b) {
    for (const [index, value] of a.entries()) {
        const other = b[index] ?? null;
        if (value === other)
            continue;
        return value === null ? 1 : other === null ? -1 : compareCodePoints(value, other);
    }
    return 0;
}
