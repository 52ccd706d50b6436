/** The weight of the newest commit in the averages. The one large commit after a pause must not make the next pause longer. */
const weight = 1 / 32;
const heavyLoad = { contexts: 16, entries: 256 } as const;
const lightLoad = { contexts: 16, entries: 48 } as const;

/** The average size of the recent commits. Under a light load short pauses matter, under a heavy one the work for an entry. */
export class CommitLoad {
  #entries = 0;
  #contexts = 0;

  get isHeavy(): boolean {
    return this.#contexts >= heavyLoad.contexts || this.#entries >= heavyLoad.entries;
  }

  get isLight(): boolean {
    return this.#contexts < lightLoad.contexts && this.#entries < lightLoad.entries;
  }

  committed(entries: number, contexts: number): void {
    this.#entries += weight * (entries - this.#entries);
    this.#contexts += weight * (contexts - this.#contexts);
  }
}
