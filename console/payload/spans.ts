/**
 * Finds OpenTelemetry spans in OTLP JSON, and arranges them as trees.
 *
 * @module
 */

import { exactDuration, roughly } from "../shell/format.ts";
import { showsExact } from "../shell/preferences.ts";
import type { Json } from "../../src/core/json-view.ts";
import { nanosecondsOf } from "../../src/readers/formats/otel/telemetry-record.ts";
import { fieldsOf, itemsOf, lineOf, membersOf } from "./json.ts";

export interface Span {
  readonly json: Json;
  readonly traceId: string;
  readonly id: string;
  readonly parentId: string;
  readonly name: string;
  readonly start: bigint;
  /** Nanoseconds; undefined if it has no end, or ends before it starts. */
  readonly length: number | undefined;
  readonly isError: boolean;
}

export interface Row<Of extends Span = Span> {
  readonly span: Of;
  readonly depth: number;
  /** Why a span with a parent stands at the top. */
  readonly note: "" | "parent missing" | "cycle of parents";
  /** The time axis of its trace. */
  readonly axis: { readonly start: bigint; readonly length: number };
}

export const spansMax = 2000;

/** Returns the spans in a value; none if there are too many, or something else stands among them. */
export function spansOf(json: Json): Span[] {
  let items = itemsOf(json, spansMax);
  for (const name of ["resourceSpans", "scopeSpans", "spans"]) {
    if (fieldsOf(items[0]).spanId) break;
    const inner: Json[] = [];
    for (const item of items) {
      const fields = fieldsOf(item);
      const isEmptyScope = fields.scope && !fields.spans && !fields.spanId;
      if (!isEmptyScope) inner.push(...itemsOf(fields[name] ?? item, spansMax));
      if (inner.length > spansMax) return [];
    }
    items = inner;
  }
  const spans = items.map(spanIn);
  return spans.every((span) => span !== undefined) ? spans : [];
}

function spanIn(json: Json): Span | undefined {
  const fields = fieldsOf(json);
  const start = nanosecondsOf(lineOf(fields.startTimeUnixNano));
  if (!fields.spanId || start === undefined) return undefined;
  const isError = /^2$|ERROR/.test(lineOf(fieldsOf(fields.status).code));
  return { ...spanOf(json, (name) => lineOf(fields[name]), start), isError };
}

/** `text` gives a field by its name in OTLP JSON. `timeNs` stands in for the times that the span lacks. The caller judges errors. */
export function spanOf(json: Json, text: (name: string) => string, timeNs: bigint): Span {
  const end = nanosecondsOf(text("endTimeUnixNano"));
  const start = nanosecondsOf(text("startTimeUnixNano")) ?? end ?? timeNs;
  return {
    json,
    traceId: text("traceId"),
    id: text("spanId"),
    parentId: text("parentSpanId").replace(/^0+$/, ""),
    name: text("name"),
    start,
    length: end === undefined || end < start ? undefined : Number(end - start),
    isError: false,
  };
}

/** Like `membersOf`, for attributes: an object, or the list of keys and typed values that OTLP JSON has. */
export function attributesIn(json: Json | undefined, from: number, to: number): [[string, Json][], number] {
  const [members, total] = json ? membersOf(json, from, to) : [[], 0];
  const pairs = members.map(([name, item]): [string, Json] => {
    if (name) return [lineOf(name), item];
    const { key, value = item } = fieldsOf(item);
    const [only = value, more] = key ? Object.values(fieldsOf(value)) : [item];
    return [lineOf(key) || "attributes", more ? value : only];
  });
  return [pairs, total];
}

/** Returns the list of a span's events, and their number. */
export function eventsIn({ json }: Span): { readonly list: Json; readonly count: number } | undefined {
  const { events: list } = fieldsOf(json);
  const [, count = 0] = list ? membersOf(list, 0, 0) : [];
  return list && count > 0 ? { list, count } : undefined;
}

/** Returns each span once: the newest trace first, and children after their parent in the order of their start. */
export function rowsOf<Of extends Span>(spans: readonly Of[]): Row<Of>[] {
  const sorted = spans.toSorted((a, b) => Number(a.start - b.start));
  return [...Map.groupBy(sorted, (span) => span.traceId).values()].reverse().flatMap(treeOf);
}

function treeOf<Of extends Span>(spans: readonly Of[]): Row<Of>[] {
  const start = spans[0]?.start ?? 0n;
  const length = spans.reduce(
    (end, span) => Math.max(end, Number(span.start - start) + (span.length ?? 0)),
    0,
  );
  const axis = { start, length };
  const ids = new Set(spans.map((span) => span.id));
  const children = Map.groupBy(spans, (span) => span.parentId);
  const rows = new Map<Of, Row<Of>>();
  // Spans that no root leads to have a cycle among their ancestors.
  for (const span of [...spans.filter(({ parentId }) => !ids.has(parentId)), ...spans]) {
    const note = span.parentId === "" ? "" : ids.has(span.parentId) ? "cycle of parents" : "parent missing";
    const waiting: Row<Of>[] = [{ span, depth: 0, note, axis }];
    for (let row = waiting.pop(); row; row = waiting.pop()) {
      if (rows.has(row.span)) continue;
      rows.set(row.span, row);
      for (const child of children.get(row.span.id)?.splice(0).reverse() ?? [])
        waiting.push({ span: child, depth: row.depth + 1, note: "", axis });
    }
  }
  return [...rows.values()];
}

export function duration(ns: number | undefined): string {
  if (ns === undefined) return "no end";
  if (showsExact.value) return exactDuration(ns / 1e6);
  if (ns < 1e9) return `${roughly(ns / 1e6)} ms`;
  return ns < 600e9 ? `${roughly(ns / 1e9)} s` : `${roughly(ns / 60e9)} min`;
}
