import type { TurnUsage } from "./turn-usage.ts";

/** The turns that have one value of the compared label. */
export class ValueUsage {
  /** Empty for the turns without the label. */
  readonly value: string;
  readonly usage: TurnUsage;
  /** The list of a turn that has no other value. */
  readonly alone: readonly ValueUsage[] = [this];
  /** Of its steps in the period. */
  firstMs = Infinity;
  lastMs = -Infinity;
  /** Of its turns in the period before. */
  earlierFirstMs = Infinity;
  conversations = 0;
  failedConversations = 0;

  constructor(value: string, usage: TurnUsage) {
    this.value = value;
    this.usage = usage;
  }

  get isInPeriod(): boolean {
    return this.firstMs !== Infinity;
  }

  get isInPeriodBefore(): boolean {
    return this.earlierFirstMs !== Infinity;
  }

  /** Decides which value is earlier. */
  get sinceMs(): number {
    return Math.min(this.firstMs, this.earlierFirstMs);
  }

  /** Takes the same value in another part of the period. */
  merge(other: ValueUsage): void {
    this.usage.merge(other.usage);
    this.firstMs = Math.min(this.firstMs, other.firstMs);
    this.lastMs = Math.max(this.lastMs, other.lastMs);
    this.conversations += other.conversations;
    this.failedConversations += other.failedConversations;
  }
}

export const noValues: readonly ValueUsage[] = [];

/** Returns one of the lists if it has all values. */
export function unionOf(known: readonly ValueUsage[], added: readonly ValueUsage[]): readonly ValueUsage[] {
  if (known === added || known.length === 0) return added;
  return added.every((value) => known.includes(value)) ? known : [...new Set([...known, ...added])];
}
