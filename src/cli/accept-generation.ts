import { InvalidArgumentError } from "commander";
import { parseReference } from "../core/causes.ts";
import { parseDecimal } from "../core/tlog/checkpoint.ts";

/** The value of `--accept-generation`: one generation for every context, or generations by context id. */
export type GenerationFlag = number | Readonly<Record<string, number>>;

/** Adds one `N` or `CTX@N` to the earlier values of the flag. A context never gets two generations. */
export function addGeneration(text: string, earlier: GenerationFlag | undefined): GenerationFlag {
  const named = parseReference(text);
  const generation = named?.sequence ?? parseDecimal(text);
  if (generation === undefined || generation === 0)
    throw new InvalidArgumentError("It must be N or CTX@N, with a whole number from 1 on.");
  if (named === undefined && earlier === undefined) return generation;
  if (named === undefined || typeof earlier === "number" || Object.hasOwn(earlier ?? {}, named.contextId))
    throw new InvalidArgumentError(
      "A context has one accepted generation: give one N, or CTX@N once for each context.",
    );
  return { ...earlier, [named.contextId]: generation };
}
