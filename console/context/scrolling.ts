import { useLayoutEffect, useMemo, useRef } from "preact/hooks";
import type { Direction } from "./stretch.ts";
import { useLifetime } from "./use-feed.ts";

/** The next entries are read when an end of the list is this close to the screen. */
const nearPx = 900;

/** What a list shares with its page, which pauses while the list is being read. */
export interface Reading {
  readonly list: { current: HTMLDivElement | null };
  /** True if the reader is busy with the entries in another way than scrolling. */
  readonly isBusy: () => boolean;
  /** Set by the list: tells if the reader has scrolled away from the newest entry. */
  readonly isScrolled: { current: () => boolean };
}

/** The part of a context that is on the page. */
export interface Scrolled {
  readonly items: readonly unknown[];
  readonly hasOlder: boolean;
  readonly isAttached: boolean;
  readonly move: (to: Direction) => void;
}

export interface Layout extends Reading {
  /** A conversation has its newest entry at the bottom. */
  readonly isChat: boolean;
  readonly isSearch: boolean;
  /** True while a reader at the end of a conversation is to be kept there. */
  readonly follows?: boolean;
}

/** Moves the window as the reader scrolls, and keeps their place. Returns a function that goes to the end of a conversation. */
export function useScrolling(window: Scrolled, layout: Layout): () => void {
  const { list, isChat, isSearch, isBusy, isScrolled, follows = false } = layout;
  const signal = useLifetime([]);
  const now = useRef({ ...window, follows });
  now.current = { ...window, follows };
  const last = useMemo(() => ({ y: scrollY, isAbove: isChat, wasAttached: true, hadOlder: false }), []);
  const shift = (down: number): void => {
    scrollBy(0, down);
    last.y = scrollY;
  };
  const belowPx = (): number => document.documentElement.scrollHeight - innerHeight - scrollY;
  const isPinned = (): boolean => now.current.follows && !last.isAbove && now.current.isAttached && !isBusy();
  const towards = (down: number, mayMove = true): void => {
    const { hasOlder, isAttached, move } = now.current;
    last.y = scrollY;
    last.isAbove = (belowPx() > 4 || !isAttached) && (down < 0 || last.isAbove);
    if (!mayMove || isSearch || down === 0 || (down > 0 ? belowPx() : scrollY) > nearPx) return;
    const isOlder = isChat ? down < 0 : down > 0;
    if (isOlder ? hasOlder : !isAttached) move(isOlder ? "older" : "newer");
  };
  useLayoutEffect(() => {
    // A jump to the very top is one to the links there.
    addEventListener("scroll", () => towards(scrollY - last.y, scrollY > 0), { signal });
    // A window of a few large entries is too short for scroll events.
    document.addEventListener("wheel", ({ deltaY }) => towards(deltaY), { signal, passive: true });
    shift(-scrollY);
    const sizes = new ResizeObserver(() => {
      if (isPinned()) shift(belowPx());
      else last.isAbove = belowPx() > 4 || !now.current.isAttached;
    });
    if (list.current !== null) sizes.observe(list.current);
    isScrolled.current = () => (isChat ? last.isAbove || !now.current.isAttached : scrollY > 0);
    return () => {
      sizes.disconnect();
      isScrolled.current = () => false;
    };
  }, []);

  // Measured before the rows change.
  const places = useMemo(() => {
    const keepsPlace = scrollY > 0 || (isChat ? last.hadOlder : !last.wasAttached);
    last.wasAttached = window.isAttached;
    last.hadOlder = window.hasOlder;
    const links = keepsPlace
      ? [...(list.current?.querySelectorAll(isChat ? ".turn" : ".sequence") ?? [])]
      : [];
    const all = links.map((link) => ({ link, top: link.getBoundingClientRect().top }));
    return all.sort(
      (one, other) => Math.abs(one.top - innerHeight / 2) - Math.abs(other.top - innerHeight / 2),
    );
  }, [window.items]);
  useLayoutEffect(() => {
    const kept = places.find(({ link }) => link.isConnected);
    if (isPinned()) shift(belowPx());
    else if (kept !== undefined) shift(kept.link.getBoundingClientRect().top - kept.top);
  }, [places]);
  return () => {
    last.isAbove = false;
    shift(belowPx());
  };
}
