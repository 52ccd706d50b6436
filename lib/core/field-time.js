import { parseTime } from "./time-text.js";
export function fieldTimeNs(text) {
    if (text.length > 64)
        return undefined;
    if (/^\d{4}-\d\d-\d\d/.test(text))
        return parseTime(text, 0);
    const [, whole, fraction = ""] = /^(\d{1,20})(?:\.(\d+))?$/.exec(text) ?? [];
    if (whole === undefined)
        return undefined;
    const decimals = 9 - 3 * Math.max(0, Math.ceil((whole.length - 11) / 3));
    return BigInt(whole + fraction.slice(0, decimals).padEnd(decimals, "0"));
}
