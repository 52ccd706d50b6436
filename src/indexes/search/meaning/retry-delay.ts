/**
 * Reads how long an endpoint asks its caller to wait. PURE.
 *
 * @module
 */

/** A wait of 0 must not become a busy loop, and a wrong header must not stop the embedding for days. */
const delayMsMin = 1000;
const delayMsMax = 3_600_000;
const unitMs: Readonly<Record<string, number>> = { ms: 1, s: 1000, m: 60_000, h: 3_600_000 };
/** Larger numbers are times since 1970, in seconds or in milliseconds. */
const epochSecondsMin = 1e9;
const epochMsMin = 1e12;

/** Returns undefined if no header names a wait. `ownNowMs` counts only if the answer has no `Date`. */
export function retryDelayMs(status: number, headers: Headers, ownNowMs: number): number | undefined {
  const nowMs = dateMs(headers.get("date") ?? "") ?? ownNowMs;
  const wait = (name: string): number | undefined => waitMs(headers.get(name) ?? "", nowMs);
  const delayMs =
    numberOf(headers.get("retry-after-ms") ?? headers.get("x-ms-retry-after-ms") ?? "") ??
    wait("retry-after") ??
    (status === 429 ? resetMs(headers, wait) : undefined);
  return delayMs === undefined ? undefined : Math.ceil(Math.min(delayMsMax, Math.max(delayMsMin, delayMs)));
}

/** Providers name a reset for each quota, also for one that has room. */
function resetMs(headers: Headers, wait: (name: string) => number | undefined): number | undefined {
  const [requests, tokens] = [wait("x-ratelimit-reset-requests"), wait("x-ratelimit-reset-tokens")];
  if (requests !== undefined && headers.get("x-ratelimit-remaining-requests") === "0") return requests;
  return tokens ?? requests ?? wait("ratelimit-reset") ?? wait("x-ratelimit-reset");
}

/** Takes seconds, a duration such as `6m0s`, a Unix time, or a date. */
function waitMs(text: string, nowMs: number): number | undefined {
  const number = numberOf(text);
  if (number !== undefined && number < epochSecondsMin) return 1000 * number;
  if (number !== undefined) return (number < epochMsMin ? 1000 * number : number) - nowMs;
  if (/^(?:\d+(?:\.\d+)?(?:ms|[smh]))+$/.test(text))
    return [...text.matchAll(/([\d.]+)([a-z]+)/g)].reduce(
      (sum, [, amount, unit = ""]) => sum + Number(amount) * (unitMs[unit] ?? 0),
      0,
    );
  const atMs = dateMs(text);
  return atMs === undefined ? undefined : atMs - nowMs;
}

function numberOf(text: string): number | undefined {
  return /^\d+(?:\.\d+)?$/.test(text) ? Number(text) : undefined;
}

/** `Date.parse` alone takes texts such as `-1`, and reads HTTP's form without a zone as local time. */
function dateMs(text: string): number | undefined {
  const ms = /\d\d:\d\d:\d\d/.test(text) ? Date.parse(text.replace(/(?<= \d{4})$/, " GMT")) : Number.NaN;
  return Number.isNaN(ms) ? undefined : ms;
}
