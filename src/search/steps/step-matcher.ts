/**
 * Decides which steps belong to a selection. All filters on fields of steps must hold for the same step.
 *
 * @module
 */

import { conversationSegmentOf } from "../../conversations/formats/otel/pointers.ts";
import type { Entry } from "../../core/entry.ts";
import { Matcher } from "../documents/matcher.ts";
import { canonicalNumber } from "../documents/numbers.ts";
import { isStepField, type StepFields } from "../documents/step-fields.ts";
import { findInSteps, needsSteps } from "../large-entries.ts";
import type { FieldFilter, Selection } from "../selection.ts";
import { type ConversationSteps, placeOf, type StepCall, StepReader } from "./step-reader.ts";
import { type StepRow, tracedCopies } from "./step-rows.ts";
import { TracedThreads } from "./traced-threads.ts";

interface Overlap {
  /** The stored steps whose traced copy is selected in their place. */
  readonly copied: ReadonlySet<StepRow>;
  /** The selected steps of the thread's traces that have no stored copy. */
  readonly onlyTraced: readonly StepRow[];
}

/** A step is stored after it happened, unless its writer's clock is ahead. */
const clockLeadNsMax = 3_600_000_000_000n;

export class StepMatcher {
  /** The entries that can bring a selected step. */
  readonly entries: Selection;
  readonly reader: StepReader;
  /** True if a step is selected only together with its entry. */
  readonly needsEntry: boolean;
  /** False if the selection takes its times from a field of the entries. */
  readonly usesStepTime: boolean;
  readonly #call: StepCall;
  readonly #selection: Selection;
  readonly #tests: readonly ((fields: StepFields) => boolean)[];
  readonly #entryMatcher: Matcher;
  readonly #threads: TracedThreads;
  readonly #overlaps = new WeakMap<ConversationSteps, Overlap>();

  constructor(call: StepCall, selection: Selection) {
    const { text, timeField, sinceNs = 0n } = selection;
    const filters = selection.filters.filter(({ field }) => !isStepField(field));
    this.usesStepTime = timeField === "" || isStepField(timeField);
    const times = { timeField: "", untilNs: undefined };
    const fromNs = sinceNs > clockLeadNsMax ? sinceNs - clockLeadNsMax : undefined;
    this.entries = { ...selection, filters, ...(this.usesStepTime && { ...times, sinceNs: fromNs }) };
    this.needsEntry = text !== "" || filters.length > 0 || !this.usesStepTime;
    this.reader = new StepReader(call);
    this.#call = call;
    this.#selection = selection;
    this.#tests = selection.filters.filter(({ field }) => isStepField(field)).map(stepTest);
    this.#entryMatcher = new Matcher(this.entries);
    this.#threads = new TracedThreads(this.reader, selection.contexts);
  }

  /** Returns the selected steps that an entry brings. The caller checks the entry against `entries`. */
  async stepsAt(contextId: string, sequence: number, withRequests = false): Promise<StepFields[]> {
    const found: StepFields[] = [];
    for await (const steps of this.reader.conversationsIn(contextId))
      for (const row of steps.byPlace.get(placeOf(contextId, sequence)) ?? [])
        if ((withRequests || row.sequence === sequence) && (await this.selects(steps, row)))
          found.push(row.fields);
    return found;
  }

  /** It does not look at the step's entry. */
  async selects(steps: ConversationSteps, row: StepRow): Promise<boolean> {
    const { sinceNs = row.timeNs, untilNs = row.timeNs + 1n } = this.usesStepTime ? this.#selection : {};
    if (row.timeNs < sinceNs || row.timeNs >= untilNs || !this.#passes(row)) return false;
    return !(await this.overlapOf(steps)).copied.has(row);
  }

  /** Returns the entry of a step if it matches. */
  async matchingEntry(row: StepRow): Promise<Entry | undefined> {
    const [entry, matcher] = [await this.reader.entryOf(row), this.#entryMatcher];
    if (entry !== undefined && needsSteps(matcher, entry)) await findInSteps(matcher, entry, this.#call);
    return entry !== undefined && matcher.matches(entry) ? entry : undefined;
  }

  hasContext(contextId: string): boolean {
    const { id, isPrefix } = this.#selection.contexts;
    return isPrefix ? contextId.startsWith(id) : contextId === id;
  }

  /** Compares a stored thread with its traces. */
  async overlapOf(steps: ConversationSteps): Promise<Overlap> {
    const known = this.#overlaps.get(steps);
    if (known !== undefined) return known;
    const traced = await this.#threads.stepsOf(steps);
    const selected = new Set<StepRow | undefined>();
    for (const row of traced)
      if (this.#passes(row) && (!this.needsEntry || (await this.matchingEntry(row)))) selected.add(row);
    const copies = tracedCopies(steps.rows, traced);
    const copied = new Set(steps.rows.filter((row) => selected.has(copies.get(row))));
    for (const copy of copies.values()) selected.delete(copy);
    const overlap = { copied, onlyTraced: traced.filter((row) => selected.has(row)) };
    this.#overlaps.set(steps, overlap);
    return overlap;
  }

  #passes({ contextId, fields }: StepRow): boolean {
    return this.hasContext(contextId) && this.#tests.every((test) => test(fields));
  }
}

/** Numbers match by value, and a conversation also by the last part of its id. */
function stepTest({ field, values }: FieldFilter): (fields: StepFields) => boolean {
  const normal = /(?:_tokens|cost)$/.test(field) ? canonicalNumber : (value: string): string => value;
  const wanted = new Set(values.map(normal));
  return ({ [field]: value }) =>
    value !== undefined &&
    (wanted.has(normal(value)) ||
      (field === "step.conversation" && wanted.has(conversationSegmentOf(value))));
}
