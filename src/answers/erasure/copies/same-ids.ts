/**
 * The contexts and traces that have the id of an erased chat. Tenants and applications may each count their chats from 1, so the id
 * alone is no reason to name one.
 *
 * @module
 */

import { foldersOf } from "../../../indexes/catalog/keys.ts";
import { spansOfConversation } from "../../../readers/formats/otel/messages.ts";
import { conversationSegmentOf } from "../../../readers/formats/otel/pointers.ts";
import { usersOfSpans } from "../../../readers/formats/otel/trace.ts";
import { areApart, commonWords, prefixWordsOf } from "../../../readers/twins/prefixes.ts";
import { looksRandom } from "../../../readers/twins/step-marks.ts";
import { type ChatUsers, mayHaveContents } from "./chat-users.ts";
import { type Chat, partsOf, type Plan, plansOf } from "../model/chat.ts";
import { digestOf, usersOfLink } from "../model/chat-link.ts";
import { wordsOfLabel } from "../stores/item-owner.ts";
import { nameIn } from "../model/names.ts";
import { usersIn } from "../model/conversation-users.ts";
import type { Erasure } from "../model/port.ts";
import type { Stays } from "./stays.ts";
import { attributesOfConversation, rowsIn } from "../../../core/attribute-names.ts";
import { tracePrefixOf } from "../../../core/trace-contexts.ts";
import { contextsWithAny, traceIn } from "../model/reads.ts";

const tracesMax = 1000;

export class SameIds {
  readonly #erasure: Erasure;
  readonly #chats: readonly Chat[];
  readonly #users: ChatUsers;
  readonly #plans: readonly Plan[];
  readonly #byName: ReadonlyMap<string, readonly Plan[]>;
  #ownUsers: Promise<Set<string>> | undefined;

  constructor(erasure: Erasure, chats: readonly Chat[], users: ChatUsers) {
    this.#erasure = erasure;
    this.#chats = chats;
    this.#users = users;
    this.#plans = plansOf(chats);
    this.#byName = Map.groupBy(this.#plans, ({ id }) => nameIn(id));
  }

  async nameContexts(stays: Stays): Promise<void> {
    const { port } = this.#erasure;
    const labels = new Set(this.#plans.map(({ id }) => conversationSegmentOf(id)));
    if (labels.size === 0) return;
    const near = new Set<string>();
    for await (const contextId of port.labelled([...labels])) {
      if (stays.isSettled(contextId) || !this.#byName.has(nameIn(contextId))) continue;
      if (stays.isChosen(contextId) || this.#isNear(contextId)) near.add(contextId);
    }
    for (const contextId of near) {
      if (stays.isCut("copy")) return;
      const isNamed =
        stays.isChosen(contextId) ||
        (!(await this.#isOthers(contextId)) && (await mayHaveContents(port, contextId)));
      if (isNamed) await stays.add("copy", contextId, "has the same id");
    }
    await this.#nameCombinedIds(stays);
  }

  /** A trace whose pointers have expired leads to no stored chat. The list has it as a conversation of its own. */
  async noteLoneTraces(): Promise<void> {
    const { port, request, notices } = this.#erasure;
    if (this.#plans.every(({ source }) => source === "otel")) return;
    for (const prefix of foldersOf(request.prefix ?? "").map((folder) => `${folder}otel/traces/`)) {
      if (!port.mayReadWithin(prefix)) continue;
      const traces = await this.#loneTracesIn(prefix);
      const owners = (await Array.fromAsync(traces, (id) => this.#ownerOf(id))).filter(
        (id) => id !== undefined,
      );
      if (owners.length > 0 && !(await port.countWithoutUser(prefix, "exact"))?.count) continue;
      for (const [id, { length }] of Map.groupBy(owners, (owner) => owner))
        notices.add(
          `traces in ${prefix} that have the id of an erased chat and name no user stay: ${length}; if they are that chat's, erase the conversation ${id}`,
        );
    }
  }

  async #nameCombinedIds(stays: Stays): Promise<void> {
    const stored = this.#plans.filter(({ source }) => source !== "otel");
    const names = new Set(stored.map((plan) => nameIn(plan.id)));
    for (const id of await conversationsCombining(this.#erasure, [...names])) {
      const parts = nameIn(id).split(":");
      const isNear = (plan: Plan): boolean =>
        parts.includes(nameIn(plan.id)) && (looksRandom(nameIn(plan.id)) || mayShareTenant(plan.id, id));
      if (stays.isSettled(id) || !stored.some(isNear)) continue;
      const own = await (this.#ownUsers ??= this.#readOwnUsers());
      const users = await this.#users.of(id);
      const isRandom = stored.some((plan) => isNear(plan) && looksRandom(nameIn(plan.id)));
      if (isRandom || users.length === 0 || users.some((user) => own.has(digestOf(user))))
        await stays.add("copy", id, "has the same id within its combined one");
    }
  }

  async #loneTracesIn(prefix: string): Promise<Set<string>> {
    const names = [...this.#byName.keys()];
    const traces = await contextsWithAny(this.#erasure.port, { prefix }, ["span.conversation"], names);
    for (const { contextId } of partsOf(this.#chats)) traces.delete(contextId);
    for (const { id } of this.#plans)
      if (traces.size > 0)
        for (const member of (await this.#users.rowsNamed(id)).keys()) traces.delete(member);
    return traces;
  }

  /** Returns the trace's conversation that may belong to a planned chat. */
  async #ownerOf(traceId: string): Promise<string | undefined> {
    const trace = await traceIn(this.#erasure.port, traceId);
    return trace.conversations.find((id) => {
      const plans = this.#byName.get(nameIn(id)) ?? [];
      const words = prefixWordsOf({ id, source: "otel" });
      const isNear = (plan: Plan): boolean =>
        plan.source !== "otel" && !areApart(prefixWordsOf({ id: plan.id, source: plan.source }), words);
      const hasUsers = usersOfSpans(spansOfConversation(id, [trace])).length > 0;
      return plans.some(isNear) && plans.every((plan) => plan.id !== id) && !hasUsers;
    });
  }

  #isNear(contextId: string): boolean {
    const { prefix } = this.#erasure.request;
    const name = nameIn(contextId);
    const plans = this.#byName.get(name) ?? [];
    if (looksRandom(name) || (prefix !== undefined && contextId.startsWith(prefix))) return true;
    return plans.some(({ id }) => mayShareTenant(id, contextId));
  }

  /**
   * If the erased chat names nobody, only a random id ties it to a chat with a user. That id also outweighs the user of a request,
   * which may be a hash of the person.
   */
  async #isOthers(contextId: string): Promise<boolean> {
    const users = await this.#users.of(contextId);
    if (users.length === 0) return false;
    const own = await (this.#ownUsers ??= this.#readOwnUsers());
    const isRandom = looksRandom(nameIn(contextId));
    if (own.size === 0) return !isRandom;
    if (users.some((user) => own.has(digestOf(user)))) return false;
    return !(isRandom && (await this.#users.hasOnlyRequestUsers(contextId)));
  }

  /** Returns digests, because the link of a deleted thread has only those. */
  async #readOwnUsers(): Promise<Set<string>> {
    const { port, request } = this.#erasure;
    if (request.user !== undefined) return new Set([digestOf(request.user)]);
    const own = new Set(this.#chats.flatMap(({ links }) => links.flatMap((link) => [...usersOfLink(link)])));
    for (const plan of this.#plans) for (const user of await usersIn(port, plan)) own.add(digestOf(user));
    return own;
  }
}

/** True if the folders of one id add only words to those of the other, or if both begin with the same tenant, as `acme/otel/…` does. */
function mayShareTenant(one: string, other: string): boolean {
  const wordsOf = (id: string): ReadonlySet<string> => prefixWordsOf({ id, source: undefined }).all;
  const [ours, theirs] = [wordsOf(one), wordsOf(other)];
  if (ours.isSubsetOf(theirs) || theirs.isSubsetOf(ours)) return true;
  return tenantOf(one) !== "" && tenantOf(one) === tenantOf(other);
}

/** Returns the folders before the first that names a framework or a kind of data. */
function tenantOf(id: string): string {
  const folders = id.split("/").slice(0, -1);
  const end = folders.findIndex((folder) => wordsOfLabel(folder).every((word) => commonWords.has(word)));
  return folders.slice(0, Math.max(0, end)).join("/");
}

/** Returns the conversations of the traces in which an attribute of a combined id has one of the values. */
async function conversationsCombining({ port, notices }: Erasure, values: string[]): Promise<Set<string>> {
  const combinations = rowsIn(await port.attributeNames())
    .flatMap(({ groupings }) => groupings.map(({ conversation }) => attributesOfConversation(conversation)))
    .filter(({ length }) => length > 1);
  const fields = new Set(combinations.flat().map((attribute) => `json.attributes.${attribute}`));
  const found = await contextsWithAny(port, { key: "span" }, fields, values);
  const traceIds = [...found].filter((id) => tracePrefixOf(id) !== undefined);
  if (traceIds.length > tracesMax)
    notices.add(
      `more than ${tracesMax} traces have the id of an erased chat within a combined id; not all were examined`,
    );
  const named = await Array.fromAsync(
    traceIds.slice(0, tracesMax),
    async (id) => (await traceIn(port, id)).conversations,
  );
  return new Set(named.flat());
}
