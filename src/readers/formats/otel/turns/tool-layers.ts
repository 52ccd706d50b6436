/**
 * Tells whether two spans at the same place are layers of one run of a tool. A tool may also call another with its own arguments.
 *
 * @module
 */

import type { IsSameRun } from "../calls.ts";
import { areRelatedNames, includesSketch, type Leaf, Values } from "../tool-likeness.ts";
import type { Span } from "../trace.ts";

/** Returns a comparison that reads the values of each span once. */
export function toolLayerComparison(): IsSameRun<Span> {
  const knownArguments = new Map<Span, Values | undefined>();
  const knownResults = new Map<Span, readonly Leaf[] | undefined>();
  return (one, other) => {
    if (one.tool === other.tool && one.scope !== other.scope) return true;
    const [first, second] = [one, other].map((span) => knownArguments.getOrInsertComputed(span, argumentsOf));
    const given = first && second && (first.includes(second) || second.includes(first));
    // One function may run every tool, also those of a subagent.
    if (one.tool === other.tool) return given !== false || !first?.hasNames || !second?.hasNames;
    const areRelated = areRelatedNames(one.tool, other.tool);
    if (!(given ?? areRelated)) return false;
    if (one.isError && other.isError) return true;
    const [result, otherResult] = [one, other].map((span) =>
      knownResults.getOrInsertComputed(span, sketchOf),
    );
    // Without results, only a second instrumentation tells a layer from `get_order_items` within `get_order`.
    if (result === undefined || otherResult === undefined) return areRelated && one.scope !== other.scope;
    return includesSketch(result, otherResult) || includesSketch(otherResult, result);
  };
}

function argumentsOf({ contents: { input } }: Span): Values | undefined {
  return input.value === undefined ? undefined : new Values(input.value);
}

function sketchOf({ contents: { output } }: Span): readonly Leaf[] | undefined {
  return output.sketch ?? (output.value === undefined ? undefined : new Values(output.value).sketch);
}
