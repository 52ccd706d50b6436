import { useLayoutEffect, useMemo } from "preact/hooks";
import type { Feed } from "./feed.ts";
import { useLifetime } from "./use-feed.ts";

/** The next entries are read when an end of the list is this close to the screen. */
const nearPx = 900;

export interface Layout {
  readonly list: { readonly current: HTMLElement | null };
  /** A conversation has its newest entry at the bottom. */
  readonly isChat: boolean;
  readonly isSearch: boolean;
  /** True if the reader is busy with the entries in another way than scrolling. */
  readonly isBusy: () => boolean;
}

/** Moves the window as the reader scrolls, and keeps their place. Returns how to ask if they have scrolled away from the newest entry. */
export function useScrolling(feed: Feed, { list, isChat, isSearch, isBusy }: Layout): () => boolean {
  const signal = useLifetime([feed, isChat]);
  const last = useMemo(() => ({ y: scrollY, isAbove: false, wasAttached: true }), [signal]);
  const shift = (down: number): void => {
    scrollBy(0, down);
    last.y = scrollY;
  };
  const belowPx = (): number => document.documentElement.scrollHeight - innerHeight - scrollY;
  const isPinned = (): boolean => isChat && !last.isAbove && feed.state.peek().isAttached && !isBusy();
  const towards = (down: number, mayMove = true): void => {
    const { after, isAttached } = feed.state.peek();
    last.y = scrollY;
    last.isAbove = belowPx() > 4 && (down < 0 || last.isAbove);
    if (!mayMove || isSearch || down === 0 || (down > 0 ? belowPx() : scrollY) > nearPx) return;
    const isOlder = isChat ? down < 0 : down > 0;
    if (isOlder ? after > 0n : !isAttached) feed.move(isOlder ? "older" : "newer");
  };
  useLayoutEffect(() => {
    // A jump to the very top is one to the links there.
    addEventListener("scroll", () => towards(scrollY - last.y, scrollY > 0), { signal });
    // A window of a few large entries is too short for scroll events.
    window.addEventListener("wheel", ({ deltaY }) => towards(deltaY), { signal, passive: true });
    shift(-scrollY);
    const sizes = new ResizeObserver(() => isPinned() && shift(belowPx()));
    if (list.current !== null) sizes.observe(list.current);
    return () => sizes.disconnect();
  }, [signal]);

  // Measured before the rows change.
  const { entries, isAttached } = feed.state.peek();
  const places = useMemo(() => {
    const keepsPlace = scrollY > 0 || isChat || !last.wasAttached;
    last.wasAttached = isAttached;
    const links = keepsPlace ? [...(list.current?.querySelectorAll(".sequence") ?? [])] : [];
    const all = links.map((link) => ({ link, top: link.getBoundingClientRect().top }));
    return all.sort(
      (one, other) => Math.abs(one.top - innerHeight / 2) - Math.abs(other.top - innerHeight / 2),
    );
  }, [entries]);
  useLayoutEffect(() => {
    const kept = places.find(({ link }) => link.isConnected);
    if (isPinned()) shift(belowPx());
    else if (kept !== undefined) shift(kept.link.getBoundingClientRect().top - kept.top);
  }, [places]);
  return () => (isChat ? last.isAbove : scrollY > 0);
}
