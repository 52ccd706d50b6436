/**
 * Reads the filters of the list from the address.
 *
 * @module
 */

import type { ConversationsOptions } from "../../src/client/conversations.ts";
import { parameter, period, timeZone } from "../shell/router.ts";

/** The labels of the parameters that are shown as chips. `day` takes the place of the period. */
export const chipLabels = {
  text: "Words",
  user: "User",
  tool: "Tool",
  model: "Model",
  error: "Error",
  day: "Day",
  prefix: "Id begins with",
  source: "Source",
  feedback: "Feedback",
  since: "Changed since",
  until: "Changed before",
} as const;

const flagNames = ["failed", "waiting"] as const;

/** The filters that all status tabs share. */
export function sharedFilters(): ConversationsOptions {
  const names = ["text", "user", "agent", "tool", "model", "error", "prefix", "source", "since", "until"];
  const given = Object.fromEntries(names.map((name) => [name, parameter(name) || undefined]));
  return { ...given, during: parameter("day") || period.value, timeZone };
}

export function listFilters(): ConversationsOptions {
  return {
    ...sharedFilters(),
    failed: parameter("failed") !== "",
    waiting: parameter("waiting") !== "",
    feedback: parameter("feedback") || undefined,
  };
}

/** True if anything but the period narrows the list. */
export function isFiltered(): boolean {
  return [...Object.keys(chipLabels), ...flagNames, "agent"].some((name) => parameter(name) !== "");
}

/** The server checks all other parameters. */
export function flagProblem(): string | undefined {
  const wrong = flagNames.find((name) => !["", "true"].includes(parameter(name)));
  return wrong && `${wrong} is "${parameter(wrong).slice(0, 40)}": give true, or leave it out.`;
}
