import { create } from "@bufbuild/protobuf";
import { compareCodePoints } from "../../core/entry.ts";
import { limits } from "../../core/limits.ts";
import { type CallUsage, CallUsageSchema } from "../../gen/converge/ledger/v1/usage_pb.ts";
import type { DistributionMemory } from "../scan/distribution.ts";
import type { ScanSlot } from "../scan/scan-pool.ts";
import type { StepRow } from "../../readers/rows/step-rows.ts";
import { DurationSet } from "./durations.ts";

interface Group {
  calls: number;
  failures: number;
  readonly durations: DurationSet;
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

  async toMessages(slot: ScanSlot): Promise<CallUsage[]> {
    const messages: CallUsage[] = [];
    for (const [name, { calls, failures, durations }] of this.#groups) {
      if (slot.mustPause) await slot.pause();
      messages.push(create(CallUsageSchema, { name, calls, failures, durations: durations.toDurations() }));
    }
    return messages.sort(slowestFirst);
  }

  #newGroup(name: string): Group | undefined {
    if (this.#groups.size === limits.usageNamesMax) return undefined;
    return this.#groups.getOrInsert(name, {
      calls: 0,
      failures: 0,
      durations: new DurationSet(this.#memory),
    });
  }
}

function slowestFirst(a: CallUsage, b: CallUsage): number {
  const medianOf = ({ durations }: CallUsage): number => durations?.medianMs ?? -1;
  return medianOf(b) - medianOf(a) || b.calls - a.calls || compareCodePoints(a.name, b.name);
}
