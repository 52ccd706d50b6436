/**
 * The order of the groups in the answer of a count.
 *
 * @module
 */

import { addDecimals, zero } from "../../core/decimal.ts";
import { quote } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import { refused } from "../../core/reasons.ts";
import { compareValues, type Group, type Totals } from "../../core/tally.ts";
import type { CountRequest } from "./count-request.ts";

export type GroupOrder = (a: Group, b: Group) => number;

interface Column {
  readonly name: string;
  readonly field?: string;
  readonly ascending: (a: Totals, b: Totals) => number;
}

/** With `top` or `sort` the highest come first. Otherwise, and among equals, the groups' values decide. Throws INVALID_ARGUMENT. */
export function groupOrderOf(request: CountRequest): GroupOrder {
  const { groupBy, sums, top = 0, sort = "" } = request;
  if (top === 0 && sort === "") return (a, b) => compareValues(a.values, b.values);
  const limit = limits.countGroupsMax;
  if (top > limit)
    throw refused("PARAMETER_INVALID", `top is ${top}, more than ${limit}`, {
      field: "top",
      value: top,
      limit,
      remedy: `give at most ${limit}, or leave it out for all groups`,
    });
  if (groupBy.length === 0)
    throw refused("PARAMETER_INVALID", "top and sort need groups", {
      field: "group_by",
      remedy: "name the groups (group_by, --group-by), such as step.conversation or context",
    });
  const columns = columnsOf(request);
  const wanted = sort === "" ? (sums[0] ?? "count") : sort;
  const column = columns.find(
    ({ name, field }) => name === wanted || field === wanted || name.startsWith(`${wanted}(`),
  );
  if (column === undefined)
    throw refused(
      "PARAMETER_INVALID",
      `the groups cannot be sorted by ${quote(sort)}, which the count does not have`,
      {
        field: "sort",
        value: sort.slice(0, 64),
        remedy: `use ${columns.map(({ name }) => name).join(", ")}, or ask for the field's sum, median or p95 too`,
      },
    );
  return (a, b) => column.ascending(b.totals, a.totals) || compareValues(a.values, b.values);
}

/** A group without any number of a field is the lowest. */
function columnsOf({ sums, medians = [], p95s = [] }: CountRequest): Column[] {
  const byNumber =
    (valueOf: (totals: Totals) => number | null | undefined): Column["ascending"] =>
    (a, b) =>
      (valueOf(a) ?? -Infinity) - (valueOf(b) ?? -Infinity);
  return [
    { name: "count", ascending: byNumber(({ count }) => count) },
    ...sums.map((field, index) => ({ name: `sum(${field})`, field, ascending: bySum(index) })),
    ...medians.map((field, index) => ({
      name: `median(${field})`,
      field,
      ascending: byNumber(({ percentiles }) => percentiles?.medians[index]),
    })),
    ...p95s.map((field, index) => ({
      name: `p95(${field})`,
      field,
      ascending: byNumber(({ percentiles }) => percentiles?.p95s[index]),
    })),
  ];
}

function bySum(index: number): Column["ascending"] {
  return (a, b) => {
    const { sum = zero, values = 0 } = a.sums[index] ?? {};
    const { sum: other = zero, values: otherValues = 0 } = b.sums[index] ?? {};
    if (values === 0 || otherValues === 0) return values - otherValues;
    return Number(addDecimals(sum, { units: -other.units, scale: other.scale }).units);
  };
}
