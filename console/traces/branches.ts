/**
 * Parents, folding and filtering of the rows of a trace.
 *
 * @module
 */

import type { Row } from "../payload/spans.ts";
import type { TraceSpan } from "./records.ts";

export type SpanRow = Row<TraceSpan>;

interface Descendants {
  spans: number;
  failed: number;
}

export class Branches {
  readonly #parents = new Map<TraceSpan, TraceSpan>();
  readonly #below = new Map<TraceSpan, Descendants>();

  /** `rows` has children after their parent. */
  constructor(rows: readonly SpanRow[]) {
    const path: TraceSpan[] = [];
    for (const { span, depth } of rows) {
      path[depth] = span;
      const parent = path[depth - 1];
      if (parent) this.#parents.set(span, parent);
    }
    for (const { span } of rows.toReversed()) {
      const parent = this.#parents.get(span);
      if (parent === undefined) continue;
      const [own, sum] = [this.below(span), this.below(parent)];
      this.#below.set(parent, {
        spans: sum.spans + own.spans + 1,
        failed: sum.failed + own.failed + Number(span.isError),
      });
    }
  }

  parentOf(span: TraceSpan): TraceSpan | undefined {
    return this.#parents.get(span);
  }

  below(span: TraceSpan): Readonly<Descendants> {
    return this.#below.get(span) ?? { spans: 0, failed: 0 };
  }

  /** Returns the folded spans without those that hide `span`. */
  revealing(span: TraceSpan, folded: ReadonlySet<TraceSpan>): ReadonlySet<TraceSpan> {
    const rest = new Set(folded);
    for (let above = this.parentOf(span); above; above = this.parentOf(above)) rest.delete(above);
    return rest.size === folded.size ? folded : rest;
  }
}

export function unfoldedRows(rows: readonly SpanRow[], folded: ReadonlySet<TraceSpan>): SpanRow[] {
  let foldedDepth = Infinity;
  return rows.filter(({ span, depth }) => {
    if (depth > foldedDepth) return false;
    foldedDepth = folded.has(span) ? depth : Infinity;
    return true;
  });
}

export function matchingRows(rows: readonly SpanRow[], text: string): SpanRow[] {
  const words = text.toLowerCase().split(/\s+/);
  return rows.filter(({ span: { name, kind, tool, model, service, id, isError } }) => {
    const label = `${name} ${kind} ${tool} ${model} ${service} ${isError ? "failed" : ""}`.toLowerCase();
    return words.every((word) => label.includes(word) || word === id);
  });
}
