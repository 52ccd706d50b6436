import { countsOf } from "../core/counts.js";
import { parseDecimal } from "../core/decimal.js";
import { quote } from "../core/errors.js";
import { limits } from "../core/limits.js";
import { Tally, totalRow } from "../core/tally.js";
import { gapTeller } from "./scan.js";
import { selectionMessage } from "./selection.js";
const sumLengthMax = 2000;
export async function count(options, send) {
    const [groupBy, sums] = [[options.groupBy ?? []].flat(), [options.sum ?? []].flat()];
    const { timeZone = "", top, sort = "", onGap } = options;
    if (top !== undefined && !(Number.isInteger(top) && top >= 1 && top <= limits.countGroupsMax))
        throw new RangeError(`top is ${top}: give a whole number from 1 to ${limits.countGroupsMax}`);
    const request = {
        selection: selectionMessage(options),
        groupBy,
        sums,
        medians: [options.median ?? []].flat(),
        p95s: [options.p95 ?? []].flat(),
        top: top ?? 0,
        sort,
        timeZone,
        allowGaps: onGap !== undefined,
    };
    const tally = new Tally(sums.length);
    const tell = gapTeller(options);
    const notices = new Set();
    let pageToken = "";
    do {
        const page = await send({ ...request, pageToken });
        tell(page.gaps);
        for (const notice of page.notices)
            notices.add(notice);
        const [total, groups] = [totalsOf(page.totals), groupsOf(page)];
        if (page.addedUp && page.nextPageToken === "")
            return countsOf({ total, size: groups.length, groups: () => groups }, request, [...notices]);
        tally.add(totalRow, total);
        for (const { values, totals } of groups)
            tally.addGroup(values, totals);
        if (tally.size > limits.countAllGroupsMax || tally.valueLength > 100 * limits.countAllGroupsMax)
            throw new RangeError(`there are over ${limits.countAllGroupsMax} groups, or 100 MB of their values: group by fields with fewer values, or select fewer entries`);
        pageToken = page.nextPageToken;
    } while (pageToken !== "");
    return countsOf(tally, request, [...notices]);
}
function groupsOf({ groups }) {
    return groups.map(({ values, totals }) => ({
        values: values.map(({ text }) => text ?? null),
        totals: totalsOf(totals),
    }));
}
function totalsOf(message) {
    const sums = (message?.sums ?? []).map(({ sum: text, values, skipped }) => {
        const sum = parseDecimal(text, sumLengthMax);
        if (sum === undefined)
            throw new Error(`the answer has the sum ${quote(text)}, which is no number`);
        return { sum, values: Number(values), skipped: Number(skipped) };
    });
    const { count = 0n, medians = [], p95s = [], percentileError = 0 } = message ?? {};
    const percentiles = {
        medians: medians.map(({ value }) => value ?? null),
        p95s: p95s.map(({ value }) => value ?? null),
        error: percentileError,
    };
    return { count: Number(count), sums, ...(medians.length + p95s.length > 0 && { percentiles }) };
}
