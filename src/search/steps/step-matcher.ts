/**
 * Decides which steps belong to a selection. All filters on fields of steps must hold for the same step.
 *
 * @module
 */

import { readEntry } from "../../ledger/read-entry.ts";
import { conversationSegmentOf } from "../../conversations/formats/otel/pointers.ts";
import type { ReadingCall } from "../../conversations/ledger-port.ts";
import { KeptConversations } from "../../conversations/kept-conversations.ts";
import { tracedCopies } from "../../conversations/twins/step-pairs.ts";
import type { Entry } from "../../core/entry.ts";
import { type LedgerError, quote } from "../../core/errors.ts";
import { shares } from "../../core/memory-shares.ts";
import { refused } from "../../core/reasons.ts";
import type { ContextInfo } from "../../ledger/ledger-api.ts";
import { Matcher } from "../documents/matcher.ts";
import { canonicalNumber } from "../documents/numbers.ts";
import { isStepField, type StepFields } from "../documents/step-fields.ts";
import { isNegated, valueTest } from "../documents/value-test.ts";
import { findInSteps, needsSteps } from "../large-entries.ts";
import { type FieldFilter, isInPart, type Selection } from "../selection.ts";
import { type ConversationSteps, conversationSteps, type StepRow } from "./step-rows.ts";
import { TracedThreads } from "./traced-threads.ts";

export interface StepCall extends ReadingCall {
  /** Is told of steps that are missing from the answer. */
  readonly onGap: (text: string, cause: LedgerError) => void;
}

/** A step is stored after it happened, unless its writer's clock is ahead. */
const clockLeadNsMax = 3_600_000_000_000n;
const rowBytes = 1024;
const keptBytesMax = 30_000 * rowBytes;

export class StepMatcher {
  /** The entries that can bring a selected step. */
  readonly entries: Selection;
  readonly entryMatcher: Matcher;
  readonly conversations: KeptConversations<ConversationSteps>;
  /** True if a step is selected only together with its entry. */
  readonly needsEntry: boolean;
  /** False if the selection takes its times from a field of the entries. */
  readonly usesStepTime: boolean;
  readonly #call: StepCall;
  readonly #selection: Selection;
  readonly #wordMatcher: Matcher;
  readonly #tests: readonly ((fields: StepFields) => boolean)[];
  readonly #threads = new TracedThreads(this);

  constructor(call: StepCall, selection: Selection) {
    const { text, timeField, sinceNs = 0n } = selection;
    const filters = selection.filters.filter(({ field }) => !isStepField(field));
    this.usesStepTime = timeField === "" || isStepField(timeField);
    const times = { timeField: "", untilNs: undefined };
    const fromNs = sinceNs > clockLeadNsMax ? sinceNs - clockLeadNsMax : undefined;
    this.entries = { ...selection, filters, ...(this.usesStepTime && { ...times, sinceNs: fromNs }) };
    this.needsEntry = text !== "" || filters.length > 0 || !this.usesStepTime;
    this.#call = call;
    this.#selection = selection;
    this.#tests = selection.filters.filter(({ field }) => isStepField(field)).map(stepTest);
    this.entryMatcher = new Matcher(this.entries);
    this.#wordMatcher = new Matcher({ ...selection, filters: [], sinceNs: undefined, untilNs: undefined });
    this.conversations = new KeptConversations({
      ...call,
      bytesMax: Math.min(keptBytesMax, shares.scansBytes / 4),
      derive: async (conversation) => {
        const steps = await conversationSteps(conversation, this.conversations, call.pause);
        return [steps, steps.rows.length * rowBytes];
      },
      onUnanswered(nodes) {
        const text = `node ${nodes.join(", ")} did not answer, so parts of conversations may be missing`;
        call.onGap(text, refused("SCAN_INCOMPLETE", text));
      },
      onFailure(id, error) {
        if (error.code !== "DATA_LOSS" && error.facts.reason !== "CONVERSATION_TOO_LARGE") throw error;
        call.onGap(`the steps of ${quote(id)} are missing: ${error.message}`, error);
      },
    });
  }

  /** Returns the selected steps that an entry brings. The caller checks the entry against `entries`. */
  async stepsAt(contextId: string, sequence: number, withRequests = false): Promise<StepFields[]> {
    const found: StepFields[] = [];
    for await (const steps of this.conversations.in(contextId))
      for (const row of steps.byPlace.get(`${contextId}@${sequence}`) ?? [])
        if ((withRequests || row.sequence === sequence) && (await this.selects(steps, row)))
          found.push(row.fields);
    return found;
  }

  /** It does not look at the step's entry. */
  async selects(steps: ConversationSteps, row: StepRow): Promise<boolean> {
    const { sinceNs = row.timeNs, untilNs = row.timeNs + 1n } = this.usesStepTime ? this.#selection : {};
    if (row.timeNs < sinceNs || row.timeNs >= untilNs || !this.#passes(row)) return false;
    return !(steps.overlap ??= await this.#overlapOf(steps)).copied.has(row);
  }

  /** Tells if the filters on the conversation's own fields hold, whatever steps could not be read. */
  mayHaveSteps({ fields }: ConversationSteps): boolean {
    return this.#selection.filters.every((filter) => !(filter.field in fields) || stepTest(filter)(fields));
  }

  /** Returns the entry of a step if it matches. */
  async matchingEntry(row: StepRow, matcher = this.entryMatcher): Promise<Entry | undefined> {
    const { entry } = (await readEntry(this.#call.ledger, row, { holder: this.#call.holder })) ?? {};
    await this.#call.pause();
    if (entry !== undefined && needsSteps(matcher, entry)) await findInSteps(matcher, entry, this.#call);
    return entry !== undefined && matcher.matches(entry) ? entry : undefined;
  }

  /** Returns the first selected context with a prefix that the caller may read. */
  async firstContext(prefix: string, startAfter = ""): Promise<ContextInfo | undefined> {
    if (!isInPart(this.#selection.contexts, prefix)) return undefined;
    await this.#call.pause();
    this.#call.onRead?.(0);
    return (await this.#call.ledger.list({ prefix, startAfter, limit: 1 })).contexts[0];
  }

  /**
   * Compares a stored thread with its traces. Filters do not decide which step of a pair counts, or a filter and its
   * negation would each find one. Words do, because a trace may lack the text.
   */
  async #overlapOf(steps: ConversationSteps): Promise<NonNullable<ConversationSteps["overlap"]>> {
    const traced = await this.#threads.stepsOf(steps);
    const unpaired = new Set(traced);
    const [copied, tracedKinds] = [new Set<StepRow>(), new Set<string | undefined>()];
    for (const [row, copy] of tracedCopies(steps.rows, traced)) {
      unpaired.delete(copy);
      if (!isInPart(this.#selection.contexts, copy.contextId)) continue;
      if (this.#selection.text === "" || (await this.matchingEntry(copy, this.#wordMatcher))) copied.add(row);
    }
    for (const row of unpaired)
      if (this.#passes(row) && (!this.needsEntry || (await this.matchingEntry(row))))
        tracedKinds.add(row.fields["step.kind"]);
    return { copied, tracedKinds };
  }

  #passes({ contextId, fields }: StepRow): boolean {
    return isInPart(this.#selection.contexts, contextId) && this.#tests.every((test) => test(fields));
  }
}

/** Numbers match by value, and a conversation also by the last part of its id. */
function stepTest(filter: FieldFilter): (fields: StepFields) => boolean {
  const [{ field }, test] = [filter, valueTest(filter)];
  const isNumeric = /(?:_tokens|_ms|cost)$/.test(field);
  const passes = (value: string): boolean =>
    isNumeric
      ? test(canonicalNumber(value) ?? value, "number")
      : test(value, "string") ||
        (field === "step.conversation" && test(conversationSegmentOf(value), "string"));
  return ({ [field]: value }) => (value !== undefined && passes(value)) !== isNegated(filter);
}
