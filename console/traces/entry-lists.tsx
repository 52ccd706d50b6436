/**
 * The entries of a trace that are not spans.
 *
 * @module
 */

import type { ComponentChildren, JSX } from "preact";
import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import { Fold, Paged } from "../payload/bounded.tsx";
import { shortened } from "../../src/core/json-view.ts";
import { Payload, Summary } from "../payload/payload.tsx";
import { ProofBadge, useProofs } from "../proof/proofs.tsx";
import { dateOf, exactTime } from "../shell/format.ts";
import { Badge, Text } from "../shell/parts.tsx";
import { contextLink, entryLink } from "../shell/router.ts";
import type { TraceLog, TraceSpan } from "./records.ts";

interface Line {
  readonly entry: Entry;
  readonly head: ComponentChildren;
  readonly aside?: ComponentChildren;
}

interface LogsProps {
  readonly contextId: string;
  readonly logs: readonly TraceLog[];
  /** Given, each record links to its span. */
  readonly spans?: readonly TraceSpan[];
}

const linesAtOnce = 50;

export function Logs({ contextId, logs, spans }: LogsProps): JSX.Element {
  const lineOf = ({ entry, timeNs, severity, isError, line, spanId }: TraceLog): Line => {
    const span = spans?.find(({ id }) => id === spanId);
    const date = dateOf(timeNs);
    return {
      entry,
      head: (
        <>
          <time class="muted" dateTime={date.toISOString()}>
            {exactTime(date).slice(11)}
          </time>{" "}
          {severity && (
            <Badge tone={isError ? "bad" : "plain"}>
              <Text of={severity} />
            </Badge>
          )}{" "}
          <Text of={line} />
        </>
      ),
      aside: span && (
        <a class="log-span wide" href={contextLink(contextId, span.entry.sequence, { view: "trace" })}>
          <Text of={span.name} />
        </a>
      ),
    };
  };
  const show = (from: number, to: number): [JSX.Element, number] => {
    const sorted = logs.toSorted((one, other) => Number(one.timeNs - other.timeNs));
    return [<Lines contextId={contextId} lines={sorted.slice(from, to).map(lineOf)} />, logs.length];
  };
  return <Paged of={spans ?? logs.length} step={linesAtOnce} show={show} />;
}

export function OtherEntries({
  contextId,
  entries,
}: {
  readonly contextId: string;
  readonly entries: readonly Entry[];
}): JSX.Element {
  const lineOf = (entry: Entry): Line => ({
    entry,
    head: (
      <>
        <Text of={shortened(entry.key)} /> <Summary entry={entry} />
      </>
    ),
  });
  const show = (from: number, to: number): [JSX.Element, number] => [
    <Lines contextId={contextId} lines={entries.slice(from, to).map(lineOf)} />,
    entries.length,
  ];
  return <Paged of={entries} step={linesAtOnce} show={show} />;
}

function Lines({
  contextId,
  lines,
}: {
  readonly contextId: string;
  readonly lines: readonly Line[];
}): JSX.Element {
  const proofOf = useProofs(
    contextId,
    lines.map(({ entry }) => entry),
  );
  return (
    <>
      {lines.map(({ entry, head, aside }) => (
        <div key={entry.sequence} class="trace-line">
          <Fold head={head}>
            <Payload entry={entry} />
          </Fold>
          {aside}
          <a href={entryLink(contextId, entry.sequence)}>#{`${entry.sequence}`}</a>
          <ProofBadge state={proofOf(entry)} />
        </div>
      ))}
    </>
  );
}
