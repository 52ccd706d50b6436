/**
 * Corrections as the tools write and show them.
 *
 * @module
 */

import type { EntryOptions, LedgerEntry } from "../../client/index.ts";
import { referenceText } from "../../core/causes.ts";
import { correctedCauses, correctionName, correctsName, isRetirement } from "../../core/corrections.ts";
import { limits } from "../../core/limits.ts";
import { checkRef, refOf } from "./refs.ts";
import type { Call } from "./tool.ts";

/** A correction also names the earlier versions in the same context, so that erasing one version does not bring back another. */
export async function correctionOptions(
  { client, signal }: Call,
  replaces: readonly string[],
  causes: readonly string[],
  kind: "replaces" | "retires",
): Promise<Pick<EntryOptions, "causes" | "metadata">> {
  const corrected = new Set(replaces);
  for (const { contextId, sequence } of replaces.map((ref) => checkRef("replaces", ref))) {
    const [entry] = await client.last(contextId, { before: BigInt(sequence) + 1n, limit: 1, signal });
    for (const earlier of correctedCauses({ metadata: Object.entries(entry?.metadata ?? {}) }))
      if (earlier.contextId === contextId && corrected.size + causes.length < limits.causesMax)
        corrected.add(referenceText(earlier));
  }
  const all = [...new Set([...corrected, ...causes])];
  const named = all.length > corrected.size && { [correctsName]: [...corrected].join("\n") };
  return { causes: all, metadata: { [correctionName]: kind, ...named } };
}

/** Marks the entries of a list that begins with the newest, by the corrections that it has passed. */
export class ListMarks {
  readonly #marks = new Map<string, object>();

  /** Returns the mark of the next entry. */
  of({ context, sequence, metadata }: LedgerEntry): object | undefined {
    const [ref, entry] = [refOf(context, sequence), { metadata: Object.entries(metadata) }];
    const own = this.#marks.get(ref);
    for (const cause of correctedCauses(entry).map(referenceText))
      if (!this.#marks.has(cause)) this.#marks.set(cause, own ?? markOf(ref, isRetirement(entry)));
    return own;
  }
}

export function markOf(current: string, isRetired: boolean): object {
  return { [isRetired ? "retired_by" : "replaced_by"]: current };
}
