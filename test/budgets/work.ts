/** In the order of the columns of the budgets. */
export const counters = [
  "commits",
  "statements",
  "catalogQueries",
  "messages",
  "readings",
  "userSearches",
  "cleanUps",
] as const;
export type Counter = (typeof counters)[number];

/** Counted events. A label tells them apart: the text of a statement, the kind of a message. */
export class Work {
  readonly #counts = new Map<Counter, Map<string, number>>();

  add(counter: Counter, label: string, count: number): void {
    const byLabel = this.#counts.get(counter) ?? new Map<string, number>();
    this.#counts.set(counter, byLabel.set(label, (byLabel.get(label) ?? 0) + count));
  }

  subtract(other: Work): void {
    for (const counter of counters)
      for (const [label, count] of other.events(counter)) this.add(counter, label, -count);
  }

  /** The most frequent first. */
  events(counter: Counter): [label: string, count: number][] {
    return [...(this.#counts.get(counter) ?? [])]
      .filter(([, count]) => count > 0)
      .sort((a, b) => b[1] - a[1]);
  }

  total(counter: Counter): number {
    return this.events(counter).reduce((sum, [, count]) => sum + count, 0);
  }
}
