import type { UsageReport } from "../../gen/converge/ledger/v1/usage_pb.ts";
import { isCall, type Pricer } from "../../readers/prices/pricer.ts";
import type { DistributionMemory } from "../scan/distribution.ts";
import type { ScanSlot } from "../scan/scan-pool.ts";
import type { StepRow } from "../../readers/rows/step-rows.ts";
import { CallGroups } from "./call-groups.ts";
import { FailureGroups } from "./failure-groups.ts";
import { ModelDays } from "./model-days.ts";
import { Spenders } from "./spenders.ts";
import { UnpricedProviders } from "./unpriced-providers.ts";

export type UsageLists = Pick<
  UsageReport,
  "days" | "failures" | "tools" | "models" | "conversations" | "users"
>;

const sharedCallsNotice =
  'a call that forks or copies share counts once, for the first of them by id; "show" and the list give each of them all its calls';

/** The lists of a report. The period before has none. */
export class Breakdown {
  readonly spenders: Spenders;
  readonly #failures = new FailureGroups();
  readonly #tools: CallGroups;
  readonly #models: CallGroups;
  readonly #days: ModelDays;
  readonly #providers: UnpricedProviders;
  #hasSharedCalls = false;

  constructor(pricer: Pricer, timeZone: string, memory: DistributionMemory) {
    this.spenders = new Spenders(pricer);
    this.#tools = new CallGroups("tools", memory);
    this.#models = new CallGroups("models", memory);
    this.#days = new ModelDays(pricer, timeZone);
    this.#providers = new UnpricedProviders(pricer);
  }

  /** An estimate of its memory, without that of durations. */
  get bytes(): number {
    return this.spenders.bytes + this.#failures.bytes + this.#days.bytes;
  }

  get hasExactDurations(): boolean {
    return this.#tools.isExact && this.#models.isExact;
  }

  get notices(): string[] {
    return [this.#days, this.#failures, this.#tools, this.#models, this.spenders].flatMap(
      ({ notices }) => notices,
    );
  }

  /** The notices that explain costs. */
  get costNotices(): string[] {
    return this.#providers.notices.concat(this.#hasSharedCalls ? sharedCallsNotice : []);
  }

  addStep(step: StepRow): void {
    if (step.status === "error") this.#failures.add(step);
    if (step.kind === "tool") this.#tools.add(step.tool ?? "", step);
    else if (isCall(step)) {
      const { model = "" } = step;
      if (this.#models.add(model, step)) this.#days.add(model, step);
      this.#providers.add(step);
    }
  }

  /** Takes a step that has been counted in a fork. */
  addCopy(step: StepRow): void {
    this.#hasSharedCalls ||= isCall(step);
  }

  async toLists(slot: ScanSlot): Promise<UsageLists> {
    const models = await this.#models.toMessages(slot);
    const totals = this.#days.totalsByModel();
    return {
      models: models.map((model) => {
        const total = totals.get(model.name);
        return { ...model, ...total?.fields(), neededRates: total?.neededRates ?? [] };
      }),
      days: await this.#days.toMessages(slot),
      failures: this.#failures.toMessages(),
      tools: await this.#tools.toMessages(slot),
      conversations: this.spenders.conversations(),
      users: this.spenders.users(),
    };
  }
}
