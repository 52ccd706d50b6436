/**
 * The rows of a conversation: its turns, and in their places the entries that are no messages.
 *
 * @module
 */

import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import type { Message, Part } from "../../src/readers/message.ts";
import { messagesOfTurn, type Turn, turnsOf } from "../../src/readers/turns.ts";
import { type Filter, matcher, textMatcher } from "./stretch.ts";
import type { TranscriptState } from "./transcript.ts";

export interface Row {
  readonly key: string;
  /** The entries that the row shows. Without a turn: one of another kind, or all that one erasure has emptied. */
  readonly entries: readonly Entry[];
  readonly turn?: Turn;
  /** The turn's position among those of its entry. */
  readonly index?: number;
}

export function rowsOf(state: TranscriptState): Row[] {
  const { conversation, entries, through } = state;
  const erased = [...entries.values()].filter((entry) => entry.erased && entry.sequence <= through);
  const others = [
    ...Map.groupBy(erased, (entry) => entry.erased?.recordSequence).values(),
    ...conversation.foreign.map((sequence) => [entries.get(sequence) ?? []].flat()),
  ]
    .map((group): Row => ({ key: `entry ${group[0]?.sequence}`, entries: group }))
    .filter((row) => row.entries.length > 0)
    .sort((one, other) => Number(startOf(other) - startOf(one)));
  const rows: Row[] = [];
  const counts = new Map<string, number>();
  for (const turn of turnsOf(conversation.messages)) {
    const entry = `${traceOf(turn.message)}@${turn.message.sequence}`;
    const index = counts.get(entry) ?? 0;
    counts.set(entry, index + 1);
    const row = {
      key: `${entry} ${index}`,
      index,
      entries: messagesOfTurn(turn).flatMap((message) => entriesOf(message, state)),
      turn,
    };
    const start = traceOf(turn.message) === "" ? startOf(row) : 0n;
    for (let next = others.at(-1); next && startOf(next) < start; next = others.at(-1))
      rows.push(...others.splice(-1));
    rows.push(row);
  }
  return rows.concat(others.reverse());
}

/** Returns the entries that hold a message, its own first. */
export function entriesOf(message: Message, state: TranscriptState): Entry[] {
  const { sequence = 0n, alsoIn = [] } = message;
  const entries = entriesIn(state, traceOf(message));
  return [sequence, ...alsoIn].flatMap((each) => entries.get(each) ?? []);
}

/** Returns the entries of a trace of the conversation, or with "" those of its own context. */
export function entriesIn({ entries, traced }: TranscriptState, trace: string): TranscriptState["entries"] {
  return traced?.entries.get(trace) ?? entries;
}

/** Returns "" for a message of the conversation's own context. */
export function traceOf(message: Message & { readonly contextId?: string }): string {
  return message.contextId ?? "";
}

function startOf({ entries }: Row): bigint {
  return entries[0]?.sequence ?? 0n;
}

/** A search looks at the messages themselves, because an entry may hold many. */
export function rowFilter({ key, search }: Filter): (row: Row) => boolean {
  const [hasText, matches] = [textMatcher(search), matcher({ key, search })];
  return ({ turn, entries }) =>
    turn
      ? (key === "" || entries.some((entry) => entry.key === key)) &&
        (search === "" || messagesOfTurn(turn).some(({ parts }) => parts.flatMap(textsOf).some(hasText)))
      : entries.some(matches);
}

export function textsOf(part: Part): string[] {
  const decoder = new TextDecoder();
  if (part.kind === "call") return [part.name, decoder.decode(part.arguments)];
  if (part.kind === "result" || part.kind === "data") return [decoder.decode(part.value)];
  if (part.kind === "file") return [part.name ?? ""];
  return [part.text];
}

/** Returns the parts that a row shows, with the results of its calls. */
export function partsOf({ turn }: Row): Part[] {
  return turn ? [...turn.parts, ...Array.from(turn.answers.values(), ({ result }) => result)] : [];
}
