/**
 * Finds the conversation and the user of each span. What runs below a turn belongs to it, unless it names another user. Erasure
 * follows these rules, so they use no contents of spans.
 *
 * @module
 */

import { firstText } from "../../../core/json-values.ts";
import type { PlacedRecord, Span } from "./trace.ts";

/** What one trace says about a conversation id. */
interface Naming {
  /** The first of the outermost spans that have it. */
  readonly top: Span;
  /** The id around those spans, unless they differ in it. */
  outer: string | undefined;
  readonly setting: Setting;
  readonly users: Set<string>;
  hasModelCall: boolean;
}

/** What a span has from its ancestors. */
interface Setting {
  readonly name?: string | undefined;
  readonly user?: string | undefined;
  /** Since the span that has given the name. */
  readonly isInTool?: boolean | undefined;
  readonly isInAgent?: boolean | undefined;
}

/**
 * Sets the conversation of each span. Frameworks give inner agents ids of their own: it replaces these in all records, and returns
 * the outer id for each. Parents come first. The id `apart` stays a conversation of its own.
 */
export function assignConversations(
  spans: readonly Span[],
  logs: readonly PlacedRecord[],
  apart?: string,
): Map<string, string> {
  dropRequestUsers(spans, logs);
  dropDerivedUsers(spans);
  const namings = namingsOf(spans);
  const outerIds = outerIdsOf(namings, apart);
  const resolved = (name: string | undefined): string | undefined => outerIds.get(name ?? "") ?? name;
  const records = [...spans, ...logs];
  for (const record of records) record.named = resolved(record.named);
  for (const span of spans) span.conversation = resolved(span.conversation);
  inheritConversations(spans, records, namings);
  return outerIds;
}

/** An application may give the provider a hash of its user, or its own name. That is no second user. */
function dropRequestUsers(spans: readonly Span[], logs: readonly PlacedRecord[]): void {
  const namesUser = ({ user, isRequestUser }: PlacedRecord): boolean => user !== undefined && !isRequestUser;
  const hasNamedUser = spans.some(namesUser) || logs.some(namesUser);
  for (const span of spans)
    if (!hasNamedUser) span.hasOnlyRequestUsers = true;
    else if (span.isRequestUser) span.user = undefined;
}

/** Mastra runs a subagent for the user `USER-AGENT`, in the thread `THREAD-UUID`. */
function dropDerivedUsers(spans: readonly Span[]): void {
  const derived = new Set<string>();
  for (const span of spans) {
    const { user, named, parent } = span;
    if (user === undefined) continue;
    const isDerived =
      parent?.kind === "tool" && user.startsWith(`${parent.user}-`) && named?.startsWith(`${parent.named}-`);
    if (isDerived === true) derived.add(`${named}/${user}`);
  }
  for (const span of derived.size === 0 ? [] : spans)
    if (derived.has(`${span.named}/${span.user}`)) span.user = undefined;
}

/** Outer ids come first. */
function namingsOf(spans: readonly Span[]): Map<string, Naming> {
  const namings = new Map<string, Naming>();
  const settings = new Map<Span | undefined, Setting>();
  for (const span of spans) {
    const setting = settings.get(span.parent) ?? {};
    const name = span.conversation ?? setting.name;
    const isTop = name !== setting.name;
    span.outerUser = setting.user;
    settings.set(span, {
      name,
      user: span.user ?? setting.user,
      isInTool: span.kind === "tool" || (!isTop && setting.isInTool),
      isInAgent: span.kind === "agent" || (!isTop && setting.isInAgent),
    });
    if (name === undefined) continue;
    const naming = namings.get(name) ?? {
      top: span,
      outer: setting.name,
      setting,
      users: new Set(),
      hasModelCall: false,
    };
    namings.set(name, naming);
    // A tracer may put the outer id on spans below an inner one again.
    const isReturn = namings.get(setting.name ?? "")?.outer === name;
    if (isTop && !isReturn && naming.outer !== setting.name) naming.outer = undefined;
    for (const user of ownUsersOf(span)) naming.users.add(user);
    naming.hasModelCall ||= span.kind === "llm";
  }
  return namings;
}

function outerIdsOf(namings: ReadonlyMap<string, Naming>, apart: string | undefined): Map<string, string> {
  const outerIds = new Map<string, string>();
  // A batch job runs the same code for many chats.
  const jobOf = ({ outer, top }: Naming): string => `${outer}/${top.agentName ?? top.kind}`;
  const jobs = Map.groupBy(namings.values(), jobOf);
  for (const [name, inner] of namings) {
    if (inner.outer === undefined || name === apart) continue;
    // Most events of a subagent of Codex have no trace, and nothing in them names its parent.
    if (inner.top.agentEvent?.program === "codex") continue;
    const outerId = outerIds.get(inner.outer) ?? inner.outer;
    const [around, owner] = [namings.get(inner.outer), namings.get(outerId)];
    if (around === undefined || owner === undefined) continue;
    const isSameUser = [...usersOf(inner)].every((user) => usersOf(owner).has(user));
    const isDelegate =
      inner.setting.isInTool === true || (inner.setting.isInAgent === true && around.hasModelCall);
    const isFrameworks = inner.top.kind !== "other" || inner.top.isNamedByTracer;
    if (isSameUser && (isDelegate || (isFrameworks && jobs.get(jobOf(inner))?.length === 1)))
      outerIds.set(name, outerId);
  }
  return outerIds;
}

function usersOf({ users, setting: { user } }: Naming): ReadonlySet<string> {
  return users.size > 0 || user === undefined ? users : new Set([user]);
}

/** A span takes the conversation of its parent, or else the only one among its descendants, or else the only one of its trace. */
function inheritConversations(
  spans: readonly Span[],
  records: readonly PlacedRecord[],
  namings: ReadonlyMap<string, Naming>,
): void {
  const several = "";
  const joined = (one?: string, other?: string): string | undefined =>
    one === undefined || other === undefined || one === other ? (one ?? other) : several;
  const below = new Map<Span | undefined, string | undefined>();
  for (const span of spans.toReversed())
    below.set(span.parent, joined(below.get(span.parent), joined(span.conversation, below.get(span))));
  const ofTrace = records.map(({ named }) => named).reduce(joined, undefined);
  for (const span of spans) {
    const nearby = firstText(below.get(span), ofTrace);
    const users = namings.get(nearby ?? "")?.users ?? new Set();
    const isAnothers = span.user !== undefined && users.size > 0 && !users.has(span.user);
    span.conversation ??= span.parent?.conversation ?? (isAnothers ? undefined : nearby);
  }
}

function ownUsersOf(span: Span): string[] {
  return [span, ...span.logs].flatMap(({ user }) => user ?? []);
}

/**
 * The users of one conversation. Those of the spans around it count only if none of its own names one, and those of requests only
 * if none of its traces names another.
 */
export class SpanUsers {
  readonly #named = { own: new Set<string>(), outer: new Set<string>() };
  readonly #ofRequests = { own: new Set<string>(), outer: new Set<string>() };

  add(spans: readonly Span[]): this {
    for (const span of spans) {
      const { own, outer } = span.hasOnlyRequestUsers ? this.#ofRequests : this.#named;
      for (const user of ownUsersOf(span)) own.add(user);
      if (span.outerUser !== undefined) outer.add(span.outerUser);
    }
    return this;
  }

  get all(): string[] {
    const ranked = [this.#named, this.#ofRequests].flatMap(({ own, outer }) => [own, outer]);
    return [...(ranked.find(({ size }) => size > 0) ?? [])];
  }
}
