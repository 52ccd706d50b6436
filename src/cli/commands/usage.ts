import {
  allTime,
  defaultPeriod,
  hasValues,
  isEmptyReport,
  priceHints,
  usageOverview,
} from "../../client/usage-overview.ts";
import { LedgerError } from "../../core/errors.ts";
import { usageFilters } from "../../core/filters/tables.ts";
import { checkComparedName, checkLabelFilter } from "../../core/label-filter.ts";
import { safeJson } from "../../core/utf8.ts";
import { checkPeriod } from "../check-period.ts";
import { defineCommand, type Grammar, type OptionsOf } from "../command.ts";
import { Ended, UndecidedError, UsageError } from "../errors.ts";
import { filterOptions, givenFilters } from "../filter-options.ts";
import { notify } from "../notices.ts";
import { collect, serverOptions } from "../options.ts";
import { BarLine } from "../progress.ts";
import { type Session, withSession } from "../session.ts";
import { escapeText } from "../text.ts";
import { reportCheck } from "../usage/check.ts";
import type { UsageFilters } from "../usage/comparison-text.ts";
import { parseCondition } from "../usage/conditions.ts";

const tableRowsMax = 10;

const grammar = {
  description: "report the failures, cost and durations of conversations",
  takesLong: true,
  arguments: [["[PREFIX]", `${usageFilters.prefix.help}; 'PREFIX*' means the same`, { default: "" }]],
  options: {
    ...filterOptions(usageFilters),
    "--prefix <PREFIX>": "the same as the argument",
    "--all": `print all rows of each table, not only ${tableRowsMax}`,
    "--check <CONDITION>": {
      help: "in place of the report, test a condition on its totals, such as 'cost<20'; repeat it for several",
      parse: collect,
      conflicts: ["compareBy", "all"],
    },
    "--allow-gaps":
      "with --check: let figures pass that lack calls without a price or unreadable conversations",
    ...serverOptions,
  },
  examples: `
Examples:
  converge-ledger usage
  converge-ledger usage --during yesterday.. --time-zone Europe/Berlin
  converge-ledger usage otel/ --during 2026-03 --user user-7 --json
  converge-ledger usage --label environment=production --compare-by prompt
  converge-ledger usage --during 1h --check 'failure-rate<5%' --check 'cost<20' --check 'time-p95<10s'

In a cost, ~ marks an estimate, and + a sum that lacks calls without a price. A dash means unknown.
"converge-ledger conversations" lists the conversations behind a row: give it --label, --tool, --model, --error or --user.

A condition has one of these figures, then <, <=, >, >= or =, and a limit: cost, cost-per-turn, tokens, conversations, turns,
failures, failure-rate, thumbs-up, thumbs-down, cut, filtered, refused, empty, time-median, time-p95.
The exit code is 0 if all hold, 1 if one fails, and 3 if they cannot be checked, as when the server is down or a call has no price.`,
} as const satisfies Grammar;

type Flags = OptionsOf<typeof grammar>;

/** `usage [PREFIX]`: prints the usage report of a period, or tests conditions on it. */
export const usageCommand = defineCommand(grammar, async ({ io }, prefix, flags) => {
  const given = checkedFilters(prefix, flags);
  const conditions = flags.check?.map(parseCondition);
  const allowsGaps = flags.allowGaps === true;
  if (allowsGaps && conditions === undefined)
    throw new UsageError("--allow-gaps needs --check; a report names its gaps anyway");
  try {
    await withSession(io, flags, async (session) => {
      const { listedPrefix } = await import("../../client/context-pattern.ts");
      const filters = { ...given, prefix: await listedPrefix(session, given.prefix) };
      if (conditions === undefined) return await printReport(session, filters, flags);
      // An empty period has no fallback here.
      const { during = defaultPeriod } = filters;
      const options = { ...filters, during: during === allTime ? undefined : during, signal: session.signal };
      const report = await session.client.usage(options);
      await reportCheck(session, report, { conditions, allowsGaps, filters: { ...filters, during } });
    });
  } catch (error) {
    throw conditions === undefined || error instanceof Ended ? error : new UndecidedError(error);
  }
});

/** Throws UsageError, so that no server is asked. */
function checkedFilters(prefix: string, flags: Flags): UsageFilters & { readonly prefix: string } {
  const filters = givenFilters(usageFilters, flags);
  const { during, timeZone, label = [], compareBy = "" } = filters;
  checkPeriod(during === allTime ? undefined : during, timeZone);
  if (prefix !== "" && flags.prefix !== undefined)
    throw new UsageError("the prefix is given twice; give the argument or --prefix");
  try {
    checkLabelFilter([label].flat());
    checkComparedName(compareBy);
  } catch (error) {
    throw error instanceof LedgerError ? new UsageError(error.message) : error;
  }
  return { ...filters, prefix: flags.prefix ?? prefix };
}

async function printReport(session: Session, filters: UsageFilters, flags: Flags): Promise<void> {
  const { client, io, json, signal } = session;
  await using progress = new BarLine(io.stderr);
  const onProgress = (): Promise<void> => progress.draw(() => "reading conversations");
  const overview = await usageOverview(client, { ...filters, onProgress, signal });
  await progress.clear();

  const { usageText } = await import("../usage/report-text.ts");
  const { report, emptyNote } = overview;
  const program = io.memory === undefined ? "converge-ledger" : "converge-ledger memory";
  const rowsMax = flags.all === true ? Infinity : tableRowsMax;
  const layout = { filters, rowsMax, program, url: "url" in flags ? session.url : undefined };
  if (emptyNote !== undefined) await notify(session, "empty", emptyNote);
  if (json) await io.stdout.write(`${safeJson({ during: overview.during, ...report })}\n`);
  else if (!isEmptyReport(report)) await io.stdout.write(usageText(overview, layout));
  const [unknownLabel] =
    hasValues(report.comparison) || isEmptyReport(report) ? [] : (report.comparison?.notices ?? []);
  if (unknownLabel !== undefined) await notify(session, "empty", escapeText(unknownLabel));
  for (const gap of report.gaps) await notify(session, "incomplete", `incomplete: ${escapeText(gap)}`);
  for (const notice of report.notices) await notify(session, "note", `note: ${escapeText(notice)}`);
  for (const hint of priceHints(report)) await notify(session, "no-price", escapeText(hint));
}
