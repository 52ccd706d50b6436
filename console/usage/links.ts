/**
 * The links from a figure to its conversations.
 *
 * @module
 */

import type { FailureGroup } from "../../src/client/usage.ts";
import { conversationsLink, parameter, parameters } from "../shell/router.ts";

export type Filters = Readonly<Record<string, string | undefined>>;

interface ReportFilters extends Readonly<Record<"user" | "agent" | "prefix", string | undefined>> {
  readonly label: readonly string[];
}

/** As the filter tool, model or error, it selects the steps that have none. */
export const none = "-";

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

export function failureLink({ kind, name, error }: FailureGroup, label?: string): string {
  const step = kind === "tool" || kind === "model" ? { [kind]: name || none } : { tool: none, model: none };
  return listLink({ ...step, error: error || none, label });
}
