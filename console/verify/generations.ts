import type { AcceptedGeneration } from "../../src/client/accepted-generation.ts";
import { parseReference } from "../../src/core/causes.ts";
import { quote } from "../../src/core/errors.ts";
import { parseDecimal } from "../../src/core/tlog/checkpoint.ts";

/** Reads the values of `--accept-generation`, one on each line. Returns undefined if there is none. */
export function generationsIn(text: string): AcceptedGeneration | undefined {
  const lines = text.split("\n").flatMap((line) => line.trimEnd() || []);
  const named = new Map<string, number>();
  for (const line of lines) {
    const reference = parseReference(line);
    const generation = reference?.sequence ?? parseDecimal(line.trim());
    if (generation === undefined || generation === 0)
      throw new Error(`The generation ${quote(line)} must be N or CONTEXT@N, with a whole number from 1 on.`);
    if (reference === undefined && lines.length === 1) return generation;
    if (reference === undefined || named.has(reference.contextId))
      throw new Error(
        "A context has one accepted generation: give one N, or CONTEXT@N once for each context.",
      );
    named.set(reference.contextId, generation);
  }
  return named.size === 0 ? undefined : Object.fromEntries(named);
}
