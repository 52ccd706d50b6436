/**
 * Many entries as traces. Entries of other shapes are shown too, folded.
 *
 * @module
 */

import type { ComponentChildren, JSX } from "preact";
import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import { Text } from "../shell/parts.tsx";
import { Fold } from "./bounded.tsx";
import { shortened, trimmed } from "./json.ts";
import { Payload, Summary } from "./payload.tsx";
import { cached, readingOf } from "./reading.ts";
import { type Span, spansMax, spansOf } from "./spans.ts";
import { Trace } from "./trace.tsx";

interface ShapedProps {
  /** Newest first. */
  readonly entries: readonly Entry[];
  readonly aside: (entry: Entry) => ComponentChildren;
}

const spansIn = cached((payload) => spansOf(trimmed(payload)));
const hasMessages = (entry: Entry): boolean => readingOf(entry).views[0] === "Conversation";
const hasSpans = (entry: Entry): boolean => readingOf(entry).views[0] === "Trace";

/** Tells if more entries hold spans than messages. */
export function isTrace(entries: readonly Entry[]): boolean {
  return entries.filter(hasSpans).length > entries.filter(hasMessages).length;
}

export function Shaped({ entries, aside }: ShapedProps): JSX.Element {
  const sources = new Map<Span, Entry>();
  const listed: Entry[] = [];
  for (const entry of entries) {
    if (hasSpans(entry) && sources.size < spansMax)
      for (const span of spansIn(entry)) sources.set(span, entry);
    else listed.unshift(entry);
  }
  const beside = (entry: Entry | undefined): JSX.Element => <div class="source">{entry && aside(entry)}</div>;
  return (
    <div class="card payload shaped">
      <Trace spans={() => [...sources.keys()]} step={200} aside={(span) => beside(sources.get(span))} />
      {listed.length > 0 && <h2>Other entries</h2>}
      {listed.map((entry) => (
        <div key={entry.sequence} class="sourced">
          {other(entry)}
          {beside(entry)}
        </div>
      ))}
    </div>
  );
}

function other(entry: Entry): JSX.Element {
  return (
    <div class="said other">
      <Text of={shortened(entry.key)} />
      <Fold head={<Summary entry={entry} />}>
        <Payload entry={entry} />
      </Fold>
    </div>
  );
}
