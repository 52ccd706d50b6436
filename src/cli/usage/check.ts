/**
 * `usage --check`: says in one line, and by its exit code, if a condition fails.
 *
 * @module
 */

import { allTime } from "../../client/usage-overview.ts";
import type { UsageReport, UsageTotals } from "../../client/usage.ts";
import { defined } from "../../core/defined.ts";
import { safeJson } from "../../core/utf8.ts";
import { ClosedPipeError } from "../cli-io.ts";
import { consoleLink } from "../console-link.ts";
import { Ended, undecidedExitCode } from "../errors.ts";
import { notify } from "../notices.ts";
import type { Session } from "../session.ts";
import { escapeText } from "../text.ts";
import { clockOf, periodText } from "./cells.ts";
import type { UsageFilters } from "./comparison-text.ts";
import { type Condition, figureText } from "./conditions.ts";
import { type CheckedReport, remarksOn, type Verdict, verdictOf } from "./verdicts.ts";

export interface Check {
  readonly conditions: readonly Condition[];
  readonly allowsGaps: boolean;
  readonly filters: UsageFilters & { readonly during: string };
}

const exitCodes = { holds: 0, fails: 1, unknown: undecidedExitCode } as const;
const openings = { holds: "check passed", fails: "check failed", unknown: "cannot check" } as const;

/** Throws Ended unless all conditions hold. */
export async function reportCheck(session: Session, given: UsageReport, check: Check): Promise<void> {
  const { io, json } = session;
  const { conditions, allowsGaps, filters } = check;
  const report = checkedReportOf(given);
  const verdicts = conditions.map((condition) => verdictOf(condition, report, allowsGaps));
  const results = new Set(verdicts.map(({ result }) => result));
  const result = (["fails", "unknown"] as const).find((each) => results.has(each)) ?? "holds";
  // The local memory has no lasting address.
  const link =
    io.memory === undefined ? consoleLink(session.url, usagePath(report.totals, filters)) : undefined;
  const named = verdicts.filter((verdict) => result === "holds" || verdict.result !== "holds");
  const findings = named.map((verdict) => findingOf(verdict, report)).join("; ");
  const line = `${openings[result]}: ${escapeText(`${findings}; ${scopeText(report.totals, filters)}`)}${link === undefined ? "" : `; ${link}`}`;
  try {
    if (json) {
      const { since, until } = report.totals;
      const checks = verdicts.map(({ condition, ...found }) => ({
        condition: condition.text,
        ...defined(found),
      }));
      const answer = { result, message: line, during: filters.during, since, until, link, checks };
      await io.stdout.write(`${safeJson(answer)}\n`);
    } else if (result !== "holds" || io.stdout.isTerminal) await io.stdout.write(`${line}\n`);
  } catch (error) {
    // A reader that has gone must not turn a failure into the exit code 0.
    if (!(error instanceof ClosedPipeError)) throw error;
  }
  if (result !== "holds") throw new Ended(exitCodes[result]);
  for (const remark of remarksOn(verdicts, report))
    await notify(session, "note", `note: ${escapeText(remark)}`);
}

function checkedReportOf(report: UsageReport): CheckedReport {
  const { outcomes } = report.totals;
  if (outcomes === undefined) throw new Error("the usage report has no outcomes");
  return { ...report, totals: { ...report.totals, outcomes } };
}

function findingOf(
  { condition, value, allowance, result, doubt }: Verdict,
  { totals }: CheckedReport,
): string {
  const { figure, text } = condition;
  const found = value === undefined ? `${figure} has no value` : `${figure} is ${figureText(figure, totals)}`;
  if (result === "holds") return allowance === undefined ? found : `${found} without the stopped calls`;
  if (result === "unknown")
    return `${text} is not certain, since ${doubt}: ${found} (--allow-gaps accepts that)`;
  return `${found}, which breaks ${text}${doubt === undefined ? "" : ` (${doubt})`}`;
}

function scopeText(
  totals: UsageTotals,
  { during, timeZone = "", prefix, user, agent, label }: Check["filters"],
): string {
  const period =
    during === allTime
      ? "all time"
      : `${during} (${periodText(totals, clockOf(timeZone))}, ${timeZone || "UTC"})`;
  const named = Object.entries({ prefix, user, agent }).flatMap(([name, value]) =>
    value ? `${name} ${value}` : [],
  );
  return [`during ${period}`, ...named, ...[label ?? []].flat()].join(", ");
}

/** The period is fixed, because an alert may be read hours later, and in another time zone. */
function usagePath(
  { since, until }: UsageTotals,
  { during, prefix, user, agent, label }: Check["filters"],
): string {
  const secondText = (seconds: number): string => new Date(1000 * seconds).toISOString().replace(".000", "");
  const nowMs = Date.now();
  const untilMs =
    since !== undefined && since.getTime() >= nowMs
      ? until?.getTime()
      : Math.min(until?.getTime() ?? nowMs, nowMs);
  const from = since === undefined ? "" : secondText(Math.floor(since.getTime() / 1000));
  const to = untilMs === undefined ? "" : secondText(Math.ceil(untilMs / 1000));
  const query = new URLSearchParams({ during: during === allTime ? allTime : `${from}..${to}` });
  for (const [name, values] of Object.entries({ prefix, user, agent, label }))
    for (const value of [values ?? []].flat()) if (value !== "") query.append(name, value);
  return `usage?${query.toString().replaceAll("%3A", ":")}`;
}
