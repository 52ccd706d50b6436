import { decimalText } from "./decimal.js";
export function countsOf(tally, groupBy, sums, notices = []) {
    const groups = tally.groups().map(({ values, totals }) => ({
        group: Object.fromEntries(groupBy.map((name, index) => [name, values[index] ?? null])),
        ...named(totals, sums),
    }));
    return { ...named(tally.total, sums), groups, ...(notices.length > 0 && { notices }) };
}
function named(totals, fields) {
    const byField = (valueOf) => Object.fromEntries(totals.sums.map((sum, index) => [fields[index] ?? "", valueOf(sum)]));
    return {
        count: totals.count,
        sums: byField(({ sum }) => Number(decimalText(sum))),
        exactSums: byField(({ sum }) => decimalText(sum)),
        summed: byField(({ values }) => values),
        skipped: byField(({ skipped }) => skipped),
    };
}
export function countsJson(counts, gaps, next) {
    const totalsText = ({ count, exactSums }) => {
        const sums = Object.entries(exactSums).map(([field, sum]) => `${JSON.stringify(field)}:${sum}`);
        return `"count":${count},"sums":{${sums.join(",")}}`;
    };
    const groups = counts.groups.map((group) => `{"group":${JSON.stringify(group.group)},${totalsText(group)}}`);
    const end = JSON.stringify({
        complete: next === undefined && gaps.length === 0,
        gaps,
        notices: counts.notices,
        next,
    }).slice(1);
    return `{${totalsText(counts)},"skipped":${JSON.stringify(counts.skipped)},"groups":[${groups.join(",")}],${end}`;
}
