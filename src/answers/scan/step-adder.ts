/**
 * Adds the selected steps of conversations to a count, each once, wherever their rows come from.
 *
 * @module
 */

import { PackedCursor } from "../../indexes/catalog/packed-steps.ts";
import { stepCursorOf } from "../../indexes/catalog/row-body.ts";
import type { Entry } from "../../core/entry.ts";
import { quote } from "../../core/errors.ts";
import { overlapRemedy } from "../../core/parsed-sentences.ts";
import { refused } from "../../core/reasons.ts";
import { fieldValues } from "../../indexes/search/documents/fields.ts";
import { isStepField } from "../../indexes/search/documents/step-fields.ts";
import type { Comparison, StepMatcher } from "../steps/step-matcher.ts";
import {
  countedStepsOf,
  isDuplicate,
  type OverlapScope,
  withAttempts,
  withChat,
} from "../../readers/overlaps/overlap.ts";
import type { StepCursor, StepRow } from "../../readers/rows/step-rows.ts";
import { type Chat, type Half, stepValuesOf, timeNsOf } from "../../readers/rows/step-values.ts";
import type { ClaimLog, Claims } from "./claim-log.ts";
import type { CountPart } from "./count-part.ts";
import { type Counted, isOfEntry } from "./grouping.ts";

/** So many take well under a time slice. */
const stepsAtOnceMax = 1000;

export class StepAdder {
  readonly #part: CountPart;
  readonly #matcher: StepMatcher;
  readonly #unlogged: Claims;
  readonly #needsEntry: boolean;
  readonly #scope: OverlapScope;
  readonly #packed = new PackedCursor();
  #origins: Claims;
  #log: ClaimLog | undefined;

  constructor(part: CountPart, matcher: StepMatcher, origins: Claims) {
    this.#part = part;
    this.#matcher = matcher;
    this.#unlogged = origins;
    this.#origins = origins;
    this.#needsEntry = matcher.needsEntry || part.options.counter.fields.some(isOfEntry);
    this.#scope = matcher.filter.overlapScope(part.options.observer?.narrowing.users !== undefined);
  }

  /** Notes the claims and notices of the following conversations there. */
  logIn(log: ClaimLog | undefined): void {
    this.#log = log;
    this.#origins = log?.around(this.#unlogged) ?? this.#unlogged;
  }

  /** Tells if all steps of a conversation count in others. */
  isDuplicate(half: Half): boolean {
    return isDuplicate(half, this.#scope);
  }

  /** With `contextId`, it adds only the steps of that member. Returns a promise only if it reads entries or must pause. */
  add(half: Half, ofHalves: Comparison, contextId?: string): Promise<void> | undefined {
    if (!this.#matcher.filter.passesChat(ofHalves.chat)) return undefined;
    const comparison = half.overlaps === undefined ? ofHalves : this.#withOverlaps(half, ofHalves);
    this.#addNotices(half);
    const own = contextId === undefined ? half : stepsIn(half, contextId);
    const { attempts } = comparison;
    const cursor = stepCursorOf(
      attempts?.size ? { steps: withAttempts(own.steps, attempts) } : own,
      this.#packed,
    );
    for (let left = this.#needsEntry ? 0 : stepsAtOnceMax; left > 0; left -= 1) {
      const step = cursor.next();
      if (step === undefined) return undefined;
      if (this.#selects(step, comparison)) this.#addSelected(step, comparison);
    }
    return this.#addWithPauses(cursor, comparison);
  }

  /** Takes a stored half after its stand-in was added. Its steps do not count, and keep those of its forks from counting. */
  addReplaced(stored: Half, chat: Chat): void {
    if (!this.#matcher.filter.passesChat(chat)) return;
    this.#addNotices(stored);
    const cursor = stepCursorOf(stored, this.#packed);
    for (let step = cursor.next(); step !== undefined; step = cursor.next())
      if (step.origin !== undefined && this.#passes(step, chat)) this.#origins.add(step.origin);
  }

  #withOverlaps(half: Half, comparison: Comparison): Comparison {
    const isWhole = this.#matcher.filter.listedIdOf(half) !== undefined;
    const scope = isWhole ? withChat(this.#scope, half.twins) : this.#scope;
    const { copies, completed, attempts } = countedStepsOf(half, scope, comparison.costed);
    return { ...comparison, copies, attempts, costed: completed };
  }

  #addNotices(half: Half): void {
    const { notices } = this.#part;
    // The test of the period decodes all steps, and many conversations have the same notice.
    for (const notice of half.notices) {
      const isKnown = this.#log?.hasNotice(notice) ?? notices.has(notice);
      if (isKnown || !this.#matcher.filter.mayOverlapPeriod(half.steps)) continue;
      notices.add(notice);
      this.#log?.addNotice(notice);
    }
  }

  async #addWithPauses(cursor: StepCursor, comparison: Comparison): Promise<void> {
    const { slot } = this.#part.options;
    for (let step = cursor.next(); step !== undefined; step = cursor.next()) {
      if (slot.mustPause) await slot.pause();
      if (!this.#selects(step, comparison)) continue;
      if (this.#needsEntry) {
        const entry = await this.#matcher.matchingEntry(step);
        if (entry !== undefined && comparison.copies?.has(step) !== true && this.#claims(step, comparison))
          this.#part.add(this.#counted(withCost(step, comparison), comparison.chat, entry));
      } else this.#addSelected(step, comparison);
    }
  }

  #addSelected(step: StepRow, comparison: Comparison): void {
    const { counter, observer } = this.#part.options;
    if (comparison.copies?.has(step) === true) observer?.addRepeat(withCost(step, comparison));
    else if (!this.#claims(step, comparison)) observer?.addCopy(withCost(step, comparison));
    else if (observer === undefined) counter.addStep(withCost(step, comparison), comparison.chat);
    else observer.addStep(withCost(step, comparison));
  }

  /** A step that counts as its copy in the other half is not selected, and keeps its forks from counting. */
  #selects(step: StepRow, comparison: Comparison): boolean {
    const { chat, standIns, storedOrigins } = comparison;
    const copy = standIns?.get(step);
    if (copy === undefined) return this.#passes(withCost(step, comparison), chat);
    if (comparison.ofDoubtful?.has(copy) === true && this.#passes(step, chat))
      this.#part.options.observer?.addRepeat(withCost(step, comparison));
    if (step.origin === undefined) return false;
    if (!this.#passes(step, chat) && !this.#passes(withCost(copy, comparison), chat)) return false;
    if (storedOrigins?.has(copy) === true) this.#origins.reserve(step.origin);
    else this.#origins.addTraced(step.origin);
    return false;
  }

  #passes(step: StepRow, chat: Chat): boolean {
    const { filter } = this.#matcher;
    return filter.isInPeriod(step) && filter.passesStep(step, chat) && filter.passesUser(step, chat);
  }

  /** Returns false if the step has been counted in a fork. */
  #claims(step: StepRow, { chat, storedOrigins, overlapping }: Comparison): boolean {
    const storedOrigin = storedOrigins?.get(step);
    if (storedOrigin !== undefined && !this.#origins.addReserved(storedOrigin)) return false;
    if (step.origin !== undefined && !this.#origins.add(step.origin)) return false;
    if (overlapping?.has(step) === true) this.#tellOverlap(chat);
    return true;
  }

  /** Calls that match nothing on either side may be the same calls. */
  #tellOverlap({ id }: Chat): void {
    if (this.#part.options.request.groupBy.includes("step.source")) return;
    const text = `${quote(id)} is both stored and traced, and steps that do not match may count twice`;
    this.#part.reader.gaps.add(
      `${text}: ${overlapRemedy}`,
      refused("SOURCES_OVERLAP", text, { field: "group_by", remedy: overlapRemedy }),
    );
  }

  #counted(step: StepRow, chat: Chat, entry: Entry): Counted {
    const { filter, entryMatcher } = this.#matcher;
    const { pricer } = this.#part.options.counter;
    return {
      step,
      contextId: step.contextId,
      sequence: step.sequence,
      timeNs: () => (filter.usesStepTime ? timeNsOf(step) : entryMatcher.timeOf(entry)),
      valuesOf: (field) =>
        isStepField(field) ? stepValuesOf(field, step, chat, pricer) : fieldValues(entry, field),
    };
  }
}

function withCost(step: StepRow, { costed }: Comparison): StepRow {
  return costed?.get(step) ?? step;
}

function stepsIn({ steps }: Half, contextId: string): Pick<Half, "steps"> {
  return { steps: steps.filter((step) => step.contextId === contextId) };
}
