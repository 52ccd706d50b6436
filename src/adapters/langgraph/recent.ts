/** A map that forgets what was used least recently once the sizes of its values pass a bound. */
export class Recent<T> {
  readonly #values = new Map<string, T>();
  readonly #sizeMax: number;
  readonly #sizeOf: (value: T) => number;
  #size = 0;

  constructor(sizeMax: number, sizeOf: (value: T) => number = () => 1) {
    this.#sizeMax = sizeMax;
    this.#sizeOf = sizeOf;
  }

  get(key: string): T | undefined {
    const value = this.#values.get(key);
    if (value !== undefined) this.set(key, value);
    return value;
  }

  set(key: string, value: T): void {
    this.delete(key);
    if (this.#sizeOf(value) > this.#sizeMax) return;
    this.#values.set(key, value);
    this.#size += this.#sizeOf(value);
    while (this.#size > this.#sizeMax) this.delete(this.#values.keys().next().value ?? "");
  }

  delete(key: string): void {
    const value = this.#values.get(key);
    if (value === undefined) return;
    this.#values.delete(key);
    this.#size -= this.#sizeOf(value);
  }

  deleteAll(prefix: string): void {
    for (const key of this.#values.keys()) if (key.startsWith(prefix)) this.delete(key);
  }
}
