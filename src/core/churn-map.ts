/** A copy costs little beside so many deletions. */
const deletionsPerCopyMin = 64;

/**
 * A Map for entries that come and go with every request. JavaScriptCore links each table that a Map has outgrown to the next one. Once a
 * Map is in the old generation, all its later tables therefore survive until a full collection: about 100 bytes for each deletion.
 * Moving the entries to a new Map now and then breaks that chain.
 */
export class ChurnMap<Key, Value> {
  #entries = new Map<Key, Value>();
  #deletions = 0;

  get size(): number {
    return this.#entries.size;
  }

  get(key: Key): Value | undefined {
    return this.#entries.get(key);
  }

  set(key: Key, value: Value): void {
    this.#entries.set(key, value);
  }

  delete(key: Key): void {
    if (!this.#entries.delete(key)) return;
    this.#deletions += 1;
    if (this.#deletions < deletionsPerCopyMin + 4 * this.#entries.size) return;
    this.#entries = new Map(this.#entries);
    this.#deletions = 0;
  }

  /** Returns a copy, oldest first. */
  values(): Value[] {
    return [...this.#entries.values()];
  }
}
