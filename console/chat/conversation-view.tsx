/**
 * A context as a conversation, oldest first. Only a window of its rows is on the page.
 *
 * @module
 */

import type { JSX } from "preact";
import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import type { ViewMessage } from "../../src/answers/transcript/view-items.ts";
import { isFailure } from "../../src/readers/turns.ts";
import { shortened } from "../../src/core/json-view.ts";
import { type Place, placeOf } from "../context/place.ts";
import {
  ownSequencesOf,
  partsOf,
  type Row,
  rowFilter,
  rowsOf,
  sequencesOf,
  traceOf,
} from "../context/rows.ts";
import type { Reading } from "../context/scrolling.ts";
import { linkTo } from "../context/tools.tsx";
import type { TranscriptState } from "../context/transcript.ts";
import type { Wanted } from "../context/use-feed.ts";
import { OfAgent } from "../conversation/messages.tsx";
import { Fold } from "../payload/bounded.tsx";
import { lazy } from "../shell/lazy.tsx";
import { Problem, Text } from "../shell/parts.tsx";
import { contextLink, parameter } from "../shell/router.ts";
import { CausesLine, useCauses } from "./causes.tsx";
import { ChatMessage } from "./chat-message.tsx";
import { FeedbackList } from "./feedback.tsx";
import { asideNameOf, excerptOf, groupsOf } from "./groups.ts";
import { highlightWords } from "./highlight-words.ts";
import { hasInput } from "./input/answers.ts";
import { useInput } from "./input/use-input.ts";
import { LabelChanges } from "./labels.tsx";
import { keyOfPlace, placeOfRow } from "./message-place.ts";
import { EntrySource, MemberSource, TraceLink } from "./message-source.tsx";
import { OtherEntries } from "./other-entries.tsx";
import type { RowMemory } from "./row-memory.ts";
import { callStatesOf } from "./tools/call-states.ts";
import { labelChangesOf, labelledTurnsOf } from "./turn-labels.ts";
import type { Activity } from "./use-activity.ts";
import type { Feedbacks } from "./use-feedback.ts";
import { lastReadRow, useReadingPlace } from "./use-reading-place.ts";
import { useSoughtRow } from "./use-sought-row.ts";
import { useSourceProofs } from "./use-source-proofs.ts";
import { useWindow } from "./use-window.ts";

interface Props {
  readonly wanted: Wanted;
  readonly state: TranscriptState;
  readonly reading: Reading;
  /** True if the reader is away from the end, or busy with a message. */
  readonly isReading: boolean;
  readonly activity: Activity;
  /** Of the entry that the address names. */
  readonly payload: Uint8Array | undefined;
  /** As in the summary. */
  readonly waitsFor: string;
  readonly feedbacks: Feedbacks;
  readonly memory: RowMemory;
}

const InputPanel = lazy(async () => (await import("./input/input-panel.tsx")).InputPanel);

export function ConversationView(props: Props): JSX.Element {
  const { wanted, state, reading, isReading, activity, waitsFor, feedbacks, memory } = props;
  const isRunning = activity.hasGrown || (activity.isRunning && waitsFor === "");
  const { contextId, key, search } = wanted;
  const all = useMemo(() => memory.follow(rowsOf(state)), [state]);
  const rows = useMemo(() => (key + search === "" ? all : all.filter(rowFilter(wanted, state))), [all]);
  const input = useInput(contextId, state, all);
  const [place] = useState(() =>
    input.row && rows.includes(input.row) ? { row: input.row, isExact: true } : openingPlaceOf(rows, props),
  );
  const [lastRead] = useState(() => lastReadRow(rows));
  const window = useWindow(rows, { marked: place?.row, first: lastRead ?? place?.row }, reading, isRunning);
  const { shown, markedKey } = window;
  const groups = groupsOf(shown);
  useReadingPlace(groups, reading);
  useEffect(
    () => highlightWords(reading.list.current?.querySelector("[aria-current=true]"), parameter("words")),
    [],
  );
  const why = useCauses(contextId, state, all);
  const callStates = useMemo(
    () => callStatesOf(state.messages, waitsFor, activity.isRunning),
    [state, waitsFor, activity.isRunning],
  );

  const feedbackByRow = useMemo(() => memory.placed(feedbacks.all), [all, feedbacks.all]);
  useSoughtRow(
    rows,
    place === undefined && feedbacks.isRead,
    (row) => feedbackByRow.get(row.key) ?? [],
    window.reveal,
  );
  const labelChanges = useMemo(
    () => labelChangesOf(labelledTurnsOf(all.flatMap(({ turn }) => turn?.message ?? []))),
    [all],
  );

  const proofOf = useSourceProofs(contextId, shown.flatMap(ownSequencesOf), state.others.entries);
  const traced = useMemo(
    () => new Set(state.members.filter(({ isTraced }) => isTraced).map((member) => member.contextId)),
    [state.members],
  );
  const source = (sequences: readonly bigint[], inTrace = ""): JSX.Element =>
    inTrace === "" ? (
      <EntrySource contextId={contextId} sequences={sequences} proofOf={proofOf} />
    ) : (
      <MemberSource contextId={inTrace} sequences={sequences} isTraced={traced.has(inTrace)} />
    );

  const drawnRow = (row: Row): JSX.Element => {
    const { turn, entries } = row;
    const isMarked = row.key === markedKey;
    const isCause = why.rows.has(row);
    const isAsked = row.key === why.asked?.key;
    const showsInput = row === input.row;
    if (turn === undefined)
      return (
        <div
          key={row.key}
          class={isCause ? "no-message is-cause" : "no-message"}
          aria-current={isMarked}
          tabIndex={isMarked ? -1 : undefined}
        >
          <OtherEntries entries={entries} />
          <div class="message-head">{source(ownSequencesOf(row))}</div>
        </div>
      );
    return (
      <ChatMessage
        key={row.key}
        of={turn}
        isMarked={isMarked}
        isCause={isCause}
        opensCalls={isMarked || search !== ""}
        callStates={callStates}
        pauses={row.pauses}
        source={(message: ViewMessage) => (
          <>
            {message.tracedAt && <TraceLink {...message.tracedAt} />}
            {source(sequencesOf(message), traceOf(message))}
          </>
        )}
        why={{ isAsked, toggle: () => why.ask(isAsked ? undefined : row) }}
        input={
          hasInput(row)
            ? { isAsked: showsInput, toggle: () => input.ask(showsInput ? undefined : row) }
            : undefined
        }
        isUnsent={input.unsent.has(keyOfPlace(placeOfRow(row, contextId)))}
        feedback={{
          given: feedbackByRow.get(row.key) ?? [],
          add: feedbacks.adderFor(placeOfRow(row, contextId)),
          draft: memory.drafts.get(row.key),
          keepDraft: (text) =>
            text === "" ? memory.drafts.delete(row.key) : memory.drafts.set(row.key, text),
        }}
      >
        {isAsked && <CausesLine of={why} place={placeOfRow(row, contextId)} reveal={window.reveal} />}
      </ChatMessage>
    );
  };
  const needsAttention = (row: Row): boolean =>
    row.key === markedKey ||
    row === input.row ||
    why.rows.has(row) ||
    feedbackByRow.has(row.key) ||
    memory.drafts.has(row.key) ||
    partsOf(row).some(isFailure) ||
    ownSequencesOf(row).some((sequence) => proofOf(sequence).kind === "does not match");
  const drawnGroup = (group: readonly Row[], index: number): JSX.Element => {
    const [first] = group;
    const name = first && asideNameOf(first);
    const isNearest = place?.isExact === false && group.some((row) => row.key === place.row.key);
    const changes = first?.turn && labelChanges.get(first.turn.message);
    return (
      <OfAgent key={first?.key} name={subagentOf(first)} previous={subagentOf(groups[index - 1]?.[0])}>
        {changes && <LabelChanges of={changes} />}
        {isNearest && <NearestRemark wanted={wanted} state={state} />}
        {name === undefined ? (
          group.map(drawnRow)
        ) : (
          <div class="aside">
            <Fold
              opens={search !== "" || group.some(needsAttention)}
              head={
                <>
                  <b>
                    <Text of={shortened(name)} />
                  </b>{" "}
                  <Text of={excerptOf(group)} />
                </>
              }
            >
              {group.map(drawnRow)}
            </Fold>
          </div>
        )}
      </OfAgent>
    );
  };
  return (
    <>
      <Problem text={feedbacks.problem} />
      <FeedbackList of={feedbackByRow.get(undefined) ?? []} isApart />
      <More name="Earlier messages" left={window.earlier} move={() => window.move("older")} />
      <div ref={reading.list} class="feed messages payload card">
        {rows.length === 0 && (
          <p>
            {all.length > 0 ? "No message matches." : "No messages so far."}{" "}
            <a href={linkTo({ ...wanted, view: "table" })}>See the entries</a>
          </p>
        )}
        {groups.map(drawnGroup)}
      </div>
      <More name="Later messages" left={window.later} move={() => window.move("newer")} />
      {(window.later > 0 || (isRunning && isReading && reading.isScrolled.current())) && (
        <button type="button" class="to-end" onClick={window.toEnd}>
          {isRunning ? "Follow the end" : "Go to the end"}
        </button>
      )}
      {input.name !== "" && <InputPanel of={input} />}
    </>
  );
}

/** Returns undefined for the top. */
function openingPlaceOf(rows: readonly Row[], { wanted, state, payload }: Props): Place | undefined {
  const { contextId, at, trace } = wanted;
  const isOwn = trace === contextId && state.source !== "otel";
  if (at !== undefined)
    return placeOf(rows, { trace: isOwn ? "" : trace, sequence: at, payload }, parameter("words"));
  const row = rows.find(({ turn }) => trace !== "" && turn && traceOf(turn.message) === trace);
  return row && { row, isExact: true };
}

function subagentOf(row: Row | undefined): string | undefined {
  const message = row?.turn?.message;
  return message?.isSideCall ? undefined : message?.agent;
}

function NearestRemark({ wanted, state }: Pick<Props, "wanted" | "state">): JSX.Element {
  const { at = 0n, trace } = wanted;
  if (trace !== "")
    return (
      <p class="remark">
        That part of the trace holds no message. This is the nearest one.{" "}
        <a href={contextLink(trace, at)}>Show it in the trace</a>
      </p>
    );
  return (
    <p class="remark">
      {at <= state.after
        ? `Entry ${at} is before the part that is shown.`
        : `Entry ${at} holds no message. This is the nearest one.`}{" "}
      <a href={linkTo({ ...wanted, view: "table" })}>Show the entry in the table</a>
    </p>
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
