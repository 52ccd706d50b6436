import type { Labels } from "../../core/labels.ts";
import { exactModels } from "../../core/model-parts.ts";
import type { Period } from "../../core/period.ts";
import type { CallUsage, GetUsageReportRequest, UsageReport } from "../../gen/converge/ledger/v1/usage_pb.ts";
import { isCall, type Pricer } from "../../readers/prices/pricer.ts";
import type { DistributionMemory } from "../scan/distribution.ts";
import type { ScanSlot } from "../scan/scan-slot.ts";
import type { TimeZone } from "../scan/time-buckets.ts";
import type { StepRow } from "../../readers/rows/step-rows.ts";
import { CallGroups } from "./call-groups.ts";
import { Comparison } from "./comparison.ts";
import { Consumption } from "./consumption.ts";
import { DurationSet } from "./durations.ts";
import { failureGroupKeyOf, FailureGroups } from "./failure-groups.ts";
import { LabelNames } from "./label-names.ts";
import { ModelDays } from "./model-days.ts";
import { SameModels } from "./same-models.ts";
import { type ChatUsage, Spenders } from "./spenders.ts";
import { Timeline } from "./timeline.ts";
import type { Turn } from "./turn-follower.ts";
import { hasOutcome, TurnUsage } from "./turn-usage.ts";
import { UnpricedProviders } from "./unpriced-providers.ts";
import { unionOf, type ValueUsage } from "./value-usage.ts";

export type UsageLists = Pick<
  UsageReport,
  | "days"
  | "failures"
  | "tools"
  | "models"
  | "conversations"
  | "users"
  | "comparison"
  | "labelNames"
  | "timeline"
  | "timelineUnit"
>;

export interface BreakdownParts extends Pick<GetUsageReportRequest, "compareBy"> {
  readonly zone: TimeZone;
  /** False for a part of a report whose timeline has days or longer intervals. */
  readonly mayUseHours?: boolean;
  readonly period: Period;
  readonly nowMs: number;
  readonly pricer: Pricer;
  /** For the durations of tools and models. */
  readonly memory: DistributionMemory;
  /** For the times to answer of intervals and values, which would otherwise make the totals round earlier. */
  readonly turnMemory: DistributionMemory;
}

/** There may be hundreds of intervals and values. */
const turnRunLength = 256;

const sharedCallsNotice =
  'a call that forks or copies share counts once, for the first of them by id; "show" gives each of them all its calls';

/** The lists of a report. The period before has none. */
export class Breakdown {
  readonly spenders: Spenders;
  readonly comparison: Comparison;
  readonly labelNames = new LabelNames();
  readonly #parts: BreakdownParts;
  readonly #timeline: Timeline;
  readonly #failures = new FailureGroups();
  readonly #tools: CallGroups;
  readonly #models: CallGroups;
  readonly #sameModels: SameModels;
  readonly #days: ModelDays;
  readonly #providers: UnpricedProviders;
  #hasSharedCalls = false;

  constructor(parts: BreakdownParts) {
    const { period, nowMs, zone, compareBy, pricer, memory, turnMemory } = parts;
    const newUsage = (): TurnUsage => new TurnUsage(pricer, new DurationSet(turnMemory, turnRunLength));
    this.#parts = parts;
    this.comparison = new Comparison(compareBy, newUsage);
    this.#timeline = new Timeline(period, nowMs, zone, newUsage, parts.mayUseHours);
    this.spenders = new Spenders(pricer);
    this.#tools = new CallGroups("tools", memory);
    this.#models = new CallGroups("models", memory);
    this.#sameModels = new SameModels(pricer);
    this.#days = new ModelDays(pricer, zone);
    this.#providers = new UnpricedProviders(pricer);
  }

  /** An estimate of its memory, without that of the durations of calls. */
  get bytes(): number {
    const ofTurns = this.comparison.bytes + this.#timeline.bytes + this.#parts.turnMemory.bytes;
    return this.spenders.bytes + this.#failures.bytes + this.#days.bytes + ofTurns;
  }

  get mayUseHours(): boolean {
    return this.#timeline.mayUseHours;
  }

  get hasExactDurations(): boolean {
    return (
      this.#tools.isExact &&
      this.#models.isExact &&
      this.#timeline.hasExactDurations &&
      this.comparison.hasExactDurations
    );
  }

  /** True if a list has reached a limit at which the order of counting decides what it has. */
  get isCut(): boolean {
    const ofCalls = [this.#tools, this.#models, this.#sameModels, this.#days, this.#providers];
    return [...ofCalls, this.comparison, this.labelNames, this.#timeline].some(({ isCut }) => isCut);
  }

  get notices(): string[] {
    return [this.#days, this.#failures, this.#tools, this.#models, this.spenders, this.labelNames].flatMap(
      ({ notices }) => notices,
    );
  }

  /** The notices that explain costs. */
  get costNotices(): string[] {
    return this.#providers.notices.concat(this.#hasSharedCalls ? sharedCallsNotice : []);
  }

  /** `call` is the step's consumption, if it is a call. */
  addStep(step: StepRow, call: Consumption | undefined, labels: Labels | undefined, chat: ChatUsage): void {
    const values = this.#see(step, labels, chat, false);
    if (step.status === "error") {
      const key = failureGroupKeyOf(step);
      this.#failures.add(key, step);
      if (!step.isRoutine) this.comparison.addFailure(key, step, values);
    }
    if (call !== undefined) {
      this.#timeline.at(step.timeMs)?.consumption.merge(call);
      for (const { usage } of values) usage.consumption.merge(call);
    }
    if (step.kind === "tool") this.#tools.add(step.tool ?? "", step);
    else if (call !== undefined) {
      const { model = "" } = step;
      if (this.#models.add(model, step)) {
        this.#days.add(model, step, call);
        this.#sameModels.add(step);
      }
      this.#providers.add(step);
    }
  }

  /** Takes a step that counts in a fork, or in another telling. */
  addCopy(step: StepRow, labels: Labels | undefined, chat: ChatUsage, isInFork: boolean): void {
    this.#see(step, labels, chat, true);
    this.#hasSharedCalls ||= isInFork && isCall(step);
  }

  addTurn(turn: Turn): void {
    // The list finds a failed turn by the time of its failure.
    this.#timeline.at(turn.failedMs ?? turn.beganMs)?.addTurn(turn);
    for (const { usage } of this.comparison.valuesOf(turn.labels)) usage.addTurn(turn);
  }

  addChat(chat: ChatUsage, isListed: boolean, isListedByUser: boolean): void {
    this.spenders.add(chat, isListed, isListedByUser);
    if (!isListed) return;
    for (const value of chat.values) value.conversations += 1;
    for (const value of chat.failedValues) value.failedConversations += 1;
  }

  seal(): void {
    for (const list of [this.#tools, this.#models, this.#timeline, this.comparison]) list.seal();
  }

  /** The caller merges the spenders. */
  merge(other: Breakdown): void {
    this.comparison.merge(other.comparison);
    this.labelNames.merge(other.labelNames);
    this.#timeline.merge(other.#timeline);
    this.#failures.merge(other.#failures);
    this.#tools.merge(other.#tools);
    this.#models.merge(other.#models);
    this.#sameModels.merge(other.#sameModels);
    this.#days.merge(other.#days);
    this.#providers.merge(other.#providers);
    this.#hasSharedCalls ||= other.#hasSharedCalls;
  }

  async toLists(slot: ScanSlot): Promise<UsageLists> {
    const labelNames = this.labelNames.toList();
    const hasBeginning = this.#parts.period.sinceNs !== undefined;
    return {
      models: await this.#modelRows(slot),
      days: await this.#days.toMessages(slot),
      failures: this.#failures.toMessages(),
      tools: await this.#tools.toMessages(slot),
      conversations: this.spenders.conversations(),
      users: this.spenders.users(),
      labelNames,
      comparison: await this.comparison.toMessage(slot, { labelNames, hasBeginning }),
      ...(await this.#timeline.toFields(slot)),
    };
  }

  async #modelRows(slot: ScanSlot): Promise<CallUsage[]> {
    for (const { name, names } of this.#sameModels.joined()) this.#models.join(name, names);
    const totals = this.#days.totalsByModel();
    const costOf = (
      models: readonly { name: string }[],
    ): Pick<CallUsage, "spend" | "tokens" | "neededRates"> => {
      const total = new Consumption(this.#parts.pricer);
      for (const { name } of models) {
        const part = totals.get(name);
        if (part !== undefined) total.merge(part);
      }
      return { ...total.fields(), neededRates: total.neededRates };
    };
    return (await this.#models.toMessages(slot)).map((model) => ({
      ...model,
      ...costOf(exactModels([model])),
      parts: model.parts.map((part) => ({ ...part, ...costOf([part]) })),
    }));
  }

  /** Notes what a copy adds too. Returns the step's values of the compared label. */
  #see(step: StepRow, labels: Labels | undefined, chat: ChatUsage, isCopy: boolean): readonly ValueUsage[] {
    const values = this.comparison.see(step, labels);
    chat.values = unionOf(chat.values, values);
    if (step.status === "error" && !step.isRoutine) chat.failedValues = unionOf(chat.failedValues, values);
    if (hasOutcome(step)) {
      this.#timeline.at(step.timeMs)?.addOutcome(step, isCopy);
      for (const { usage } of values) usage.addOutcome(step, isCopy);
    }
    return values;
  }
}
