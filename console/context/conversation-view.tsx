/**
 * A context as a conversation, oldest first. Only a window of its rows is on the page.
 *
 * @module
 */

import type { JSX } from "preact";
import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import { OfAgent } from "../conversation/messages.tsx";
import { TurnView } from "../conversation/turn.tsx";
import { Fold } from "../payload/bounded.tsx";
import { shortened } from "../../src/core/json-view.ts";
import { Payload, Summary } from "../payload/payload.tsx";
import { useProofs } from "../proof/proofs.tsx";
import { count } from "../shell/format.ts";
import { Text, Time } from "../shell/parts.tsx";
import { contextLink, parameter } from "../shell/router.ts";
import { EntrySource, MemberSource } from "./message-source.tsx";
import { placeOf } from "./place.ts";
import { entriesIn, entriesOf, type Row, rowFilter, rowsOf, traceOf } from "./rows.ts";
import { type Reading, useScrolling } from "./scrolling.ts";
import type { Direction } from "./stretch.ts";
import { linkTo } from "./tools.tsx";
import type { TranscriptState } from "./transcript.ts";
import type { Wanted } from "./use-feed.ts";

interface Props {
  readonly wanted: Wanted;
  readonly state: TranscriptState;
  readonly reading: Reading;
}

/** Indexes of rows. Without `to`, the window ends with the newest row. */
interface Window {
  readonly from: number;
  readonly to?: number | undefined;
}

const step = 30;
const shownMax = 120;

export function ConversationView({ wanted, state, reading }: Props): JSX.Element {
  const { contextId, key, search, at, trace } = wanted;
  const all = useMemo(() => rowsOf(state), [state]);
  const rows = useMemo(() => (key + search === "" ? all : all.filter(rowFilter(wanted))), [all]);
  const [place] = useState(() => {
    const entries = entriesIn(state, trace);
    if (at !== undefined)
      return trace === "" && at > state.through ? undefined : placeOf(rows, at, entries, parameter("words"));
    const row = rows.find(({ turn }) => trace !== "" && turn && traceOf(turn.message) === trace);
    return row && { row, isExact: true };
  });
  const [window, setWindow] = useState<Window>(() => {
    const index = place && rows.indexOf(place.row);
    return index === undefined ? { from: rows.length - step } : { from: index - step / 2, to: index + step };
  });
  if (window.to !== undefined && window.to >= rows.length) setWindow({ from: window.from });
  const to = Math.min(window.to ?? rows.length, rows.length);
  const from = Math.max(0, Math.min(window.from, to - step), to - shownMax);
  const shown = useMemo(() => rows.slice(from, to), [rows, from, to]);
  const move = (direction: Direction): void =>
    setWindow(
      direction === "older" ? { from: from - step, to: from - step + shownMax } : { from, to: to + step },
    );
  useScrolling(
    { items: shown, hasOlder: from > 0, isAttached: to === rows.length, move },
    { ...reading, isChat: true, isSearch: false, beginsAbove: place !== undefined },
  );
  useLayoutEffect(() => {
    const marked = reading.list.current?.querySelector<HTMLElement>("[aria-current=true]");
    marked?.scrollIntoView({ block: "start" });
    marked?.focus({ preventScroll: true });
  }, []);

  const isOwn = (entry: Entry): boolean => !state.traced || state.entries.get(entry.sequence) === entry;
  const proofOf = useProofs(
    contextId,
    useMemo(() => [...new Set(shown.flatMap(({ entries }) => entries.filter(isOwn)))], [shown]),
  );
  const source = (entries: readonly Entry[], inTrace = ""): JSX.Element =>
    inTrace === "" ? (
      <EntrySource contextId={contextId} entries={entries} proofOf={proofOf} />
    ) : (
      <MemberSource contextId={inTrace} entries={entries} />
    );
  const drawn = (row: Row, index: number): JSX.Element => {
    const { turn, entries } = row;
    const isMarked = row.key === place?.row.key;
    return (
      <OfAgent key={row.key} name={turn?.message.agent} previous={shown[index - 1]?.turn?.message.agent}>
        {isMarked && !place.isExact && trace !== "" && (
          <p class="remark">
            That span holds no message. This is the nearest one.{" "}
            <a href={contextLink(trace, at)}>Show the span</a>
          </p>
        )}
        {isMarked && !place.isExact && trace === "" && (
          <p class="remark">
            {at !== undefined && at <= state.after
              ? `Entry ${at} is before the part that is shown.`
              : `Entry ${at} holds no message. This is the nearest one.`}{" "}
            <a href={linkTo({ ...wanted, view: "table" })}>Show the entry in the table</a>
          </p>
        )}
        {turn ? (
          <TurnView
            of={turn}
            isMarked={isMarked}
            aside={(message) => source(entriesOf(message, state), traceOf(message))}
          />
        ) : (
          <div class="no-message" aria-current={isMarked} tabIndex={isMarked ? -1 : undefined}>
            <Other entries={entries} />
            <div class="message-head">{source(entries)}</div>
          </div>
        )}
      </OfAgent>
    );
  };
  return (
    <>
      <More name="Earlier messages" left={from} move={() => move("older")} />
      <div ref={reading.list} class="feed messages payload">
        {rows.length === 0 && (
          <p class="card">
            {all.length > 0 ? "No message matches." : "No messages so far."}{" "}
            <a href={linkTo({ ...wanted, view: "table" })}>See the entries</a>
          </p>
        )}
        {shown.map(drawn)}
      </div>
      <More name="Later messages" left={rows.length - to} move={() => move("newer")} />
    </>
  );
}

interface MoreProps {
  readonly name: string;
  readonly left: number;
  readonly move: () => void;
}

/** A button that was needed once stays, so that it keeps the focus. */
function More({ name, left, move }: MoreProps): JSX.Element | null {
  const wasNeeded = useRef(false);
  wasNeeded.current ||= left > 0;
  return wasNeeded.current ? (
    <p class="feed-end">
      <button type="button" aria-disabled={left === 0} onClick={() => left > 0 && move()}>
        {left === 0 ? `No ${name.toLowerCase()}` : name}
      </button>
    </p>
  ) : null;
}

function Other({ entries }: Pick<Row, "entries">): JSX.Element | null {
  const [entry] = entries;
  if (entry === undefined) return null;
  if (entry.erased) {
    const { erasedAtNs, by, reason } = entry.erased;
    const subject =
      entries.length === 1
        ? `Entry ${entry.sequence} was`
        : `${count(entries.length)} entries from ${entry.sequence} to ${entries.at(-1)?.sequence} were`;
    return (
      <p class="erasure">
        {subject} erased <Time ns={erasedAtNs} /> by <Text of={by} />.{" "}
        <Text of={reason && `Reason: ${reason}`} />
      </p>
    );
  }
  const head = (
    <>
      <b>
        <Text of={shortened(entry.key)} />
      </b>{" "}
      <Summary entry={entry} />
    </>
  );
  return (
    <div class="other">
      <Fold head={head}>
        <Payload entry={entry} />
      </Fold>
    </div>
  );
}
