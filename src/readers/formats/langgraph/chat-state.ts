/**
 * The chat of one graph at one moment: its last stored value, and the writes since. A `DeltaChannel` has the writes of many steps.
 * States share what they have in common.
 *
 * @module
 */

import type { List } from "./lists.ts";
import type { Slot, Wording } from "./slots.ts";
import { removeAllId } from "./values.ts";

export interface Known {
  readonly slot: Slot;
  readonly wording: Wording;
}

export type Mark = "isInChat" | "isSaved" | "isOnCurrentBranch";

/** A list whose messages are recognised. It has a mark once all its slots have that. */
export interface Chain extends Record<Mark, boolean> {
  readonly list: List;
  /** Undefined for a removal, and for a copy that is not shown. */
  readonly last: Known | undefined;
  readonly rest: Chain | undefined;
}

interface Writes {
  readonly last: Chain | undefined;
  readonly rest: Writes | undefined;
}

export interface ChatState {
  readonly value?: Chain | undefined;
  readonly writes?: Writes | undefined;
  readonly lacksBeginning?: boolean;
}

/** Returns the messages of the last `count` elements, oldest first, each once. */
export function recentOf(state: ChatState, count: number): Known[] {
  const known = linksOf(state, count).flatMap(({ last }) => last ?? []);
  return [...new Map(known.map((each) => [each.slot, each])).values()];
}

/** Applies the writes as the reducer `add_messages` does. */
export function reduced(state: ChatState): Map<Slot, Wording> {
  const current = new Map<string | Slot | undefined, Known>();
  for (const { list, last } of linksOf(state, Infinity)) {
    if (last !== undefined) current.set(last.slot.id ?? last.slot, last);
    else if (list.last.id === removeAllId) current.clear();
    else current.delete(list.last.id);
  }
  return new Map(Array.from(current.values(), ({ slot, wording }) => [slot, wording]));
}

function linksOf({ value, writes }: ChatState, count: number): Chain[] {
  const links: Chain[] = [];
  const add = (chain: Chain | undefined): void => {
    for (let link = chain; link !== undefined && links.length < count; link = link.rest) links.push(link);
  };
  for (let each = writes; each !== undefined && links.length < count; each = each.rest) add(each.last);
  add(value);
  return links.toReversed();
}
