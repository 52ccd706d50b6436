import { addDecimals, parseDecimal, zero } from "./decimal.js";
import { compareCodePoints } from "./entry.js";
import { GroupNumbers } from "./group-numbers.js";
import { SumColumn } from "./sum-column.js";
export const totalRow = 0;
const numberLengthMax = 100;
const countBytes = 12;
export function isAddedUpByServer(request) {
    const { medians = [], p95s = [], top = 0, sort = "" } = request;
    return medians.length > 0 || p95s.length > 0 || top > 0 || sort !== "";
}
export function decimalIn(text) {
    return parseDecimal(text, numberLengthMax);
}
export function totalsOf(fields) {
    return { count: 1, sums: fields.map(sumOf) };
}
function sumOf(texts) {
    const numbers = texts.flatMap((text) => decimalIn(text) ?? []);
    return {
        sum: numbers.reduce(addDecimals, zero),
        values: numbers.length,
        skipped: texts.length - numbers.length,
    };
}
export class Tally {
    valueLength = 0;
    #groups = new GroupNumbers();
    #counts = [0];
    #sums;
    constructor(summedFields) {
        this.#sums = Array.from({ length: summedFields }, () => new SumColumn());
    }
    get total() {
        return this.totalsAt(totalRow);
    }
    get size() {
        return this.#counts.length - 1;
    }
    get bytes() {
        let bytes = this.#groups.bytes + this.#counts.length * countBytes;
        for (const column of this.#sums)
            bytes += column.bytes;
        return bytes;
    }
    rowOf(values) {
        const row = this.#groups.numberOf(values) + 1;
        if (row === this.#counts.length) {
            this.#counts.push(0);
            this.valueLength += lengthOf(values);
        }
        return row;
    }
    add(row, { count, sums }) {
        this.#counts[row] = (this.#counts[row] ?? 0) + count;
        for (const [field, sum] of sums.entries())
            this.#sums[field]?.add(row, sum);
    }
    addGroup(values, totals) {
        this.add(this.rowOf(values), totals);
    }
    addOne(row) {
        this.#counts[row] = (this.#counts[row] ?? 0) + 1;
    }
    addValue(row, field, value) {
        if (typeof value === "number")
            this.#sums[field]?.addNumber(row, value);
        else
            this.#sums[field]?.add(row, sumOf([value]));
    }
    *groupRows() {
        for (let row = 1; row <= this.size; row += 1)
            yield row;
    }
    valuesAt(row) {
        return this.#groups.valuesOf(row - 1);
    }
    totalsAt(row) {
        return { count: this.#counts[row] ?? 0, sums: this.#sums.map((column) => column.at(row)) };
    }
    groups() {
        const groups = Array.from(this.groupRows(), (row) => ({
            values: this.valuesAt(row),
            totals: this.totalsAt(row),
        }));
        return groups.sort((a, b) => compareValues(a.values, b.values));
    }
}
export function lengthOf(values) {
    return JSON.stringify(values).length;
}
export function compareValues(a, b) {
    for (const [index, value] of a.entries()) {
        const other = b[index] ?? null;
        if (value === other)
            continue;
        return value === null ? 1 : other === null ? -1 : compareCodePoints(value, other);
    }
    return 0;
}
