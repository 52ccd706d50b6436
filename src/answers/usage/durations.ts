import { create } from "@bufbuild/protobuf";
import { type Durations, DurationsSchema } from "../../gen/converge/ledger/v1/usage_pb.ts";
import { Distribution, type DistributionMemory } from "../scan/distribution.ts";

/** The measured durations of one kind of call. */
export class DurationSet {
  readonly #distribution: Distribution;
  #measured = 0;

  /** The arguments are those of `Distribution`. */
  constructor(memory: DistributionMemory, runLength?: number) {
    this.#distribution = new Distribution(memory, runLength);
  }

  get isExact(): boolean {
    return this.#distribution.isExact;
  }

  add(durationMs: number | undefined): void {
    if (durationMs === undefined || !Number.isFinite(durationMs)) return;
    this.#measured += 1;
    this.#distribution.add(durationMs);
  }

  /** `other` must not be used afterwards. */
  absorb(other: DurationSet): void {
    this.#measured += other.#measured;
    this.#distribution.absorb(other.#distribution);
  }

  seal(): void {
    this.#distribution.seal();
  }

  /** Leaves `other` as it is, which must be exact. */
  merge(other: DurationSet): void {
    this.#measured += other.#measured;
    this.#distribution.merge(other.#distribution);
  }

  toDurations(): Durations | undefined {
    if (this.#measured === 0) return undefined;
    const [medianMs = 0, p95Ms = 0] = this.#distribution.percentiles([50, 95]);
    return create(DurationsSchema, { measured: this.#measured, medianMs, p95Ms });
  }
}
