/**
 * The input, the output and the error of a trace, each as one line. The download is bounded, however large the trace is.
 *
 * @module
 */

import type { LedgerEntry } from "../../src/client/entry.ts";
import type { LedgerClient } from "../../src/client/ledger-client.ts";
import { shortened } from "../../src/core/json-view.ts";
import { contentsOf, type Side, type SpanContents } from "../../src/readers/formats/otel/span-contents.ts";
import { jsonOf, type Part } from "../../src/readers/message.ts";
import { lineOf, unquoted } from "../payload/json.ts";
import { rowsOf } from "../payload/spans.ts";
import { logIn, recordOf, spansIn, type TraceSpan } from "./records.ts";
import type { TraceSummary } from "./trace-summary.ts";

export interface Excerpt {
  readonly text: string;
  /** The name of its span, unless that is the root. */
  readonly from: string;
  readonly sequence: bigint;
}

export type TraceExcerpts = Readonly<Record<"input" | "output" | "error", Excerpt | undefined>>;

type Ledger = Pick<LedgerClient, "get" | "search">;
type Entries = Map<bigint, LedgerEntry>;

/** Of each end of a trace. */
const entriesMax = 24;
const entriesPerCall = 8;
const bytesMax = 512 * 1024;

export async function excerptsOf(
  ledger: Ledger,
  trace: TraceSummary,
  signal: AbortSignal,
): Promise<TraceExcerpts> {
  const { contextId, name, hasRoot, failed } = trace;
  const entries: Entries = new Map();
  // A root ends last, and mostly has all that is needed.
  for await (const entry of ledger.get(contextId, { key: "span", newestFirst: true, limit: 1, signal }))
    entries.set(entry.sequence, entry);
  const ofLast = excerptsIn(entries);
  const isTold = ({ input, output, error }: TraceExcerpts): boolean =>
    input?.from === "" && (output ?? error)?.from === "" && (failed === 0 || error !== undefined);
  if (isTold(ofLast)) return ofLast;

  if (await readEnd(ledger, contextId, true, entries, signal)) return excerptsIn(entries);
  await readEnd(ledger, contextId, false, entries, signal);
  const spans = [...entries.values()].flatMap(spansIn);
  const lacking = [
    ...(hasRoot && !spans.some(({ parentId }) => parentId === "") ? [{ "span.name": name }] : []),
    ...(failed > 0 && !spans.some(({ isError }) => isError) ? [{ "span.status": "error" }] : []),
  ];
  for (const where of lacking) {
    const { hits } = await ledger.search({ context: contextId, key: "span", where, limit: 1, signal });
    // A hit may lack its payload.
    for (const hit of hits)
      for await (const entry of ledger.get(contextId, { after: hit.entry.sequence - 1n, limit: 1, signal }))
        entries.set(entry.sequence, entry);
  }
  return excerptsIn(entries);
}

/** Adds the first or the last entries. Returns true if the trace has no others. */
async function readEnd(
  ledger: Ledger,
  contextId: string,
  newestFirst: boolean,
  entries: Entries,
  signal: AbortSignal,
): Promise<boolean> {
  let bound = 0n;
  for (let read = 0, bytes = 0; read < entriesMax && bytes < bytesMax; read += entriesPerCall) {
    const range = newestFirst ? { before: bound, newestFirst } : { after: bound };
    const page = await Array.fromAsync(ledger.get(contextId, { ...range, limit: entriesPerCall, signal }));
    for (const entry of page) {
      entries.set(entry.sequence, entry);
      bytes += entry.payload.length;
      bound = entry.sequence;
    }
    if (page.length < entriesPerCall || (newestFirst && bound === 1n)) return true;
  }
  return false;
}

/** Prefers the root. Among spans equally near to it, the first has the input and the error, and the last the output. */
function excerptsIn(entries: Entries): TraceExcerpts {
  const all = [...entries.values()].sort((one, other) => Number(one.sequence - other.sequence));
  const logs = Map.groupBy(
    all.flatMap((entry) => logIn(entry) ?? []),
    ({ spanId }) => spanId,
  );
  const known = new Map<TraceSpan, SpanContents>();
  const read = (span: TraceSpan): SpanContents => {
    const own = (logs.get(span.id) ?? []).map(({ entry }) => recordOf(entry.payload));
    const contents = known.get(span) ?? contentsOf(recordOf(span.json), own);
    known.set(span, contents);
    return contents;
  };
  const rows = rowsOf(all.flatMap(spansIn));
  const nearest = (
    textOf: (span: TraceSpan) => string,
    order: (one: TraceSpan, other: TraceSpan) => number,
  ): Excerpt | undefined => {
    const levelOf = ({ depth, span }: (typeof rows)[number]): number => depth + Number(span.parentId !== "");
    for (const { span } of rows.toSorted((a, b) => levelOf(a) - levelOf(b) || order(a.span, b.span))) {
      const text = shortened(textOf(span).trim()).replaceAll(/\s+/g, " ");
      if (text !== "")
        return { text, from: span.parentId === "" ? "" : span.name, sequence: span.entry.sequence };
    }
    return undefined;
  };
  const firstStart = (one: TraceSpan, other: TraceSpan): number => Number(one.start - other.start);
  const lastEnd = (one: TraceSpan, other: TraceSpan): number => Number(other.facts.endNs - one.facts.endNs);
  const hasCrashed = rows.some(({ span }) => span.parentId === "" && span.isError);
  return {
    input: nearest((span) => sideText(read(span).input, "user"), firstStart),
    // What a step has returned before a crash is not the output of the run.
    output: nearest(
      (span) => (hasCrashed && span.parentId !== "" ? "" : sideText(read(span).output, "assistant")),
      lastEnd,
    ),
    error: nearest((span) => (span.isError ? errorText(read(span)) : ""), firstStart),
  };
}

function errorText({ failures, errorType }: SpanContents): string {
  return failures.findLast(({ message }) => message !== "")?.message ?? errorType ?? "";
}

/** Of messages it takes the last one of the role, since each call repeats the conversation so far. */
function sideText({ messages, value }: Side, role: string): string {
  const isText = ({ kind }: Part): boolean => kind === "text";
  const { parts = [] } =
    messages.findLast((message) => message.role === role && message.parts.some(isText)) ??
    messages.at(-1) ??
    {};
  const text = (parts.some(isText) ? parts.filter(isText) : parts).map(partText).join(" ").trim();
  if (text !== "" || value === undefined || value === null) return text;
  const line = lineOf(unquoted(jsonOf(value)));
  return line === "{}" ? "" : line;
}

function partText(part: Part): string {
  if (part.kind === "text") return shortened(part.text.trim());
  if (part.kind === "call") return `${part.name}(${lineOf(unquoted(part.arguments))})`;
  return part.kind === "result" || part.kind === "data" ? lineOf(part.value) : "";
}
