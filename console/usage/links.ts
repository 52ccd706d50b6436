/**
 * The links from a figure to its conversations.
 *
 * @module
 */

import type { FailureGroup } from "../../src/client/usage.ts";
import { conversationsLink, parameter } from "../shell/router.ts";

type Filters = Readonly<Record<string, string | undefined>>;

/** The filters in the address, which narrow the whole report. */
export function reportFilters(): Readonly<Record<"user" | "agent" | "prefix", string | undefined>> {
  const valueOf = (name: string): string | undefined => parameter(name) || undefined;
  return { user: valueOf("user"), agent: valueOf("agent"), prefix: valueOf("prefix") };
}

export function listLink(filters: Filters = {}): string {
  return conversationsLink({ ...reportFilters(), ...filters });
}

export function failureLink({ kind, name, error, routine }: FailureGroup): string {
  return listLink({
    tool: kind === "tool" ? name : "",
    model: kind === "model" ? name : "",
    error,
    // An empty error selects nothing, and a routine failure fails no conversation.
    failed: error === "" && !routine ? "true" : "",
  });
}
