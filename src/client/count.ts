/**
 * Counts and sums. The server cuts long work into parts, which are added up here.
 *
 * @module
 */

import type { MessageInitShape } from "@bufbuild/protobuf";
import { type Counts, countsOf } from "../core/counts.ts";
import { parseDecimal } from "../core/decimal.ts";
import { quote } from "../core/errors.ts";
import { limits } from "../core/limits.ts";
import { type Group, Tally, totalRow, type Totals } from "../core/tally.ts";
import type {
  CountEntriesRequestSchema,
  CountEntriesResponse,
  Totals as TotalsMessage,
} from "../gen/converge/ledger/v1/search_pb.ts";
import { type GapOptions, gapTeller } from "./scan.ts";
import { selectionMessage, type SelectionOptions } from "./selection.ts";

export interface CountOptions extends SelectionOptions, GapOptions {
  /** Up to four of `minute`, `hour`, `day`, `week`, `month`, `context`, `context:N` for the first N segments of its id, and any field. */
  readonly groupBy?: string | readonly string[] | undefined;
  /** The fields to add up, such as `json.usage.total_tokens`. */
  readonly sum?: string | readonly string[] | undefined;
  /** The fields whose median is wanted, such as `step.duration_ms`. */
  readonly median?: string | readonly string[] | undefined;
  /** The fields whose 95th percentile is wanted. */
  readonly p95?: string | readonly string[] | undefined;
  /** Only so many groups: those with the highest values of `sort`, of the first sum, or else of the count. */
  readonly top?: number | undefined;
  /** Orders the groups, the highest first: `count`, a field, `sum(FIELD)`, `median(FIELD)` or `p95(FIELD)`. */
  readonly sort?: string | undefined;
  readonly signal?: AbortSignal | undefined;
}

const sumLengthMax = 2000;

/** Throws RangeError if there are more groups than a client holds. */
export async function count(
  options: CountOptions,
  send: (request: MessageInitShape<typeof CountEntriesRequestSchema>) => Promise<CountEntriesResponse>,
): Promise<Counts> {
  const [groupBy, sums] = [[options.groupBy ?? []].flat(), [options.sum ?? []].flat()];
  const { timeZone = "", top, sort = "", onGap } = options;
  if (top !== undefined && !(Number.isInteger(top) && top >= 1 && top <= limits.countGroupsMax))
    throw new RangeError(`top is ${top}: give a whole number from 1 to ${limits.countGroupsMax}`);
  const request = {
    selection: selectionMessage(options),
    groupBy,
    sums,
    medians: [options.median ?? []].flat(),
    p95s: [options.p95 ?? []].flat(),
    top: top ?? 0,
    sort,
    timeZone,
    allowGaps: onGap !== undefined,
  };
  const tally = new Tally(sums.length);
  const tell = gapTeller(options);
  const notices = new Set<string>();
  let pageToken = "";
  do {
    const page = await send({ ...request, pageToken });
    tell(page.gaps);
    for (const notice of page.notices) notices.add(notice);
    const [total, groups] = [totalsOf(page.totals), groupsOf(page)];
    if (page.addedUp && page.nextPageToken === "")
      return countsOf({ total, size: groups.length, groups: () => groups }, request, [...notices]);
    tally.add(totalRow, total);
    for (const { values, totals } of groups) tally.addGroup(values, totals);
    if (tally.size > limits.countAllGroupsMax || tally.valueLength > 100 * limits.countAllGroupsMax)
      throw new RangeError(
        `there are over ${limits.countAllGroupsMax} groups, or 100 MB of their values: group by fields with fewer values, or select fewer entries`,
      );
    pageToken = page.nextPageToken;
  } while (pageToken !== "");
  return countsOf(tally, request, [...notices]);
}

function groupsOf({ groups }: CountEntriesResponse): Group[] {
  return groups.map(({ values, totals }) => ({
    values: values.map(({ text }) => text ?? null),
    totals: totalsOf(totals),
  }));
}

function totalsOf(message: TotalsMessage | undefined): Totals {
  const sums = (message?.sums ?? []).map(({ sum: text, values, skipped }) => {
    const sum = parseDecimal(text, sumLengthMax);
    if (sum === undefined) throw new Error(`the answer has the sum ${quote(text)}, which is no number`);
    return { sum, values: Number(values), skipped: Number(skipped) };
  });
  const { count = 0n, medians = [], p95s = [], percentileError = 0 } = message ?? {};
  const percentiles = {
    medians: medians.map(({ value }) => value ?? null),
    p95s: p95s.map(({ value }) => value ?? null),
    error: percentileError,
  };
  return { count: Number(count), sums, ...(medians.length + p95s.length > 0 && { percentiles }) };
}
