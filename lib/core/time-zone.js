import { quote } from "./errors.js";
import { refused } from "./reasons.js";
export function zoneOffsetOf(name) {
    if (name === "")
        return () => 0;
    const format = formatOf(name);
    return (timeMs) => {
        const [, sign, hours = 0, minutes = 0] = /GMT([+-])(\d\d):(\d\d)/.exec(format.format(timeMs)) ?? [];
        return (sign === "-" ? -1 : 1) * (Number(hours) * 60 + Number(minutes)) * 60_000;
    };
}
function formatOf(name) {
    try {
        return new Intl.DateTimeFormat("en-US", { timeZone: name, timeZoneName: "longOffset" });
    }
    catch {
        throw refused("PARAMETER_INVALID", `there is no time zone ${quote(name)}`, {
            field: "time_zone",
            value: name.slice(0, 64),
            remedy: "give a name such as Europe/Berlin or UTC, or an offset such as +05:30; in a URL, + is written %2B",
        });
    }
}
