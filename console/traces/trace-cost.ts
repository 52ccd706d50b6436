/**
 * The cost of a trace, as a count of its steps gives it: each call once, at the reported cost or else at its price.
 *
 * @module
 */

import type { LedgerClient } from "../../src/client/ledger-client.ts";
import type { SpendFigures } from "../../src/core/money.ts";

export type TraceCost = Omit<SpendFigures, "listDate">;

const [spend, reported, tokens] = ["step.spend", "step.cost", "step.total_tokens"];

/** The cost is undefined if the trace has no call. */
export async function costOf(
  ledger: Pick<LedgerClient, "count">,
  contextId: string,
  signal: AbortSignal,
): Promise<{ cost: TraceCost | undefined; hasGaps: boolean }> {
  let hasGaps = false;
  const { groups, sums, summed } = await ledger.count({
    // The catalog answers for a prefix. For a context, the server would read the whole conversation.
    prefix: contextId,
    groupBy: "step.kind",
    sum: [spend, reported, tokens],
    onGap: () => (hasGaps = true),
    signal,
  });
  const calls = groups.reduce(
    (all, each) =>
      all +
      (each.group["step.kind"] === "model"
        ? each.count
        : Math.max(each.summed[spend] ?? 0, each.summed[tokens] ?? 0)),
    0,
  );
  const priced = summed[spend] ?? 0;
  const cost = {
    total: priced > 0 ? sums[spend] : undefined,
    calls,
    estimatedCalls: priced - (summed[reported] ?? 0),
    unpricedCalls: calls - priced,
    tokenlessCalls: calls - (sums[tokens] ? Math.max(priced, summed[tokens] ?? 0) : priced),
  };
  return { cost: calls === 0 ? undefined : cost, hasGaps };
}
