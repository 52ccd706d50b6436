import { alternate, type Compared } from "../../measure/alternate.ts";
import { median } from "../../measure/statistics.ts";
import type { Ledger } from "../../peers/ledger.ts";

export const hitsWanted = 10;

export interface Question {
  readonly words: readonly string[];
  /** Undefined for all contexts. */
  readonly contextId: string | undefined;
}

/** Answers a question, and returns the number of hits. */
export type Answerer = (question: Question) => Promise<number> | number;

/** Asks through `GET /v1/search`. Throws unless the answer is complete. */
export function ledgerAnswerer({ url }: Ledger): Answerer {
  return async ({ words, contextId }) => {
    const place = contextId === undefined ? { prefix: "" } : { context: contextId };
    const query = new URLSearchParams({ ...place, q: words.join(" "), limit: String(hitsWanted) });
    const response = await fetch(`${url}/v1/search?${query.toString()}`);
    const text = await response.text();
    if (!response.ok) throw new Error(`Cannot search: ${response.status} ${text}`);
    const { hits, complete } = JSON.parse(text) as { hits: readonly unknown[]; complete: boolean };
    if (!complete) throw new Error(`A search was not complete: ${text.slice(-500)}`);
    return hits.length;
  };
}

/**
 * Compares the p50 in milliseconds. Each turn has its own questions, and the first turn is not counted.
 * Throws as {@link checkSameHits} does.
 */
export async function compareAnswerers(
  turns: readonly (readonly Question[])[],
  answerers: readonly [ours: Answerer, theirs: Answerer],
): Promise<Compared> {
  const [ours, theirs] = [new Turns(turns, answerers[0]), new Turns(turns, answerers[1])];
  const compared = await alternate(
    turns.length - 1,
    () => ours.nextP50Ms(),
    () => theirs.nextP50Ms(),
  );
  checkSameHits(ours, theirs);
  return compared;
}

/** Throws if the numbers of hits differ by more than a tenth; stems differ a little. */
export function checkSameHits(ours: Turns, theirs: Turns): void {
  if (Math.abs(ours.hits - theirs.hits) >= theirs.hits / 10)
    throw new Error(`The same questions had ${ours.hits} and ${theirs.hits} hits`);
}

/** Asks the questions of one turn after another, and counts the hits. */
export class Turns {
  hits = 0;
  readonly #remaining: (readonly Question[])[];
  readonly #answer: Answerer;

  constructor(turns: readonly (readonly Question[])[], answer: Answerer) {
    this.#remaining = [...turns];
    this.#answer = answer;
  }

  async nextP50Ms(): Promise<number> {
    const times: number[] = [];
    for (const question of this.#remaining.shift() ?? []) {
      const beganMs = performance.now();
      const hits = await this.#answer(question);
      times.push(performance.now() - beganMs);
      this.hits += hits;
    }
    return median(times);
  }
}
