/**
 * Tells whether two spans at the same place are layers of one run of a tool. A tool may also call another with its own arguments.
 *
 * @module
 */

import type { IsSameRun } from "../calls.ts";
import { areRelatedNames, Values } from "../tool-likeness.ts";
import type { Span } from "../trace.ts";

type Recorded = Readonly<Record<"input" | "output", Values | undefined>>;

/** Returns a comparison that reads the values of each span once. */
export function toolLayerComparison(): IsSameRun<Span> {
  const known = new Map<Span, Recorded>();
  return (one, other) => {
    if (one.tool === other.tool && one.scope !== other.scope) return true;
    const first = known.getOrInsertComputed(one, recordedIn);
    const second = known.getOrInsertComputed(other, recordedIn);
    const given = agree(first.input, second.input);
    // One function may run every tool, also those of a subagent.
    if (one.tool === other.tool) return given !== false || !first.input?.hasNames || !second.input?.hasNames;
    if (given === false) return false;
    const returned = one.isError && other.isError ? true : agree(first.output, second.output);
    return areRelatedNames(one.tool, other.tool) ? returned !== false : given === true && returned === true;
  };
}

function recordedIn({ contents: { input, output } }: Span): Recorded {
  const valuesOf = (value: unknown): Values | undefined =>
    value === undefined ? undefined : new Values(value);
  return { input: valuesOf(input.value), output: valuesOf(output.value) };
}

/** Returns undefined if one is not recorded. */
function agree(one: Values | undefined, other: Values | undefined): boolean | undefined {
  return one && other && (one.includes(other) || other.includes(one));
}
