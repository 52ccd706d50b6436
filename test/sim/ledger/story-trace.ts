/** A hash over what happens in a simulation: two runs are the same if it is. */
export class StoryTrace {
  readonly #hasher = new Bun.CryptoHasher("sha256");
  readonly #print: ((line: string) => void) | undefined;

  constructor(print?: (line: string) => void) {
    this.#print = print;
  }

  note(...what: readonly (string | number)[]): void {
    const line = what.join(" ");
    this.#hasher.update(`${line}\n`);
    this.#print?.(line);
  }

  /** Prints a call with its answer, if anything is printed. Byte strings are left out. */
  detail(...what: readonly unknown[]): void {
    this.#print?.(
      JSON.stringify(what, (_, value: unknown) => {
        if (ArrayBuffer.isView(value)) return undefined;
        return typeof value === "bigint" ? String(value) : value;
      }).replaceAll('"', ""),
    );
  }

  /** 64 hex digits. Nothing can be noted afterwards. */
  digest(): string {
    return this.#hasher.digest("hex");
  }
}
