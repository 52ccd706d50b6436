/**
 * Reads the filters of the list from the address.
 *
 * @module
 */

import type { ConversationsOptions } from "../../src/client/conversations.ts";
import { type FilterTable, filtersOf, type OfferedFilter } from "../../src/core/filters/filter.ts";
import { conversationFilters, countFilters } from "../../src/core/filters/tables.ts";
import { parameter, parameters, period, timeZone } from "../shell/router.ts";

/** The labels of the parameters that are shown as chips. `day` takes the place of the period. */
export const chipLabels = {
  text: "Words",
  user: "User",
  stepKind: "Step",
  tool: "Tool",
  model: "Model",
  error: "Error",
  finish: "Answer",
  day: "Day",
  prefix: "Id begins with",
  source: "Source",
  sender: "Sender",
  feedback: "Feedback",
  since: "Changed since",
  until: "Changed before",
} as const satisfies Partial<Record<keyof typeof conversationFilters | "day", string>>;

/** The parameters that the page shows: as chips, as status tabs, and in the row of filters. */
const shownNames = [...Object.keys(chipLabels), "failed", "waiting", "agent", "label"];

function shownFilters(table: FilterTable): OfferedFilter[] {
  return filtersOf(table, "javascript").filter(({ name }) => shownNames.includes(name));
}

function optionsOf(table: FilterTable): ConversationsOptions {
  const given = shownFilters(table).map(({ name, kind }) => [
    name,
    name === "label"
      ? parameters(name)
      : kind === "flag"
        ? parameter(name) !== ""
        : parameter(name) || undefined,
  ]);
  return {
    ...(Object.fromEntries(given) as ConversationsOptions),
    during: parameter("day") || period.value,
    timeZone,
  };
}

/** The filters that all status tabs share. */
export function sharedFilters(): ConversationsOptions {
  return optionsOf(countFilters);
}

/** The filters that decide which agents and labels are offered. */
export function periodScope(): ConversationsOptions {
  const { prefix, user, during } = sharedFilters();
  return { prefix, user, during, timeZone };
}

export function listFilters(): ConversationsOptions {
  return optionsOf(conversationFilters);
}

/** True if anything but the period and `exceptLabel` narrows the list. */
export function isFiltered(exceptLabel = ""): boolean {
  return shownNames.some((name) =>
    parameters(name).some((value) => name !== "label" || value !== exceptLabel),
  );
}

/** The server checks all other parameters. */
export function flagProblem(): string | undefined {
  const wrong = shownFilters(conversationFilters).find(
    ({ name, kind }) => kind === "flag" && !["", "true"].includes(parameter(name)),
  )?.name;
  return wrong && `${wrong} is "${parameter(wrong).slice(0, 40)}": give true, or leave it out.`;
}
