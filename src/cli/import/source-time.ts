import { fieldTimeNs } from "../../search/documents/field-time.ts";

const nsPerSecond = 1_000_000_000n;
/** From 1973 to 2200. Other numbers are durations, counters, or dates without punctuation. */
const [secondsMin, secondsMax] = [100_000_000n, 7_258_118_400n];

/** Returns a time in ISO 8601; undefined for text that is no time, or is ambiguous like 01/02/2026. */
export function isoTimeOf(given: string): string | undefined {
  const text = given.trim().replace(/^(\d{4})[/.](\d\d)[/.](\d\d)/, "$1-$2-$3");
  const ns = fieldTimeNs(text);
  if (ns === undefined) return undefined;
  if (/^[\d-]{10}(?:T\d\d:\d\d(?::\d\d(?:\.\d+)?)?(?:Z|[+-]\d\d:\d\d)?)?$/.test(text) && text[4] === "-")
    return text;
  const fraction = ((ns % nsPerSecond) + nsPerSecond) % nsPerSecond;
  const seconds = (ns - fraction) / nsPerSecond;
  if (text[4] !== "-" && (seconds < secondsMin || seconds > secondsMax)) return undefined;
  const digits = String(fraction)
    .padStart(9, "0")
    .replace(/(?:000){1,2}$/, "");
  return new Date(Number(seconds) * 1000).toISOString().replace(".000Z", `.${digits}Z`);
}
