/**
 * Adds up the chats of one period. Its steps are those of a count, and its conversations those of the list.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import { isWorthListing } from "../../indexes/catalog/line.ts";
import type { ListedRow, Row } from "../../readers/rows/row.ts";
import { ChatSelection } from "../steps/chat-selection.ts";
import { unsigned } from "../../readers/summary.ts";
import type { Labels } from "../../core/labels.ts";
import type { Period } from "../../core/period.ts";
import {
  type GetUsageReportRequest,
  type UsageTotals,
  UsageTotalsSchema,
} from "../../gen/converge/ledger/v1/usage_pb.ts";
import { isCall, type Pricer, reportedCostOf } from "../../readers/prices/pricer.ts";
import type { ChatObserver, LineReader } from "../scan/chat-observer.ts";
import type { DistributionMemory } from "../scan/distribution.ts";
import type { ScanSlot } from "../scan/scan-slot.ts";
import { halvesOf } from "../../readers/rows/chat-pairing.ts";
import type { StepRow } from "../../readers/rows/step-rows.ts";
import { userOf } from "../../readers/rows/step-values.ts";
import type { Breakdown } from "./breakdown.ts";
import type { LaterComparison } from "./comparison.ts";
import { Consumption } from "./consumption.ts";
import { DurationSet } from "./durations.ts";
import type { EarlierLabels } from "./earlier-labels.ts";
import { ChatUsage } from "./spenders.ts";
import { StopAllowances } from "./stop-allowances.ts";
import { isTalk, type Turn, TurnFollower } from "./turn-follower.ts";
import { hasOutcome, TurnUsage } from "./turn-usage.ts";

export interface PeriodParts extends Pick<GetUsageReportRequest, "prefix" | "user" | "agent" | "labels"> {
  readonly period: Period;
  readonly pricer: Pricer;
  readonly memory: DistributionMemory;
  readonly breakdown?: Breakdown;
  /** Given for the period before, which tells what is new. */
  readonly laterComparison?: LaterComparison;
  /** Takes the place of that in a part of the period before. */
  readonly earlierLabels?: EarlierLabels;
}

const undecidedMax = 4096;
const linesPerRead = 64;

export class PeriodUsage implements ChatObserver {
  readonly period: Period;
  readonly narrowing: ChatObserver["narrowing"];
  readonly #parts: PeriodParts;
  readonly #later: LaterComparison | EarlierLabels | undefined;
  readonly #selection: ChatSelection;
  readonly #turns = new TurnFollower((turn) => this.#addTurn(turn));
  readonly #usage: TurnUsage;
  readonly #stops: StopAllowances;
  /** Of the last call. */
  readonly #call: Consumption;
  /** The chats whose steps do not tell if the list has them: they may have only embeddings, or messages that are no steps. */
  readonly #undecided: ChatUsage[] = [];
  #chat: ChatUsage | undefined;
  /** Those of the last selected step. The steps of a turn share the array. */
  #labels: Labels | undefined;
  #conversations = 0;
  #failedConversations = 0;
  #failedCallsWithoutUsage = 0;
  #callsWithoutTokens = 0;

  constructor(parts: PeriodParts) {
    this.period = parts.period;
    this.#selection = new ChatSelection(parts);
    this.narrowing = { users: parts.user === "" ? undefined : [parts.user], during: this.#selection.during };
    this.#parts = parts;
    this.#later = parts.laterComparison ?? parts.earlierLabels;
    this.#usage = new TurnUsage(parts.pricer, new DurationSet(parts.memory));
    this.#stops = new StopAllowances(parts.pricer);
    this.#call = new Consumption(parts.pricer);
  }

  get hasExactDurations(): boolean {
    return this.#usage.answerTimes.isExact;
  }

  get bytes(): number {
    const { memory, breakdown, earlierLabels } = this.#parts;
    return memory.bytes + (breakdown?.bytes ?? 0) + (earlierLabels?.bytes ?? 0);
  }

  /** True if it has reached a limit at which the order of counting decides what it has. */
  get isCut(): boolean {
    return this.#stops.isCut || this.#parts.breakdown?.isCut === true;
  }

  get mustSettle(): boolean {
    return this.#undecided.length >= undecidedMax;
  }

  beginChat(halves: readonly [Row, ...Row[]]): boolean {
    this.#endChat();
    const { pricer, breakdown } = this.#parts;
    const [selection, first] = [this.#selection, halves[0]];
    if (!selection.hasId(first.id) || !selection.hasUser(halves) || !selection.hasAgent(halves)) return false;
    // Only the breakdown is worth decoding the users.
    const owner = breakdown && userOf(halves.find(({ users }) => users.length > 0) ?? first);
    this.#chat = new ChatUsage(pricer, first.id, first.twins, owner);
    this.#turns.beginChat(first);
    this.#stops.setChat(halves);
    return true;
  }

  addStep(step: StepRow): void {
    const chat = this.#chat;
    if (chat === undefined || !this.#selects(step)) return;
    const labels = this.#labels;
    this.#noteActivity(chat, step, false);
    const call = isCall(step) ? this.#call.setTo(step) : undefined;
    chat.add(step, call);
    if (step.tokens === undefined && step.kind === "model") this.#noteLackOfTokens(step);
    this.#stops.add(step);
    this.#turns.add(step, labels, false);
    this.#parts.breakdown?.addStep(step, call, labels, chat);
    if (step.status === "error" && !step.isRoutine) this.#later?.addEarlierFailure(step, labels);
  }

  addCopy(step: StepRow): void {
    this.#addCounted(step, true);
  }

  addRepeat(step: StepRow): void {
    this.#addCounted(step, false);
  }

  /** Takes a step that counts in another conversation. */
  #addCounted(step: StepRow, isInFork: boolean): void {
    const chat = this.#chat;
    if (chat === undefined || !this.#selects(step)) return;
    this.#noteActivity(chat, step, true);
    if (step.kind === "user") this.#turns.add(step, this.#labels, true);
    this.#parts.breakdown?.addCopy(step, this.#labels, chat, isInFork);
  }

  #selects(step: StepRow): boolean {
    if (!this.#selection.hasTurnOf(step)) return false;
    const { labels } = step;
    if (labels !== undefined && labels !== this.#labels) this.#parts.breakdown?.labelNames.add(labels);
    this.#labels = labels;
    return true;
  }

  #noteActivity(chat: ChatUsage, step: StepRow, isCopy: boolean): void {
    chat.hasSelectedStep = true;
    chat.hasTalk ||= isTalk(step);
    chat.hasFailed ||= step.status === "error" && !step.isRoutine;
    if (hasOutcome(step)) this.#usage.addOutcome(step, isCopy);
  }

  #noteLackOfTokens(step: StepRow): void {
    if (step.status !== "error") this.#callsWithoutTokens += 1;
    else if (reportedCostOf(step) === undefined) this.#failedCallsWithoutUsage += 1;
  }

  #addTurn(turn: Turn): void {
    this.#usage.addTurn(turn);
    this.#parts.breakdown?.addTurn(turn);
    this.#later?.addEarlierTurn(turn);
  }

  async settle(linesOf: LineReader): Promise<void> {
    await this.endChats(linesOf, 0);
    await this.#parts.breakdown?.spenders.readTitles(linesOf, this.#parts.user);
  }

  /** Leaves up to `waitingMax` of the chats that need their lines for a later call. */
  async endChats(linesOf: LineReader, waitingMax: number): Promise<void> {
    this.#endChat();
    while (this.#undecided.length > waitingMax) {
      const chats = this.#undecided.splice(0, linesPerRead);
      const rows = await linesOf(chats.flatMap(({ halfIds }) => halfIds));
      const byId = new Map(rows.map((row) => [row.id, row]));
      for (const chat of chats) this.#addUndecided(chat, halvesOf(chat.halfIds, byId));
    }
  }

  /** Makes `merge` quicker for a part that gets no further chat. */
  seal(): void {
    this.#usage.answerTimes.seal();
    this.#parts.breakdown?.seal();
  }

  /** Adds other chats of the period, which have all ended. It leaves `other` as it is. */
  merge(other: PeriodUsage): void {
    this.#mergeSums(other);
    const { breakdown } = other.#parts;
    if (breakdown !== undefined) this.#parts.breakdown?.spenders.merge(breakdown.spenders);
  }

  /** Like `merge`, for all that is left of the period. Its own chats must have ended. */
  async mergeLast(others: readonly PeriodUsage[], slot: ScanSlot): Promise<void> {
    for (const other of others) {
      if (slot.mustPause) await slot.pause();
      this.#mergeSums(other);
    }
    const spenders = others.flatMap((other) => other.#parts.breakdown?.spenders ?? []);
    await this.#parts.breakdown?.spenders.mergeLast(spenders, slot);
  }

  #mergeSums(other: PeriodUsage): void {
    const { breakdown, laterComparison } = this.#parts;
    this.#usage.merge(other.#usage);
    this.#stops.merge(other.#stops);
    this.#conversations += other.#conversations;
    this.#failedConversations += other.#failedConversations;
    this.#failedCallsWithoutUsage += other.#failedCallsWithoutUsage;
    this.#callsWithoutTokens += other.#callsWithoutTokens;
    if (other.#parts.breakdown !== undefined) breakdown?.merge(other.#parts.breakdown);
    if (laterComparison !== undefined) other.#parts.earlierLabels?.tell(laterComparison);
  }

  toTotals(): UsageTotals {
    return create(UsageTotalsSchema, {
      sinceNs: unsigned(this.period.sinceNs),
      untilNs: unsigned(this.period.untilNs),
      conversations: this.#conversations,
      failedConversations: this.#failedConversations,
      failedCallsWithoutUsage: this.#failedCallsWithoutUsage,
      callsWithoutTokens: this.#callsWithoutTokens,
      stopAllowance: this.#stops.toMessage(),
      ...this.#usage.fields(),
      ...this.#usage.consumption.splitFields(),
    });
  }

  #endChat(): void {
    const chat = this.#chat;
    if (chat === undefined) return;
    this.#chat = undefined;
    this.#turns.endChat();
    this.#stops.setChat([]);
    if (!chat.hasSelectedStep && this.#parts.labels.length > 0) return;
    if (chat.hasTalk) this.#addChat(chat, true, true);
    else this.#undecided.push(chat);
  }

  /** The list of a user also has the chats without messages. */
  #addUndecided(chat: ChatUsage, halves: readonly ListedRow[]): void {
    const isListedByUser = halves[0]?.source !== undefined && this.#selection.isInPeriod({ halves });
    this.#addChat(
      chat,
      isListedByUser && (isWorthListing(halves) || this.#parts.user !== ""),
      isListedByUser,
    );
  }

  #addChat(chat: ChatUsage, isListed: boolean, isListedByUser: boolean): void {
    this.#usage.consumption.merge(chat);
    this.#parts.breakdown?.addChat(chat, isListed, isListedByUser);
    if (!isListed) return;
    this.#conversations += 1;
    if (chat.hasFailed) this.#failedConversations += 1;
  }
}
