import { runMeasuredChild } from "../run/child.ts";

export interface DailyTokens {
  /** By day in UTC. */
  readonly tokens: ReadonlyMap<string, number>;
  readonly cpuMs: number;
}

/** Runs ccusage 20 without the network. `lead` comes before the command, and sets the home. */
export async function ccusageDaily(lead: readonly string[]): Promise<DailyTokens> {
  const command = ["ccusage", "daily", "--offline", "--json", "--timezone", "UTC"];
  const { stdout, cpuMs } = await runMeasuredChild([...lead, ...command]);
  const { daily } = JSON.parse(stdout) as { daily: { period: string; totalTokens: number }[] };
  return { tokens: new Map(daily.map(({ period, totalTokens }) => [period, totalTokens])), cpuMs };
}
