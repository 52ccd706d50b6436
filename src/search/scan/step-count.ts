/**
 * Finds the steps that a count adds for each context. A conversation counts whole at its main context, so it is read once
 * although its traces lie far apart. Its members count for themselves only if the count passes the main context over.
 *
 * @module
 */

import { quote } from "../../core/errors.ts";
import { refused } from "../../core/reasons.ts";
import { fieldValues } from "../documents/fields.ts";
import { isStepField } from "../documents/step-fields.ts";
import { isInPart } from "../selection.ts";
import { stepFieldsOf, timeNsOf } from "../steps/step-values.ts";
import type { StepMatcher } from "../steps/step-matcher.ts";
import type { CountRequest } from "./count.ts";
import type { CountedOrigins } from "./counted-origins.ts";
import type { Counted } from "./grouping.ts";
import type { ScannedLedger, SelectionReader } from "./selection-reader.ts";
import { timeUnits } from "./time-buckets.ts";

/** The entry of a step is read only if the count uses it. Adds the notices of the conversations that may have selected steps. */
export async function* countedSteps(
  matcher: StepMatcher,
  { groupBy, sums }: CountRequest,
  { gaps, times, selection }: SelectionReader,
  ledger: ScannedLedger,
  contextId: string,
  { origins, notices }: { readonly origins: CountedOrigins; readonly notices: Set<string> },
): AsyncGenerator<Counted, void> {
  const needsEntry = matcher.needsEntry || [...groupBy, ...sums].some(isOfEntry);
  const countsElsewhere = async (id: string): Promise<boolean> => {
    if (id === contextId || !isInPart(selection.contexts, id)) return false;
    const [main] = (await ledger.list({ prefix: id, startAfter: "", limit: 1 })).contexts;
    return main?.contextId === id && main.head.appendedAtNs >= times.fromNs;
  };
  const owner = await matcher.ownerOf(contextId);
  if (owner === undefined || (await countsElsewhere(owner))) return;
  for await (const steps of matcher.conversationsIn(contextId)) {
    if (steps.id !== owner && (await countsElsewhere(steps.id))) continue;
    const { chat, copies, tracedKinds } = await matcher.comparisonOf(steps);
    if (!matcher.filter.passesChat(chat)) continue;
    for (const notice of steps.notices) notices.add(notice);
    for (const row of steps.steps) {
      if (steps.id !== contextId && row.contextId !== contextId) continue;
      if (!matcher.filter.isInPeriod(row) || !matcher.filter.passesStep(row, chat)) continue;
      if (copies?.has(row) === true) {
        if (row.origin !== undefined) origins.addTraced(row.origin);
        continue;
      }
      const entry = needsEntry ? await matcher.matchingEntry(row) : undefined;
      if (needsEntry && entry === undefined) continue;
      if (row.origin !== undefined && !origins.add(row.origin)) continue;
      // Calls that match nothing on either side may be the same calls.
      if (tracedKinds?.has(row.kind) === true && !groupBy.includes("step.source")) {
        const text = `${quote(steps.id)} is both stored and traced, and steps that do not match may count twice`;
        const remedy = "group by step.source for the sums of each source, or filter by it";
        gaps.add(`${text}: ${remedy}`, refused("SOURCES_OVERLAP", text, { field: "group_by", remedy }));
      }
      yield {
        ...row,
        timeNs: () =>
          matcher.filter.usesStepTime ? timeNsOf(row) : entry && matcher.entryMatcher.timeOf(entry),
        valuesOf: (field) =>
          entry === undefined || isStepField(field)
            ? [stepFieldsOf(row, chat)[field] ?? []].flat()
            : fieldValues(entry, field),
      };
    }
  }
}

function isOfEntry(name: string): boolean {
  return !isStepField(name) && !name.startsWith("context") && !timeUnits.some((unit) => unit === name);
}
