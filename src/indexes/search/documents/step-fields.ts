/**
 * Fields of the steps of conversations, the same for adapters, imported chats and traces. The index does not have them.
 *
 * @module
 */

import type { FieldFilter, Selection } from "../selection.ts";

export const stepValues: ReadonlyMap<string, readonly string[]> = new Map([
  ["step.kind", ["user", "model", "tool", "retrieval", "run"]],
  ["step.status", ["error", "ok", "pending", "rejected"]],
  ["step.finish", ["stop", "tool_calls", "length", "filtered", "refused", "empty", "error", "other"]],
]);

export function isStepField(name: string): boolean {
  return name.startsWith("step.");
}

/** `fields` are those that are grouped by, summed or printed. */
export function isAboutSteps({ filters, timeField }: Selection, fields: readonly string[] = []): boolean {
  return [...fields, timeField, ...filters.map(({ field }) => field)].some(isStepField);
}

/** Returns a filter that selects all steps if a column is a field of steps. */
export function filtersForColumns(columns: readonly string[]): FieldFilter[] {
  return columns.some(isStepField) ? [{ field: "step.kind", values: stepValues.get("step.kind") ?? [] }] : [];
}
