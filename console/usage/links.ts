/**
 * The links from a figure to its conversations.
 *
 * @module
 */

import type { FailureGroup } from "../../src/client/usage.ts";
import { conversationsLink, parameter } from "../shell/router.ts";

type Filters = Readonly<Record<string, string | undefined>>;

/** As the filter tool, model or error, it selects the steps that have none. */
export const none = "-";

/** The filters in the address, which narrow the whole report. */
export function reportFilters(): Readonly<Record<"user" | "agent" | "prefix", string | undefined>> {
  const valueOf = (name: string): string | undefined => parameter(name) || undefined;
  return { user: valueOf("user"), agent: valueOf("agent"), prefix: valueOf("prefix") };
}

export function listLink(filters: Filters = {}): string {
  return conversationsLink({ ...reportFilters(), ...filters });
}

export function failureLink({ kind, name, error }: FailureGroup): string {
  const step = kind === "tool" || kind === "model" ? { [kind]: name || none } : { tool: none, model: none };
  return listLink({ ...step, error: error || none });
}
