/**
 * A tracer that does not make a tool's span the active one puts the tool's subagent beside that span, and not within it.
 *
 * @module
 */

import { firstIndexWhere } from "../../../../core/bisect.ts";
import { areRelatedNames } from "../tool-likeness.ts";
import type { Span } from "../trace.ts";
import type { Exchange } from "./exchanges.ts";
import { neighboursMax } from "./model-calls.ts";
import type { Operation, SpanTree } from "./operations.ts";
import type { Outline } from "./outline.ts";
import { latestEndOf } from "./span-ends.ts";

/** Returns the tool that has run each such subagent: by the span of the agent, or by each of its spans if none has that kind. */
export function toolsBesideAgents({ tree, purposes }: Outline): Map<Span | undefined, Operation> {
  const ofAgents = new Map<Span | undefined, Operation>();
  const ofPlainSpans = new Map<Span | undefined, Operation>();
  for (const { call, exchange } of purposes) {
    const { agent } = call;
    if (exchange.delegatedBy === undefined || (agent === undefined && call !== exchange.first)) continue;
    const tool = toolDuring(agent ?? call.span, exchange.delegatedBy, tree);
    if (tool === undefined) continue;
    const wrapper = agent ?? wrapperOf(exchange, tool.span);
    if (wrapper !== undefined) (agent === undefined ? ofPlainSpans : ofAgents).set(wrapper, tool);
  }
  if (ofPlainSpans.size === 0) return ofAgents;
  for (const span of tree.spans) {
    const tool = span.parent?.kind === "tool" ? undefined : ofPlainSpans.get(span.parent);
    if (tool !== undefined) ofPlainSpans.getOrInsert(span, tool);
  }
  return new Map([...ofPlainSpans, ...ofAgents]);
}

function toolDuring(inner: Span, name: string, tree: SpanTree): Operation | undefined {
  const { operations } = tree;
  const end = firstIndexWhere(operations.length, (at) => (operations[at]?.startNs ?? 0n) > inner.startNs);
  return operations
    .slice(Math.max(0, end - neighboursMax), end)
    .findLast(
      ({ span }) =>
        areRelatedNames(span.tool, name) &&
        latestEndOf(span) >= inner.endNs &&
        tree.around(span).agent !== inner,
    );
}

/** Returns the nearest span that has all calls of the exchange, unless it has the tool too. */
function wrapperOf({ first, calls }: Exchange, tool: Span): Span | undefined {
  const aroundLast = lineOf((calls.at(-1) ?? first).span);
  const wrapper = lineOf(first.span).find((span) => aroundLast.includes(span));
  return wrapper === undefined || wrapper.startNs < tool.startNs || lineOf(tool).includes(wrapper)
    ? undefined
    : wrapper;
}

/** Returns the span and its nearest ancestors. */
function lineOf(span: Span): Span[] {
  const line: Span[] = [];
  for (
    let each: Span | undefined = span;
    each !== undefined && line.length < neighboursMax;
    each = each.parent
  )
    line.push(each);
  return line;
}
