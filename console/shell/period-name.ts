/** The choices of the top bar, by their value in the address. */
export const periodNames: ReadonlyMap<string, string> = new Map([
  ["1h", "Last hour"],
  ["24h", "Last 24 hours"],
  ["today", "Today"],
  ["yesterday..", "Since yesterday"],
  ["7d", "Last 7 days"],
  ["30d", "Last 30 days"],
  ["90d", "Last 90 days"],
  ["all", "All time"],
]);

const days = new Intl.DateTimeFormat("en", { month: "short", day: "numeric" });
const daysWithYear = new Intl.DateTimeFormat("en", { dateStyle: "medium" });
const twoWeeksMs = 14 * 86_400_000;
const times = new Intl.DateTimeFormat("en", {
  month: "short",
  day: "numeric",
  hour: "2-digit",
  minute: "2-digit",
  hourCycle: "h23",
});

/** Returns `Mar 14`, `Mar 9 – 15` or `Mar 14, 18:00 – 19:00`, in the reader's zone. Long periods have their year. */
export function timesText(since: Date, until: Date): string {
  if (until.getTime() - since.getTime() > twoWeeksMs)
    return daysWithYear.formatRange(since, until.getTime() - 1);
  const isWholeDays = [since, until].every((date) => date.getHours() + date.getMinutes() === 0);
  return isWholeDays && until > since
    ? days.formatRange(since, until.getTime() - 1)
    : times.formatRange(since, until);
}

/** Any other period is named as it is written, unless it is between two times in UTC, as the bars of a chart write it. */
export function periodName(period: string): string {
  const [, since = "", until = ""] = /^([\d:.T-]+Z)\.\.([\d:.T-]+Z)$/.exec(period) ?? [];
  if (Date.parse(since) < Date.parse(until)) return timesText(new Date(since), new Date(until));
  return periodNames.get(period) ?? period.slice(0, 64);
}
