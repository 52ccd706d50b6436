/**
 * Has the server order all traces of a period. It reads every span that has arrived since the period began.
 *
 * @module
 */

import type { CountOptions } from "../../src/client/count.ts";
import type { LedgerClient } from "../../src/client/ledger-client.ts";
import type { SelectionOptions } from "../../src/client/selection.ts";

export type Where = NonNullable<SelectionOptions["where"]>;

/** Of the start of a trace. It ends before `untilNs`, and 0 means no bound. */
export interface TracePeriod {
  readonly sinceNs: bigint;
  readonly untilNs: bigint;
}

export interface RankingQuestion extends TracePeriod {
  readonly prefix: string;
  /** One span of a trace must have these fields. */
  readonly fields: Where;
  readonly isSlowestFirst: boolean;
}

export const tracesMax = 5000;

const [start, duration] = ["json.startTimeUnixNano", "span.duration_ms"];
/** The parent of a root is missing, empty or all zeros. */
const isRoot = { "json.parentSpanId": { "!>": "0".repeat(16) } };
/** The clock of a sender may be ahead. */
const clockLeadNs = 3_600_000_000_000n;

/** No trace of the period has arrived before this time. */
export function firstArrivalOf({ sinceNs }: TracePeriod): bigint | undefined {
  return sinceNs > clockLeadNs ? sinceNs - clockLeadNs : undefined;
}

/** Returns the contexts of the slowest or the newest traces: one more than a list holds, if there are so many. */
export async function rankedTraces(
  ledger: Pick<LedgerClient, "count">,
  question: RankingQuestion,
  signal: AbortSignal,
): Promise<{ contextIds: string[]; gaps: string[] }> {
  const { prefix, fields, sinceNs, untilNs } = question;
  const gaps: string[] = [];
  const began: Where = { [start]: { ">=": sinceNs, "<": untilNs || undefined } };
  const idsOf = async (options: CountOptions): Promise<string[]> => {
    const spans = { prefix: `${prefix}traces/`, key: "span", since: firstArrivalOf(question) };
    const onGap = (gap: string): number => gaps.push(gap);
    const { groups } = await ledger.count({ ...spans, groupBy: "context", onGap, signal, ...options });
    // Without `top`, the server sends all groups in parts, and does not order them.
    const ordered =
      options.sum === undefined
        ? groups
        : groups.toSorted((a, b) => (b.sums[duration] ?? 0) - (a.sums[duration] ?? 0));
    return ordered.map(({ group }) => group["context"] ?? "");
  };
  const top = tracesMax + 1;
  if (!question.isSlowestFirst)
    return {
      contextIds: await idsOf({ where: { ...began, ...fields }, median: start, sort: start, top }),
      gaps,
    };
  const roots = { where: { ...began, ...isRoot }, sum: duration };
  if (Object.keys(fields).length === 0) return { contextIds: await idsOf({ ...roots, top }), gaps };
  // The span that has the fields is seldom the root, and may begin after the period.
  const matching = new Set(await idsOf({ where: fields }));
  return { contextIds: (await idsOf(roots)).filter((id) => matching.has(id)).slice(0, top), gaps };
}
