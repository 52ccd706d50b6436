/**
 * Writes the marks of an erasure on request.
 *
 * @module
 */

import type { Caller } from "../../../record/access/caller.ts";
import type { Row } from "../../../readers/rows/row.ts";
import { entryOf, retentionAuthor } from "../../../core/erasure.ts";
import { asError, LedgerError } from "../../../core/errors.ts";
import { tracePrefixOf } from "../../../core/trace-contexts.ts";
import { getDefaults, type LedgerApi } from "../../../record/ledger/ledger-api.ts";
import { pointedTrace } from "../../../readers/formats/otel/pointers.ts";
import { chatNameOf } from "../../../readers/twins/chat-name.ts";
import { Application } from "../subject/application.ts";
import type { Chat, Plan } from "../model/chat.ts";
import type { LinkParts } from "../links/link-recorder.ts";
import {
  digestOf,
  hasConversation,
  isTraced,
  randomIdMarksOf,
  storedUsersOf,
  usersOfLink,
} from "../model/chat-link.ts";
import { usersIn } from "../model/conversation-users.ts";
import type { Erasure } from "../model/port.ts";
import { LateTraces } from "./late-traces.ts";
import { MarkerFollower } from "./marker-follower.ts";
import {
  type ChatMarker,
  type ErasureMarker,
  type Lead,
  markerLifetimeMs,
  type StoredHalf,
  type UsersLead,
} from "./marker.ts";
import { entriesOf } from "./trace-records.ts";

/** Returns the conversations with the name of `id`, also such as the caller may not read, and its own row if asked to. */
export type NamesakesOf = (id: string, withOwn: boolean) => Promise<readonly Row[]>;

/** A plan has its traces and runs by age, in either direction. So many at each end are marked. */
const endTracesMax = 16;
const responseMarksMax = 16;
const leadUsersMax = 16;
const namesakesMax = 256;

/** For one call of an erasure. Methods reject with LedgerError. */
export class MarkerWriter {
  readonly #parts: LinkParts;
  readonly #caller: Caller;
  readonly #namesakesOf: NamesakesOf;
  readonly #follower: MarkerFollower;
  readonly #signal: AbortSignal;
  readonly #beganMs: number;
  #begun:
    | { readonly mark: ErasureMarker; readonly chats: readonly ChatMarker[]; readonly erasure: Erasure }
    | undefined;

  constructor(parts: LinkParts, caller: Caller, signal: AbortSignal, namesakesOf: NamesakesOf) {
    this.#parts = parts;
    this.#caller = caller;
    this.#signal = signal;
    this.#namesakesOf = namesakesOf;
    this.#follower = MarkerFollower.of(parts);
    this.#beganMs = this.#nowMs();
  }

  /** Before the erasure of the chats. Retention leaves no marks. */
  async begin(erasure: Erasure, chats: readonly Chat[]): Promise<void> {
    const { user, prefix = "", reason = "" } = erasure.request;
    const scopes = this.#caller.scopes.filter(({ verb }) => verb === "erase");
    if (
      this.#caller.id === retentionAuthor ||
      scopes.length === 0 ||
      (user === undefined && chats.length === 0)
    )
      return;
    const plans = chats.flatMap((chat) => chat.plans);
    const application = new Application(prefix, plans);
    const folders = new Set(tracedIdsOf(plans).map((id) => id.replace(/[^/]*$/, "")));
    const mark: ErasureMarker = {
      kind: "erasure",
      id: crypto.randomUUID(),
      atMs: this.#nowMs(),
      by: this.#caller.author || "anonymous",
      reason,
      scopes,
      user: user && digestOf(user),
      prefix,
      folders: [...folders].filter((folder) => application.ofService(folder) === "own"),
    };
    const marks = await Array.fromAsync(chats, (chat) => this.#markOf(erasure, chat, mark.id));
    const leads = chats.flatMap((chat, at) => leadsOf(chat, marks[at], mark.atMs));
    await this.#follower.store.add([mark, ...marks], leads);
    this.#begun = { mark, chats: marks, erasure };
  }

  /** After their erasure. */
  async end(): Promise<void> {
    if (this.#begun === undefined) return;
    const { mark, chats, erasure } = this.#begun;
    this.#begun = undefined;
    await this.#follower.store.add([{ ...mark, atMs: this.#nowMs() }]);
    await this.#follower.refresh();
    // A trace that came between the plan and the mark was seen by neither.
    const traces = new LateTraces(this.#parts);
    const arrival = { records: [], beganMs: Infinity, lists: [], isErased: () => false };
    for (const contextId of new Set(await Array.fromAsync(this.#newTraces(erasure, chats))))
      await traces.settle({ ...arrival, contextId }, this.#signal);
  }

  /** Takes the hash of a user. A failure becomes a gap. */
  async leadsOf(user: string, gaps: Set<string>): Promise<Lead[]> {
    try {
      return await this.#follower.store.leadsOf(user);
    } catch (error) {
      this.#signal.throwIfAborted();
      gaps.add(`what has arrived since an earlier erasure may stay: ${asError(error).message}`);
      return [];
    }
  }

  async erasuresOf(user: string): Promise<ErasureMarker[]> {
    await this.#follower.refresh();
    return this.#follower.markers.erasuresOf(user);
  }

  async #markOf({ port, request }: Erasure, chat: Chat, erasure: string): Promise<ChatMarker> {
    const { plans, links: notes, otherLinks, currentId } = chat;
    const isShared = plans.some(({ keepsTraces }) => keepsTraces === true);
    // The traced half of a note also has the users whose turns are spared.
    const sparesOthers = plans.some(({ sparedTurns }) => sparedTurns !== undefined);
    const noted = notes.flatMap((note) => (sparesOthers ? storedUsersOf(note) : [...usersOfLink(note)]));
    const users = new Set(request.user === undefined ? noted : []);
    if (request.user !== undefined) users.add(digestOf(request.user));
    let needsUser = false;
    for (const plan of plans) {
      const named = request.user === undefined ? await usersIn(port, plan) : (plan.otherUsers ?? []);
      if (plan.keepsTraces !== true) for (const user of named) users.add(digestOf(user));
      for (const user of plan.person?.users ?? []) users.add(digestOf(user));
      const hasUsers = plan.parts.some((part) => part.users?.some((user) => users.has(digestOf(user))));
      needsUser ||= hasUsers || (plan.doubtfulTurns ?? []).length > 0;
    }
    const traced = tracedIdsOf(plans);
    const storedPlan = storedPlanOf(chat);
    const traces = plans.flatMap(({ parts }) =>
      request.wholeTraces === true ? [] : ends(parts.filter(({ role }) => role === "trace")),
    );
    const formerOwners = otherLinks.filter((note) => plans.some(({ id }) => hasConversation(note, id)));
    const hasPassedOn = currentId === undefined && storedPlan === undefined && (isShared || notes.length > 0);
    return {
      kind: "chat",
      erasure,
      name: digestOf(chatNameOf(traced[0] ?? chat.id)),
      users: [...users],
      traced,
      stored: storedPlan && (await this.#storedHalfOf(chat, storedPlan, traced)),
      isShared,
      needsUser,
      sinceMs: request.user !== undefined && currentId !== undefined ? latestOf(formerOwners) : undefined,
      untilMs: hasPassedOn ? (latestOf(notes) ?? 0) : undefined,
      wholeTraces: traces.filter(({ ranges }) => ranges === undefined).map(({ contextId }) => contextId),
      partTraces: traces.filter(({ ranges }) => ranges !== undefined).map(({ contextId }) => contextId),
    };
  }

  async #storedHalfOf(
    { links: notes }: Chat,
    { id, source }: Plan,
    traced: readonly string[],
  ): Promise<StoredHalf | undefined> {
    const { ledger } = this.#parts;
    const [firstMs, lastMs] = [await edgeMsOf(ledger, id, false), await edgeMsOf(ledger, id, true)];
    if (lastMs < this.#beganMs - markerLifetimeMs) return undefined;
    const rows = await this.#namesakesOf(id, true);
    const others = rows.filter((row) => row.id !== id && !traced.includes(row.id));
    const ofRow = rows.filter((row) => row.id === id).flatMap(randomIdMarksOf);
    const unrelated: string[] = [];
    for (const row of others.filter(isTraced).slice(0, namesakesMax))
      if (!(await this.#isNew(row.id))) unrelated.push(row.id);
    const rivals = others.filter((row) => !isTraced(row));
    // Among so many conversations of one name, no further trace is certain to be this one's.
    if (others.length > namesakesMax) return undefined;
    return {
      id,
      source:
        source ?? notes.flatMap(({ conversations }) => conversations).find((half) => half.id === id)?.source,
      firstMs,
      lastMs,
      marks: [...notes.flatMap(({ marks }) => marks), ...ofRow].slice(-responseMarksMax),
      rivals: rivals.map((row) => ({ id: row.id, source: row.source })),
      unrelated,
    };
  }

  /** True if the plan cannot have known the conversation. */
  async #isNew(contextId: string): Promise<boolean> {
    const request = { ...getDefaults, contextId, key: "trace", limit: 1, isCheck: true };
    const [first] = (await this.#parts.ledger.get(request)).entries;
    return Number((first && entryOf(first))?.appendedAtNs ?? 0n) / 1e6 >= this.#beganMs;
  }

  /** Yields the traces that have named the user or one of the chats since the plan. */
  async *#newTraces(
    { port, request: { user } }: Erasure,
    chats: readonly ChatMarker[],
  ): AsyncGenerator<string> {
    for await (const { contextId, entry } of user === undefined ? [] : port.recordsOf(user))
      if (Number(entry.appendedAtNs) / 1e6 >= this.#beganMs && tracePrefixOf(contextId) !== undefined)
        yield contextId;
    for (const { stored, traced } of chats) {
      if (stored === undefined) continue;
      const known = new Set([...traced, ...stored.unrelated]);
      for (const { id } of (await this.#namesakesOf(stored.id, false)).filter(isTraced))
        for await (const entry of known.has(id) ? [] : entriesOf(this.#parts.ledger, id, 0n)) {
          const contextId = pointedTrace(id, entry);
          if (contextId !== undefined) yield contextId;
        }
    }
  }

  /** Rounded down, as the start of a span may be. */
  #nowMs(): number {
    return Number(this.#parts.clock.nowNs() / 1_000_000n);
  }
}

/** An erased context has no source. */
function storedPlanOf({ plans, links: notes }: Chat): Plan | undefined {
  const noted = notes.flatMap(({ conversations }) => conversations.filter(isTraced).map(({ id }) => id));
  return plans.find(
    (plan) => !isTraced(plan) && !noted.includes(plan.id) && tracePrefixOf(plan.id) === undefined,
  );
}

/** An erased context has no source, and may have been a traced half too. */
function tracedIdsOf(plans: readonly Plan[]): string[] {
  const ids = plans
    .filter(({ source }) => (source ?? "otel") === "otel")
    .flatMap(({ id, parts }) => [
      id,
      ...parts.filter(({ role }) => role === "service").map((part) => part.contextId),
    ]);
  return [...new Set(ids)].filter((id) => tracePrefixOf(id) === undefined);
}

function leadsOf(chat: Chat, mark: ChatMarker | undefined, atMs: number): UsersLead[] {
  if (mark === undefined) return [];
  const { users, traced, stored, isShared } = mark;
  const plan = storedPlanOf(chat);
  const leads: Omit<Lead, "atMs">[] = (isShared ? [] : traced)
    .filter((contextId) => contextId !== plan?.id)
    .map((contextId) => ({ contextId, role: "traced" }));
  if (plan !== undefined) {
    const half = { contextId: plan.id, source: stored?.source ?? plan.source, unrelated: stored?.unrelated };
    leads.push({ ...half, role: "stored", users: users.length > leadUsersMax ? undefined : users });
    const members = plan.parts.filter(
      ({ role, ranges, contextId }) => contextId !== plan.id && role !== "feedback" && ranges === undefined,
    );
    for (const { contextId } of stored === undefined ? [] : ends(members))
      leads.push({ contextId, role: "member" });
  }
  return users.flatMap((user) => leads.map((lead) => ({ ...lead, user, atMs })));
}

function ends<Item>(items: readonly Item[]): readonly Item[] {
  return items.filter((_, at) => at < endTracesMax || at >= items.length - endTracesMax);
}

function latestOf(notes: Chat["links"]): number | undefined {
  return notes.length === 0 ? undefined : Math.max(...notes.map(({ atMs }) => atMs));
}

/** Returns the time of the first or the last entry, erased or not; 0 if there is none, or it is damaged. */
async function edgeMsOf(ledger: LedgerApi, contextId: string, newestFirst: boolean): Promise<number> {
  const read = ledger.get({ ...getDefaults, contextId, limit: 1, newestFirst, isCheck: true });
  const [row] = (await read.catch(unlessLedgerError))?.entries ?? [];
  return Number((row && entryOf(row))?.appendedAtNs ?? 0n) / 1e6;
}

function unlessLedgerError(error: unknown): undefined {
  if (!(error instanceof LedgerError)) throw error;
}
