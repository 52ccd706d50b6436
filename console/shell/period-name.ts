/** The choices of the top bar, by their value in the address. */
export const periodNames: ReadonlyMap<string, string> = new Map([
  ["1h", "Last hour"],
  ["today", "Today"],
  ["yesterday..", "Since yesterday"],
  ["7d", "Last 7 days"],
  ["30d", "Last 30 days"],
  ["90d", "Last 90 days"],
  ["all", "All time"],
]);

/** Any other period is named as it is written. */
export function periodName(period: string): string {
  return periodNames.get(period) ?? period.slice(0, 64);
}
