/**
 * The groups of a count that an entry or a step belongs to.
 *
 * @module
 */

import { quote } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import { refused } from "../../core/reasons.ts";
import type { GroupValues } from "../../core/tally.ts";
import type { Pricer } from "../../readers/prices/pricer.ts";
import { isStepField } from "../../indexes/search/documents/step-fields.ts";
import type { StepRow } from "../../readers/rows/step-rows.ts";
import { type Chat, stepReader, type StepReader, type StepValue } from "../../readers/rows/step-values.ts";
import { checkIsField, checkNames } from "./check-names.ts";
import { timeUnits, TimeZone } from "./time-buckets.ts";

/** An entry, or a step with its entry. */
export interface Counted {
  readonly contextId: string;
  readonly sequence: number;
  /** Missing if entries are counted. */
  readonly step?: StepRow;
  timeNs(): bigint | undefined;
  valuesOf(field: string): readonly string[];
}

type Dimension = (counted: Counted) => GroupValues;

/** Returns one group for each combination of the entry's distinct values. A missing value is null. */
export type GroupsOf = (counted: Counted) => GroupValues[];

/** Takes a step that has one value for each name. The next call overwrites the result. */
export type StepGroupOf = (step: StepRow, chat: Chat) => GroupValues;

/** Throws INVALID_ARGUMENT. */
export function groupingBy(names: readonly string[], timeZone: string): GroupsOf {
  checkNames("group_by", names, limits.countGroupByMax);
  const zone = new TimeZone(timeZone);
  const readers = names.map((name) => dimensionOf(name, zone));
  return (counted) => {
    const dimensions = readers.map((dimension) => dimension(counted));
    checkGroups(dimensions, counted);
    let groups: GroupValues[] = [[]];
    for (const values of dimensions)
      groups = groups.flatMap((group) => values.map((next) => [...group, next]));
    return groups;
  };
}

/** Takes names that `groupingBy` accepts. Those of entries have no value. */
export function stepGroupingBy(names: readonly string[], timeZone: string, pricer: Pricer): StepGroupOf {
  const zone = new TimeZone(timeZone);
  const readers = names.map((name) => stepDimensionOf(name, zone, pricer));
  const group: (string | null)[] = names.map(() => null);
  return (step, chat) => {
    for (let index = 0; index < readers.length; index += 1) {
      const value = readers[index]?.(step, chat) ?? null;
      group[index] = typeof value === "number" ? String(value) : value;
    }
    return group;
  };
}

/** Tells if a step has a value for the name only together with its entry. */
export function isOfEntry(name: string): boolean {
  return (
    !isStepField(name) && contextLabellerOf(name) === undefined && !timeUnits.some((unit) => unit === name)
  );
}

/** Throws INVALID_ARGUMENT if the combinations of an entry's values are too many, or too long together. */
function checkGroups(dimensions: readonly GroupValues[], { contextId, sequence }: Counted): void {
  const groups = dimensions.reduce((product, { length }) => product * length, 1);
  if (groups === 1) return;
  const check = (value: number, limit: number, fault: string): void => {
    if (value > limit)
      throw refused("PARAMETER_INVALID", `entry ${sequence} of context ${quote(contextId)} ${fault}`, {
        field: "group_by",
        value,
        limit,
        remedy: "group by fields that are short, and not in long lists",
      });
  };
  const { countEntryGroupsMax, countValuesLengthMax } = limits;
  check(groups, countEntryGroupsMax, `is in more than ${countEntryGroupsMax} groups`);
  let length = 0;
  for (const values of dimensions)
    for (const value of values) length += (value?.length ?? 0) * (groups / values.length);
  check(
    length,
    countValuesLengthMax,
    `is in groups whose values have more than ${countValuesLengthMax} characters`,
  );
}

function timeLabellerOf(name: string, zone: TimeZone): ((timeMs: number) => string | undefined) | undefined {
  const unit = timeUnits.find((known) => known === name);
  return unit && zone.labeller(unit);
}

function contextLabellerOf(name: string): ((contextId: string) => string) | undefined {
  if (name === "context") return (contextId) => contextId;
  const segments = /^context:([1-9]\d{0,2})$/.exec(name)?.[1];
  return segments === undefined ? undefined : (contextId) => contextId.split("/", Number(segments)).join("/");
}

function stepDimensionOf(name: string, zone: TimeZone, pricer: Pricer): StepReader {
  const [ofTime, ofContext] = [timeLabellerOf(name, zone), contextLabellerOf(name)];
  if (ofTime !== undefined) return ({ timeMs }) => ofTime(timeMs);
  if (ofContext !== undefined) return ({ contextId }) => ofContext(contextId);
  const read = stepReader(name, pricer);
  return name === "step.user" ? userReader(read) : read;
}

/** Reads the user of a chat with only one once. */
function userReader(read: StepReader): StepReader {
  let lastChat: Chat | undefined;
  let value: StepValue;
  return (step, chat) => {
    if (step.user !== undefined) return read(step, chat);
    if (chat !== lastChat) value = read(step, chat);
    lastChat = chat;
    return value;
  };
}

function dimensionOf(name: string, zone: TimeZone): Dimension {
  const [ofTime, ofContext] = [timeLabellerOf(name, zone), contextLabellerOf(name)];
  if (ofTime !== undefined)
    return (counted) => {
      const timeNs = counted.timeNs();
      return [(timeNs === undefined ? undefined : ofTime(Number(timeNs / 1_000_000n))) ?? null];
    };
  if (ofContext !== undefined) return ({ contextId }) => [ofContext(contextId)];
  const others = `${timeUnits.join(", ")}, context, context:N for the first N segments of its id`;
  checkIsField(name, "group_by", "entries cannot be grouped by", others);
  return (counted) => {
    // JSON can escape half a character, which no answer can carry.
    const values = counted.valuesOf(name).map((value) => value.toWellFormed());
    return values.length === 0 ? [null] : [...new Set(values)];
  };
}
