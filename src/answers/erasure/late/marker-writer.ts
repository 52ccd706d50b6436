/**
 * Writes the markers of an erasure on request, and judges by them what has arrived since its plan.
 *
 * @module
 */

import { asError } from "../../../core/errors.ts";
import { tracePrefixOf } from "../../../core/trace-contexts.ts";
import { pointedTrace } from "../../../readers/formats/otel/pointers.ts";
import type { Row } from "../../../readers/rows/row.ts";
import { chatNameOf } from "../../../readers/twins/chat-name.ts";
import type { Caller } from "../../../record/access/caller.ts";
import { evaluationsOf, uniqueIdLengthMin } from "../copies/outside-evaluations.ts";
import type { LinkParts } from "../links/link-recorder.ts";
import {
  digestOf,
  hasConversation,
  isTraced,
  randomIdMarksOf,
  storedUsersOf,
  usersOfLink,
} from "../model/chat-link.ts";
import { type Chat, partsOf, type Plan } from "../model/chat.ts";
import { usersIn } from "../model/conversation-users.ts";
import { folderOf } from "../model/names.ts";
import type { Part } from "../model/parts.ts";
import type { Erasure } from "../model/port.ts";
import { Application } from "../subject/application.ts";
import { LateEraser } from "./late-eraser.ts";
import { MarkerFollower } from "./marker-follower.ts";
import type { ChatMarker, ErasureMarker, Lead, StoredChat } from "./marker.ts";
import { markerLifetimeMs, newMarker, responseKeyOf } from "./marker.ts";
import { arrivalMsOf, entriesOf } from "./pages.ts";

/** Returns the conversations with the name of `id`, also such as the caller may not read, and its own row if asked to. */
type NamesakesOf = (id: string, withOwn: boolean) => Promise<readonly Row[]>;

type Markers = readonly [ErasureMarker, ...ChatMarker[]];

/** A plan has its traces, runs and responses by age, in either direction. A marker has so many from each end. */
const endTracesMax = 16;
const endResponsesMax = 256;
const responseMarksMax = 16;
const leadUsersMax = 16;
const namesakesMax = 256;

/** For one call of an erasure. */
export class MarkerWriter {
  readonly #parts: LinkParts;
  readonly #caller: Caller;
  readonly #namesakesOf: NamesakesOf;
  readonly #follower: MarkerFollower;
  readonly #beganMs: number;

  constructor(parts: LinkParts, caller: Caller, namesakesOf: NamesakesOf) {
    this.#parts = parts;
    this.#caller = caller;
    this.#namesakesOf = namesakesOf;
    this.#follower = MarkerFollower.of(parts);
    this.#beganMs = this.#nowMs();
  }

  /** Before the erasure of the chats. Returns what to call after it. A marker that fails, as on a full disk, stops no erasure. */
  async begin(erasure: Erasure, chats: readonly Chat[]): Promise<() => Promise<void>> {
    const report = (error: unknown): undefined => {
      erasure.port.signal.throwIfAborted();
      erasure.notices.add(`traces that are still on their way may be stored: ${asError(error).message}`);
    };
    const mayErase = this.#caller.scopes.some(({ verb }) => verb === "erase");
    const hasSubject = erasure.request.user !== undefined || chats.length > 0;
    const markers = mayErase && hasSubject ? await this.#write(erasure, chats).catch(report) : undefined;
    return async () => await (markers && this.#end(erasure, chats, markers).catch(report));
  }

  /** Takes the hash of a user. A failure becomes a gap. */
  async leadsOf(user: string, gaps: Set<string>): Promise<Lead[]> {
    return await this.#follower.store.leadsOf(user).catch((error: unknown) => {
      gaps.add(`what has arrived since an earlier erasure may stay: ${asError(error).message}`);
      return [];
    });
  }

  async erasuresOf(user: string): Promise<ErasureMarker[]> {
    return (await this.#follower.refresh()).erasuresOf(user);
  }

  async #write(erasure: Erasure, chats: readonly Chat[]): Promise<Markers> {
    const { user, prefix = "", reason = "" } = erasure.request;
    const plans = chats.flatMap((chat) => chat.plans);
    const application = new Application(prefix, plans);
    const traced = new Set(tracedIdsOf(plans).map(folderOf));
    const folders = [...traced].filter((folder) => application.ofService(folder) === "own");
    const subject = { user: user && digestOf(user), prefix, folders };
    const marker = { ...newMarker(this.#caller, reason, this.#nowMs()), ...subject };
    const ofChats = await Array.fromAsync(chats, (chat) => this.#markerOf(erasure, chat, marker.id));
    const leads = chats.flatMap((chat, at) => leadsOf(chat, ofChats[at] as ChatMarker, marker.atMs));
    await this.#follower.store.add([marker, ...ofChats, ...leads]);
    return [marker, ...ofChats];
  }

  /** What came between the plan and the markers was seen by neither. */
  async #end(erasure: Erasure, chats: readonly Chat[], [marker, ...ofChats]: Markers): Promise<void> {
    const { port } = erasure;
    await this.#follower.store.add([{ ...marker, atMs: this.#nowMs() }]);
    await this.#follower.refresh();
    const parts = { ...this.#parts, evaluationsOf: evaluationsOf.bind(undefined, port) };
    const eraser = new LateEraser(parts, port.signal);
    for (const [contextId, after] of await this.#arrivedSincePlan(erasure, ofChats))
      if (tracePrefixOf(contextId) === undefined) await eraser.settleLogs(contextId, after);
      else await eraser.settle(contextId);
    await eraser.settleEvaluations(partsOf(chats));
  }

  async #markerOf({ port, request }: Erasure, chat: Chat, erasure: string): Promise<ChatMarker> {
    const { plans, links, otherLinks, currentId } = chat;
    const { user } = request;
    const isShared = plans.some(({ keepsTraces }) => keepsTraces === true);
    // The traced conversation of a link also has the users whose turns are spared.
    const sparesOthers = plans.some(({ sparedTurns }) => sparedTurns !== undefined);
    const linked = links.flatMap((link) => (sparesOthers ? storedUsersOf(link) : [...usersOfLink(link)]));
    const users = new Set(user === undefined ? linked : [digestOf(user)]);
    for (const plan of plans.filter(({ keepsTraces }) => keepsTraces !== true))
      for (const each of user === undefined ? await usersIn(port, plan) : (plan.otherUsers ?? []))
        users.add(digestOf(each));
    for (const { person } of plans) for (const each of person?.users ?? []) users.add(digestOf(each));
    const parts = partsOf([chat]);
    const tracesOf = (plan: Plan): readonly Part[] => ends(plan.parts.filter(({ role }) => role === "trace"));
    const traces = request.wholeTraces === true ? [] : plans.flatMap(tracesOf);
    const responses = parts.flatMap(({ contextId, responseIds = [] }) =>
      responseIds
        .filter(({ length }) => length >= uniqueIdLengthMin)
        .map((id) => responseKeyOf(tracePrefixOf(contextId) ?? "", id)),
    );
    const [traced, storedPlan] = [tracedIdsOf(plans), storedPlanOf(chat)];
    const formerOwners = otherLinks.filter((link) => plans.some(({ id }) => hasConversation(link, id)));
    const hasPassedOn = currentId === undefined && storedPlan === undefined && (isShared || links.length > 0);
    return {
      kind: "chat",
      erasure,
      name: digestOf(chatNameOf(traced[0] ?? chat.id)),
      users: [...users],
      traced,
      stored: storedPlan && (await this.#storedChatOf(chat, storedPlan, traced)),
      isShared,
      needsUser:
        parts.some((part) => part.users?.some((each) => users.has(digestOf(each)))) ||
        plans.some(({ doubtfulTurns = [] }) => doubtfulTurns.length > 0),
      sinceMs: user !== undefined && currentId !== undefined ? latestOf(formerOwners) : undefined,
      untilMs: hasPassedOn ? (latestOf(links) ?? 0) : undefined,
      wholeTraces: traces.filter(({ ranges }) => ranges === undefined).map(({ contextId }) => contextId),
      partTraces: traces.filter(({ ranges }) => ranges !== undefined).map(({ contextId }) => contextId),
      responses: ends(responses, endResponsesMax),
    };
  }

  async #storedChatOf({ links }: Chat, plan: Plan, traced: string[]): Promise<StoredChat | undefined> {
    const [{ ledger }, { id }] = [this.#parts, plan];
    const lastMs = await arrivalMsOf(ledger, { contextId: id, newestFirst: true });
    if (lastMs < this.#beganMs - markerLifetimeMs) return undefined;
    const rows = await this.#namesakesOf(id, true);
    const others = rows.filter((row) => row.id !== id && !traced.includes(row.id));
    // Among so many conversations of one name, no further trace is certain to be this one's.
    if (others.length > namesakesMax) return undefined;
    const unrelated: string[] = [];
    // The plan cannot have known a conversation whose first trace came later.
    for (const { id: contextId } of others.filter(isTraced))
      if ((await arrivalMsOf(ledger, { contextId, key: "trace" })) < this.#beganMs) unrelated.push(contextId);
    const linked = links.flatMap(({ conversations }) => conversations).find((each) => each.id === id);
    const ofRow = rows.filter((row) => row.id === id).flatMap(randomIdMarksOf);
    return {
      id,
      source: plan.source ?? linked?.source,
      firstMs: await arrivalMsOf(ledger, { contextId: id }),
      lastMs,
      marks: [...links.flatMap(({ marks }) => marks), ...ofRow].slice(-responseMarksMax),
      rivals: others.filter((row) => !isTraced(row)).map((row) => ({ id: row.id, source: row.source })),
      unrelated,
    };
  }

  /** Returns the contexts whose records have named the user or one of the chats since the plan, each with the sequence before these. */
  async #arrivedSincePlan({ port, request }: Erasure, chats: ChatMarker[]): Promise<Map<string, bigint>> {
    const arrived = new Map<string, bigint>();
    for await (const { contextId, entry } of request.user === undefined ? [] : port.recordsOf(request.user))
      if (Number(entry.appendedAtNs) / 1e6 >= this.#beganMs)
        arrived.getOrInsert(contextId, entry.sequence - 1n);
    for (const { stored, traced } of chats) {
      if (stored === undefined) continue;
      const known = new Set([...traced, ...stored.unrelated]);
      for (const { id } of (await this.#namesakesOf(stored.id, false)).filter(isTraced))
        for await (const entry of known.has(id) ? [] : entriesOf(this.#parts.ledger, id))
          arrived.set(pointedTrace(id, entry) ?? id, 0n);
    }
    return arrived;
  }

  /** Rounded down, as the start of a span may be. */
  #nowMs(): number {
    return Number(this.#parts.clock.nowNs() / 1_000_000n);
  }
}

/** An erased context has no source. */
function storedPlanOf({ plans, links }: Chat): Plan | undefined {
  const linked = links.flatMap(({ conversations }) => conversations.filter(isTraced).map(({ id }) => id));
  return plans.find(
    (plan) => !isTraced(plan) && !linked.includes(plan.id) && tracePrefixOf(plan.id) === undefined,
  );
}

/** An erased context has no source, and may have been a traced conversation too. */
function tracedIdsOf(plans: readonly Plan[]): string[] {
  const traced = plans.filter(({ source = "otel" }) => source === "otel");
  const services = traced.flatMap(({ parts }) => parts.filter(({ role }) => role === "service"));
  const ids = new Set([...traced.map(({ id }) => id), ...services.map(({ contextId }) => contextId)]);
  return [...ids].filter((id) => tracePrefixOf(id) === undefined);
}

function leadsOf(chat: Chat, { users, traced, stored, isShared }: ChatMarker, atMs: number): Lead[] {
  const plan = storedPlanOf(chat);
  const leads: Omit<Lead, "user" | "atMs">[] = (isShared ? [] : traced)
    .filter((contextId) => contextId !== plan?.id)
    .map((contextId) => ({ contextId, role: "traced" }));
  if (plan !== undefined) {
    const place = { contextId: plan.id, source: stored?.source ?? plan.source, unrelated: stored?.unrelated };
    leads.push({ ...place, role: "stored", users: users.length > leadUsersMax ? undefined : users });
    const members = plan.parts.filter(
      ({ role, ranges, contextId }) => contextId !== plan.id && role !== "feedback" && ranges === undefined,
    );
    for (const { contextId } of stored === undefined ? [] : ends(members))
      leads.push({ contextId, role: "member" });
  }
  return users.flatMap((user) => leads.map((lead) => ({ ...lead, user, atMs })));
}

function ends<Item>(items: readonly Item[], count = endTracesMax): readonly Item[] {
  return items.filter((_, at) => at < count || at >= items.length - count);
}

function latestOf(links: Chat["links"]): number | undefined {
  return links.length === 0 ? undefined : Math.max(...links.map(({ atMs }) => atMs));
}
