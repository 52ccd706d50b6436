/**
 * Decides which steps belong to a selection. All filters on fields of steps must hold for the same step.
 *
 * @module
 */

import type { CallerCatalog } from "../../indexes/catalog/catalog-port.ts";
import { readRow } from "../../indexes/catalog/read-row.ts";
import { RelatedRows } from "../../indexes/catalog/related-rows.ts";
import { type ListedRow, noRelatives, type Row, type RowGap } from "../../readers/rows/row.ts";
import { KeptConversations } from "../../readers/kept-conversations.ts";
import type { ReadingCall } from "../../readers/ledger-port.ts";
import { completedSteps } from "../../readers/twins/copied-users.ts";
import type { Entry } from "../../core/entry.ts";
import { type LedgerError, quote } from "../../core/errors.ts";
import { shares } from "../../core/memory-shares.ts";
import { missingPartsGap } from "../../core/parsed-sentences.ts";
import { refused } from "../../core/reasons.ts";
import { tracePrefixOf } from "../../core/trace-contexts.ts";
import { changed } from "../../readers/twins/counted-usage.ts";
import { readEntry } from "../../record/ledger/read-entry.ts";
import { type Pricer, withoutEstimates } from "../../readers/prices/pricer.ts";
import { Matcher } from "../../indexes/search/documents/matcher.ts";
import { isStepField } from "../../indexes/search/documents/step-fields.ts";
import { findInSteps, needsSteps } from "../search/large-entries.ts";
import type { Selection } from "../../indexes/search/selection.ts";
import { type ChatPairing, halvesOf, pairingOf } from "../../readers/rows/chat-pairing.ts";
import { PartialRows } from "./partial-rows.ts";
import type { StepFields } from "../../readers/rows/step-field-names.ts";
import { StepFilter } from "./step-filter.ts";
import type { StepRow } from "../../readers/rows/step-rows.ts";
import { type Chat, chatOf, type Half, stepFieldsOf } from "../../readers/rows/step-values.ts";
import { rowBytes, stepsDerivation } from "./steps-derivation.ts";

export interface StepCall extends ReadingCall {
  readonly catalog?: CallerCatalog | undefined;
  /** For `step.spend`. */
  readonly pricer?: Pricer | undefined;
  /** True for a count, in which a prefix selects whole chats. A search or a dump can show only the entries below its prefix. */
  readonly takesWholeChats?: boolean | undefined;
  /** Is told of steps that are missing from the answer. */
  readonly onGap: (text: string, cause: LedgerError) => void;
  /** Is told of steps that may be missing. Without it, they are a gap. */
  readonly onNotice?: ((text: string) => void) | undefined;
}

/** The result of comparing a conversation with its relatives. */
export interface Comparison {
  readonly chat: Chat;
  /** The other halves. */
  readonly twins?: readonly Half[] | undefined;
  /** The steps of either half that do not count, each with the step that counts in its place. */
  readonly standIns?: ReadonlyMap<StepRow, StepRow> | undefined;
  /** For each step of a traced twin that counts in the place of a stored one: the origin of that, which its forks have too. */
  readonly storedOrigins?: ReadonlyMap<StepRow, number> | undefined;
  /** For each step that counts in the place of one with a cost or a user, and has none: the same step with these. */
  readonly costed?: ReadonlyMap<StepRow, StepRow> | undefined;
  /** The stored steps that a selected traced step may repeat, although they do not match. */
  readonly overlapping?: ReadonlySet<StepRow> | undefined;
  /** The steps of the doubtful relatives, which are other conversations. */
  readonly ofDoubtful?: ReadonlySet<StepRow> | undefined;
  /** The steps that count in other conversations. */
  readonly copies?: ReadonlySet<StepRow> | undefined;
  /** As in `CountedSteps`. */
  readonly attempts?: ReadonlyMap<StepRow, readonly StepRow[]> | undefined;
}

/** A conversation that was read from its entries. Its relatives are looked up by `comparisonOf`. */
export interface ReadHalf extends Half {
  comparison?: Comparison;
  /** By `CONTEXT@SEQUENCE`. A tool call is also at the entry of its request. */
  byPlace?: ReadonlyMap<string, readonly StepRow[]>;
}

/** A step is stored after it happened, unless its writer's clock is ahead. */
const clockLeadNsMax = 3_600_000_000_000n;
const keptBytesMax = 30_000 * rowBytes;
const unknownUserNotice =
  "steps of the selected users may be lacking, since the user of a conversation that cannot be read is unknown: count without step.user to see which";

export class StepMatcher {
  /** The entries that can bring a selected step, unless that is dated far ahead of its append. */
  readonly entries: Selection;
  /** The test for the entry of a selected step. */
  readonly entryMatcher: Matcher;
  readonly filter: StepFilter;
  /** True if a step is selected only together with its entry. */
  readonly needsEntry: boolean;
  readonly #call: StepCall;
  readonly #pricer: Pricer;
  /** Set if the selection has words. */
  readonly #wordMatcher: Matcher | undefined;
  readonly #conversations: KeptConversations<ReadHalf>;
  readonly #related: RelatedRows;
  readonly #partial: PartialRows;

  constructor(call: StepCall, selection: Selection) {
    const { text, sinceNs = 0n } = selection;
    this.#pricer = call.pricer ?? withoutEstimates;
    this.filter = new StepFilter(selection, this.#pricer);
    const { usesStepTime } = this.filter;
    const filters = selection.filters.filter(({ field }) => !isStepField(field));
    const fromNs = sinceNs > clockLeadNsMax ? sinceNs - clockLeadNsMax : undefined;
    const times = { timeField: "", sinceNs: fromNs, untilNs: undefined };
    this.entries = { ...selection, filters, ...(usesStepTime && times) };
    this.needsEntry = text !== "" || filters.length > 0 || !usesStepTime;
    this.entryMatcher = new Matcher(usesStepTime ? { ...this.entries, sinceNs: undefined } : this.entries);
    if (text !== "")
      this.#wordMatcher = new Matcher({ ...selection, filters: [], sinceNs: undefined, untilNs: undefined });
    this.#call = {
      ...call,
      onUnanswered(nodes) {
        const text = missingPartsGap(nodes);
        call.onGap(text, refused("SCAN_INCOMPLETE", text));
      },
    };
    this.#partial = new PartialRows(this.#call);
    this.#related = new RelatedRows(this.#call, call.catalog);
    this.#conversations = new KeptConversations<ReadHalf>({
      ...this.#call,
      derivation: stepsDerivation,
      bytesMax: Math.min(keptBytesMax, shares.scansBytes / 4),
      onFailure: (id, error) => {
        if (error.code !== "DATA_LOSS" && error.facts.reason !== "CONVERSATION_TOO_LARGE") throw error;
        this.#partial.noteFailure(id);
      },
    });
  }

  /** Returns the id of the conversation that a context belongs to. */
  async ownerOf(contextId: string): Promise<string | undefined> {
    const owner = await this.#conversations.ownerOf(contextId);
    return owner ?? (await this.#partial.of(contextId))?.id;
  }

  /** Yields the conversation of a context, and then the others that share it. */
  async *conversationsIn(contextId: string): AsyncGenerator<ReadHalf, void> {
    yield* this.#conversations.in(contextId);
    const owner = await this.#conversations.ownerOf(contextId);
    for (const id of new Set([owner ?? contextId, ...this.#partial.unread()])) {
      const row: (Row & ReadHalf) | undefined = await this.#partial.of(id);
      if (row === undefined) continue;
      if (row.gap !== undefined) this.tellGap(row.id, (await this.comparisonOf(row)).chat, row.gap);
      if (row.members.includes(contextId)) yield row;
    }
  }

  /** Reads the row of a main context and those of its relatives. Returns none for any other context. */
  async rowsAround(contextId: string): Promise<Map<string, ListedRow>> {
    const { row } = await readRow(this.#call, contextId);
    if (row.kind !== "conversation") return new Map();
    const rows = await this.#related.of(tracePrefixOf(contextId) === undefined ? [contextId] : []);
    return rows.has(contextId) ? rows : rows.set(contextId, row);
  }

  /** Returns the selected steps that an entry brings. The caller checks the entry against `entries`. */
  async stepsAt(contextId: string, sequence: number, withRequests = false): Promise<StepFields[]> {
    const { filter } = this;
    const found: StepFields[] = [];
    for await (const half of this.conversationsIn(contextId)) {
      half.byPlace ??= byPlace(half.steps);
      for (const step of half.byPlace.get(`${contextId}@${sequence}`) ?? []) {
        if (step.sequence !== sequence && !withRequests) continue;
        if (!filter.isInPeriod(step)) continue;
        // The comparison reads the other half, which can change only the step's user and the copied facts.
        if (!filter.testsCopiedFacts && !filter.passesStep(step, half)) continue;
        const { chat, standIns, costed } = await this.comparisonOf(half);
        const whole = costed?.get(step) ?? step;
        const isSelected =
          filter.passesChat(chat) && filter.passesUser(whole, chat) && filter.passesStep(whole, half);
        if (isSelected && standIns?.has(step) !== true) found.push(stepFieldsOf(whole, chat, this.#pricer));
      }
    }
    return found;
  }

  /** Returns the entry of a step if it matches. */
  async matchingEntry(
    { contextId, sequence }: StepRow,
    matcher = this.entryMatcher,
  ): Promise<Entry | undefined> {
    const { ledger, holder, onRead } = this.#call;
    const { entry } = (await readEntry(ledger, { contextId, sequence }, { holder })) ?? {};
    onRead?.(entry?.payload.length ?? 0);
    await this.#call.pause();
    if (entry !== undefined && needsSteps(matcher, entry)) await findInSteps(matcher, entry, this.#call);
    return entry !== undefined && matcher.matches(entry) ? entry : undefined;
  }

  async comparisonOf(half: ReadHalf): Promise<Comparison> {
    if (half.comparison !== undefined) return half.comparison;
    const relatives: Map<string, Half> = await this.#related.of(
      tracePrefixOf(half.id) === undefined ? [half.id] : [],
    );
    const { twins, doubtful } = relatives.get(half.id) ?? noRelatives;
    const related = { ...half, twins, doubtful };
    half.comparison = await this.compare(related, relatives.set(half.id, related));
    return half.comparison;
  }

  /**
   * `relatives` has the `neededRelatives`, and a traced half itself. Filters do not decide which step of a pair counts, or a filter
   * and its negation would each find one. Contexts do, and words, because a trace may lack the text.
   */
  async compare(half: Half, relatives: ReadonlyMap<string, Half>): Promise<Comparison> {
    const chat = chatOf(half, relatives);
    const stored = half.source === "otel" ? halvesOf(half.twins, relatives)[0] : half;
    if (stored === undefined || stored.twins.length + stored.doubtful.length === 0) return { chat };
    const pairing = pairingOf(stored, relatives);
    const { standIns, suspects } = pairing;
    const [traced, doubtful] = [halvesOf(stored.twins, relatives), halvesOf(stored.doubtful, relatives)];
    const costed = completedSteps([stored, ...traced], standIns);
    const words = this.#wordMatcher;
    const isWhole = this.#call.takesWholeChats === true && this.filter.listedIdOf(half) !== undefined;
    const selected = [
      ...(isWhole ? [stored] : []),
      ...traced.filter(({ id }) => isWhole || this.filter.includes(id)),
      ...doubtful.filter(({ id }) => this.filter.includes(id)),
    ];
    /** The step then counts itself, in the same turn. */
    const restore = (step: StepRow, standIn: StepRow): void => {
      const { labels } = costed.get(standIn) ?? standIn;
      if (labels !== undefined) costed.set(step, changed(costed.get(step) ?? step, { labels }));
      standIns.delete(step);
    };
    let selectedSteps: ReadonlySet<StepRow> | undefined;
    standIns.forEach((standIn, step) => {
      if (this.filter.hasContextOf(standIn)) return;
      selectedSteps ??= new Set(selected.flatMap(({ steps }) => steps));
      if (!selectedSteps.has(standIn)) restore(step, standIn);
    });
    if (words !== undefined)
      for (const [step, standIn] of standIns)
        if (!(await this.matchingEntry(standIn, words))) restore(step, standIn);
    const overlapping = suspects.length === 0 ? undefined : await this.#overlapping(pairing, relatives);
    const twins = halvesOf(half.twins, relatives);
    const ofDoubtful = new Set(doubtful.flatMap(({ steps }) => steps));
    return { chat, twins, ofDoubtful, standIns, costed, storedOrigins: pairing.storedOrigins, overlapping };
  }

  /** Tells of a conversation that cannot be read, unless the selection is not about it. */
  tellGap(id: string, chat: Chat, { cause, text }: RowGap): void {
    const { onGap, onNotice } = this.#call;
    const verdict = this.filter.verdictOnPartial(chat);
    const failure = refused(cause === "too-large" ? "CONVERSATION_TOO_LARGE" : "ENTRY_DAMAGED", text);
    if (verdict === "unknown-user" && onNotice !== undefined) onNotice(unknownUserNotice);
    else if (verdict !== "excluded") onGap(`the steps of ${quote(id)} are missing: ${text}`, failure);
  }

  async #overlapping(
    { unpaired, suspects }: ChatPairing,
    relatives: ReadonlyMap<string, Half>,
  ): Promise<Set<StepRow>> {
    const { filter } = this;
    const kinds = new Set<StepRow["kind"]>();
    for (const { trace, step } of suspects) {
      const chat = chatOf(trace, relatives);
      if (kinds.has(step.kind) || !filter.passesChat(chat) || !filter.passesStep(step, chat)) continue;
      if (!filter.passesUser(step, chat)) continue;
      if (!this.needsEntry || (await this.matchingEntry(step))) kinds.add(step.kind);
    }
    return new Set(unpaired.filter(({ kind }) => kinds.has(kind)));
  }
}

function byPlace(steps: readonly StepRow[]): Map<string, StepRow[]> {
  const places = new Map<string, StepRow[]>();
  for (const step of steps)
    for (const sequence of [step.sequence, step.requestSequence])
      if (sequence !== undefined) places.getOrInsert(`${step.contextId}@${sequence}`, []).push(step);
  return places;
}
