/**
 * Leads from entries to their current versions, by `replaces` and `retire` alone. The search option `current` also takes a cause with
 * the same key for a corrected entry, but a reply looks just the same.
 *
 * @module
 */

import { correctionKinds, correctionName } from "../../core/corrections.ts";
import { cutText, type Effect, type EffectReader, type LinkedEntry } from "./effect-reader.ts";

/** Corrections in a row that are followed. */
const stepsMax = 200;

export class DeclaredCorrections {
  readonly #reader: EffectReader;
  /** The newest correction of each entry that was looked up, by its id. */
  readonly #newest = new Map<string, Effect | undefined>();

  constructor(reader: EffectReader) {
    this.#reader = reader;
  }

  /** Finds the current versions, each with `around` neighbours on both sides. */
  async lookUp(entries: readonly LinkedEntry[], around: number): Promise<void> {
    const newest = this.#newest;
    const query = {
      around,
      filters: () => ({ [`meta.${correctionName}`]: correctionKinds }),
      isOpen: ({ id }: LinkedEntry) => newest.get(id) === undefined,
    };
    for (let step = 0; ; step += 1) {
      const ends = entries.map((entry) => this.currentOf(entry)?.linked ?? entry);
      const open = new Map(ends.filter(({ id }) => !newest.has(id)).map((end) => [end.id, end]));
      if (open.size === 0) return;
      for (const id of open.keys()) newest.set(id, undefined);
      if (step === stepsMax) {
        this.#reader.gaps.add(cutText);
        return;
      }
      for await (const effect of this.#reader.effectsOf([...open.values()], query))
        for (const id of effect.linked.corrected)
          if (open.has(id) && newest.get(id) === undefined) newest.set(id, effect);
    }
  }

  /** Returns undefined unless the entry was looked up and has a correction. */
  currentOf({ id }: LinkedEntry): Effect | undefined {
    const correction = this.#newest.get(id);
    return correction && (this.currentOf(correction.linked) ?? correction);
  }

  /** Returns the field `replaced_by` or `retired_by` of a corrected entry. */
  markOf(entry: LinkedEntry): object | undefined {
    const current = this.currentOf(entry)?.linked;
    return current && { [current.isRetirement ? "retired_by" : "replaced_by"]: current.ref };
  }
}
