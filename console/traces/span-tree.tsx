/**
 * Spans as a tree on a time axis. Only the rows in sight exist in the page.
 *
 * @module
 */

import type { JSX } from "preact";
import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { duration, type Row } from "../payload/spans.ts";
import { ProofBadge, type ProofState, useProofs } from "../proof/proofs.tsx";
import { count } from "../shell/format.ts";
import { Badge, Text, Time } from "../shell/parts.tsx";
import { entryLink } from "../shell/router.ts";
import type { Branches, SpanRow } from "./branches.ts";
import type { TraceSpan } from "./records.ts";

interface TreeProps {
  readonly contextId: string;
  readonly rows: readonly SpanRow[];
  readonly branches: Branches;
  readonly folded: ReadonlySet<TraceSpan>;
  readonly selected: TraceSpan | undefined;
  /** The selected span is scrolled into sight whenever this changes. */
  readonly choice: unknown;
  /** True for the hits of a filter, which stand without their parents. */
  readonly isFlat: boolean;
  readonly hasOneAxis: boolean;
  readonly onSelect: (span: TraceSpan) => void;
  readonly onFold: (span: TraceSpan) => void;
}

/** As in traces.css. */
const rowPx = 40;
const spareRows = 6;
const indentMax = 10;

export function SpanTree(props: TreeProps): JSX.Element {
  const { contextId, rows, branches, folded, selected, choice, isFlat, hasOneAxis, onSelect, onFold } = props;
  const box = useRef<HTMLDivElement>(null);
  const [topRow, setTopRow] = useState(0);
  const at = useMemo(() => rows.findIndex(({ span }) => span === selected), [rows, selected]);
  const first = Math.max(0, Math.min(topRow, rows.length - 1) - spareRows);
  const end = Math.min(rows.length, topRow + Math.ceil(innerHeight / rowPx) + spareRows);
  const inSight = Array.from({ length: Math.max(0, end - first) }, (_, index) => first + index);
  // Screen readers need the active row, wherever it is.
  const indexes = at < 0 || inSight.includes(at) ? inSight : [...inSight, at].sort((a, b) => a - b);
  const proofOf = useProofs(
    contextId,
    indexes.flatMap((index) => rows[index]?.span.entry ?? []),
  );
  const scrollTo = (top: number): void => {
    box.current?.scrollTo({ top });
    setTopRow(Math.floor((box.current?.scrollTop ?? 0) / rowPx));
  };

  // Spans arrive after their children, so new rows come above the ones that are being read.
  const before = useRef(rows);
  const scrolledPx = box.current?.scrollTop ?? 0;
  useLayoutEffect(() => {
    const was = Math.floor(scrolledPx / rowPx);
    const anchor = before.current[was]?.span;
    const now = rows.findIndex(({ span }) => span === anchor);
    before.current = rows;
    if (scrolledPx > 0) scrollTo(now < 0 ? 0 : scrolledPx + (now - was) * rowPx);
  }, [rows]);
  useLayoutEffect(() => {
    if (box.current === null || at < 0) return;
    const { scrollTop, clientHeight } = box.current;
    const [above, below] = [scrollTop - at * rowPx, (at + 1) * rowPx - scrollTop - clientHeight];
    if (Math.max(above, below) > 2 * rowPx) scrollTo(at * rowPx - clientHeight / 2);
    else if (above > 0) scrollTo(scrollTop - above);
    else if (below > 0) scrollTo(scrollTop + below);
  }, [choice, selected]);

  const hasBranch = (span: TraceSpan): boolean => !isFlat && branches.below(span).spans > 0;
  const onKeyDown = (event: KeyboardEvent): void => {
    if (event.altKey || event.ctrlKey || event.metaKey) return;
    const page = Math.floor((box.current?.clientHeight ?? 0) / rowPx);
    const isBranch = selected !== undefined && hasBranch(selected);
    const isOpen = isBranch && !folded.has(selected);
    const parent = selected && !isFlat ? branches.parentOf(selected) : undefined;
    const steps: Record<string, number> = {
      ArrowDown: 1,
      ArrowUp: -1,
      PageDown: page,
      PageUp: -page,
      Home: -Infinity,
      End: Infinity,
      ArrowRight: isOpen ? 1 : 0,
      ArrowLeft: 0,
    };
    const step = steps[event.key];
    if (isBranch && ["Enter", " ", isOpen ? "ArrowLeft" : "ArrowRight"].includes(event.key)) onFold(selected);
    else if (event.key === "ArrowLeft" && parent) onSelect(parent);
    else if (step === undefined) return;
    else {
      const next = rows[Math.max(0, Math.min(rows.length - 1, at + step))];
      if (next) onSelect(next.span);
    }
    event.preventDefault();
  };
  return (
    <div
      ref={box}
      class="span-tree"
      role="tree"
      aria-label="Spans"
      aria-activedescendant={at < 0 ? undefined : `span-row-${at}`}
      tabIndex={0}
      onKeyDown={onKeyDown}
      onScroll={({ currentTarget }) => setTopRow(Math.floor(currentTarget.scrollTop / rowPx))}
    >
      <div role="none" style={{ height: `${rows.length * rowPx}px` }}>
        {indexes.flatMap((index) => {
          const row = rows[index];
          if (row === undefined) return [];
          const { span, depth } = row;
          const isFolded = hasBranch(span) && folded.has(span);
          return (
            <div
              key={index}
              id={`span-row-${index}`}
              class="span-row"
              role="treeitem"
              aria-level={isFlat ? 1 : depth + 1}
              aria-selected={index === at}
              aria-expanded={hasBranch(span) ? !isFolded : undefined}
              style={{ top: `${index * rowPx}px` }}
              onClick={({ target }) => (target as Element).closest("a, .span-fold") ?? onSelect(span)}
            >
              <span
                class="span-fold"
                aria-hidden="true"
                style={{ marginLeft: `${isFlat ? 0 : 0.75 * Math.min(depth, indentMax)}rem` }}
                onClick={() => (hasBranch(span) ? onFold(span) : onSelect(span))}
              />
              <Label row={row} hidden={isFolded ? branches.below(span) : undefined} hasTime={!hasOneAxis} />
              <Source contextId={contextId} span={span} proof={proofOf(span.entry)} />
              <Bar row={row} />
            </div>
          );
        })}
      </div>
    </div>
  );
}

interface LabelProps {
  readonly row: SpanRow;
  readonly hidden: ReturnType<Branches["below"]> | undefined;
  readonly hasTime: boolean;
}

function Label({ row: { span, depth, note }, hidden, hasTime }: LabelProps): JSX.Element {
  const { kind, name, tool, isError, totalTokens, length } = span;
  return (
    <>
      {kind !== "other" && <span class={`span-kind wide ${kind}`}>{kind}</span>}
      <span class="span-title">
        <Text of={name.includes(tool) ? name : `${name} ${tool}`} />{" "}
        {hasTime && depth === 0 && (
          <span class="muted">
            <Time ns={span.start} />
          </span>
        )}
      </span>
      {isError && <Badge tone="bad">failed</Badge>}
      {note && <Badge tone="warn">{note}</Badge>}
      {hidden && (
        <Badge tone={hidden.failed > 0 ? "bad" : "plain"}>
          {count(hidden.spans)} folded
          {hidden.failed > 0 && `, ${count(hidden.failed)} failed`}
        </Badge>
      )}
      <span class="span-figures muted number">
        {totalTokens !== undefined && <span class="wide">{count(totalTokens)} tokens · </span>}
        {duration(length)}
      </span>
    </>
  );
}

interface SourceProps {
  readonly contextId: string;
  readonly span: TraceSpan;
  readonly proof: ProofState;
}

function Source({ contextId, span: { entry }, proof }: SourceProps): JSX.Element {
  return (
    <>
      <a class="span-entry number wide" tabIndex={-1} href={entryLink(contextId, entry.sequence)}>
        entry {`${entry.sequence}`}
      </a>
      <ProofBadge state={proof} />
    </>
  );
}

function Bar({ row: { span, axis } }: { readonly row: Row<TraceSpan> }): JSX.Element {
  const share = (ns: number): string => `${(100 * ns) / (axis.length || 1)}%`;
  return (
    <span class={span.isError ? "span-bar failed" : `span-bar ${span.kind}`}>
      <span style={{ marginLeft: share(Number(span.start - axis.start)), width: share(span.length ?? 0) }} />
    </span>
  );
}
