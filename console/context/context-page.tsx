import type { JSX } from "preact";
import { useCallback, useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { patternHint } from "../../src/core/context-pattern.ts";
import { Shaped, shapeOf } from "../payload/shaped.tsx";
import { ProofBadge, TrustedKey, useProofs } from "../proof/proofs.tsx";
import { count } from "../shell/format.ts";
import { Badge, Heading, Problem, Table } from "../shell/parts.tsx";
import { address, go, parameter } from "../shell/router.ts";
import { outage } from "../shell/server.ts";
import { columns, EntryRow, SequenceLink } from "./entry-row.tsx";
import type { Feed, FeedState } from "./feed.ts";
import { parseSequence } from "./jump.ts";
import { useScrolling } from "./scrolling.ts";
import { Actions, Finder, linkTo } from "./tools.tsx";
import { useFeed, type Wanted } from "./use-feed.ts";

/** Entries are unfolded if `isAll`, apart from the exceptions, and the other way round. */
interface Folds {
  readonly isAll: boolean;
  readonly exceptions: readonly bigint[];
}

export function ContextPage({ contextId }: { readonly contextId: string }): JSX.Element {
  const at = parseSequence(address.value.hash);
  const wanted = {
    contextId,
    at,
    key: parameter("key"),
    search: parameter("search"),
    view: parameter("view"),
  };
  const list = useRef<HTMLDivElement>(null);
  const isHeld = useRef(false);
  const isScrolled = useRef((): boolean => false);
  const isBusy = (): boolean => isHeld.current || isBeingRead(list.current);
  const [isReading, setReading] = useState(false);
  const [attempt, setAttempt] = useState(0);
  const feed = useFeed(wanted, attempt, () => {
    const isNow = isBusy() || isScrolled.current();
    setReading(isNow);
    return isNow;
  });
  const state = feed.state.value;
  const { entries, isOpen, latest, fresh, problem } = state;
  const isPaused = isReading || !state.isAttached;
  const proofOf = useProofs(contextId, entries);

  // Once it is known the shape stays, so that the page does not change under the reader.
  const known = useMemo<{ shape?: ReturnType<typeof shapeOf> }>(
    () => ({ shape: shapeOf(entries) }),
    [feed, isOpen],
  );
  if (!isPaused) known.shape ??= shapeOf(entries);
  const isTable = wanted.view === "" ? at !== undefined || wanted.search !== "" : wanted.view === "table";
  const shape = isTable ? undefined : known.shape;

  const [{ isAll, exceptions }, setFolds] = useState<Folds>({ isAll: false, exceptions: [] });
  const toggle = useCallback((sequence: bigint) => setFolds((folds) => toggled(folds, sequence)), []);
  useLayoutEffect(() => {
    isHeld.current = false;
    setFolds({ isAll: false, exceptions: at === undefined ? [] : [at] });
  }, [feed]);
  const [isChat, isSearch] = [shape === "conversation", wanted.search !== ""];
  isScrolled.current = useScrolling(feed, { list, isChat, isSearch, isBusy });
  useLayoutEffect(() => {
    const place = shape ? `.sequence[href*="/e/${at}/"]` : "[aria-current=true] button";
    const marked = list.current?.querySelector<HTMLElement>(place);
    marked?.scrollIntoView({ block: "center" });
    marked?.focus();
  }, [feed, isOpen]);

  const open = (change: Partial<Wanted>): void => {
    const link = linkTo({ ...wanted, ...change });
    if (link !== linkTo(wanted)) go(link);
    setAttempt((before) => before + 1);
    setReading(false);
  };
  const onLive = (): void => {
    if (problem !== "") open({});
    else if (isPaused) open({ at: undefined });
    else setReading((isHeld.current = true));
  };
  // So that Back returns to the entry that was opened.
  const keepPlace = ({ target }: MouseEvent): void => {
    const opened = /\/e\/(\d+)\/[^/]+$/.exec((target as Element).closest("a")?.href ?? "")?.[1];
    if (opened)
      history.replaceState(null, "", linkTo({ ...wanted, at: BigInt(opened), view: shape ?? wanted.view }));
  };
  const newer = <Newer feed={feed} />;
  const older = isOpen && latest > 0n && <Older feed={feed} isSearch={isSearch} />;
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
          {known.shape && (
            <a class="button" href={linkTo({ ...wanted, view: shape ? "table" : known.shape })}>
              Show as {shape ? "table" : known.shape}
            </a>
          )}
          {!shape && (
            <button type="button" onClick={() => setFolds({ isAll: !isAll, exceptions: [] })}>
              {isAll ? "Fold all" : "Unfold all"}
            </button>
          )}
        </Heading>
        <Finder wanted={wanted} state={state} open={open} />
        <div class="feed-actions">
          {isOpen && (
            <span class="muted">
              {count(latest)} {latest === 1n ? "entry" : "entries"}
            </span>
          )}
          <Actions wanted={wanted} state={state} open={open} />
          <TrustedKey contextId={contextId} />
        </div>
        <Problem text={problem} />
        <Notices state={state} at={at} />
      </div>
      {isChat ? older : newer}
      <div ref={list} class="feed" onClick={keepPlace}>
        {entries.length === 0 ? (
          isOpen && (
            <p class="card">
              {latest === 0n
                ? `This context has no entries yet${patternHint(contextId)}. They appear here as they are appended.`
                : `No matching entry so far.${wanted.key && " A key must match as a whole."}`}
            </p>
          )
        ) : shape ? (
          <Shaped
            shape={shape}
            entries={entries}
            aside={(entry) => (
              <>
                <SequenceLink contextId={contextId} entry={entry} /> <ProofBadge state={proofOf(entry)} />
              </>
            )}
          />
        ) : (
          <Table name="Entries" columns={columns}>
            {entries.map((entry) => (
              <EntryRow
                key={`${entry.sequence}`}
                contextId={contextId}
                entry={entry}
                proof={proofOf(entry)}
                isMarked={entry.sequence === at}
                isUnfolded={isAll !== exceptions.includes(entry.sequence)}
                toggle={toggle}
              />
            ))}
          </Table>
        )}
      </div>
      {isChat ? newer : older}
    </>
  );
}

function isBeingRead(list: HTMLElement | null): boolean {
  const selection = getSelection();
  if (list === null) return false;
  if (list.matches(":focus-within") || list.querySelector(".unfolded") !== null) return true;
  return selection?.type === "Range" && list.contains(selection.anchorNode);
}

function toggled({ isAll, exceptions }: Folds, sequence: bigint): Folds {
  const others = exceptions.filter((other) => other !== sequence);
  return { isAll, exceptions: exceptions.includes(sequence) ? others : [...others, sequence] };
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

/** Tells if a button was ever needed: it stays then, so that it keeps the focus. */
function useEver(isNeeded: boolean, feed: Feed): boolean {
  const needed = useMemo(() => ({ once: false }), [feed]);
  return (needed.once ||= isNeeded);
}

function Newer({ feed }: { readonly feed: Feed }): JSX.Element | null {
  const { isAttached, through, latest } = feed.state.value;
  return useEver(!isAttached, feed) ? (
    <p class="feed-end">
      <button type="button" aria-disabled={through === latest} onClick={() => feed.move("newer")}>
        Newer entries
      </button>
    </p>
  ) : null;
}

function Older({ feed, isSearch }: { readonly feed: Feed; readonly isSearch: boolean }): JSX.Element | null {
  const { after, covered, latest, entries, problem } = feed.state.value;
  const oldest = entries.at(-1)?.sequence;
  const [sought, seek] = useState<{ feed: Feed; oldest: bigint | undefined }>();
  const isSeeking = sought?.feed === feed && sought.oldest === oldest && after > 0n && problem === "";
  useLayoutEffect(() => {
    if (isSeeking) feed.move("older");
  }, [isSeeking, feed.isMoving.value, after]);
  if (!useEver(isSearch || after > 0n, feed)) return null;
  return (
    <p class="feed-end">
      <span aria-live="polite">
        {isSearch && `Searched ${count(covered.through - covered.after)} of ${count(latest)} `}
      </span>
      <button
        type="button"
        aria-disabled={after === 0n || feed.isMoving.value}
        onClick={() => feed.move("older")}
      >
        {after === 0n ? "No older entries" : isSearch ? "Continue" : "Older entries"}
      </button>{" "}
      {isSearch && (
        <button
          type="button"
          aria-disabled={after === 0n}
          onClick={() => seek(isSeeking ? undefined : { feed, oldest })}
        >
          {isSeeking ? "Stop" : "Find the next match"}
        </button>
      )}
    </p>
  );
}
