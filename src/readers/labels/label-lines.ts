/**
 * The labels of a conversation as `show` prints them: all in its head, and beside a turn those that not all turns have.
 *
 * @module
 */

import { areSameLabels, labelOf, type Labels, splitLabel } from "../../core/labels.ts";

interface LabelledMessage {
  readonly role: string;
  readonly labels: Labels;
  readonly fromHistory: string;
  readonly parts: readonly { readonly kind: string; readonly failed: boolean }[];
}

export interface LabelLines {
  /** Empty if the conversation has no labels. */
  readonly head: string;
  /** By the first message of each turn whose labels differ from those of the turn before. */
  readonly changes: ReadonlyMap<LabelledMessage, string>;
}

/** The head counts the values of a name that has more. */
const headValuesMax = 5;

export function labelLinesOf(messages: readonly LabelledMessage[]): LabelLines {
  const firsts: LabelledMessage[] = [];
  for (const message of messages.filter(isOfTurn))
    if (!areSameLabels(message.labels, firsts.at(-1)?.labels) || firsts.length === 0) firsts.push(message);
  const counts = new Map<string, number>();
  for (const label of firsts.flatMap(({ labels }) => labels)) counts.set(label, (counts.get(label) ?? 0) + 1);
  const changeOf = ({ labels }: LabelledMessage): string =>
    lineOf(labels.filter((label) => counts.get(label) !== firsts.length)) ||
    (labels.length === 0 ? "labels: none" : lineOf(labels));
  return {
    head: lineOf(headLabelsOf([...counts.keys()])),
    changes: new Map(firsts.length > 1 ? firsts.map((message) => [message, changeOf(message)]) : []),
  };
}

/** Instructions may stand before the question of their turn. */
function isOfTurn({ role, fromHistory, parts }: LabelledMessage): boolean {
  return (
    fromHistory === "" && (role === "user" || role === "assistant" || parts.some(({ failed }) => failed))
  );
}

function headLabelsOf(labels: readonly string[]): string[] {
  const byName = Map.groupBy(labels.toSorted(), (label) => splitLabel(label).name);
  return [...byName].flatMap(([name, own]) =>
    own.length > headValuesMax ? [labelOf(name, `(${own.length} values)`)] : own,
  );
}

/** A label with the separator in it must not pass for two. */
function lineOf(labels: Labels): string {
  const texts = labels.map((label) => (label.includes("  ") ? JSON.stringify(label) : label));
  return labels.length === 0 ? "" : `labels: ${texts.join("  ")}`;
}
