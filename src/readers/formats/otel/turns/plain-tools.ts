/**
 * A program may trace a tool as it traces any function, in a span without a kind. Its name and its time tell that it is the tool.
 *
 * @module
 */

import { plainNameOf } from "../tool-likeness.ts";
import type { Span } from "../trace.ts";
import type { Exchange } from "./exchanges.ts";
import { byStart, type Operation, operationOf, type SpanTree } from "./operations.ts";
import { earliestEndOf } from "./span-ends.ts";

interface Wait {
  readonly tool: string;
  readonly traceId: string;
  /** The starts of the call that has asked for the tool, and of the one that has got its result. */
  readonly startNs: bigint;
  readonly endNs: bigint;
}

/** Returns the plain spans that are named as a tool and ran while a model waited for it. `others` are the other runs of tools. */
export function plainToolsOf(
  exchanges: readonly Exchange[],
  tree: SpanTree,
  others: readonly Operation[],
): Operation[] {
  const withTools = new Set(
    [...tree.operations.filter(({ span }) => span.kind === "tool"), ...others].map(
      ({ span }) => span.traceId,
    ),
  );
  const waits = exchanges.flatMap(waitsOf).filter(({ traceId }) => !withTools.has(traceId));
  if (waits.length === 0) return [];
  const plain = tree.spans.filter(
    (span) => span.kind === "other" && (span.parent === undefined || keyOf(span.parent) !== keyOf(span)),
  );
  const latestFirst = Map.groupBy(plain.toSorted(byStart).toReversed(), keyOf);
  return waits.toSorted(byStart).flatMap(({ tool, traceId, startNs, endNs }) => {
    const spans = latestFirst.get(keyOf({ traceId, name: tool })) ?? [];
    while ((spans.at(-1)?.startNs ?? startNs) < startNs) spans.pop();
    const span = spans.at(-1);
    // Between two calls with the same start, the times cannot tell where it stands.
    if (span === undefined || (startNs < endNs ? earliestEndOf(span) : span.endNs) > endNs) return [];
    spans.pop();
    // Its result comes after the messages of a subagent within it, and before the next call.
    const resultNs = tree.endOf(span);
    return { ...operationOf([span]), calledAs: tool, startNs: resultNs < endNs ? resultNs : endNs };
  });
}

function waitsOf({ calls }: Exchange): Wait[] {
  return calls.flatMap(({ answer, span: { traceId }, startNs }, at) => {
    const endNs = calls[at + 1]?.startNs;
    if (answer === undefined || endNs === undefined) return [];
    return answer.parts.flatMap((part) =>
      part.kind === "call" ? { tool: part.name, traceId, startNs, endNs } : [],
    );
  });
}

/** The name of a method may have its class or its module before it. */
function keyOf({ traceId, name }: Pick<Span, "traceId" | "name">): string {
  return `${traceId} ${plainNameOf(name.slice(name.lastIndexOf(".") + 1))}`;
}
