import { labelOf, type Labels } from "../../core/labels.ts";
import type { StepRow } from "../../readers/rows/step-rows.ts";
import { comparedNameOf, type LaterComparison } from "./comparison.ts";
import { failureGroupKeyOf } from "./failure-groups.ts";
import type { Turn } from "./turn-follower.ts";

interface Earlier {
  firstMs: number;
  readonly failures: Set<string>;
}

const labelBytes = 300;
const failureBytes = 80;
const unlabelled = "";

/** What a part of the period before has to tell the comparison of a later report. */
export class EarlierLabels {
  /** An estimate of its memory. */
  bytes = 0;
  readonly #prefix: string;
  readonly #byLabel = new Map<string, Earlier>();

  constructor(compareBy: string) {
    this.#prefix = labelOf(comparedNameOf(compareBy), "");
  }

  addEarlierTurn({ labels, beganMs }: Pick<Turn, "labels" | "beganMs">): void {
    for (const earlier of this.#of(labels)) earlier.firstMs = Math.min(earlier.firstMs, beganMs);
  }

  addEarlierFailure(step: StepRow, labels: Labels | undefined): void {
    const key = failureGroupKeyOf(step);
    for (const { failures } of this.#of(labels)) {
      if (!failures.has(key)) this.bytes += failureBytes + 2 * key.length;
      failures.add(key);
    }
  }

  tell(comparison: LaterComparison): void {
    for (const [label, { firstMs, failures }] of this.#byLabel) {
      const labels = label === unlabelled ? undefined : [label];
      comparison.addEarlierTurn({ labels, beganMs: firstMs });
      for (const key of failures) comparison.addEarlierFailureKey(key, labels);
    }
  }

  #of(labels: Labels = []): Earlier[] {
    const compared = labels.filter((label) => label.startsWith(this.#prefix));
    return (compared.length === 0 ? [unlabelled] : compared).map((label) =>
      this.#byLabel.getOrInsertComputed(label, () => {
        this.bytes += labelBytes + 2 * label.length;
        return { firstMs: Infinity, failures: new Set() };
      }),
    );
  }
}
