import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import { Badge, Text, Time } from "../shell/parts.tsx";
import { Fold, Paged } from "./bounded.tsx";
import { fieldsOf } from "./json.ts";
import { SpanEvents } from "./span-events.tsx";
import { attributesIn, duration, eventsIn, type Row, rowsOf, type Span } from "./spans.ts";
import { Branch } from "./tree.tsx";

const indentMax = 8;
const attributesMax = 128;

interface TraceProps {
  /** Called for each part, so that only the spans of that part stay in memory. */
  readonly spans: () => readonly Span[];
  readonly step: number;
}

export function Trace({ spans, step }: TraceProps): JSX.Element {
  return (
    <Paged
      of={spans}
      step={step}
      show={(from, to) => {
        const rows = rowsOf(spans());
        const shown = rows.slice(from, to).map((row, index, part) => (
          <div key={row.span}>
            {row.axis !== part[index - 1]?.axis && axisOf(row)}
            <div class="span">
              <Fold head={barOf(row)}>
                <Attributes of={row.span} />
              </Fold>
            </div>
          </div>
        ));
        return [shown, rows.length];
      }}
    />
  );
}

function axisOf({ span, axis }: Row): JSX.Element {
  return (
    <div class="axis">
      <div>
        <span>
          <b>Trace</b> <Time ns={axis.start} />
          <br />
          <Text of={span.traceId} />
        </span>
        <span class="ticks">
          {[0, 0.5, 1].map((share) => (
            <span>{duration(share * axis.length)}</span>
          ))}
        </span>
      </div>
    </div>
  );
}

function barOf({ span, depth, note, axis }: Row): JSX.Element {
  const share = (ns: number): string => `${(100 * ns) / (axis.length || 1)}%`;
  return (
    <>
      <span class="span-name" style={{ marginLeft: `${Math.min(depth, indentMax)}rem` }}>
        <span class="unseen">Level {depth + 1}: </span>
        <Text of={span.name} /> {span.isError && <Badge tone="bad">error</Badge>}{" "}
        {note && <Badge tone="warn">{note}</Badge>}
      </span>
      <span class="number muted">{duration(span.length)}</span>
      <span class={span.isError ? "track failed" : "track"}>
        <span
          style={{ marginLeft: share(Number(span.start - axis.start)), width: share(span.length ?? 0) }}
        />
      </span>
    </>
  );
}

function Attributes({ of }: { readonly of: Span }): JSX.Element {
  return useMemo(() => {
    const { attributes, status } = fieldsOf(of.json);
    const { message } = fieldsOf(status);
    const [pairs, total] = attributesIn(attributes, 0, attributesMax);
    const events = eventsIn(of);
    return (
      <>
        {message && <Branch name="status" of={message} />}
        {attributes && total > attributesMax ? (
          <Branch name="attributes" of={attributes} />
        ) : (
          pairs.map(([name, value]) => <Branch name={name} of={value} />)
        )}
        {events && <SpanEvents of={events.list} startNs={of.start} />}
        <Branch name="JSON" of={of.json} />
      </>
    );
  }, [of]);
}
