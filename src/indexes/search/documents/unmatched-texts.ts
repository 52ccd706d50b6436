/** The length of a long chat's history. */
const totalLengthMax = 512 * 1024;
/** A shorter text is searched as quickly as it is kept. A longer one would displace too many others. */
const keptLength = { min: 32, max: 32 * 1024 } as const;

/** Recent texts without any word of one query. The spans of a chat repeat its history, so a search meets each text many times. */
export class UnmatchedTexts {
  readonly #texts = new Set<string>();
  #totalLength = 0;

  has(text: string): boolean {
    return isWorthKeeping(text) && this.#texts.has(text);
  }

  add(text: string): void {
    if (!isWorthKeeping(text)) return;
    if (this.#totalLength + text.length > totalLengthMax) {
      this.#texts.clear();
      this.#totalLength = 0;
    }
    this.#texts.add(text);
    this.#totalLength += text.length;
  }
}

function isWorthKeeping({ length }: string): boolean {
  return length >= keptLength.min && length <= keptLength.max;
}
