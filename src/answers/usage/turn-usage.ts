import { create } from "@bufbuild/protobuf";
import { type Durations, type Outcomes, OutcomesSchema } from "../../gen/converge/ledger/v1/usage_pb.ts";
import type { Pricer } from "../../readers/prices/pricer.ts";
import type { StepRow } from "../../readers/rows/step-rows.ts";
import { Consumption } from "./consumption.ts";
import type { DurationSet } from "./durations.ts";
import type { Turn } from "./turn-follower.ts";

type CountName = Exclude<keyof Outcomes, `$${string}`>;

const countsByFinish = new Map<string | undefined, CountName>([
  ["length", "cutAnswers"],
  ["filtered", "filteredAnswers"],
  ["refused", "refusedAnswers"],
  ["empty", "emptyAnswers"],
]);

/** Tells if `addOutcome` has anything to count. Most steps have nothing. */
export function hasOutcome({ finish, feedback }: StepRow): boolean {
  return feedback !== undefined || (finish !== undefined && finish !== "stop" && finish !== "tool_calls");
}

/** The figures of some turns: those of a period, of an interval, or of a label's value. */
export class TurnUsage {
  readonly consumption: Consumption;
  readonly answerTimes: DurationSet;
  readonly #counts: Record<CountName, number> = {
    turns: 0,
    failedTurns: 0,
    thumbsUp: 0,
    thumbsDown: 0,
    cutAnswers: 0,
    filteredAnswers: 0,
    refusedAnswers: 0,
    emptyAnswers: 0,
  };

  constructor(pricer: Pricer, answerTimes: DurationSet) {
    this.consumption = new Consumption(pricer);
    this.answerTimes = answerTimes;
  }

  get turns(): number {
    return this.#counts.turns;
  }

  addTurn({ failedMs, timeToAnswerMs }: Turn): void {
    this.#counts.turns += 1;
    if (failedMs !== undefined) this.#counts.failedTurns += 1;
    this.answerTimes.add(timeToAnswerMs);
  }

  /** The answer of a copy counts elsewhere, but its feedback is its own. */
  addOutcome({ finish, feedback }: StepRow, isCopy: boolean): void {
    const counts = this.#counts;
    counts.thumbsUp += feedback?.up ?? 0;
    counts.thumbsDown += feedback?.down ?? 0;
    const name = isCopy ? undefined : countsByFinish.get(finish);
    if (name !== undefined) counts[name] += 1;
  }

  /** `other` must not be used afterwards. */
  absorb(other: TurnUsage): void {
    this.answerTimes.absorb(other.answerTimes);
    this.#addSums(other);
  }

  /** Leaves `other` as it is. */
  merge(other: TurnUsage): void {
    this.answerTimes.merge(other.answerTimes);
    this.#addSums(other);
  }

  #addSums(other: TurnUsage): void {
    this.consumption.merge(other.consumption);
    for (const name of Object.keys(this.#counts) as CountName[]) this.#counts[name] += other.#counts[name];
  }

  fields(): { outcomes: Outcomes; timeToAnswer: Durations | undefined } {
    return { outcomes: create(OutcomesSchema, this.#counts), timeToAnswer: this.answerTimes.toDurations() };
  }
}
