import { LedgerError } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";

/** The parts of a selection that cannot be read. They fail the call, unless the caller has asked to have them listed. */
export class Gaps {
  readonly #areAllowed: boolean;
  readonly #seen = new Set<string>();
  readonly #untold: string[] = [];

  constructor(areAllowed: boolean) {
    this.#areAllowed = areAllowed;
  }

  /** Notes a gap once. Throws `failure` unless gaps are allowed. */
  add(text: string, failure: LedgerError): void {
    if (!this.#areAllowed) throw failure;
    const told = this.#seen.size < limits.scanGapsMax ? text : "further gaps are not listed";
    if (this.#seen.has(told)) return;
    this.#seen.add(told);
    this.#untold.push(told);
  }

  /** Like `add`, for a failure that says nothing of gaps itself. */
  readonly onGap = (text: string, { code, facts }: LedgerError, remedy = gapsRemedy): void =>
    this.add(text, new LedgerError(code, text, { ...facts, remedy }));

  /** Returns the gaps that were added since the last call. */
  take(): string[] {
    return this.#untold.splice(0);
  }
}

export const gapsRemedy = "allow gaps (allow_gaps, --allow-gaps) to get the rest";
