/**
 * Corrections as the tools write them.
 *
 * @module
 */

import type { EntryOptions } from "../../client/index.ts";
import { referenceText } from "../../core/causes.ts";
import { correctedCauses, correctionName, correctsName } from "../../core/corrections.ts";
import { limits } from "../../core/limits.ts";
import { checkRef } from "./refs.ts";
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
