/**
 * Tells which messages of a list are new: by their ids, or else by their places in the chat.
 *
 * @module
 */

import { firstIndexWhere } from "../../../core/bisect.ts";
import type { Message, Source } from "../../message.ts";
import { aligned, overlapOf } from "./alignment.ts";
import { type Chain, type ChatState, type Known, recentOf } from "./chat-state.ts";
import { contentKeyOf } from "../history-order.ts";
import type { Item } from "./items.ts";
import type { List } from "./lists.ts";
import { type Slot, Slots, type Wording } from "./slots.ts";
import type { Content, Value } from "./steps.ts";
import type { Event } from "./timeline.ts";

/**
 * The relation of a list to the chat before it:
 *
 * - `added`: its messages follow the chat
 * - `asked`: its last message is new, and the others may repeat the chat
 * - `whole`: it repeats the chat, with any changes
 * - `unsure`: it is `whole` if it begins with the end of the chat and goes on, and otherwise `added`
 * - `aside`: it is in another channel
 */
export type Relation = "added" | "asked" | "whole" | "unsure" | "aside";

/** Bounds the search for messages without ids, beyond the length of their list. */
const lookBackMax = 256;

export class Recogniser {
  readonly slots = new Slots();
  /** The lists that mean the same wherever they stand in a chat, because they have ids. */
  readonly #chains = new Map<List, Chain>();
  readonly #asideChains = new Map<List, Chain>();
  readonly #identified = new Map<Item, Known>();
  /** The ids of the calls of answers that asked for several tools. */
  readonly #parallelCalls = new Set<string>();

  /** Takes time only for the part of the list that follows a known beginning. */
  chainOf(
    { channel, list, pieces }: Omit<Value, "lacksPieces">,
    event: Event,
    relation: Relation,
    state: ChatState,
  ): Chain | undefined {
    if (relation === "whole" && list === state.value?.list) return state.value;
    const chains = relation === "aside" ? this.#asideChains : this.#chains;
    const tail: List[] = [];
    let chain: Chain | undefined;
    for (let each = list; each !== undefined; each = each.rest) {
      const isChatSoFar = mayRepeatChat(relation) && each !== list && each === state.value?.list;
      chain = isChatSoFar ? state.value : chains.get(each);
      if (chain !== undefined) break;
      tail.push(each);
    }
    if (tail.length === 0) return chain;
    tail.reverse();
    if (tail.every(({ last }) => this.#identified.has(last))) {
      for (const link of tail) chain = this.#linked(link, this.#identified.get(link.last), chain, relation);
      return chain;
    }
    const isInList = list?.rest !== undefined;
    const sourceAt = sourcesOf(pieces);
    const wordings = new Map<List, Wording>();
    for (const link of tail) {
      const { id, message, name, isFromModel = false } = link.last;
      const source = sourceAt(link.length);
      if (message !== undefined && source !== undefined)
        wordings.set(link, { id, message, name, isFromModel, event, channel, source, isInList });
    }
    const unmatched = chain === state.value ? { writes: state.writes } : state;
    const matches = this.#matches([...wordings.values()], relation, unmatched);
    const firstNewRank = this.slots.all.length;
    const slots: Slot[] = [];
    for (const link of tail) {
      const wording = wordings.get(link);
      const last =
        wording && (this.#identified.get(link.last) ?? this.#known(wording, matches.get(wording), relation));
      if (last !== undefined) slots.push(last.slot);
      if (last !== undefined && link.last.id !== undefined) this.#identified.set(link.last, last);
      chain = this.#linked(link, last, chain, relation);
    }
    if (relation !== "aside") placeBeforeAnswers(slots, firstNewRank);
    return chain;
  }

  #linked(list: List, last: Known | undefined, rest: Chain | undefined, relation: Relation): Chain {
    const chain = { list, last, rest, isInChat: false, isSaved: false, isOnCurrentBranch: false };
    if (relation === "aside") this.#asideChains.set(list, chain);
    else if (list.hasIds) this.#chains.set(list, chain);
    return chain;
  }

  /** Returns the messages of the chat that wordings repeat, where one of the two has no id. */
  #matches(wordings: readonly Wording[], relation: Relation, state: ChatState): Map<Wording, Slot> {
    const matches = new Map<Wording, Slot>();
    if (!mayRepeatChat(relation)) return matches;
    const repeats = relation === "asked" ? wordings.slice(0, -1) : wordings;
    if (this.slots.countWithoutId === 0 && repeats.every(({ id }) => id !== undefined)) return matches;
    const open = new Set(repeats.filter((wording) => this.slots.withIdOf(wording) === undefined));
    if (open.size === 0) return matches;
    const recent = recentOf(state, repeats.length + lookBackMax);
    // A list without any id may be a plain copy of messages that have them.
    const hasIds = repeats.some(({ id }) => id !== undefined);
    const known = recent.map(
      ({ slot, wording }) => (hasIds ? slot.id : undefined) ?? contentKeyOf(wording.message),
    );
    const next = repeats.map(
      (wording) => (open.has(wording) ? undefined : wording.id) ?? contentKeyOf(wording.message),
    );
    if (relation === "unsure" && [0, next.length].includes(overlapOf(known, next))) return matches;
    // Questions alone repeat only those that have no answer yet.
    const hasOnlyQuestions = relation === "asked" && repeats.every(({ message }) => message.role === "user");
    if (hasOnlyQuestions && overlapOf(known, next) === 0) return matches;
    const positions = aligned(known, next);
    const taken = new Set(positions);
    // A reducer may change a message as it takes it in.
    const unreduced = recent
      .filter(({ slot }, at) => !taken.has(at) && isReducedBy(slot, repeats[0]?.event))
      .toReversed();
    for (const [at, wording] of repeats.entries()) {
      if (!open.has(wording)) continue;
      const mayBeChanged = unreduced.at(-1)?.wording.message.role === wording.message.role;
      const slot = (recent[positions[at] ?? -1] ?? (mayBeChanged ? unreduced.pop() : undefined))?.slot;
      if (slot !== undefined && (slot.id === undefined || wording.id === undefined))
        matches.set(wording, slot);
    }
    return matches;
  }

  /** Returns undefined for a copy that is not shown. */
  #known(wording: Wording, match: Slot | undefined, relation: Relation): Known | undefined {
    const slot =
      match ?? this.slots.withIdOf(wording) ?? (relation === "aside" ? undefined : this.#draftOf(wording));
    if (slot !== undefined) return { slot, wording: this.slots.see(slot, wording) };
    if (this.#isCopy(wording, relation)) return undefined;
    const calls = callIdsOf(wording.message);
    if (wording.isFromModel === true && calls.length > 1)
      for (const call of calls) this.#parallelCalls.add(call);
    return { slot: this.slots.add(wording), wording };
  }

  /** Returns the message without an id that a task or another channel had before the chat got it. */
  #draftOf(wording: Wording): Slot | undefined {
    const slot = this.slots.countWithoutId === 0 ? undefined : this.slots.withContentOf(wording);
    if (slot === undefined || slot.id !== undefined || slot.isInChat === true) return undefined;
    return slot.first.channel !== wording.channel && wording.message.role !== "user" ? slot : undefined;
  }

  /** Other channels get examples and prompts anew in each turn. A supervisor gives each worker a copy of its answer with one call. */
  #isCopy(wording: Wording, relation: Relation): boolean {
    const { id, message, isFromModel, event } = wording;
    if (isFromModel === true && id !== undefined) return false;
    const isInSubgraph = event.step.namespace !== "";
    if (relation === "aside")
      return (id === undefined || !isInSubgraph) && this.slots.withContentOf(wording) !== undefined;
    const calls = callIdsOf(message);
    return isFromModel !== true && calls.length === 1 && calls.every((call) => this.#parallelCalls.has(call));
  }
}

function mayRepeatChat(relation: Relation): boolean {
  return relation !== "added" && relation !== "aside";
}

/** `position` counts from 1. */
function sourcesOf(pieces: readonly Content[]): (position: number) => Source | undefined {
  let end = 0;
  const ends = pieces.map(({ list }) => (end += list?.length ?? 0));
  return (position) => pieces[firstIndexWhere(ends.length, (at) => (ends[at] ?? 0) >= position)]?.source;
}

/** Tells whether a message was written without an id just before the checkpoint of `event`. */
function isReducedBy({ id, first }: Slot, event: Event | undefined): boolean {
  return (
    id === undefined &&
    first.event.write !== undefined &&
    event?.write === undefined &&
    first.event.next === event?.step
  );
}

/** A task or a subgraph may store an answer before its question is saved. The list that first has both tells their order. */
function placeBeforeAnswers(slots: readonly Slot[], firstNewRank: number): void {
  let answer: Slot | undefined;
  for (const slot of slots.toReversed()) {
    if (slot.rank < firstNewRank) answer = slot;
    else if (
      answer !== undefined &&
      answer.isInChat !== true &&
      slot.first.event.step.namespace === "" &&
      slot.first.message.role !== "summary"
    ) {
      slot.rank = answer.rank - 0.5;
      slot.answeredAt = answer.first.event;
    }
  }
}

function callIdsOf({ parts }: Message): string[] {
  return parts
    .filter((part) => part.kind === "call")
    .map(({ id }) => id)
    .filter(Boolean);
}
