/**
 * The usage report as the command and the MCP tool give it: with a default period, and with the reasons for what is missing.
 *
 * @module
 */

import { exactModels } from "../core/model-parts.ts";
import { callsToPrice, callsWithoutPrice } from "../core/money.ts";
import { isUnpricedProviderNotice } from "../core/parsed-sentences.ts";
import { missingPrices, priceRemedy, shortModelName } from "../core/price-hints.ts";
import type { LedgerClient } from "./ledger-client.ts";
import type { LabelComparison, ModelNameUsage, UsageInterval, UsageOptions, UsageReport } from "./usage.ts";

export interface UsageOverview {
  readonly report: UsageReport;
  /** The period as `during` names it. */
  readonly during: string;
  /** Set if the given or the default period has nothing. */
  readonly emptyNote?: string;
}

export const allTime = "all";
export const defaultPeriod = "7d";
const hintsMax = 5;

/** Without `during`, it reports the last 7 days, or all time if those have nothing. */
export async function usageOverview(
  client: Pick<LedgerClient, "usage" | "conversations">,
  options: UsageOptions,
): Promise<UsageOverview> {
  const { during = defaultPeriod } = options;
  const ofAllTime = { ...options, during: undefined };
  const report = await client.usage(during === allTime ? ofAllTime : { ...options, during });
  if (!isEmptyReport(report)) return { report, during };

  const { compareBy: _, ...listFilters } = ofAllTime;
  const {
    conversations: [latest],
  } = await client.conversations({ ...listFilters, sort: "time", limit: 1 });
  if (latest?.ended === undefined) {
    if ([options.label ?? []].flat().length > 0) {
      const emptyNote =
        'no conversation of any time matches; "converge-ledger conversations --count" lists the labels';
      return { report, during, emptyNote };
    }
    const isFiltered = [options.prefix, options.user, options.agent].some(Boolean);
    const cause = isFiltered ? "no conversation of any time matches" : "there is no conversation";
    return { report, during, emptyNote: `${cause}; "converge-ledger senders" tells what has arrived` };
  }
  if (options.during === undefined) {
    const emptyNote = "nothing was said in the last 7 days, so this is the report of all time";
    return { report: await client.usage(ofAllTime), during: allTime, emptyNote };
  }
  const emptyNote = `nothing was said in this period; the latest message is of ${latest.ended.toISOString().slice(0, 10)} (UTC), and the period "${allTime}" has everything`;
  return { report, during, emptyNote };
}

export function isEmptyReport({ totals, tools, models }: UsageReport): boolean {
  return totals.conversations + tools.length + models.length === 0;
}

/** Tells if any turn has the compared label. If not, the comparison has only a notice to give. */
export function hasValues(comparison: LabelComparison | undefined): boolean {
  return comparison?.values.some(({ value }) => value !== "") === true;
}

export function isEmptyInterval({ outcomes, spend }: UsageInterval): boolean {
  return !outcomes?.turns && !spend?.calls;
}

/** Names the models whose calls lack a price or a rate, each with its remedy. It leaves out those that a notice of the report explains. */
export function priceHints(report: UsageReport): string[] {
  const { notices, totals } = report;
  const models = exactModels(report.models);
  // A failed call has no tokens, whatever the price of its model.
  const lacking = models
    .filter(({ spend, failures }) => callsWithoutPrice(spend) > failures)
    .filter(({ name }) => !notices.some((notice) => isUnpricedProviderNotice(notice, name)))
    .toSorted((a, b) => (b.tokens ?? 0) - (a.tokens ?? 0));
  const withTokens = lacking.filter(
    ({ name, tokens = 0, spend }) =>
      name !== "" && tokens > 0 && spend?.estimatedCalls === 0 && callsToPrice(spend) > 0,
  );
  const onlyStopped = (totals.stopAllowance?.unpricedModels ?? [])
    .filter((name) => !lacking.some((model) => model.name === name))
    .map((name) => ({ name, neededRates: [] }));
  const unpriced = [...withTokens, ...onlyStopped];
  const hints = unpriced
    .slice(0, hintsMax)
    .map(
      ({ name, neededRates }) => `${shortModelName(name)} has no price; ${priceRemedy(name, neededRates)}`,
    );
  if (unpriced.length > hintsMax) hints.push(`further models without a price: ${unpriced.length - hintsMax}`);
  if (unpriced.length > 0)
    hints.push("for a deployment or an alias of a known model, give --like MODEL in place of the rates");
  hints.push(...rateHints(models));
  if (lacking.length > withTokens.length)
    hints.push(
      'a call without its model or tokens has no price; "converge-ledger senders" tells how to send them',
    );
  if (models.some(({ spend, failures }) => failures > 0 && callsWithoutPrice(spend) > 0))
    hints.push("a failed call usually reports no tokens, and then has no price");
  return hints;
}

function rateHints(models: readonly ModelNameUsage[]): string[] {
  const hints = models
    .toSorted((a, b) => (b.spend?.estimated ?? 0) - (a.spend?.estimated ?? 0))
    .flatMap((model) =>
      missingPrices(model).map(
        ({ name, lack }) =>
          `${shortModelName(model.name)} has no rate for ${lack}; ${priceRemedy(name, model.neededRates)}`,
      ),
    );
  return hints.length <= hintsMax
    ? hints
    : [...hints.slice(0, hintsMax), `further missing rates: ${hints.length - hintsMax}`];
}
