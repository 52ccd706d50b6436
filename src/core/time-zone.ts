/**
 * The offsets of a time zone from UTC.
 *
 * @module
 */

import { quote } from "./errors.ts";
import { refused } from "./reasons.ts";

/** Returns how many milliseconds a zone is ahead of UTC at a time. */
export type ZoneOffset = (timeMs: number) => number;

/** `name` is such as Europe/Berlin or +05:30; empty for UTC. Throws INVALID_ARGUMENT. */
export function zoneOffsetOf(name: string): ZoneOffset {
  if (name === "") return () => 0;
  const format = formatOf(name);
  return (timeMs) => {
    const [, sign, hours = 0, minutes = 0] = /GMT([+-])(\d\d):(\d\d)/.exec(format.format(timeMs)) ?? [];
    return (sign === "-" ? -1 : 1) * (Number(hours) * 60 + Number(minutes)) * 60_000;
  };
}

function formatOf(name: string): Intl.DateTimeFormat {
  try {
    return new Intl.DateTimeFormat("en-US", { timeZone: name, timeZoneName: "longOffset" });
  } catch {
    throw refused("PARAMETER_INVALID", `there is no time zone ${quote(name)}`, {
      field: "time_zone",
      value: name.slice(0, 64),
      remedy:
        "give a name such as Europe/Berlin or UTC, or an offset such as +05:30; in a URL, + is written %2B",
    });
  }
}
