import { quote } from "./errors.js";
import { refused } from "./reasons.js";
import { dayMs, parseDuration, parseTime } from "./time-text.js";
import { zoneOffsetOf } from "./time-zone.js";
export const periodForms = "7d, 1w, today, yesterday, 2026-03, 2026-03-14, or A..B, which ends before B and may lack one end";
const nsPerMs = 1000000n;
const clockLeadMs = 3_600_000;
const textLengthMax = 200;
const monthPattern = /^\d{4}-\d\d$/;
const dayPattern = /^(?:\d{4}-\d\d-\d\d|yesterday|today|tomorrow)$/i;
export function parsePeriod(text, nowMs, timeZone = "") {
    const calendar = new Calendar(nowMs, zoneOffsetOf(timeZone));
    const period = text.length > textLengthMax ? undefined : calendar.period(text.trim());
    if (period === undefined)
        throw wrongPeriod(text, "is no period", `write ${periodForms}`);
    const { sinceNs, untilNs } = period;
    if (sinceNs !== undefined && untilNs !== undefined && sinceNs >= untilNs)
        throw wrongPeriod(text, "is empty", "A..B ends before B: give the earlier time first, or one day or month alone");
    return period;
}
export function periodBefore(text, nowMs, timeZone = "") {
    const nowNs = nsOf(nowMs);
    const { sinceNs, untilNs = nowNs } = parsePeriod(text, nowMs, timeZone);
    if (sinceNs === undefined || sinceNs <= 0n || sinceNs >= nowNs)
        return undefined;
    const isRunning = untilNs > nowNs;
    const lengthNs = (isRunning ? nowNs : untilNs) - sinceNs;
    const isMonth = monthPattern.test(text.trim());
    if (!isMonth && !dayPattern.test(text.trim()))
        return { sinceNs: sinceNs - lengthNs, untilNs: sinceNs };
    const lastMs = Number(sinceNs / nsPerMs) - 1;
    const name = new Date(lastMs + zoneOffsetOf(timeZone)(lastMs)).toISOString().slice(0, isMonth ? 7 : 10);
    const { sinceNs: startNs = 0n } = parsePeriod(name, nowMs, timeZone);
    return {
        sinceNs: startNs,
        untilNs: isRunning && startNs + lengthNs < sinceNs ? startNs + lengthNs : sinceNs,
    };
}
export function periodOfSelection(text, nowMs, use) {
    const period = parsePeriod(text, nowMs, use.timeZone);
    if (use.hasSinceOrUntil)
        throw wrongPeriod(text, "is given with since or until", "give only one period");
    if (use.timeField || use.fields.some((field) => field.startsWith("step.")))
        return period;
    throw wrongPeriod(text, "selects by own times, which only steps and time fields have", "for the steps of conversations, add --time-field step.time (in a URL: time, in a client: timeField); for the times of appends, use since and until");
}
export function timeFieldOfSearch(during, timeField) {
    return during === undefined || timeField ? timeField : "step.time";
}
function wrongPeriod(text, fault, remedy) {
    const value = text.slice(0, 64);
    return refused("PARAMETER_INVALID", `during ${quote(value)} ${fault}`, { field: "during", value, remedy });
}
class Calendar {
    #nowMs;
    #offsetAt;
    constructor(nowMs, offsetAt) {
        this.#nowMs = nowMs;
        this.#offsetAt = offsetAt;
    }
    period(text) {
        const [from = "", to, ...rest] = text.split("..").map((end) => end.trim());
        if (to === undefined)
            return this.#recent(from) ?? this.#dayOrMonth(from);
        if (rest.length > 0 || from + to === "")
            return undefined;
        const [sinceNs, untilNs] = [this.#beginning(from), this.#beginning(to)];
        const isRead = (from === "" || sinceNs !== undefined) && (to === "" || untilNs !== undefined);
        return isRead ? { sinceNs, untilNs } : undefined;
    }
    #recent(text) {
        const weeks = /^(\d{1,9})w$/.exec(text)?.[1];
        const lengthMs = weeks === undefined ? parseDuration(text) : Number(weeks) * 7 * dayMs;
        if (lengthMs === undefined)
            return undefined;
        return { sinceNs: nsOf(this.#nowMs - lengthMs), untilNs: nsOf(this.#nowMs + clockLeadMs) };
    }
    #dayOrMonth(text) {
        const isMonth = monthPattern.test(text);
        if (!isMonth && !dayPattern.test(text))
            return undefined;
        const startNs = this.#wallTime(isMonth ? `${text}-01` : text);
        if (startNs === undefined)
            return undefined;
        const start = new Date(Number(startNs / nsPerMs));
        const endMs = isMonth ? start.setUTCMonth(start.getUTCMonth() + 1) : start.getTime() + dayMs;
        return { sinceNs: this.#instant(startNs), untilNs: this.#instant(nsOf(endMs)) };
    }
    #beginning(text) {
        const whole = this.#recent(text) ?? this.#dayOrMonth(text);
        if (whole !== undefined)
            return whole.sinceNs;
        const wallNs = this.#wallTime(text);
        return wallNs === undefined ? parseTime(text, this.#nowMs) : this.#instant(wallNs);
    }
    #wallTime(text) {
        return parseTime(`${text}Z`, this.#nowMs + this.#offsetAt(this.#nowMs));
    }
    #instant(wallNs) {
        const wallMs = Number(wallNs / nsPerMs);
        const [before, after] = [this.#offsetAt(wallMs - dayMs), this.#offsetAt(wallMs + dayMs)];
        const fitting = [before, after].find((offsetMs) => this.#offsetAt(wallMs - offsetMs) === offsetMs);
        return wallNs - nsOf(fitting ?? before);
    }
}
function nsOf(ms) {
    return BigInt(ms) * nsPerMs;
}
