import type { Edit } from "../edited-sources.ts";
import type { SeedRange } from "../seeds.ts";

/** The sources without one rule of the design, and what a simulation without it must find. */
export interface Mutant {
  readonly name: string;
  /** The rule that is left out. */
  readonly rule: string;
  readonly edits: readonly Edit[];
  /** At least one of these kinds of violations is found. */
  readonly finds: readonly string[];
  readonly range: Pick<SeedRange, "writeCopies" | "membership"> & Partial<SeedRange>;
}

/** What breaks the promise of a setting with which nothing that was acknowledged changes. */
export const unfaithful = ["lost", "changed", "reader", "fork", "order", "twice", "batch"];
