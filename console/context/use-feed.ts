/**
 * Connects a feed to the server and the tab.
 *
 * @module
 */

import { useLayoutEffect, useMemo } from "preact/hooks";
import { followContext } from "../shell/follow.ts";
import { explain, ledger } from "../shell/server.ts";
import { Feed } from "./feed.ts";
import type { Filter } from "./stretch.ts";

/** What the address says. */
export interface Wanted extends Filter {
  readonly contextId: string;
  readonly at: bigint | undefined;
  /** In a traced conversation: the trace that `at` is an entry of. */
  readonly trace: string;
  readonly view: string;
}

/** Returns a signal that is aborted when `inputs` change or the component goes. */
export function useLifetime(inputs: readonly unknown[]): AbortSignal {
  const stop = useMemo(() => new AbortController(), inputs);
  useLayoutEffect(() => () => stop.abort(), [stop]);
  return stop.signal;
}

/** It reads nothing before `useFollowing`. */
export function useFeed({ contextId, key, search, at, trace }: Wanted, attempt: number): Feed {
  const signal = useLifetime([contextId, key, search, at, trace, attempt]);
  return useMemo(
    () =>
      new Feed(
        {
          get: (range) => ledger.get(contextId, { ...range, signal }),
          watch: (stop) => followContext(contextId, { after: "now", signal: stop }),
          explain,
        },
        { key, search },
        trace === "" ? at : undefined,
      ),
    [signal],
  );
}

/** A conversation needs no entries, so it neither reads nor watches any. */
export function useFollowing(feed: Feed, isNeeded: boolean, isReading: () => boolean): void {
  const signal = useLifetime([feed, isNeeded]);
  useLayoutEffect(() => {
    if (!isNeeded) return;
    let visible: AbortController | undefined;
    // A hidden tab leaves its stream to others.
    const follow = (): void => {
      visible?.abort();
      visible = new AbortController();
      if (!document.hidden) feed.follow(AbortSignal.any([signal, visible.signal]), isReading);
    };
    follow();
    document.addEventListener("visibilitychange", follow, { signal });
  }, [signal]);
}
