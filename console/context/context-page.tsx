import type { JSX } from "preact";
import { useCallback, useEffect, useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { ChatPage } from "../chat/chat-page.tsx";
import { isTrace } from "../payload/reading.ts";
import { TrustedKey } from "../proof/proofs.tsx";
import { count, counted } from "../shell/format.ts";
import { Badge, Heading, Problem } from "../shell/parts.tsx";
import { address, go, parameter } from "../shell/router.ts";
import { outage } from "../shell/server.ts";
import { remember } from "../shell/visit.ts";
import { listedTraceOf, TraceListLink } from "../traces/trace-list-link.tsx";
import { EntryList, type Folds, toggled } from "./entry-list.tsx";
import type { FeedState } from "./feed.ts";
import { parseSequence } from "./jump.ts";
import { rowFilter, rowsOf } from "./rows.ts";
import { Actions, Finder, linkTo } from "./tools.tsx";
import type { TranscriptState } from "./transcript.ts";
import { useFeed, useFollowing, type Wanted } from "./use-feed.ts";
import { useShape } from "./use-shape.ts";
import { useTranscript } from "./use-transcript.ts";

interface Props {
  readonly contextId: string;
  /** Called when the entries turn out to be spans, which have a page of their own. */
  readonly onSpans: () => void;
}

const readingEveryMs = 200;

export function ContextPage({ contextId, onSpans }: Props): JSX.Element {
  const at = parseSequence(address.value.hash);
  const wanted = {
    contextId,
    at,
    key: parameter("key"),
    search: parameter("search"),
    trace: parameter("trace"),
    view: parameter("view"),
  };
  const list = useRef<HTMLDivElement>(null);
  const isHeld = useRef(false);
  const isScrolled = useRef((): boolean => false);
  const isBusy = (): boolean => isHeld.current || isBeingRead(list.current);
  const reading = { list, isBusy, isScrolled };
  const [isReading, setReading] = useState(false);
  const [attempt, setAttempt] = useState(0);
  const showsTable = useRef(false);
  const feed = useFeed(wanted, attempt);
  const { known, shape: fitting, format, isUndecided } = useShape(wanted, feed, isReading || hasDraft());
  const transcript = useTranscript(wanted, fitting === "conversation" ? format : undefined, feed);
  // A graph may keep a state without messages. A conversation that is erased while it is open keeps its page.
  const hasSpoken = useRef(false);
  hasSpoken.current ||= transcript.state?.messages.some(({ role }) => role !== "notice") === true;
  const isSilent = wanted.view === "" && format !== "otel" && transcript.state && !hasSpoken.current;
  // The note may have been begun while the server was being asked.
  const keepsNote = wanted.view === "" && hasDraft();
  const [shape, chat] = isSilent || keepsNote ? [] : [fitting, transcript.state];
  const hasSpans = useMemo(
    () => known === "trace" || (transcript.state !== undefined && hasMoreSpans(transcript.state, wanted.key)),
    [known, feed, transcript.state === undefined],
  );
  useLayoutEffect(() => (hasSpans && !keepsNote ? onSpans() : undefined), [hasSpans, keepsNote, feed]);
  const isChat = shape === "conversation";
  useFollowing(feed, !isChat && !isUndecided, () => {
    const isNow = isBusy() || isScrolled.current();
    setReading(isNow);
    return isNow;
  });
  useEffect(() => {
    const timer = isChat
      ? setInterval(() => setReading(isBusy() || isScrolled.current()), readingEveryMs)
      : undefined;
    return () => clearInterval(timer);
  }, [isChat]);
  const isTraced = isChat && format === "otel";
  const state: FeedState = {
    ...feed.state.value,
    ...(chat && {
      isOpen: true,
      latest: chat.through,
      after: chat.after,
      through: chat.through,
      damaged: chat.damaged,
      wasReset: chat.resets > 0,
    }),
  };
  const { isOpen, latest, fresh } = state;
  const problem = state.problem || transcript.problem;
  const isPaused = isReading || !state.isAttached;

  const [folds, setFolds] = useState<Folds>({ isAll: false, exceptions: [] });
  const toggle = useCallback((sequence: bigint) => setFolds((before) => toggled(before, sequence)), []);
  useLayoutEffect(() => {
    isHeld.current = false;
    setFolds({ isAll: false, exceptions: at === undefined ? [] : [at] });
  }, [feed]);

  const open = (change: Partial<Wanted>): void => {
    const link = linkTo({ ...wanted, ...change });
    if (link !== linkTo(wanted)) go(link);
    else remember({ row: undefined });
    setAttempt((before) => before + 1);
    setReading(false);
  };
  const onLive = (): void => {
    if (problem !== "") open({});
    else if (isPaused) open({ at: undefined, trace: "" });
    else setReading((isHeld.current = true));
  };
  // So that Back returns to the entry that was opened.
  const keepPlace = ({ target }: MouseEvent): void => {
    const link = (target as Element).closest(".feed a:not([target])")?.getAttribute("href");
    const opened = /\/(?:e|why)\/(\d+)\/[^/]+$/.exec(link ?? "")?.[1];
    const view = shape ?? (known ? "table" : wanted.view);
    if (opened && !isTraced)
      history.replaceState(history.state, "", linkTo({ ...wanted, at: BigInt(opened), view }));
  };
  if (isChat)
    return (
      <div class="chat" onClick={keepPlace}>
        <ChatPage
          tools={{ wanted, state, open }}
          transcript={chat}
          payload={transcript.payload}
          isTraced={isTraced}
          reading={reading}
          isReading={isReading}
          problem={problem}
        >
          <Notices state={state} at={isTraced || wanted.trace !== "" ? undefined : at} />
        </ChatPage>
      </div>
    );
  // Until the first entries have come, it may still be a conversation.
  showsTable.current ||= isOpen || Boolean(problem || outage.value || wanted.key || wanted.search);
  if (!showsTable.current)
    return (
      <p class="muted" role="status">
        Loading…
      </p>
    );
  const status = problem || outage.value ? "not live" : !isOpen ? "loading" : isPaused ? "paused" : "live";
  return (
    <>
      <div class="feed-tools">
        <Heading title={contextId}>
          <span role="status">
            <Badge tone={status === "live" ? "good" : "warn"}>{status}</Badge>{" "}
            <span aria-live="off">{isPaused && fresh > 0 && `${count(fresh)} new`}</span>
          </span>
          <button type="button" onClick={onLive}>
            {problem ? "Try again" : isPaused ? "Go live" : "Pause"}
          </button>
          {known && (
            <a
              class="button"
              href={linkTo({
                ...wanted,
                view: known,
                ...(known === "trace" && { search: "" }),
              })}
            >
              Show as {known}
            </a>
          )}
          <TraceListLink contextId={contextId} traceId={listedTraceOf(state.entries)} />
          <button type="button" onClick={() => setFolds({ isAll: !folds.isAll, exceptions: [] })}>
            {folds.isAll ? "Fold all" : "Unfold all"}
          </button>
        </Heading>
        <Finder wanted={wanted} state={state} open={open} isChat={false} />
        <div class="feed-actions">
          {isOpen && <span class="muted">{counted(latest, "entry", "entries")}</span>}
          <Actions wanted={wanted} state={state} open={open} />
          <TrustedKey contextId={contextId} />
        </div>
        <Problem text={problem} />
        <Notices state={state} at={at} />
      </div>
      <div class="page" onClick={keepPlace}>
        <EntryList key={feed} wanted={wanted} feed={feed} reading={reading} folds={folds} toggle={toggle} />
      </div>
    </>
  );
}

/** Tells if the entries with a key, or all, hold more spans than messages. */
function hasMoreSpans(state: TranscriptState, key: string): boolean {
  const rows = rowsOf(state)
    .filter(rowFilter({ key, search: "" }, state))
    .slice(-100);
  return isTrace(
    rows.flatMap(({ entries }) => entries.slice(0, 1)),
    rows.filter(({ turn }) => turn).length,
  );
}

/** A table must not turn into a conversation or a trace, and take a note with it. */
function hasDraft(): boolean {
  return Boolean(document.querySelector<HTMLTextAreaElement>(".feed-actions [name=note]")?.value);
}

function isBeingRead(list: HTMLElement | null): boolean {
  const selection = getSelection();
  if (list === null) return false;
  if (list.matches(":focus-within") || list.querySelector(".unfolded") !== null) return true;
  return selection?.type === "Range" && list.contains(selection.anchorNode);
}

function Notices({ state, at }: { readonly state: FeedState; readonly at: bigint | undefined }): JSX.Element {
  const { isOpen, wasReset, damaged, latest } = state;
  return (
    <>
      {wasReset && (
        <Problem text="The history of this context was replaced, as by a restore. It is shown as it is now." />
      )}
      {damaged.length > 0 && (
        <Problem
          text={`Damaged on the server, and left out: entry ${damaged.slice(0, 10).join(", ")}${damaged.length > 10 ? " and more" : ""}. Tell the operator.`}
        />
      )}
      {isOpen && at !== undefined && at > latest && (
        <Problem text={`There is no entry ${at} yet. The newest entries are shown.`} />
      )}
    </>
  );
}
