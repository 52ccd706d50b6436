/**
 * A turn that is stored and traced has the labels of both halves. The traced ones decide its environment and release.
 *
 * @module
 */

import { joinedLabels } from "../../core/label-list.ts";
import { areSameLabels, type Labels } from "../../core/labels.ts";
import { LabelPool } from "../labels/label-pool.ts";

interface Labelled {
  readonly labels?: Labels | undefined;
}

/** The steps or the messages of a half. */
export interface LabelledHalf<Item> {
  readonly isTraced: boolean;
  readonly items: readonly Item[];
}

interface Turn<Item> {
  readonly isTraced: boolean;
  readonly labels: Labels | undefined;
  readonly items: Item[];
  /** The labels of its copies in the other half. */
  readonly ofCopies: Set<Labels | undefined>;
}

/**
 * Returns the items whose labels change. A pair is an item and its copy in the other half, in any order; or, after those, a repeated
 * question and the one that counts for it.
 */
export function labelsOfBothHalves<Item extends Labelled>(
  halves: readonly LabelledHalf<Item>[],
  pairs: Iterable<readonly [Item, Item]>,
  isQuestion: (item: Item) => boolean,
): Map<Item, Labels | undefined> {
  const changes = new Map<Item, Labels | undefined>();
  if (halves.every(({ items }) => items.every(({ labels }) => labels === undefined))) return changes;
  const turns = halves.flatMap((half) => turnsOf(half, isQuestion));
  const byItem = new Map<Item, Turn<Item>>();
  for (const turn of turns) for (const item of turn.items) byItem.set(item, turn);
  for (const [item, copy] of pairs) {
    const [one, other] = [byItem.get(item), byItem.get(copy)];
    if (one === undefined || other === undefined) continue;
    if (one.isTraced === other.isTraced) for (const labels of other.ofCopies) one.ofCopies.add(labels);
    else {
      one.ofCopies.add(other.labels);
      other.ofCopies.add(one.labels);
    }
  }
  const pool = new LabelPool();
  for (const { isTraced, labels, items, ofCopies } of turns) {
    const joined = joinedLabels(isTraced ? [labels, ...ofCopies] : [...ofCopies, labels]);
    if (areSameLabels(joined, labels)) continue;
    const shared = labels === undefined && ofCopies.size === 1 ? joined : pool.shared(joined);
    for (const item of items) changes.set(item, shared);
  }
  return changes;
}

function turnsOf<Item extends Labelled>(
  { isTraced, items }: LabelledHalf<Item>,
  isQuestion: (item: Item) => boolean,
): Turn<Item>[] {
  const turns: Turn<Item>[] = [];
  for (const item of items) {
    const turn = turns.at(-1);
    const { labels } = item;
    if (turn !== undefined && !isQuestion(item) && areSameLabels(labels, turn.labels)) turn.items.push(item);
    else turns.push({ isTraced, labels, items: [item], ofCopies: new Set() });
  }
  return turns;
}
