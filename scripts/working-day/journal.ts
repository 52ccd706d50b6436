import { appendFileSync } from "node:fs";

const countNames = [
  "people forgotten",
  "  of them in mid-turn",
  "  erased again after the upgrade",
  "  erased again after a running graph",
  "  erased again after an incomplete report",
  "  erased again after a node was away",
  "  seconds of the slowest erasure",
  "kills",
  "nodes paused",
  "nodes replaced",
  "backups",
  "backups that a restart broke off",
  "running chats compared",
  "running conversations followed in the console",
  "slow stops, which may lose their partial answer",
  "  of them lost",
] as const;

type CountName = (typeof countNames)[number];

const printedMax = 20;
const printedCharactersMax = 600;

/** The day's events, counts and differences. A file keeps every line. */
export class Journal {
  readonly differences: string[] = [];
  readonly counts = new Map<CountName, number>(countNames.map((name) => [name, 0]));
  readonly #file: string;
  readonly #startMs = Date.now();
  #isClosed = false;

  constructor(file: string) {
    this.#file = file;
  }

  note(text: string): void {
    if (!this.#isClosed) console.log(this.#write(text));
  }

  /** Prints a last line. The work that an interruption cuts off is no difference. */
  close(text: string): void {
    this.note(text);
    this.#isClosed = true;
  }

  /** Keeps a line for diagnosis, without printing it. */
  record(text: string): void {
    this.#write(text);
  }

  count(name: CountName, amount = 1): void {
    this.counts.set(name, (this.counts.get(name) ?? 0) + amount);
  }

  countHighest(name: CountName, value: number): void {
    this.counts.set(name, Math.max(this.counts.get(name) ?? 0, value));
  }

  /** Any difference fails the day. */
  differ(...differences: readonly string[]): void {
    if (this.#isClosed) return;
    for (const difference of differences) {
      const line = this.#write(`DIFFERENCE ${difference}`);
      if (this.differences.push(difference) <= printedMax) console.log(line.slice(0, printedCharactersMax));
    }
  }

  #write(text: string): string {
    const line = `${new Date(Date.now() - this.#startMs).toISOString().slice(11, 19)}  ${text}`;
    appendFileSync(this.#file, `${new Date().toISOString()}  ${line}\n`);
    return line;
  }
}
