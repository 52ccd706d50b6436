/**
 * The address says all that a page shows, so every view is a link that can be shared.
 *
 * @module
 */

import { batch, computed, signal } from "@preact/signals";
import { basePathOf } from "./base-path.ts";
import { beginVisit, remember, rememberLink, restoreScroll, type Visit } from "./visit.ts";

const namedPages = [
  "conversations",
  "usage",
  "person",
  "more",
  "contexts",
  "search",
  "traces",
  "verify",
  "cluster",
  "health",
] as const;

/** Up to version 0.4.0 the first screen listed contexts, with these parameters. */
const contextParameters = ["prefix", "filter", "order", "after", "span"];

export type Route =
  | { readonly page: (typeof namedPages)[number] | "unknown" }
  | { readonly page: "context" | "member"; readonly contextId: string }
  | { readonly page: "entry" | "why"; readonly contextId: string; readonly sequence: bigint };

/** A parameter with a list is repeated. */
type Query = Readonly<Record<string, string | readonly string[] | undefined>>;

/** A copy that was saved has no server, and only verifies. */
export const isSavedCopy = location.protocol === "file:" || !location.pathname.includes("/console/");
export const basePath = basePathOf(location.pathname);
const root = `${basePath}/console/`;

export const address = signal(new URL(location.href));
export const path = computed(() => address.value.pathname);
const namesContexts = computed(() => contextParameters.some((name) => address.value.searchParams.has(name)));
export const route = computed((): Route =>
  isSavedCopy ? { page: "verify" } : routeOf(path.value.slice(root.length)),
);

/** Changes when another page is shown. The first screen has two paths, and one of them also shows contexts. */
export const pageKey = computed(() => ("contextId" in route.value ? path.value : route.value.page));

export const allTime = "all";
const defaultPeriod = "7d";
export const takesPeriod = computed(() => ["conversations", "usage", "person"].includes(route.value.page));
/** The choices of the top bar on the way to this page. They hold where its address has no place for them. */
const visit = signal(beginVisit());
/** The period of the top bar, as the address has it. A list's address without one means all time, as in version 0.4.0. */
export const periodChoice = computed(() => {
  if (!takesPeriod.value) return visit.value.period ?? defaultPeriod;
  return parameter("during") || (path.value === `${root}conversations` ? allTime : defaultPeriod);
});
/** The period as `during` of a call; undefined for all time. */
export const period = computed(() => (periodChoice.value === allTime ? undefined : periodChoice.value));
export { timeZone } from "./format.ts";

const takesLabels = computed(() => ["conversations", "usage", "person", "search"].includes(route.value.page));
const lastEnvironment = computed(() => visit.value.environment ?? "");
/** The environment of the top bar as a label, such as `environment=staging`; empty for all. */
export const environment = computed(() =>
  takesLabels.value ? (parameters("label").find(isEnvironment) ?? "") : lastEnvironment.value,
);
/** The environment of links to other pages. Many links lead to a search of all entries, which does not end the choice. */
export const keptEnvironment = computed(() =>
  route.value.page === "search" ? environment.value || lastEnvironment.value : environment.value,
);

export function isEnvironment(label: string): boolean {
  return label.startsWith("environment=");
}

/** On a page that has no labels, the choice is kept for the next one that has. */
export function chooseEnvironment(label: string): void {
  const others = parameters("label").filter((other) => !isEnvironment(other));
  if (takesLabels.value) go(changedLink({ label: [label, ...others], page: "" }));
  visit.value = remember({ environment: label });
}

function routeOf(rest: string): Route {
  if (rest === "") return { page: namesContexts.value ? "contexts" : "conversations" };
  const named = namedPages.find((page) => page === rest);
  if (named !== undefined) return { page: named };
  // The id comes last, because proxies and people turn %2F into a slash.
  const [, list, kind, sequence, id] = /^(?:(c|in)|(e|why)\/([1-9]\d{0,15}))\/(.+)$/.exec(rest) ?? [];
  if (id === undefined) return { page: "unknown" };
  try {
    const contextId = decodeURIComponent(id);
    return sequence === undefined
      ? { page: list === "in" ? "member" : "context", contextId }
      : { page: kind === "why" ? "why" : "entry", contextId, sequence: BigInt(sequence) };
  } catch {
    return { page: "unknown" };
  }
}

export function parameter(name: string): string {
  return address.value.searchParams.get(name) ?? "";
}

/** Returns the distinct values of a repeated parameter. */
export function parameters(name: string): string[] {
  return [...new Set(address.value.searchParams.getAll(name))].filter((value) => value !== "");
}

/** Returns the address of a page. Empty parameters are left out. */
export function pageLink(page: string, query: Query = {}): string {
  const pairs = Object.entries(query).flatMap(([name, values = ""]) =>
    [values].flat().map((value) => [name, value]),
  );
  const search = new URLSearchParams(pairs.filter(([, value]) => value !== "")).toString();
  return `${root}${page}${search === "" ? "" : `?${search}`}`;
}

export function contextLink(contextId: string, at?: bigint, query: Query = {}): string {
  return pageLink(`c/${encodeURIComponent(contextId)}`, query) + (at === undefined ? "" : `#${at}`);
}

/**
 * Leads from any context, such as a trace or a subgraph, to the message of an entry in its conversation; to the context itself if
 * it belongs to none. The parameter `words` chooses among the messages of one entry.
 */
export function conversationLink(contextId: string, at?: bigint, query: Query = {}): string {
  return pageLink(`in/${encodeURIComponent(contextId)}`, query) + (at === undefined ? "" : `#${at}`);
}

export function entryLink(contextId: string, sequence: bigint): string {
  return pageLink(`e/${sequence}/${encodeURIComponent(contextId)}`);
}

export function whyLink(contextId: string, sequence: bigint): string {
  return pageLink(`why/${sequence}/${encodeURIComponent(contextId)}`);
}

/** Takes the parameters of `GET /v1/search`. */
export function searchLink(query: Query = {}): string {
  return pageLink("search", query);
}

/** Takes the filters of conversations/filters.ts. Like the next two links, it keeps the period and the environment unless the query has others. */
export function conversationsLink(query: Query = {}): string {
  return pageLink("conversations", withTopBar(query));
}

export function usageLink(query: Query = {}): string {
  return pageLink("usage", withTopBar(query));
}

export function personLink(user: string, prefix = ""): string {
  return pageLink("person", { user, prefix, ...withTopBar({}) });
}

function withTopBar(query: Query): Query {
  const labels = [query["label"] ?? []].flat();
  const label = labels.some(isEnvironment) ? labels : [keptEnvironment.value, ...labels];
  return { during: periodChoice.value, ...query, label };
}

/** The filters that the list and Usage share, and pass on to each other. A search of entries passes on its labels. */
export function carriedFilters(): Query {
  const { page } = route.value;
  if (page === "search") return { label: parameters("label") };
  if (page !== "conversations" && page !== "usage") return {};
  return Object.fromEntries(["agent", "user", "prefix", "label"].map((name) => [name, parameters(name)]));
}

/** Returns the present address with some parameters changed. An empty value removes one. A list begins with its first rows again. */
export function changedLink(changes: Query): string {
  const { page } = route.value;
  const present = Object.fromEntries(
    [...address.value.searchParams].map(([name]) => [name, parameters(name)]),
  );
  const during = takesPeriod.value && { during: periodChoice.value };
  return pageLink(page, { ...present, shown: "", ...during, ...changes });
}

/** Changes parameters of the present address, without a new step for Back. */
export function amendAddress(changes: Query): void {
  const url = new URL(location.href);
  for (const [name, values = ""] of Object.entries(changes)) {
    url.searchParams.delete(name);
    for (const value of [values].flat()) if (value !== "") url.searchParams.append(name, value);
  }
  history.replaceState(history.state, "", url);
  address.value = url;
}

/** Returns the number of rows that the reader has asked for with "Load more", which is the parameter `shown`. */
export function shownRows(atFirst: number, atMost: number): number {
  return Math.min(atMost, Math.max(atFirst, Number.parseInt(parameter("shown")) || 0));
}

export function tracesLink(query: Query = {}): string {
  return pageLink("traces", query);
}

/** False on the verify page that stands alone, which has the code of no other page. */
let hasAllPages = false;

export function go(link: string, how: "pushState" | "replaceState" = "pushState"): void {
  if (!hasAllPages) return location.assign(link);
  const carried: Visit = { period: periodChoice.peek(), environment: keptEnvironment.peek() };
  history[how](carried, "", link);
  if (location.pathname !== path.peek()) scrollTo(0, 0);
  arrive();
}

function arrive(): void {
  batch(() => {
    visit.value = beginVisit();
    address.value = new URL(location.href);
  });
}

/** Opens the console's own links without loading the page again. */
export function followLinks(): void {
  hasAllPages = true;
  addEventListener("popstate", arrive);
  // The page of a context keeps its place by itself.
  const keepsPlace = (): boolean => route.value.page === "context";
  addEventListener("scrollend", () => keepsPlace() || remember({ scrollPx: Math.floor(scrollY) }));
  restoreScroll();
  document.addEventListener("click", (event) => {
    const link = event.target instanceof Element ? event.target.closest("a") : null;
    if (link === null || link.hasAttribute("download") || !link.href.startsWith(location.origin + root))
      return;
    if (event.defaultPrevented || event.ctrlKey || event.metaKey || event.shiftKey || event.altKey) return;
    event.preventDefault();
    if (!keepsPlace() && link.pathname !== location.pathname) rememberLink(link);
    go(link.href);
  });
}
