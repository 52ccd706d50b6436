/**
 * What the list shows of a trace. The server counts it, so no span is downloaded.
 *
 * @module
 */

import type { LedgerClient } from "../../src/client/ledger-client.ts";
import type { CountGroup } from "../../src/core/counts.ts";
import { shortened } from "../../src/core/json-view.ts";
import { nanosecondsOf } from "../../src/readers/formats/otel/telemetry-record.ts";
import type { TraceCost } from "./trace-cost.ts";

export interface TraceSummary {
  readonly contextId: string;
  readonly spans: number;
  readonly failed: number;
  readonly tokens: number | undefined;
  /** Counted later than the rest. */
  readonly cost?: TraceCost | undefined;
  /** Name, service and start are those of the root span or, without a root, of an early span. */
  readonly name: string;
  readonly service: string;
  readonly startNs: bigint | undefined;
  readonly hasRoot: boolean;
  /** Of the root span. */
  readonly durationMs: number | undefined;
  /** True if the server could not read some of its entries. */
  readonly hasGaps: boolean;
}

const parent = "json.parentSpanId";
const start = "json.startTimeUnixNano";
const tokens = "span.total_tokens";
const length = "span.duration_ms";

export async function summaryOf(
  ledger: Pick<LedgerClient, "count">,
  contextId: string,
  signal: AbortSignal,
): Promise<TraceSummary> {
  let hasGaps = false;
  // A root is alone in its group, so the sums of that group are its own start and duration.
  const totals = await ledger.count({
    context: contextId,
    key: "span",
    groupBy: [parent, "span.name", "span.service", "span.status"],
    sum: [start, tokens, length],
    onGap: () => (hasGaps = true),
    signal,
  });
  const groups = totals.groups.toSorted((one, other) =>
    Number((meanStart(one) ?? 0n) - (meanStart(other) ?? 0n)),
  );
  // A span that is stored in parts has no fields.
  const readable = groups.filter(({ group }) => group["span.status"] !== null);
  const root = readable.find(({ group }) => /^0*$/.test(group[parent] ?? ""));
  const first = root ?? readable[0];
  return {
    contextId,
    spans: totals.count,
    failed: groups.reduce((sum, { group, count }) => sum + (group["span.status"] === "error" ? count : 0), 0),
    tokens: totals.summed[tokens] ? totals.sums[tokens] : undefined,
    name: shortened(first?.group["span.name"] ?? ""),
    service: shortened(first?.group["span.service"] ?? ""),
    startNs: first && meanStart(first),
    hasRoot: root !== undefined,
    durationMs: root?.summed[length] === 1 ? root.sums[length] : undefined,
    hasGaps,
  };
}

function meanStart({ exactSums, summed }: CountGroup): bigint | undefined {
  const [sum = "", values = 0] = [exactSums[start], summed[start]];
  return values > 0 && /^\d+$/.test(sum) ? nanosecondsOf(`${BigInt(sum) / BigInt(values)}`) : undefined;
}
