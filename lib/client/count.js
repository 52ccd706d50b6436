import { countsOf } from "../core/counts.js";
import { parseDecimal } from "../core/decimal.js";
import { quote } from "../core/errors.js";
import { limits } from "../core/limits.js";
import { Tally } from "../core/tally.js";
import { explained, gapTeller } from "./scan.js";
import { selectionMessage } from "./selection.js";
const sumLengthMax = 2000;
export async function count(options, send) {
    const [groupBy, sums] = [[options.groupBy ?? []].flat(), [options.sum ?? []].flat()];
    const { timeZone = "", onGap } = options;
    const request = {
        selection: selectionMessage(options),
        groupBy,
        sums,
        timeZone,
        allowGaps: onGap !== undefined,
    };
    const tally = new Tally(sums.length);
    const tell = gapTeller(options);
    const notices = new Set();
    let pageToken = "";
    do {
        const page = await send({ ...request, pageToken }).catch((error) => {
            throw explained(error);
        });
        tell(page.gaps);
        for (const notice of page.notices)
            notices.add(notice);
        tally.addTotal(totalsOf(page.totals));
        for (const { values, totals } of page.groups)
            tally.addGroup(values.map(({ text }) => text ?? null), totalsOf(totals));
        if (tally.size > limits.countAllGroupsMax || tally.valueLength > 100 * limits.countAllGroupsMax)
            throw new RangeError(`there are over ${limits.countAllGroupsMax} groups, or 100 MB of their values: group by fields with fewer values, or select fewer entries`);
        pageToken = page.nextPageToken;
    } while (pageToken !== "");
    return countsOf(tally, groupBy, sums, [...notices]);
}
function totalsOf(message) {
    const sums = (message?.sums ?? []).map(({ sum: text, values, skipped }) => {
        const sum = parseDecimal(text, sumLengthMax);
        if (sum === undefined)
            throw new Error(`the answer has the sum ${quote(text)}, which is no number`);
        return { sum, values: Number(values), skipped: Number(skipped) };
    });
    return { count: Number(message?.count ?? 0n), sums };
}
