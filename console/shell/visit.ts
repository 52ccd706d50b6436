/**
 * What a step of the browser's history keeps beside its address, for Back and reload.
 *
 * @module
 */

export interface Visit {
  readonly period?: string;
  readonly environment?: string;
  /** The link by which the reader has left, and its position among those with the same target. */
  readonly link?: readonly [href: string, index: number] | undefined;
  /** The message that was being read, and its distance from the top of the window. */
  readonly row?: readonly [place: string, topPx: number] | undefined;
  readonly scrollPx?: number;
}

let linkSearch: MutationObserver | undefined;

export function presentVisit(): Visit {
  return { ...(history.state as Visit | null) };
}

export function remember(changes: Visit): Visit {
  history.replaceState({ ...presentVisit(), ...changes }, "");
  return presentVisit();
}

export function rememberLink(link: HTMLAnchorElement): void {
  remember({ link: [link.href, linksTo(link.href).indexOf(link)] });
}

/** Call when another step is shown. The link by which it was left gets the focus once it has loaded, unless the reader has moved on. */
export function beginVisit(): Visit {
  linkSearch?.disconnect();
  const { link: [href, index] = ["", -1] } = presentVisit();
  if (index < 0) return presentVisit();
  linkSearch = new MutationObserver((_, search) => {
    const link = linksTo(href)[index];
    if (link === undefined) return;
    search.disconnect();
    if (document.activeElement?.matches("body, main")) link.focus();
  });
  linkSearch.observe(document.body, { childList: true, subtree: true });
  return remember({ link: undefined });
}

/** Call after a reload: a browser gives up on the reader's place before the rows have come. */
export function restoreScroll(): void {
  const { scrollPx = 0 } = presentVisit();
  if (scrollPx === 0) return;
  new MutationObserver((_, growth) => {
    const isWanted = presentVisit().scrollPx === scrollPx;
    if (isWanted && document.documentElement.scrollHeight - innerHeight < scrollPx) return;
    growth.disconnect();
    if (isWanted) scrollTo(0, scrollPx);
  }).observe(document.body, { childList: true, subtree: true });
}

function linksTo(href: string): HTMLAnchorElement[] {
  return [...document.querySelectorAll<HTMLAnchorElement>("main a")].filter((link) => link.href === href);
}
