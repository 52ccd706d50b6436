import { create } from "@bufbuild/protobuf";
import { compareCodePoints } from "../../core/entry.ts";
import { limits } from "../../core/limits.ts";
import {
  type CallUsage,
  CallUsageSchema,
  type ModelNameUsage,
  ModelNameUsageSchema,
} from "../../gen/converge/ledger/v1/usage_pb.ts";
import type { DistributionMemory } from "../scan/distribution.ts";
import type { ScanSlot } from "../scan/scan-slot.ts";
import type { StepRow } from "../../readers/rows/step-rows.ts";
import { DurationSet } from "./durations.ts";

interface Group {
  calls: number;
  failures: number;
  readonly durations: DurationSet;
  readonly parts: ModelNameUsage[];
}

/** The calls of tools or of models, by name. Names beyond the limit are left out, so that the figures of the others are whole. */
export class CallGroups {
  readonly #noun: "tools" | "models";
  readonly #memory: DistributionMemory;
  readonly #groups = new Map<string, Group>();
  #omittedCalls = 0;

  constructor(noun: "tools" | "models", memory: DistributionMemory) {
    this.#noun = noun;
    this.#memory = memory;
  }

  get isExact(): boolean {
    return this.#groups.values().every(({ durations }) => durations.isExact);
  }

  get isCut(): boolean {
    return this.#omittedCalls > 0;
  }

  get notices(): string[] {
    if (this.#omittedCalls === 0) return [];
    return [
      `there are more than ${limits.usageNamesMax} ${this.#noun}, and ${this.#omittedCalls} calls of the others are not listed: choose a shorter period, a prefix or an agent`,
    ];
  }

  /** Returns false if the name is left out. */
  add(name: string, { status, durationMs }: StepRow): boolean {
    const group = this.#groups.get(name) ?? this.#newGroup(name);
    if (group === undefined) {
      this.#omittedCalls += 1;
      return false;
    }
    group.calls += 1;
    if (status === "error") group.failures += 1;
    group.durations.add(durationMs);
    return true;
  }

  seal(): void {
    for (const { durations } of this.#groups.values()) durations.seal();
  }

  merge(other: CallGroups): void {
    this.#omittedCalls += other.#omittedCalls;
    for (const [name, { calls, failures, durations }] of other.#groups) {
      const group = this.#groups.get(name) ?? this.#newGroup(name);
      if (group === undefined) {
        this.#omittedCalls += calls;
        continue;
      }
      group.calls += calls;
      group.failures += failures;
      group.durations.merge(durations);
    }
  }

  /** Gives several names one row, which has them as its parts. No call may be added afterwards. */
  join(name: string, names: readonly string[]): void {
    const joined = this.#emptyGroup();
    for (const part of names) {
      const group = this.#groups.get(part);
      if (group === undefined) continue;
      this.#groups.delete(part);
      joined.parts.push(create(ModelNameUsageSchema, figuresOf(part, group)));
      joined.calls += group.calls;
      joined.failures += group.failures;
      joined.durations.absorb(group.durations);
    }
    this.#groups.set(name, joined);
  }

  async toMessages(slot: ScanSlot): Promise<CallUsage[]> {
    const messages: CallUsage[] = [];
    for (const [name, group] of this.#groups) {
      if (slot.mustPause) await slot.pause();
      messages.push(create(CallUsageSchema, { ...figuresOf(name, group), parts: group.parts }));
    }
    return messages.sort(slowestFirst);
  }

  #newGroup(name: string): Group | undefined {
    if (this.#groups.size === limits.usageNamesMax) return undefined;
    return this.#groups.getOrInsert(name, this.#emptyGroup());
  }

  #emptyGroup(): Group {
    return { calls: 0, failures: 0, durations: new DurationSet(this.#memory), parts: [] };
  }
}

function figuresOf(
  name: string,
  { calls, failures, durations }: Group,
): Pick<CallUsage, "name" | "calls" | "failures" | "durations"> {
  return { name, calls, failures, durations: durations.toDurations() };
}

function slowestFirst(a: CallUsage, b: CallUsage): number {
  const medianOf = ({ durations }: CallUsage): number => durations?.medianMs ?? -1;
  return medianOf(b) - medianOf(a) || b.calls - a.calls || compareCodePoints(a.name, b.name);
}
