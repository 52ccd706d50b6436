/**
 * The labels of a conversation's turns, and their changes from turn to turn.
 *
 * @module
 */

import {
  hasLabels,
  builtInLabelNames,
  type Labels,
  splitLabel,
  valuesOfLabel,
} from "../../src/core/labels.ts";
import type { Message } from "../../src/readers/message.ts";
import { beginsTurn } from "../../src/readers/turns.ts";

export interface LabelledTurn {
  readonly messages: readonly Message[];
  readonly labels: Labels;
}

export interface LabelValues {
  readonly name: string;
  /** Each once, in the order of the turns. */
  readonly values: readonly string[];
}

export interface LabelChange {
  readonly name: string;
  readonly before: readonly string[];
  readonly after: readonly string[];
}

/** From this number of values on, an own label that never repeats one is taken for an id of the request. */
const requestIdValuesMin = 3;

/** Messages before the first question belong to its turn, and so do the instructions of a later turn that stand before its question. */
export function labelledTurnsOf(messages: readonly Message[]): LabelledTurn[] {
  const first = messages.findIndex(beginsTurn);
  const turns: Message[][] = [];
  for (const [at, message] of messages.entries())
    if (at === 0 || (beginsTurn(message) && at > first))
      turns.push([...takeOpening(turns.at(-1) ?? [], message), message]);
    else turns.at(-1)?.push(message);
  return turns.map((own) => ({
    messages: own,
    labels: [...new Set(own.flatMap(({ labels = [] }) => labels))].sort(),
  }));
}

/** The built-in names come first, and then those with the fewest values. */
export function labelValuesOf(turns: readonly LabelledTurn[]): LabelValues[] {
  const distinct = Array.from(new Set(turns.flatMap(({ labels }) => labels)), splitLabel);
  const named = Array.from(
    Map.groupBy(distinct, ({ name }) => name),
    ([name, labels]) => ({ name, values: labels.map(({ value }) => value) }),
  );
  return named.sort((a, b) => rankOf(a.name) - rankOf(b.name) || a.values.length - b.values.length);
}

/** Returns the changes by the first message of each turn that has any. A turn without labels may only lack its trace, so it is skipped. */
export function labelChangesOf(all: readonly LabelledTurn[]): Map<Message, LabelChange[]> {
  const turns = all.filter(({ labels }) => labels.length > 0);
  const uses = Map.groupBy(
    turns.flatMap(({ labels }) => labels),
    (label) => splitLabel(label).name,
  );
  const isRequestId = ({ name, values }: LabelValues): boolean =>
    !builtInLabelNames.includes(name) &&
    values.length >= requestIdValuesMin &&
    values.length === uses.get(name)?.length;
  const positions = new Map(
    labelValuesOf(turns).flatMap((each, at) => (isRequestId(each) ? [] : [[each.name, at]])),
  );
  const changes = new Map<Message, LabelChange[]>();
  for (const [at, { messages, labels }] of turns.entries()) {
    const earlier = turns[at - 1]?.labels ?? labels;
    const differing = new Set(labels).symmetricDifference(new Set(earlier));
    const changed = [...new Set(Array.from(differing, (label) => splitLabel(label).name))]
      .filter((name) => positions.has(name))
      .sort((a, b) => (positions.get(a) ?? 0) - (positions.get(b) ?? 0))
      .map((name) => ({ name, before: valuesOfLabel(earlier, name), after: valuesOfLabel(labels, name) }));
    if (messages[0] && changed.length > 0) changes.set(messages[0], changed);
  }
  return changes;
}

/**
 * Removes and returns the messages at the end of a turn whose labels fit the next question, and not the turn's own. Traced
 * instructions lack the labels that only the store has.
 */
function takeOpening(turn: Message[], question: Message): Message[] {
  const own = turn.find(beginsTurn)?.labels;
  const isOpening = ({ labels = [] }: Message): boolean =>
    hasLabels(question.labels, labels) && !hasLabels(own, labels);
  return own === undefined ? [] : turn.splice(turn.findLastIndex((message) => !isOpening(message)) + 1);
}

function rankOf(name: string): number {
  const at = builtInLabelNames.indexOf(name);
  return at < 0 ? builtInLabelNames.length : at;
}
