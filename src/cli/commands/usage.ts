import { allTime, isEmptyReport, priceHints, usageOverview } from "../../client/usage-overview.ts";
import { usageFilters } from "../../core/filters/tables.ts";
import { safeJson } from "../../core/utf8.ts";
import { checkPeriod } from "../check-period.ts";
import { type Grammar, serverCommand } from "../command.ts";
import { UsageError } from "../errors.ts";
import { filterOptions, givenFilters } from "../filter-options.ts";
import { notify } from "../notices.ts";
import { BarLine } from "../progress.ts";
import { escapeText } from "../text.ts";
import { usageText } from "../usage-text.ts";

const tableRowsMax = 10;

const grammar = {
  description: "report the failures, cost and durations of conversations",
  takesLong: true,
  arguments: [["[PREFIX]", `${usageFilters.prefix.help}; 'PREFIX*' means the same`, { default: "" }]],
  options: {
    ...filterOptions(usageFilters),
    "--prefix <PREFIX>": "the same as the argument",
    "--all": `print all rows of each table, not only ${tableRowsMax}`,
  },
  examples: `
Examples:
  converge-ledger usage
  converge-ledger usage --during yesterday.. --time-zone Europe/Berlin
  converge-ledger usage otel/ --during 2026-03 --user user-7 --json

In a cost, ~ marks an estimate, and + a sum that lacks calls without a price. A dash means unknown.
"converge-ledger conversations" lists the conversations behind a row: give it --tool, --model, --error or --user.`,
} as const satisfies Grammar;

/** `usage [PREFIX]`: prints the usage report of a period. */
export const usageCommand = serverCommand(grammar, async (session, given, flags) => {
  const { client, io, json, signal } = session;
  const filters = givenFilters(usageFilters, flags);
  const { during, timeZone = "" } = filters;
  checkPeriod(during === allTime ? undefined : during, timeZone);
  if (given !== "" && flags.prefix !== undefined)
    throw new UsageError("the prefix is given twice; give the argument or --prefix");
  const { listedPrefix } = await import("../../client/context-pattern.ts");
  const prefix = await listedPrefix(session, flags.prefix ?? given);

  await using progress = new BarLine(io.stderr);
  const onProgress = (): Promise<void> => progress.draw(() => "reading conversations");
  const overview = await usageOverview(client, { ...filters, prefix, onProgress, signal });
  await progress.clear();

  const { report, emptyNote } = overview;
  const rowsMax = flags.all === true ? Infinity : tableRowsMax;
  if (emptyNote !== undefined) await notify(session, "empty", emptyNote);
  if (json) await io.stdout.write(`${safeJson({ during: overview.during, ...report })}\n`);
  else if (!isEmptyReport(report)) await io.stdout.write(usageText(overview, { timeZone, rowsMax }));
  for (const gap of report.gaps) await notify(session, "incomplete", `incomplete: ${escapeText(gap)}`);
  for (const notice of report.notices) await notify(session, "note", `note: ${escapeText(notice)}`);
  for (const hint of priceHints(report)) await notify(session, "no-price", escapeText(hint));
});
