/**
 * The entries of a context as they are stored, newest first, as a table.
 *
 * @module
 */

import type { JSX } from "preact";
import { useLayoutEffect, useMemo, useState } from "preact/hooks";
import { patternHint } from "../../src/core/context-pattern.ts";
import { useProofs } from "../proof/proofs.tsx";
import { count } from "../shell/format.ts";
import { Table } from "../shell/parts.tsx";
import { columns, EntryRow } from "./entry-row.tsx";
import type { Feed } from "./feed.ts";
import { type Reading, useScrolling } from "./scrolling.ts";
import type { Wanted } from "./use-feed.ts";

/** Entries are unfolded if `isAll`, apart from the exceptions, and the other way round. */
export interface Folds {
  readonly isAll: boolean;
  readonly exceptions: readonly bigint[];
}

interface Props {
  readonly wanted: Wanted;
  readonly feed: Feed;
  readonly reading: Reading;
  readonly folds: Folds;
  readonly toggle: (sequence: bigint) => void;
}

export function EntryList({ wanted, feed, reading, folds, toggle }: Props): JSX.Element {
  const { contextId, at } = wanted;
  const { entries, isOpen, isAttached, after, latest } = feed.state.value;
  const proofOf = useProofs(contextId, entries);
  const isSearch = wanted.search !== "";
  useScrolling(
    { items: entries, hasOlder: after > 0n, isAttached, move: (to) => feed.move(to) },
    { ...reading, isChat: false, isSearch },
  );
  useLayoutEffect(() => {
    const marked = reading.list.current?.querySelector<HTMLElement>("[aria-current=true] button");
    marked?.scrollIntoView({ block: "center" });
    marked?.focus();
  }, [isOpen]);
  return (
    <>
      <Newer feed={feed} />
      <div ref={reading.list} class="feed">
        {entries.length === 0 ? (
          isOpen && (
            <p class="card">
              {latest === 0n
                ? `This context has no entries yet${patternHint(contextId)}. They appear here as they are appended.`
                : `No matching entry so far.${wanted.key && " A key must match as a whole."}`}
            </p>
          )
        ) : (
          <Table name="Entries" columns={columns}>
            {entries.map((entry) => (
              <EntryRow
                key={`${entry.sequence}`}
                contextId={contextId}
                entry={entry}
                proof={proofOf(entry)}
                isMarked={entry.sequence === at}
                isUnfolded={folds.isAll !== folds.exceptions.includes(entry.sequence)}
                toggle={toggle}
              />
            ))}
          </Table>
        )}
      </div>
      {isOpen && latest > 0n && <Older feed={feed} isSearch={isSearch} />}
    </>
  );
}

export function toggled({ isAll, exceptions }: Folds, sequence: bigint): Folds {
  const others = exceptions.filter((other) => other !== sequence);
  return { isAll, exceptions: exceptions.includes(sequence) ? others : [...others, sequence] };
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
