import {
  type CountNames,
  type Counts,
  countsJson,
  type CountTotals,
  unknownSums,
} from "../../core/counts.ts";
import { limits } from "../../core/limits.ts";
import { byteOrderMark, csvRecord } from "../../answers/scan/output/csv.ts";
import { type Grammar, type OptionsOf, serverCommand } from "../command.ts";
import { notify } from "../notices.ts";
import { countUpTo } from "../options.ts";
import { nameList, sayWhyNone, scanArgument, scanOptions, scanSelection } from "../scan-options.ts";
import type { Session } from "../session.ts";
import { countText, escapeText } from "../text.ts";

type Cells = readonly (string | null)[];

const grammar = {
  description: "count entries and add up their fields, by time, context, key or any field",
  takesLong: true,
  arguments: [scanArgument],
  options: {
    ...scanOptions,
    "--group-by <NAMES>": {
      help: "minute, hour, day, week, month, context, context:N for its first N segments, key, by, cause, meta.NAME, json.PATH, span.NAME, step.NAME",
      parse: nameList,
    },
    "--sum <FIELDS>": { help: "add up these fields, such as json.usage.total_tokens", parse: nameList },
    "--median <FIELDS>": { help: "the median of these fields, such as step.duration_ms", parse: nameList },
    "--p95 <FIELDS>": { help: "the 95th percentile of these fields", parse: nameList },
    "-n, --top <N>": {
      help: "only the N highest groups: by --sort, by the first sum, or else by the count",
      parse: countUpTo("--top", limits.countGroupsMax),
    },
    "--sort <COLUMN>":
      "order the groups, the highest first: count, sum, median, p95, a field, or a heading such as 'p95(FIELD)'",
    "--time-zone <ZONE>":
      "of --during and the groups by time, such as Europe/Berlin or +05:30; UTC by default",
    "--format <FORMAT>": { help: "how to print the table", choices: ["text", "csv"], default: "text" },
  },
  examples: `
Examples:
  converge-ledger count --group-by day,step.model --sum step.total_tokens
  converge-ledger count --group-by step.conversation --sum step.total_tokens --top 10
  converge-ledger count --where step.kind=tool --group-by step.tool --median step.duration_ms --p95 step.duration_ms
  converge-ledger count 'agents/*' --group-by day --sum json.usage.total_tokens
  converge-ledger count --where json.status=failed --since 7d --group-by json.name
  converge-ledger count --group-by hour,context:2 --time-zone Europe/Berlin --format csv

Text columns, separated by tabs: the groups, the count, the sums, the percentiles. A - stands for entries without the field.
With a field step.NAME, it counts the steps of conversations: user messages, model calls and tool calls, each once.
step.cost is the reported cost, and step.spend includes estimates from tokens. An unknown step.spend is -.
Sums are exact. Strings that are numbers are added too; other values are skipped, and standard error says how many.`,
} as const satisfies Grammar;

/** `count [CTX]`: prints counts and sums. Sources that may have the same calls are shown apart. */
export const countCommand = serverCommand(grammar, async (session, contexts, options) => {
  try {
    await count(session, contexts, options);
  } catch (error) {
    const { reason, message } = session.readFailure(error);
    if (reason !== "SOURCES_OVERLAP") throw error;
    await notify(session, "sources", escapeText(message));
    await count(session, contexts, { ...options, groupBy: ["step.source", ...(options.groupBy ?? [])] });
  }
});

async function count(
  session: Session,
  contexts: string | undefined,
  options: OptionsOf<typeof grammar>,
): Promise<void> {
  const { io, client, signal } = session;
  const { groupBy = [], sum = [], median = [], p95 = [], top, sort, timeZone } = options;
  const selection = await scanSelection(session, contexts, options);
  const gaps: string[] = [];
  const onGap = (gap: string): void => {
    gaps.push(gap);
    selection.onGap?.(gap);
  };
  const counts = await client.count({
    ...selection,
    groupBy,
    sum,
    median,
    p95,
    top,
    sort,
    timeZone,
    signal,
    onGap: selection.onGap && onGap,
  });
  const table = tableOf(counts, { groupBy, sums: sum, medians: median, p95s: p95 }, io.stdout.isTerminal);
  if (session.json) await io.stdout.write(`${countsJson(counts, gaps)}\n`);
  else if (options.format === "text") await io.stdout.write(table.map(textRow).join(""));
  else if (io.stdout.isTerminal)
    await io.stdout.write(
      table.map((cells) => csvRecord(cells.map((cell) => cell && escapeText(cell)))).join(""),
    );
  else await io.stdout.write(`${byteOrderMark}${table.map((cells) => csvRecord(cells)).join("")}`);
  for (const notice of counts.notices ?? []) await notify(session, "caveat", escapeText(notice));
  if (counts.count === 0) return await sayWhyNone(session, selection);
  for (const field of sum) await tellOfSum(session, counts, field);
  for (const [field, value] of Object.entries({ ...counts.median, ...counts.p95 }))
    if (value === null && !sum.includes(field))
      await notify(session, "empty", `no selected entry has a number in ${escapeText(field)}`);
}

/** The first row has the names. */
function tableOf(counts: Counts, { groupBy, sums, medians, p95s }: CountNames, isTerminal: boolean): Cells[] {
  // Scripts for version 0.4.0 read the sums of its fields as numbers. For them, only the notice tells that a 0 is unknown.
  const isBlank = (totals: CountTotals, field: string): boolean =>
    (isTerminal || field === "step.spend") && unknownSums(totals, counts).includes(field);
  const totalsOf = (totals: CountTotals): Cells => [
    String(totals.count),
    ...sums.map((field) => (isBlank(totals, field) ? null : (totals.exactSums[field] ?? null))),
    ...medians.map((field) => totals.median?.[field]?.toString() ?? null),
    ...p95s.map((field) => totals.p95?.[field]?.toString() ?? null),
  ];
  const groups = counts.groups.map((group) => [
    ...groupBy.map((name) => group.group[name] ?? null),
    ...totalsOf(group),
  ]);
  return [
    [
      ...groupBy,
      "count",
      ...sums.map((field) => `sum(${field})`),
      ...medians.map((field) => `median(${field})`),
      ...p95s.map((field) => `p95(${field})`),
    ],
    ...(groupBy.length === 0 ? [totalsOf(counts)] : groups),
  ];
}

function textRow(cells: Cells): string {
  return `${cells.map((cell) => (cell === null ? "-" : cell === "-" ? '"-"' : escapeText(cell))).join("\t")}\n`;
}

async function tellOfSum(session: Session, counts: Counts, field: string): Promise<void> {
  const [skipped = 0, summed = 0] = [counts.skipped[field], counts.summed[field]];
  const name = escapeText(field);
  if (skipped > 0)
    await notify(
      session,
      "skipped",
      `skipped ${countText(skipped, "value", "values")} of ${name}: not a number`,
      { field, skipped },
    );
  else if (summed === 0) await notify(session, "empty", `no selected entry has the field ${name}`);
}
