/**
 * The events of a span, as the ledger stores them or as OTLP JSON has them.
 *
 * @module
 */

import type { JSX } from "preact";
import { type Json, textOf } from "../../src/core/json-view.ts";
import { dateOf, exactTime } from "../shell/format.ts";
import { Text } from "../shell/parts.tsx";
import { Fold, LongText, Paged } from "./bounded.tsx";
import { fieldsOf, lineOf, membersOf } from "./json.ts";
import { attributesIn, duration } from "./spans.ts";
import { Branch } from "./tree.tsx";
import { nanosecondsOf } from "../../src/readers/formats/otel/telemetry-record.ts";

interface EventsProps {
  /** The list of events. */
  readonly of: Json;
  /** The start of their span. */
  readonly startNs: bigint;
  readonly opens?: boolean;
}

const eventsAtOnce = 50;
const attributesAtOnce = 100;
const stackName = "exception.stacktrace";

export function SpanEvents({ of, startNs, opens = false }: EventsProps): JSX.Element {
  const show = (from: number, to: number): [JSX.Element[], number] => {
    const [events, total] = membersOf(of, from, to);
    return [events.map(([, event]) => <SpanEvent of={event} startNs={startNs} opens={opens} />), total];
  };
  return <Paged of={of} step={eventsAtOnce} show={show} />;
}

function SpanEvent({ of, startNs, opens = false }: EventsProps): JSX.Element {
  const { name, timeUnixNano, attributes } = fieldsOf(of);
  if (name === undefined) return <Branch of={of} />;
  const timeNs = nanosecondsOf(lineOf(timeUnixNano));
  const [first] = attributesIn(attributes, 0, attributesAtOnce);
  const exception = ["exception.type", "exception.message"]
    .map((wanted) => lineOf(first.find(([key]) => key === wanted)?.[1]))
    .filter(Boolean)
    .join(": ");
  const head = (
    <>
      {timeNs ? <EventTime ns={timeNs} startNs={startNs} /> : null}{" "}
      <b>
        <Text of={lineOf(name)} />
      </b>{" "}
      {exception && (
        <span class="error-text">
          <Text of={exception} />
        </span>
      )}
    </>
  );
  const show = (from: number, to: number): [JSX.Element[], number] => {
    const [pairs, total] = attributesIn(attributes, from, to);
    const shown = pairs.map(([key, value]) =>
      key === stackName ? (
        <div class="event-stack">
          <LongText of={value} read={textOf} />
        </div>
      ) : (
        <Branch name={key} of={value} />
      ),
    );
    return [shown, total];
  };
  return (
    <div class="span-event">
      {first.length === 0 ? (
        <p>{head}</p>
      ) : (
        <Fold head={head} opens={opens && exception === ""}>
          <Paged of={of} step={attributesAtOnce} show={show} />
        </Fold>
      )}
    </div>
  );
}

function EventTime({ ns, startNs }: Readonly<Record<"ns" | "startNs", bigint>>): JSX.Element {
  const date = dateOf(ns);
  return (
    <time class="muted" dateTime={date.toISOString()} title={exactTime(date)}>
      {ns < startNs ? "−" : "+"}
      {duration(Math.abs(Number(ns - startNs)))}
    </time>
  );
}
