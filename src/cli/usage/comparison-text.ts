/**
 * The comparison of a label's values as text for people.
 *
 * @module
 */

import { allTime, hasValues, type UsageOverview } from "../../client/usage-overview.ts";
import type { LabelComparison, LabelValueUsage } from "../../client/usage.ts";
import type { FilterValues } from "../../core/filters/filter.ts";
import type { usageFilters } from "../../core/filters/tables.ts";
import { labelOf } from "../../core/labels.ts";
import { costPerTurnText } from "../../core/turn-figures.ts";
import { quoted } from "../mcp-host-config.ts";
import { escapeText, wordText } from "../text.ts";
import {
  type Cells,
  type Clock,
  clockOf,
  costCells,
  durationText,
  failureCells,
  flaggedAnswersText,
  numberText,
  sectionText,
  shareText,
} from "./cells.ts";

export type UsageFilters = FilterValues<typeof usageFilters>;

export interface UsageLayout {
  readonly filters: UsageFilters;
  /** Of each table. */
  readonly rowsMax: number;
  /** The words before the name of a command. */
  readonly program: string;
  /** The value of `--url`, if it is given. */
  readonly url: string | undefined;
}

/** Of each value, so that one of them does not fill the table. */
const newFailuresMax = 5;

/** A comparison that nobody has asked for has only its main figures. */
export function comparisonText({ report, during }: UsageOverview, layout: UsageLayout): string {
  const { comparison, labelNames } = report;
  const { filters, rowsMax } = layout;
  const others = labelNames.filter((name) => name !== comparison?.label);
  const offer = others.length === 0 ? "" : `\nLabels for --compare-by: ${others.map(wordText).join(" ")}\n`;
  if (comparison === undefined || !hasValues(comparison)) return offer;
  const { label, values, notices } = comparison;
  const clock = clockOf(filters.timeZone ?? "");
  const [name, column] = [escapeText(label), escapeText(label.toUpperCase())];
  const details = filters.compareBy === undefined ? [] : values.map((value) => detailCells(value, clock));
  return [
    sectionText(
      `By ${name}, the newest first`,
      [
        column,
        "FIRST SEEN",
        "TURNS",
        "FAILED",
        "NEW FAILURES",
        "THUMBS DOWN",
        "COST A TURN",
        "P95",
        "ENDED BADLY",
      ],
      values.map((value) => mainCells(value, clock)),
      rowsMax,
    ),
    sectionText(
      `By ${name}, further figures`,
      [column, "LAST SEEN", "CONVERSATIONS", "THUMBS UP", "COST", "TOKENS", "MEDIAN"],
      details,
      rowsMax,
    ),
    sectionText(
      `Failures that no earlier ${name} had`,
      [column, "COUNT", "FIRST SEEN", "LAST SEEN", "ERROR"],
      values.flatMap((value) =>
        value.newFailures
          .slice(0, newFailuresMax)
          .map((group) => [valueText(value), ...failureCells(group, clock)]),
      ),
      rowsMax,
    ),
    "\n",
    ...notices.map((notice) => `Note: ${escapeText(notice)}.\n`),
    listHint(comparison, during, layout),
    offer,
  ].join("");
}

function mainCells(value: LabelValueUsage, clock: Clock): Cells {
  const { firstSeen, seenBefore, outcomes, newFailureCount, spend, timeToAnswer } = value;
  return [
    valueText(value),
    seenBefore ? "before" : clock(firstSeen),
    numberText(outcomes?.turns),
    shareText(outcomes?.failedTurns, outcomes?.turns),
    numberText(newFailureCount),
    numberText(outcomes?.thumbsDown),
    costPerTurnText(spend, outcomes?.turns) ?? "–",
    durationText(timeToAnswer?.p95Ms),
    flaggedAnswersText(outcomes),
  ];
}

function detailCells(value: LabelValueUsage, clock: Clock): Cells {
  return [
    valueText(value),
    clock(value.lastSeen),
    numberText(value.conversations),
    numberText(value.outcomes?.thumbsUp),
    ...costCells(value),
    durationText(value.timeToAnswer?.medianMs),
  ];
}

function valueText({ value }: LabelValueUsage): string {
  return escapeText(value) || "(none)";
}

/** Its example is the newest value with a failure. */
function listHint(
  { label, values }: LabelComparison,
  during: string,
  { filters, program, url }: UsageLayout,
): string {
  const { value = "" } = values.find(({ failedConversations }) => failedConversations > 0) ?? values[0] ?? {};
  const { prefix = "", user, agent, timeZone } = filters;
  const labels = new Set([filters.label ?? [], labelOf(label, value)].flat());
  const option = (name: string, given: string | undefined): string[] =>
    given ? [name, shellText(given)] : [];
  const words = [
    ...option("--during", during === allTime ? undefined : during),
    ...option("--time-zone", timeZone),
    ...option("--user", user),
    ...option("--agent", agent),
    ...[...labels].flatMap((each) => option("--label", each)),
    "--failed",
    ...option("--url", url?.includes("@") === true ? "URL" : url),
    ...(prefix.startsWith("-") ? ["--"] : []),
    ...(prefix === "" ? [] : [shellText(prefix)]),
  ];
  return `List the conversations behind a figure with --failed, --feedback down, --finish length or --error TEXT:\n  ${program} conversations ${words.join(" ")}\n`;
}

/** A text that the terminal cannot show as it is gets a placeholder. */
function shellText(text: string): string {
  return escapeText(text) === text ? quoted(text) : "VALUE";
}
