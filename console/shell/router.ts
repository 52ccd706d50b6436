/**
 * The address says all that a page shows, so every view is a link that can be shared.
 *
 * @module
 */

import { computed, signal } from "@preact/signals";

export type Route =
  | { readonly page: "contexts" | "verify" | "cluster" | "health" | "unknown" }
  | { readonly page: "context"; readonly contextId: string }
  | { readonly page: "entry"; readonly contextId: string; readonly sequence: bigint };

type Query = Readonly<Record<string, string>>;

/** A copy that was saved has no server, and only verifies. */
export const isSavedCopy = location.protocol === "file:" || !location.pathname.includes("/console/");
/** The path below which a proxy serves the ledger; usually empty. It may contain `/console/`, and so may an id. */
export const basePath =
  location.pathname.split(/\/console\/(?:c\/|e\/\d|(?!(?:.*\/)?console\/))/, 1)[0] ?? "";
const root = `${basePath}/console/`;

export const address = signal(new URL(location.href));
export const path = computed(() => address.value.pathname);
export const route = computed((): Route =>
  isSavedCopy ? { page: "verify" } : routeOf(path.value.slice(root.length)),
);

function routeOf(rest: string): Route {
  if (rest === "") return { page: "contexts" };
  if (rest === "verify" || rest === "cluster" || rest === "health") return { page: rest };
  // The id comes last, because proxies and people turn %2F into a slash.
  const [, sequence, id] = /^(?:c|e\/([1-9]\d{0,15}))\/(.+)$/.exec(rest) ?? [];
  if (id === undefined) return { page: "unknown" };
  try {
    const contextId = decodeURIComponent(id);
    return sequence === undefined
      ? { page: "context", contextId }
      : { page: "entry", contextId, sequence: BigInt(sequence) };
  } catch {
    return { page: "unknown" };
  }
}

export function parameter(name: string): string {
  return address.value.searchParams.get(name) ?? "";
}

/** Returns the address of a page. Empty parameters are left out. */
export function pageLink(page: string, query: Query = {}): string {
  const search = new URLSearchParams(Object.entries(query).filter(([, value]) => value !== "")).toString();
  return `${root}${page}${search === "" ? "" : `?${search}`}`;
}

export function contextLink(contextId: string, at?: bigint, query: Query = {}): string {
  return pageLink(`c/${encodeURIComponent(contextId)}`, query) + (at === undefined ? "" : `#${at}`);
}

export function entryLink(contextId: string, sequence: bigint): string {
  return pageLink(`e/${sequence}/${encodeURIComponent(contextId)}`);
}

export function go(link: string, how: "pushState" | "replaceState" = "pushState"): void {
  history[how](null, "", link);
  if (location.pathname !== path.peek()) scrollTo(0, 0);
  address.value = new URL(location.href);
}

/** Opens the console's own links without loading the page again. */
export function followLinks(): void {
  addEventListener("popstate", () => (address.value = new URL(location.href)));
  document.addEventListener("click", (event) => {
    const link = event.target instanceof Element ? event.target.closest("a") : null;
    if (link === null || link.hasAttribute("download") || !link.href.startsWith(location.origin + root))
      return;
    if (event.defaultPrevented || event.ctrlKey || event.metaKey || event.shiftKey || event.altKey) return;
    event.preventDefault();
    go(link.href);
  });
}
