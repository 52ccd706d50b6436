import type { JSX } from "preact";
import { useCallback, useLayoutEffect, useRef, useState } from "preact/hooks";
import { ConversationEvidence } from "../proof/conversation-evidence.tsx";
import { TrustedKey } from "../proof/proofs.tsx";
import { count } from "../shell/format.ts";
import { Badge, Heading, Problem } from "../shell/parts.tsx";
import { address, contextLink, go, parameter } from "../shell/router.ts";
import { outage } from "../shell/server.ts";
import { tracePrefixOf } from "../traces/links.ts";
import { TraceListLink } from "../traces/trace-list-link.tsx";
import { Omissions, Totals, TracesLink } from "./conversation-facts.tsx";
import { ConversationView } from "./conversation-view.tsx";
import { EntryList, type Folds, toggled } from "./entry-list.tsx";
import type { FeedState } from "./feed.ts";
import { parseSequence } from "./jump.ts";
import { MemberLinks, useMembers } from "./member-links.tsx";
import { Actions, Finder, linkTo, MessageFinder } from "./tools.tsx";
import { useFeed, type Wanted } from "./use-feed.ts";
import { useShape } from "./use-shape.ts";
import { useTranscript } from "./use-transcript.ts";

interface Props {
  readonly contextId: string;
  /** Called when the entries turn out to be spans, which have a page of their own. */
  readonly onSpans: () => void;
}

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
  const showsChat = useRef(false);
  const feed = useFeed(wanted, attempt, () => {
    const isNow = isBusy() || isScrolled.current();
    setReading(isNow);
    // A conversation reads its entries itself.
    return isNow || showsChat.current;
  });
  const { known, shape: fitting, format } = useShape(wanted, feed, isReading);
  const transcript = useTranscript(
    contextId,
    fitting === "conversation" ? format : undefined,
    feed,
    isReading,
  );
  // A graph may keep a state without messages.
  const isSilent =
    wanted.view === "" &&
    format !== "otel" &&
    transcript.state?.conversation.messages.every(({ role }) => role === "notice") === true;
  const [shape, chat] = isSilent ? [] : [fitting, transcript.state];
  useLayoutEffect(() => (known === "trace" ? onSpans() : undefined), [known, feed]);
  const isChat = (showsChat.current = shape === "conversation");
  const isTraced = isChat && format === "otel";
  const members = useMembers(contextId, transcript.state);
  const state: FeedState = isChat
    ? {
        ...feed.state.value,
        ...(chat && { after: chat.after, through: chat.through, damaged: chat.damaged }),
        isOpen: chat !== undefined,
        isAttached: true,
        fresh: transcript.fresh,
      }
    : feed.state.value;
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
    if (opened && !isTraced) history.replaceState(null, "", linkTo({ ...wanted, at: BigInt(opened), view }));
  };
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
                view: shape ? "table" : known,
                ...(known === "trace" && { search: "" }),
              })}
            >
              Show as {shape ? "table" : known}
            </a>
          )}
          {isTraced && tracePrefixOf(contextId) !== undefined && (
            <a class="button" href={contextLink(contextId)}>
              Show as trace
            </a>
          )}
          <TraceListLink contextId={contextId} entries={state.entries} />
          {!shape && (
            <button type="button" onClick={() => setFolds({ isAll: !folds.isAll, exceptions: [] })}>
              {folds.isAll ? "Fold all" : "Unfold all"}
            </button>
          )}
        </Heading>
        {isTraced ? (
          <MessageFinder wanted={wanted} open={open} />
        ) : (
          <Finder wanted={wanted} state={state} open={open} isChat={isChat} />
        )}
        <div class="feed-actions">
          {chat && <Totals of={chat} wanted={wanted} />}
          {isOpen && !isTraced && (
            <span class="muted">
              {count(latest)} {latest === 1n ? "entry" : "entries"}
            </span>
          )}
          <MemberLinks contextId={contextId} of={members} />
          {known === "conversation" && format !== "otel" && <TracesLink contextId={contextId} />}
          {!isTraced && <Actions wanted={wanted} state={state} open={open} />}
          <TrustedKey contextId={contextId} />
          {known === "conversation" && <ConversationEvidence id={members.value?.mainId ?? contextId} />}
        </div>
        <Problem text={problem} />
        <Notices state={state} at={isTraced ? undefined : at} />
        {chat && <Omissions of={chat} />}
      </div>
      <div class="page" onClick={keepPlace}>
        {isChat ? (
          chat && <ConversationView key={feed} wanted={wanted} state={chat} reading={reading} />
        ) : (
          <EntryList key={feed} wanted={wanted} feed={feed} reading={reading} folds={folds} toggle={toggle} />
        )}
      </div>
    </>
  );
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
