/**
 * Plans the contexts that would stay, and that the request chooses with `also`, or that are mere copies of its chats.
 *
 * @module
 */

import { quote } from "../../../core/errors.ts";
import { tracePrefixOf } from "../../../core/trace-contexts.ts";
import { usersOfSpans } from "../../../readers/formats/otel/trace.ts";
import { type Identity, unlessDenied } from "../../../readers/members.ts";
import { type Chat, partsOf } from "../model/chat.ts";
import { chatOfId } from "../subject/chats.ts";
import { contextsOf, type KnownCopy, type Part, type Stay, wholeContextsOf } from "../model/parts.ts";
import { rangesOf } from "../model/ranges.ts";
import { takesRelated } from "../model/request.ts";
import { usersIn } from "../model/conversation-users.ts";
import { copyGap } from "./known-copies.ts";
import { findRelated, type Related } from "./related.ts";
import type { Erasure } from "../model/port.ts";
import { partsOfItem } from "../stores/store-items.ts";
import { ownerOf, traceIn } from "../model/reads.ts";

export class ChosenStays {
  /** Without the request's user and prefix: a chosen chat is erased as if its id were given. */
  readonly erasure: Erasure;
  /** Both are erased before the request's own chats, which may be the only way to them. */
  readonly chats: Chat[] = [];
  readonly firstParts: Part[] = [];
  /** The rest of contexts that also have parts of a chat. They lead to that chat, so they are erased after it. */
  readonly lastParts: Part[] = [];
  /** Those whom the chosen contexts name, perhaps with the request's user. */
  readonly otherUsers: string[] = [];
  readonly #user: string | undefined;
  readonly #ownChats: readonly Chat[];
  readonly #stays = new Map<string, Stay>();
  /** The contexts that are erased whole, or chosen. */
  readonly #settled = new Set<string>();
  readonly #mereForks = new Set<string>();
  readonly #copies: KnownCopy[] = [];

  private constructor(erasure: Erasure, ownChats: readonly Chat[]) {
    const { user, reason, wholeTraces, related } = erasure.request;
    this.erasure = { ...erasure, request: { reason, wholeTraces, related } };
    this.#user = user;
    this.#ownChats = ownChats;
  }

  static async plan(erasure: Erasure, chats: readonly Chat[], related: Related): Promise<ChosenStays> {
    const chosen = new ChosenStays(erasure, chats);
    const also = new Set(erasure.request.also);
    chosen.#settle([...related.parts, ...partsOf(chats)]);
    chosen.#add(related);
    // A chosen chat adds its own stays to the map, and those may be chosen too.
    for (const [contextId, stay] of chosen.#stays)
      if ((also.has(contextId) || chosen.#mereForks.has(contextId)) && !chosen.#settled.has(contextId))
        await chosen.#choose(stay);
    for (const contextId of also.difference(chosen.#settled))
      erasure.notices.add(`also: the plan does not name ${quote(contextId)}, so it is left as it is`);
    // A fork that the request keeps is remembered all the same, for a repetition that does not.
    for (const copy of chosen.copies)
      if (copy.kind !== "shared" || takesRelated(erasure.request))
        erasure.port.gaps.add(copyGap(erasure.port, copy));
    if (takesRelated(erasure.request) && erasure.discloses !== true)
      for (const { gap } of chosen.stays) if (gap !== undefined) erasure.port.gaps.add(gap);
    return chosen;
  }

  /** The contexts that still stay. */
  get stays(): Stay[] {
    return [...this.#stays.values()].filter(({ contextId }) => !this.#settled.has(contextId));
  }

  /** The known copies that still stay. */
  get copies(): KnownCopy[] {
    return this.#copies.filter(({ contextId }) => !this.#settled.has(contextId));
  }

  async #choose({ contextId, usersEntries }: Stay): Promise<void> {
    const { port } = this.erasure;
    this.#settled.add(contextId);
    if (tracePrefixOf(contextId) !== undefined) {
      const { spans, logs, conversations } = await traceIn(port, contextId);
      this.otherUsers.push(...usersOfSpans(spans), ...logs.flatMap(({ user }) => user ?? []));
      return await this.#chooseWhole(contextId, conversations);
    }
    if (usersEntries !== undefined) {
      const { keys, sequences } = usersEntries;
      for (const key of keys) this.firstParts.push(...(await partsOfItem(port, contextId, key)));
      if (sequences.size > 0) this.firstParts.push({ contextId, role: "logs", ranges: rangesOf(sequences) });
      return;
    }
    const owner = await unlessDenied(ownerOf(port, contextId));
    if (owner?.id === contextId) return await this.#chooseChat(owner);
    if (owner !== undefined) this.otherUsers.push(...(await usersIn(port, owner)));
    await this.#chooseWhole(contextId, owner === undefined ? [] : [owner.id]);
  }

  async #chooseWhole(contextId: string, conversations: readonly string[]): Promise<void> {
    const planned = contextsOf(partsOf([...this.#ownChats, ...this.chats]));
    const entries = (await this.erasure.port.stateOf(contextId))?.size;
    const sharedWith = conversations.filter((id) => !planned.has(id));
    const parts = planned.has(contextId) ? this.lastParts : this.firstParts;
    parts.push({ contextId, role: "chosen", entries, sharedWith });
  }

  /** Of a traced id that the user shares with others, it takes the user's turns. */
  async #chooseChat({ id, source }: Identity): Promise<void> {
    const { port, request } = this.erasure;
    const traced = source === "otel" ? await usersIn(port, { id, source }) : [];
    const user = traced.length > 1 ? traced.find((each) => each === this.#user) : undefined;
    const ofUser = { ...this.erasure, request: { ...request, user } };
    const chat = await chatOfId(ofUser, id, { sparesOthers: true });
    const plans = await Array.fromAsync(chat.plans, async (plan) => {
      // A mere fork names only the users of its original.
      if (this.#mereForks.has(plan.id)) return plan;
      const users = plan.sparedTurns === undefined ? await usersIn(port, plan) : (plan.otherUsers ?? []);
      this.otherUsers.push(...users);
      return { ...plan, otherUsers: users.filter((user) => user !== this.#user) };
    });
    this.chats.push({ ...chat, plans });
    this.#settle(partsOf([chat]));
    const related = await findRelated(this.erasure, [chat]);
    this.firstParts.push(...related.parts);
    this.#add(related);
  }

  #add({ stays, copies, mereForks }: Related): void {
    this.#copies.push(...copies);
    for (const id of mereForks) this.#mereForks.add(id);
    for (const stay of stays) this.#stays.getOrInsert(stay.contextId, stay);
  }

  #settle(parts: readonly Part[]): void {
    for (const contextId of wholeContextsOf(parts)) this.#settled.add(contextId);
  }
}
