import { firstIndexWhere } from "./bisect.ts";

interface Span {
  readonly from: number;
  readonly to: number;
}

/** The erased entries that no record has covered so far, as ascending runs. */
export class Unrecorded {
  readonly #runs: Span[] = [];

  get first(): number | undefined {
    return this.#runs[0]?.from;
  }

  get runCount(): number {
    return this.#runs.length;
  }

  /** Takes sequences in order. With `joinsLastRun` the entries since the last run count as erased too, which takes no memory. */
  add(sequence: number, joinsLastRun = false): void {
    const continues = joinsLastRun || this.#runs.at(-1)?.to === sequence - 1;
    const from = (continues ? this.#runs.pop()?.from : undefined) ?? sequence;
    this.#runs.push({ from, to: sequence });
  }

  cover({ from, to }: Span): void {
    const start = this.#firstWith((run) => run.to >= from);
    const end = this.#firstWith((run) => run.from > to);
    if (start === end) return;
    const rests = [
      { from: (this.#runs[start] as Span).from, to: from - 1 },
      { from: to + 1, to: (this.#runs[end - 1] as Span).to },
    ];
    this.#runs.splice(start, end - start, ...rests.filter((rest) => rest.from <= rest.to));
  }

  #firstWith(holds: (run: Span) => boolean): number {
    return firstIndexWhere(this.#runs.length, (index) => holds(this.#runs[index] as Span));
  }
}
