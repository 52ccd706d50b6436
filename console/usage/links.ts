/**
 * The links from a figure to its conversations.
 *
 * @module
 */

import type { FailureGroup } from "../../src/client/usage.ts";
import { localTime } from "../shell/format.ts";
import { conversationsLink, parameter, parameters } from "../shell/router.ts";

export type Filters = Readonly<Record<string, string | undefined>>;

interface ReportFilters extends Readonly<Record<"user" | "agent" | "prefix", string | undefined>> {
  readonly label: readonly string[];
}

/** As the filter tool, model or error, it selects the steps that have none. */
const none = "-";

/** The filters in the address, which narrow the whole report. */
export function reportFilters(): ReportFilters {
  const valueOf = (name: string): string | undefined => parameter(name) || undefined;
  return {
    user: valueOf("user"),
    agent: valueOf("agent"),
    prefix: valueOf("prefix"),
    label: parameters("label"),
  };
}

/** The filter `label` adds to the labels of the report. */
export function listLink({ label = "", ...filters }: Filters = {}): string {
  const shared = reportFilters();
  return conversationsLink({ ...shared, ...filters, label: [...new Set([...shared.label, label])] });
}

/** Selects the calls of a tool, or of a model under exactly this name. */
export function callFilters(kind: "tool" | "model", name: string): Filters {
  return { [kind]: name || none, stepKind: kind === "tool" && name !== "" ? undefined : kind };
}

export function failureLink({ kind, name, error }: FailureGroup, label?: string): string {
  const step = kind === "tool" || kind === "model" ? callFilters(kind, name) : { stepKind: kind };
  return listLink({ ...step, error: error || none, label });
}

/** Selects the time of a bar, which ends before `until`. A whole day is given by its name. */
export function timeFilters(since: Date, until: Date): Filters {
  const day = localTime(since).slice(0, 10);
  const end = midnightOf(day);
  end.setHours(24);
  const isDay = since.getTime() === midnightOf(day).getTime() && until.getTime() === end.getTime();
  return { day: isDay ? day : `${since.toISOString()}..${until.toISOString()}` };
}

/** Takes a day such as 2026-03-14, in the reader's zone. */
export function midnightOf(day: string): Date {
  return new Date(`${day}T00:00`);
}
