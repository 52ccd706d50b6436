import { decimalText } from "./decimal.js";
import { isPartialSumNotice } from "./parsed-sentences.js";
export function countsOf(tally, names, notices) {
    const groups = tally.groups().map(({ values, totals }) => ({
        group: byName(names.groupBy, values),
        ...named(totals, names),
    }));
    return { ...named(tally.total, names), groups, ...(notices.length > 0 && { notices }) };
}
function named(totals, names) {
    const { percentiles } = totals;
    const byField = (valueOf) => Object.fromEntries(totals.sums.map((sum, index) => [names.sums[index] ?? "", valueOf(sum)]));
    return {
        count: totals.count,
        sums: byField(({ sum }) => Number(decimalText(sum))),
        exactSums: byField(({ sum }) => decimalText(sum)),
        summed: byField(({ values }) => values),
        skipped: byField(({ skipped }) => skipped),
        ...(percentiles && {
            median: byName(names.medians, percentiles.medians),
            p95: byName(names.p95s, percentiles.p95s),
            percentileError: percentiles.error,
        }),
    };
}
function byName(names, values) {
    return Object.fromEntries(names.map((name, index) => [name, values[index] ?? null]));
}
export function unknownSums({ summed }, { notices = [] }) {
    return Object.keys(summed).filter((field) => summed[field] === 0 && notices.some((notice) => isPartialSumNotice(notice, field)));
}
export function countsJson(counts, gaps, next) {
    const totalsText = (totals) => {
        const { count, exactSums, median, p95, percentileError } = totals;
        const unknown = unknownSums(totals, counts);
        const unknownText = unknown.length === 0 ? "" : `,"unknown":${JSON.stringify(unknown)}`;
        const sums = Object.entries(exactSums).map(([field, sum]) => `${JSON.stringify(field)}:${sum}`);
        const percentiles = median === undefined ? "" : `,${JSON.stringify({ median, p95, percentileError }).slice(1, -1)}`;
        return `"count":${count},"sums":{${sums.join(",")}}${unknownText}${percentiles}`;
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
