import { create } from "@bufbuild/protobuf";
import { failureKeyOf } from "../../readers/failure-key.ts";
import { unsigned } from "../../readers/summary.ts";
import { limits } from "../../core/limits.ts";
import { type FailureGroup, FailureGroupSchema } from "../../gen/converge/ledger/v1/usage_pb.ts";
import type { StepRow } from "../../readers/rows/step-rows.ts";
import { timeNsOf } from "../../readers/rows/step-values.ts";
import { HeaviestGroups } from "./heaviest.ts";

/** Returns the kind, name and error as JSON. Unlike a slice of the error, it keeps no longer text in memory. */
export function failureGroupKeyOf(step: StepRow): string {
  return JSON.stringify([step.kind, step.tool ?? step.model ?? "", failureKeyOf(step.error)]);
}

/** The occurrences of one error. */
export class FailureCount {
  /** The result of `failureGroupKeyOf`. */
  readonly id: string;
  #count = 0;
  #firstMs = Infinity;
  #lastMs = -Infinity;
  #isRoutine = true;

  constructor(key: string) {
    this.id = key;
  }

  /** Routine failures come below all others. */
  get weight(): number {
    return this.#isRoutine ? -1 / this.#count : this.#count;
  }

  add({ timeMs, isRoutine }: StepRow): void {
    this.#count += 1;
    this.#firstMs = Math.min(this.#firstMs, timeMs);
    this.#lastMs = Math.max(this.#lastMs, timeMs);
    this.#isRoutine &&= isRoutine;
  }

  merge(other: FailureCount): void {
    this.#count += other.#count;
    this.#firstMs = Math.min(this.#firstMs, other.#firstMs);
    this.#lastMs = Math.max(this.#lastMs, other.#lastMs);
    this.#isRoutine &&= other.#isRoutine;
  }

  toMessage(): FailureGroup {
    const [kind, name, error] = JSON.parse(this.id) as [string, string, string];
    return create(FailureGroupSchema, {
      kind,
      name,
      error,
      count: this.#count,
      firstSeenNs: unsigned(timeNsOf({ timeMs: this.#firstMs, restNs: 0 })),
      lastSeenNs: unsigned(timeNsOf({ timeMs: this.#lastMs, restNs: 0 })),
      routine: this.#isRoutine,
    });
  }
}

/** The failed steps of a period, by tool or model and by error. */
export class FailureGroups {
  readonly #groups = new HeaviestGroups(limits.usageFailuresBytesMax, (key) => new FailureCount(key));

  get bytes(): number {
    return this.#groups.bytes;
  }

  get notices(): string[] {
    const { size, hasForgotten } = this.#groups;
    if (hasForgotten)
      return [
        "there are too many different errors to count all, so rare ones are left out, and others may be more frequent and older than shown: choose a shorter period",
      ];
    return size > limits.usageFailuresMax
      ? [`of ${size} different errors, the report has the first ${limits.usageFailuresMax}`]
      : [];
  }

  add(key: string, step: StepRow): void {
    this.#groups.groupOf(key).add(step);
  }

  merge(other: FailureGroups): void {
    this.#groups.merge(other.#groups, (sum, count) => sum.merge(count));
  }

  toMessages(): FailureGroup[] {
    return this.#groups.top(limits.usageFailuresMax).map((group) => group.toMessage());
  }
}
