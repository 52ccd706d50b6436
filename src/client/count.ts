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
import { Tally, type Totals } from "../core/tally.ts";
import type {
  CountEntriesRequestSchema,
  CountEntriesResponse,
  Totals as TotalsMessage,
} from "../gen/converge/ledger/v1/search_pb.ts";
import { explained, type GapOptions, gapTeller } from "./scan.ts";
import { selectionMessage, type SelectionOptions } from "./selection.ts";

export interface CountOptions extends SelectionOptions, GapOptions {
  /** Up to four of `minute`, `hour`, `day`, `week`, `month`, `context`, `context:N` for the first N segments of its id, and any field. */
  readonly groupBy?: string | readonly string[] | undefined;
  /** The fields to add up, such as `json.usage.total_tokens`. */
  readonly sum?: string | readonly string[] | undefined;
  /** Of the groups by time, such as `Europe/Berlin`; UTC unless given. */
  readonly timeZone?: string | undefined;
  readonly signal?: AbortSignal | undefined;
}

const sumLengthMax = 2000;

/** Throws RangeError if there are more groups than a client holds. */
export async function count(
  options: CountOptions,
  send: (request: MessageInitShape<typeof CountEntriesRequestSchema>) => Promise<CountEntriesResponse>,
): Promise<Counts> {
  const [groupBy, sums] = [[options.groupBy ?? []].flat(), [options.sum ?? []].flat()];
  const { timeZone = "", onGap } = options;
  const request = {
    selection: selectionMessage(options),
    groupBy,
    sums,
    timeZone,
    allowGaps: onGap !== undefined,
  };
  const tally = new Tally(sums.length);
  const tell = gapTeller(options);
  const notices = new Set<string>();
  let pageToken = "";
  do {
    const page = await send({ ...request, pageToken }).catch((error: unknown) => {
      throw explained(error);
    });
    tell(page.gaps);
    for (const notice of page.notices) notices.add(notice);
    tally.addTotal(totalsOf(page.totals));
    for (const { values, totals } of page.groups)
      tally.addGroup(
        values.map(({ text }) => text ?? null),
        totalsOf(totals),
      );
    if (tally.size > limits.countAllGroupsMax || tally.valueLength > 100 * limits.countAllGroupsMax)
      throw new RangeError(
        `there are over ${limits.countAllGroupsMax} groups, or 100 MB of their values: group by fields with fewer values, or select fewer entries`,
      );
    pageToken = page.nextPageToken;
  } while (pageToken !== "");
  return countsOf(tally, groupBy, sums, [...notices]);
}

function totalsOf(message: TotalsMessage | undefined): Totals {
  const sums = (message?.sums ?? []).map(({ sum: text, values, skipped }) => {
    const sum = parseDecimal(text, sumLengthMax);
    if (sum === undefined) throw new Error(`the answer has the sum ${quote(text)}, which is no number`);
    return { sum, values: Number(values), skipped: Number(skipped) };
  });
  return { count: Number(message?.count ?? 0n), sums };
}
