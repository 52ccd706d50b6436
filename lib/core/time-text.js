const minuteMs = 60_000;
export const dayMs = 86_400_000;
const nsPerMs = 1000000n;
const unitsMs = new Map([
    ["ms", 1],
    ["s", 1000],
    ["m", minuteMs],
    ["min", minuteMs],
    ["h", 60 * minuteMs],
    ["d", dayMs],
]);
export const durationUnits = "s, m, h or d (m and min are minutes)";
export const timeAdvice = "write 30m, 1h or 2d for how long ago, today, yesterday, or a date like 2026-12-24 or 2026-12-24T18:30, which is in UTC unless it ends with an offset like +01:00";
export function parseDuration(text) {
    const [, count, unit = ""] = /^(\d{1,15})([a-z]+)$/.exec(text) ?? [];
    const unitMs = unitsMs.get(unit);
    return unitMs === undefined ? undefined : Number(count) * unitMs;
}
export function roughDuration(ms) {
    if (ms === undefined)
        return "";
    const [unit, unitMs] = [...unitsMs].findLast(([, lengthMs]) => ms >= 2 * lengthMs) ?? ["ms", 1];
    return `${Math.round(ms / unitMs)} ${unit}`;
}
const namedDays = new Map(Object.entries({ yesterday: -1, today: 0, tomorrow: 1 }));
const datePattern = /^(\d{4}-\d\d-\d\d|yesterday|today|tomorrow)(?:(?:t| +)(?=\d)|(?![\d:]))/i;
const clockPattern = /^(\d\d?):([0-5]\d)(?::([0-5]\d)(?:[.,](\d+))?)?(?: ?([ap])m)?/i;
export function parseTime(text, nowMs) {
    const agoMs = text.toLowerCase() === "now" ? 0 : parseDuration(text);
    if (agoMs !== undefined)
        return BigInt(nowMs - agoMs) * nsPerMs;
    const [dateText = "", date] = datePattern.exec(text) ?? [];
    const clock = clockPattern.exec(text.slice(dateText.length));
    if (date === undefined && clock === null)
        return undefined;
    const offsetMs = zoneOffsetMs(text.slice(dateText.length + (clock?.[0].length ?? 0)).trim());
    if (offsetMs === undefined)
        return undefined;
    const days = namedDays.get(date?.toLowerCase() ?? "today");
    const midnightMs = days === undefined ? dateMs(date ?? "") : (Math.floor((nowMs + offsetMs) / dayMs) + days) * dayMs;
    const clockNs = clock === null ? 0n : sinceMidnightNs(clock);
    if (midnightMs === undefined || clockNs === undefined)
        return undefined;
    return BigInt(midnightMs - offsetMs) * nsPerMs + clockNs;
}
function dateMs(date) {
    const midnight = `${date}T00:00:00Z`;
    const parsed = new Date(midnight);
    // Engines read 31 February as a day in March.
    return parsed.getUTCDate() === Number(date.slice(-2)) ? parsed.getTime() : undefined;
}
function sinceMidnightNs(clock) {
    const [, hours, minutes, seconds = "0", fraction = "", half] = clock;
    if (half !== undefined && Number(hours) > 12)
        return undefined;
    const hour = half === undefined ? Number(hours) : (Number(hours) % 12) + (/p/i.test(half) ? 12 : 0);
    const wholeMs = (hour * 60 + Number(minutes)) * minuteMs + Number(seconds) * 1000;
    const ns = BigInt(wholeMs) * nsPerMs + BigInt(fraction.slice(0, 9).padEnd(9, "0"));
    // 24:00 is the end of the day.
    return ns <= BigInt(dayMs) * nsPerMs ? ns : undefined;
}
const zoneHours = new Map(Object.entries({ EDT: -4, EST: -5, CDT: -5, CST: -6, MDT: -6, MST: -7, PDT: -7, PST: -8 }));
function zoneOffsetMs(zone) {
    const named = zoneHours.get(zone.toUpperCase());
    if (named !== undefined)
        return named * 60 * minuteMs;
    const offset = /^(?:Z|UTC?|GMT)?(?:([+-])([01]?\d|2[0-3])(?::?([0-5]\d))?(?: UTC| \([a-z ]+\))?)?$/i.exec(zone);
    if (offset === null)
        return undefined;
    const [, sign, hours = "0", minutes = "0"] = offset;
    return (sign === "-" ? -1 : 1) * (Number(hours) * 60 + Number(minutes)) * minuteMs;
}
