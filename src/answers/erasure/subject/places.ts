/**
 * Sorts the places that have a user's data into applications. Places belong together if their prefixes have the same names, as
 * `shop/chats/` and `otel/shop/` do, or if one chat is stored in one and traced in the other.
 *
 * @module
 */

import { labelsOf } from "../../../indexes/catalog/labels.ts";
import { tracePrefixOf } from "../../../core/trace-contexts.ts";
import { adkUserOf } from "../../../readers/formats/adk/copies.ts";
import { frameworkFormatOf } from "../../../readers/formats/formats.ts";
import { isTraced } from "../model/chat-link.ts";
import { type Chat, partsOf, type Start } from "../model/chat.ts";
import { folderOf, nameIn, overlap } from "../model/names.ts";
import type { Part } from "../model/parts.ts";
import type { Erasure } from "../model/port.ts";
import { isKindLabel, mentionInNamespace, storeLabelIn } from "../stores/item-owner.ts";
import { Folders } from "../stores/folders.ts";
import { namesOfStore } from "./application.ts";

interface Place {
  readonly kind: "stored" | "traced" | "items";
  readonly prefix: string;
  /** Joined by slashes. Empty for a default prefix, such as `langgraph/`. */
  readonly names: string;
  /** The names before that of a service, or before a store's namespace. */
  readonly home: string;
  /** The application's id of the conversation. */
  readonly chatName?: string;
}

/** The places of one chat, or of one part. The first decides on its application. */
type Site = readonly [Place, ...Place[]];

export interface UsersApplication {
  readonly name: string;
  /** Requests with these reach all of it, and no other. Empty if no prefix selects it alone. */
  readonly prefixes: readonly string[];
}

export async function applicationsOf(
  { port, request: { prefix = "", namespaces = [] } }: Erasure,
  user: string,
  chats: readonly Chat[],
  otherParts: readonly Part[],
): Promise<UsersApplication[]> {
  const left = chats.filter((chat) => partsOf([chat]).some(({ isErased }) => !isErased));
  const declared = new Set(namespaces.flatMap((pattern) => labelsOf(pattern.replace(/\[.*/s, ""))));
  // What lies outside the prefix is planned only if it is known to belong to it.
  const isAsked = (place: Place): boolean => overlap(place.prefix, prefix);
  const ofParts = otherParts.map((part) => placesOfPart(part, user, declared).filter(isAsked));
  const sites = [...left.map((chat) => placesOfChat(chat, user, prefix)), ...ofParts].flatMap(
    (places): Site[] => {
      const [first, ...rest] = places.toSorted((a, b) => rankOf(a) - rankOf(b));
      return first === undefined ? [] : [[first, ...rest]];
    },
  );
  const joined = new Map<string, Set<string>>();
  for (const [first, ...rest] of sites.filter(({ length }) => length > 1))
    for (const place of [first, ...rest]) joined.getOrInsert(keyOf(place), new Set()).add(keyOf(first));
  // A service or a folder that several applications share joins none of them.
  const groups = Map.groupBy(sites, ([first]) => {
    const [only, other] = rankOf(first) === 0 ? [] : (joined.get(keyOf(first)) ?? []);
    return only === undefined || other !== undefined ? keyOf(first) : only;
  });
  const folders = new Folders(port);
  for (const [key, group] of groups) {
    const owners = [...groups.values()].filter((each) => each !== group && isBeside(group, each, groups));
    const { kind, home, names } = group[0]?.[0] ?? {};
    if (owners.length !== 1 || (kind === "items" && !home && names && (await folders.hasTenant("", names))))
      continue;
    for (const site of group) owners[0]?.push(site);
    groups.delete(key);
  }
  const all = [...groups.values()];
  return all.map((group) => choiceOf(group, all)).toSorted((a, b) => (a.name < b.name ? -1 : 1));
}

/** Tells if the group is traces, items or an import beside the stored chats of `owner`: as `acme/otel/web/` is beside `acme/chats/`. */
function isBeside(group: readonly Site[], owner: readonly Site[], all: ReadonlyMap<string, Site[]>): boolean {
  const places = group.flat();
  const { kind, home } = places[0] ?? {};
  const stored = owner.flat().filter((place) => place.kind === "stored" && place.names === home);
  if (stored.length === 0) return false;
  // An import goes to `chats/`, beside the framework that stores the newer chats.
  if (places.some((place) => place.kind === "stored"))
    return places.every(({ prefix }) => prefix === "chats/");
  if (home !== "") return true;
  // Any application may use the default prefixes.
  if (kind === "items") return stored.some(({ prefix }) => prefix.includes("langgraph"));
  const hasService = (sites: readonly Site[]): boolean =>
    sites !== group && sites.flat().some((place) => place.kind === "traced" && place.home === "");
  const chatNames = new Set(places.flatMap(({ chatName }) => chatName ?? []));
  const sharesChat = chatNames.size === 0 || stored.some(({ chatName = "" }) => chatNames.has(chatName));
  return sharesChat && !all.values().some(hasService);
}

function choiceOf(group: readonly Site[], all: readonly (readonly Site[])[]): UsersApplication {
  const others = [
    ...new Set(all.flatMap((each) => (each === group ? [] : each.flat().map(({ prefix }) => prefix)))),
  ];
  const isOwn = ({ prefix }: Place): boolean =>
    prefix !== "" && !others.some((other) => other.startsWith(prefix));
  const chosen = new Map<string, Place>();
  for (const site of group.toSorted((a, b) => rankOf(a[0]) - rankOf(b[0]))) {
    const place = site
      .toSorted((a, b) => Number(a.kind === "traced") - Number(b.kind === "traced"))
      .find(isOwn);
    if (place === undefined) return { name: site[0].prefix, prefixes: [] };
    // The prefix of the chats also reaches the items and records with its names.
    const reaches = ({ prefix, names }: Place): boolean =>
      place.prefix.startsWith(prefix) || (place.chatName === undefined && names === place.names);
    if (!chosen.values().some(reaches)) chosen.set(place.prefix, place);
  }
  const prefixes = [...chosen.keys()];
  return { name: prefixes[0] ?? "", prefixes };
}

function placesOfChat({ plans, links }: Chat, user: string, asked: string): Place[] {
  const conversations: Start[] = [...plans, ...links.flatMap((link) => link.conversations)];
  const named = conversations.filter(({ id }) => tracePrefixOf(id) === undefined);
  const folders = plans.flatMap(({ parts }) => parts).flatMap(({ services = [] }) => services);
  return [...named.map((each) => placeOf(each, user, asked)), ...folders.map(placeOfService)];
}

/** `asked` is the request's prefix. */
function placeOf({ id, source }: Start, user: string, asked: string): Place {
  const chatName = nameIn(id);
  if (isTraced({ source })) return { ...placeOfService(folderOf(id)), chatName };
  // The last folders may be a project, the user, or a kind of context. ADK's begin with the application.
  const { idFolders = Number(source === "pydantic-ai") } = frameworkFormatOf(source ?? "plain") ?? {};
  const labels = labelsOf(id).slice(0, -1);
  const isOfUser = labels.at(-1) === user && labels.length > 1;
  // The application that the request names may sort its chats into folders, as in `acme/chats/2027/`.
  const isAsked = id.startsWith(asked) && namesOf(labelsOf(asked)) !== "";
  const end = isAsked ? labels.findIndex((label) => /^(?:chats|threads)$/.test(label)) + 1 : 0;
  const count =
    end >= labelsOf(asked).length
      ? end
      : Math.min(labels.length, Math.max(1, labels.length - (isOfUser ? 1 : idFolders)));
  const names = namesOf(labels.slice(0, count));
  return { kind: "stored", prefix: startOf(id, count), names, home: names, chatName };
}

function placeOfService(prefix: string): Place {
  const labels = labelsOf(prefix);
  return { kind: "traced", prefix, names: namesOf(labels), home: namesOf(labels.slice(0, -1)) };
}

/** The `declared` labels are those of the request's namespaces, and so name no application. */
function placesOfPart(part: Part, user: string, declared: ReadonlySet<string>): Place[] {
  const { contextId, role, services = [] } = part;
  if (role !== "items") return services.map(placeOfService);
  const app = adkUserOf(contextId)?.app;
  const labels = labelsOf(app ?? contextId);
  const before = (app === undefined ? mentionInNamespace(labels, user)?.before : undefined) ?? labels;
  const end = storeLabelIn(before) + 1 || before.findLastIndex((label) => !isKindLabel(label));
  const home = namesOf(before.slice(0, Math.max(0, end)));
  const names = namesOf(before.filter((label, at) => at === 0 || !declared.has(label)));
  const prefix = startOf(contextId, Math.max(1, before.length));
  if (app !== undefined) return [{ kind: "stored", prefix, names, home: names }];
  // Once a store's own prefix has a name, further labels are that application's choice.
  return [{ kind: "items", prefix, names: (storeLabelIn(before) >= 0 && home) || names, home }];
}

function namesOf(labels: readonly string[]): string {
  return [...new Set(namesOfStore(labels.filter((label) => !isKindLabel(label))))].join("/");
}

function startOf(contextId: string, folders: number): string {
  return folders === 0 ? "" : `${contextId.split("/", folders).join("/")}/`;
}

/** Applications may share a default prefix, so the service of a chat's traces says more than that. */
function rankOf({ kind, names }: Place): number {
  return kind === "traced" ? 1 : kind === "items" ? 3 : names === "" ? 2 : 0;
}

function keyOf({ kind, names, prefix }: Place): string {
  return names || `/${kind === "items" ? prefix.replace(/\/.*/s, "") : prefix}`;
}
