import { limits } from "../../core/limits.ts";
import type { StepRow } from "../../readers/rows/step-rows.ts";
import { FailureCount } from "./failure-groups.ts";
import type { ValueUsage } from "./value-usage.ts";

const errorBytes = 300;
const countBytes = 120;

/** Finds the errors that no earlier value of a label had. When its memory is used up it gives errors up, so that it calls none new by mistake. */
export class NewFailures {
  /** An estimate of its memory. */
  bytes = 0;
  /** By the key of the error, and by value. A value that had the error only in the period before has no count. */
  readonly #errors = new Map<string, Map<ValueUsage, FailureCount | undefined>>();
  #isFull = false;

  get isCut(): boolean {
    return this.#isFull;
  }

  get notices(): string[] {
    return this.#isFull
      ? [
          "there are too many different errors to compare all, so new failures may be missing: choose a shorter period",
        ]
      : [];
  }

  add(key: string, step: StepRow, values: readonly ValueUsage[]): void {
    for (const value of values) this.#countOf(key, value)?.add(step);
  }

  /** `ownOf` gives the value here for one of `other`. */
  merge(other: NewFailures, ownOf: (value: ValueUsage) => ValueUsage): void {
    this.#isFull ||= other.#isFull;
    for (const [key, counts] of other.#errors)
      for (const [value, count] of counts)
        if (count !== undefined) this.#countOf(key, ownOf(value))?.merge(count);
  }

  /** Takes a failure of the period before, after all those of the period. */
  addEarlier(key: string, values: readonly ValueUsage[]): void {
    const counts = this.#errors.get(key);
    for (const value of values) {
      if (counts?.has(value) !== false) continue;
      if (!this.#reserve(countBytes)) {
        this.#errors.delete(key);
        return;
      }
      counts.set(value, undefined);
    }
  }

  /** Returns each error under the earliest values that had it. */
  byValue(): Map<ValueUsage, FailureCount[]> {
    const found = new Map<ValueUsage, FailureCount[]>();
    for (const counts of this.#errors.values()) {
      const earliestMs = counts.keys().reduce((least, { sinceMs }) => Math.min(least, sinceMs), Infinity);
      for (const [value, count] of counts)
        if (count !== undefined && value.sinceMs === earliestMs) found.getOrInsert(value, []).push(count);
    }
    return found;
  }

  #countOf(key: string, value: ValueUsage): FailureCount | undefined {
    if (!this.#errors.has(key) && this.#reserve(errorBytes + 2 * key.length))
      this.#errors.set(key, new Map());
    const counts = this.#errors.get(key);
    if (counts?.has(value) === false) {
      if (this.#reserve(countBytes)) counts.set(value, new FailureCount(key));
      else this.#errors.delete(key);
    }
    return counts?.get(value);
  }

  #reserve(bytes: number): boolean {
    this.#isFull ||= this.bytes + bytes > limits.usageFailuresBytesMax;
    if (!this.#isFull) this.bytes += bytes;
    return !this.#isFull;
  }
}
