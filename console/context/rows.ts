/**
 * The rows of a conversation: its turns, and in their places the entries that are no messages.
 *
 * @module
 */

import { firstIndexWhere } from "../../src/core/bisect.ts";
import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import type { Message, Part, ToolCall } from "../../src/readers/message.ts";
import { messagesOfTurn, type Turn, turnsOf } from "../../src/readers/turns.ts";
import { type Pause, withApprovalsJoined } from "./approvals.ts";
import { type Filter, matcher, textMatcher } from "./stretch.ts";
import type { TranscriptState } from "./transcript.ts";

/** An entry of a member, or with "" of the page's own context. */
export interface Source {
  readonly trace: string;
  readonly sequence: bigint;
}

export interface Row {
  readonly key: string;
  /** The entries that hold what the row shows, its own first. */
  readonly sources: readonly Source[];
  /** Without a turn: one entry of another kind, or all that one erasure has emptied. */
  readonly entries: readonly Entry[];
  readonly turn?: Turn;
  /** The turn's position among those of its entry. */
  readonly index?: number;
  /** Of the calls that have waited for a person. */
  readonly pauses?: ReadonlyMap<ToolCall, readonly Pause[]>;
  /** The rows whose contents have all moved to those calls. */
  readonly joined?: readonly Row[];
}

export function rowsOf({ messages, others: { entries } }: TranscriptState): readonly Row[] {
  const ordered = [...entries.values()].sort((one, other) => Number(one.sequence - other.sequence));
  const groups = Map.groupBy(ordered, (entry) => (entry.erased ? entry.erased.recordSequence : entry));
  const others = Array.from(groups.values(), (group): Row => ({
    key: `entry ${group[0]?.sequence}`,
    sources: group.map(({ sequence }) => ({ trace: "", sequence })),
    entries: group,
  })).reverse();
  const rows: Row[] = [];
  const counts = new Map<string, number>();
  for (const turn of turnsOf(messages)) {
    const entry = `${traceOf(turn.message)}@${turn.message.sequence}`;
    const index = counts.get(entry) ?? 0;
    counts.set(entry, index + 1);
    const sources = messagesOfTurn(turn).flatMap((message) =>
      sequencesOf(message).map((sequence) => ({ trace: traceOf(message), sequence })),
    );
    const row = { key: `${entry} ${index}`, index, sources, entries: [], turn };
    const start = traceOf(turn.message) === "" ? startOf(row) : 0n;
    for (let next = others.at(-1); next && startOf(next) < start; next = others.at(-1))
      rows.push(...others.splice(-1));
    rows.push(row);
  }
  return withApprovalsJoined(rows.concat(others.reverse()), messages);
}

/** Returns the sequences of the entries that hold a message, its own first. */
export function sequencesOf({ sequence = 0n, alsoIn = [] }: Message): bigint[] {
  return [sequence, ...alsoIn];
}

/** Returns the sequences of a row's entries in the page's own context. */
export function ownSequencesOf({ sources }: Row): bigint[] {
  return sources.filter(({ trace }) => trace === "").map(({ sequence }) => sequence);
}

/** Returns "" for a message of the conversation's own context. */
export function traceOf(message: Message & { readonly contextId?: string }): string {
  return message.contextId ?? "";
}

function startOf({ sources }: Row): bigint {
  return sources[0]?.sequence ?? 0n;
}

/** A search looks at the messages themselves, because an entry may hold many. */
export function rowFilter({ key, search }: Filter, { ranges }: TranscriptState): (row: Row) => boolean {
  const [hasText, matches] = [textMatcher(search), matcher({ key, search })];
  const keyed = ranges.filter(({ kind }) => kind === "keyed");
  const hasKey = (sequence: bigint): boolean => {
    const range = keyed[firstIndexWhere(keyed.length, (at) => (keyed[at]?.to ?? 0n) >= sequence)];
    return range !== undefined && range.from <= sequence;
  };
  return (row) =>
    row.turn
      ? (key === "" || ownSequencesOf(row).some(hasKey)) &&
        (search === "" ||
          [...messagesOfTurn(row.turn).flatMap(({ parts }) => parts), ...pausePartsOf(row)]
            .flatMap(textsOf)
            .some(hasText))
      : row.entries.some(matches);
}

export function textsOf(part: Part): string[] {
  const decoder = new TextDecoder();
  if (part.kind === "call") return [part.name, decoder.decode(part.arguments)];
  if (part.kind === "result" || part.kind === "data") return [decoder.decode(part.value)];
  if (part.kind === "file") return [part.name ?? ""];
  return [part.text];
}

/** Returns the parts that a row shows, with the approvals and results of its calls. */
export function partsOf(row: Row): Part[] {
  const { turn } = row;
  return turn
    ? [...turn.parts, ...pausePartsOf(row), ...Array.from(turn.answers.values(), ({ result }) => result)]
    : [];
}

function pausePartsOf({ pauses }: Row): Part[] {
  return [...(pauses?.values() ?? [])].flat().flatMap(({ notice, details }) => [notice, ...details]);
}
