/**
 * Finds the steps that a count adds for each context. A conversation counts whole at its main context, so it is read once
 * although its traces lie far apart. Its members count for themselves only if the count passes the main context over.
 *
 * @module
 */

import type { Entry } from "../../core/entry.ts";
import { LedgerError, quote } from "../../core/errors.ts";
import { refused } from "../../core/reasons.ts";
import { isStepField } from "../documents/step-fields.ts";
import type { Selection } from "../selection.ts";
import { StepMatcher } from "../steps/step-matcher.ts";
import type { ConversationSteps } from "../steps/step-reader.ts";
import type { StepRow } from "../steps/step-rows.ts";
import type { CountRequest } from "./count.ts";
import { type Gaps, gapsRemedy } from "./gaps.ts";
import type { ScanSlot } from "./scan-pool.ts";
import { appendTimes, type ScannedLedger } from "./selection-reader.ts";
import { timeUnits } from "./time-buckets.ts";

export function scanStepMatcher(
  ledger: ScannedLedger,
  slot: ScanSlot,
  gaps: Gaps,
  selection: Selection,
): StepMatcher {
  const pause = async (): Promise<void> => {
    if (slot.mustPause) await slot.pause();
  };
  const hold = (bytes: number): void => slot.hold("steps", bytes);
  const onGap = (text: string, { code, facts }: LedgerError): void =>
    gaps.add(text, new LedgerError(code, text, { ...facts, remedy: gapsRemedy }));
  return new StepMatcher({ ledger, holder: slot.holder, pause, hold, onGap }, selection);
}

export class StepCount {
  readonly matcher: StepMatcher;
  readonly #gaps: Gaps;
  readonly #needsEntry: boolean;
  readonly #isBySource: boolean;

  constructor(matcher: StepMatcher, gaps: Gaps, { groupBy, sums }: CountRequest) {
    const isOfEntry = (name: string): boolean =>
      !isStepField(name) && !name.startsWith("context") && !timeUnits.some((unit) => unit === name);
    this.matcher = matcher;
    this.#gaps = gaps;
    this.#needsEntry = matcher.needsEntry || [...groupBy, ...sums].some(isOfEntry);
    this.#isBySource = groupBy.includes("step.source");
  }

  /** The entry is read only if the count uses it. */
  async *stepsFor(contextId: string): AsyncGenerator<readonly [StepRow, Entry | undefined], void> {
    const { matcher } = this;
    const owner = await matcher.reader.ownerOf(contextId);
    if (owner === undefined || (owner !== contextId && (await this.#isVisited(owner)))) return;
    for await (const steps of matcher.reader.conversationsIn(contextId)) {
      const isWhole = steps.id === contextId;
      if (steps.id !== owner && (await this.#isVisited(steps.id))) continue;
      const counted: StepRow[] = [];
      for (const row of steps.rows) {
        if ((!isWhole && row.contextId !== contextId) || !(await matcher.selects(steps, row))) continue;
        const entry = this.#needsEntry ? await matcher.matchingEntry(row) : undefined;
        if (this.#needsEntry && entry === undefined) continue;
        counted.push(row);
        yield [row, entry];
      }
      if (counted.length > 0 && !this.#isBySource) await this.#checkSources(steps, counted);
    }
  }

  async #isVisited(contextId: string): Promise<boolean> {
    const { matcher } = this;
    const found = matcher.hasContext(contextId) ? await matcher.reader.firstContext(contextId) : undefined;
    return found?.contextId === contextId && found.head.appendedAtNs >= appendTimes(matcher.entries).fromNs;
  }

  /** Calls that match nothing on either side may be the same calls. */
  async #checkSources(steps: ConversationSteps, counted: readonly StepRow[]): Promise<void> {
    const { onlyTraced } = await this.matcher.overlapOf(steps);
    const kindsOf = (rows: readonly StepRow[]): Set<unknown> =>
      new Set(rows.map(({ fields }) => fields["step.kind"]));
    if (kindsOf(counted).isDisjointFrom(kindsOf(onlyTraced))) return;
    const text = `${quote(steps.id)} is both stored and traced, and steps that do not match may count twice`;
    const remedy = "group by step.source for the sums of each source, or filter by it";
    this.#gaps.add(`${text}: ${remedy}`, refused("SOURCES_OVERLAP", text, { field: "group_by", remedy }));
  }
}
