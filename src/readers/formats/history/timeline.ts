/**
 * The messages of a store in the order of their first appearance. A copy adds nothing, an edit keeps the place of its first
 * wording, and a message that was put in the place of others is a summary.
 *
 * A reader adds the messages of a new version of the history, compares them with the old version, and settles them. It may
 * compare again while the new version grows.
 *
 * @module
 */

import type { Message, StoredMessage } from "../../message.ts";
import { contentKeyOf, marked } from "../history-order.ts";
import { align, hasSameContent, insertedMax, type Said } from "./alignment.ts";
import { asksForSummary, isHeadedAsSummary, rolesOfInserted } from "./summaries.ts";

/** One appearance of a message in a history. */
export interface Occurrence extends Said {
  message: StoredMessage;
  id?: string | undefined;
  /** The first occurrence, if this one is a copy or an edit. */
  original?: Occurrence | undefined;
  /** The occurrence with the same wording, if this one is a copy. */
  copied?: Occurrence | undefined;
  /** The true role of an inserted message. */
  role?: string | undefined;
}

/** The occurrences after the last copy. */
export interface Divergence {
  readonly abandoned: readonly Occurrence[];
  readonly fresh: readonly Occurrence[];
}

/** The memory for the facts of a message, or for a reference to one. */
export const overheadBytes = 64;

export class Timeline {
  /** Without the copies. */
  readonly #settled: Occurrence[] = [];
  #unsettled: Occurrence[] = [];
  #settledBytes = 0;
  /** The last result for each first occurrence, so that an unchanged message stays the same object. */
  readonly #told = new Map<Occurrence, { readonly newest: Occurrence; readonly message: StoredMessage }>();

  get settledBytes(): number {
    return this.#settledBytes;
  }

  get settledCount(): number {
    return this.#settled.length;
  }

  get unsettled(): readonly Occurrence[] {
    return this.#unsettled;
  }

  add(message: StoredMessage, id?: string): Occurrence {
    const occurrence = { message, id };
    this.#unsettled.push(occurrence);
    return occurrence;
  }

  /** Both must be unsettled. */
  moveBefore(moved: Occurrence, next: Occurrence): void {
    this.#unsettled = this.#unsettled.flatMap((each) =>
      each === moved ? [] : each === next ? [moved, next] : each,
    );
  }

  /** Makes the last comparison final, and frees the contents of the copies. */
  settle(): void {
    for (const occurrence of this.#unsettled) {
      if (occurrence.copied === undefined) {
        this.#settled.push(occurrence);
        this.#settledBytes += bytesOf(occurrence.message);
      } else occurrence.message = occurrence.copied.message;
      occurrence.copied = undefined;
    }
    this.#unsettled = [];
  }

  /** `markOf` gets first occurrences. */
  messages(markOf: (first: Occurrence) => Message["dropped"]): StoredMessage[] {
    const all = [...this.#settled, ...this.#unsettled.filter(({ copied }) => copied === undefined)];
    const edits = Map.groupBy(all, ({ original }) => original);
    return (edits.get(undefined) ?? []).map((first) =>
      marked(this.#tell(first, edits.get(first)), markOf(first)),
    );
  }

  #tell(first: Occurrence, edits: readonly Occurrence[] = []): StoredMessage {
    const newest = edits.at(-1) ?? first;
    const role = first.role ?? first.message.role;
    if (newest === first && role === first.message.role) return first.message;
    const known = this.#told.get(first);
    if (known?.newest === newest && known.message.role === role) return known.message;
    const message = rewritten([first, ...edits].map((each) => ({ ...each.message, role })));
    this.#told.set(first, { newest, message });
    return message;
  }
}

export function firstOf(occurrence: Occurrence): Occurrence {
  return occurrence.original ?? occurrence;
}

/** Notes that `occurrence` is a copy or an edit of `known`. */
export function identify(occurrence: Occurrence, known: Occurrence): void {
  occurrence.original = firstOf(known);
  const addsTokens = known.message.tokens === undefined && occurrence.message.tokens !== undefined;
  occurrence.copied = !addsTokens && hasSameContent(known, occurrence) ? known : undefined;
}

/** Marks the copies, edits and summaries among the unsettled occurrences `after`, in place of an earlier comparison. */
export function compare(before: readonly Occurrence[], after: readonly Occurrence[]): Divergence {
  forgetComparison(after);
  const reached = { at: 0, from: 0 };
  for (const { at, from, length } of align(before, after)) {
    const unknown = after.slice(reached.at, at);
    const replacesOthers = from > reached.from;
    const isInserted =
      !lacksRequest(before, from) && (replacesOthers || unknown.every(({ id }) => id === undefined));
    if (unknown.length > 0 && unknown.length <= insertedMax && isInserted)
      markInserted(unknown, replacesOthers);
    for (const [offset, occurrence] of after.slice(at, at + length).entries())
      identify(occurrence, before[from + offset] as Occurrence);
    [reached.at, reached.from] = [at + length, from + length];
  }
  const [abandoned, fresh] = [before.slice(reached.from), after.slice(reached.at)];
  if (abandoned.some(({ message }) => message.role === "user")) markInserted(leadingSummaryOf(fresh));
  return { abandoned, fresh };
}

/** Tells if the message before an answer is erased or was not read, so that its copy would pass for an inserted message. */
function lacksRequest(history: readonly Occurrence[], at: number): boolean {
  const [previous, { message }] = [history[at - 1]?.message, history[at] as Occurrence];
  return (
    message.role === "assistant" &&
    (previous === undefined || (previous.role === "assistant" && previous.parts.at(-1)?.kind === "text"))
  );
}

export function forgetComparison(occurrences: readonly Occurrence[]): void {
  for (const occurrence of occurrences) occurrence.original = occurrence.copied = occurrence.role = undefined;
}

export function markInserted(inserted: readonly Occurrence[], replacesOthers = true): void {
  if (inserted.length === 0) return;
  const roles = rolesOfInserted(
    inserted.map(({ message }) => message),
    replacesOthers,
  );
  for (const [at, occurrence] of inserted.entries()) occurrence.role = roles[at];
}

/** Without a copy after it, only its words tell a summary from a new beginning. */
export function leadingSummaryOf(fresh: readonly Occurrence[]): Occurrence[] {
  const [first, second] = fresh
    .slice(0, insertedMax)
    .filter(({ message }) => message.role !== "system" || isHeadedAsSummary(message));
  if (first === undefined) return [];
  const isMadeUpReply =
    first.message.role === "user" && second?.message.role === "assistant" && second.id === undefined;
  if (isHeadedAsSummary(first.message)) return isMadeUpReply ? [first, second] : [first];
  return isMadeUpReply && asksForSummary(first.message) ? [first, second] : [];
}

/** Returns the newest wording with the facts of the first. A wording to which the next one only adds parts is not an earlier one. */
export function rewritten(wordings: readonly StoredMessage[]): StoredMessage {
  const [first, newest] = [wordings[0], wordings.at(-1)] as [StoredMessage, StoredMessage];
  if (first === newest) return first;
  const earlier = wordings
    .slice(0, -1)
    .filter((wording, at) => !isContainedIn(wording, wordings[at + 1] ?? newest));
  const { parts, sequence, alsoIn } = newest;
  // An answer that is saved while it grows has its whole usage at its end.
  const complete = earlier[0] ?? newest;
  const counted =
    (complete.tokens ?? first.tokens) ? complete : wordings.findLast((wording) => wording.tokens);
  const { tokens, cost = first.cost, model = first.model } = counted ?? complete;
  const { finish = first.finish } = complete;
  return {
    ...first,
    ...(tokens && { tokens, cost, model }),
    ...(finish && { finish }),
    parts,
    sequence,
    alsoIn,
    ...(earlier.length > 0 && { earlier }),
  };
}

function isContainedIn(message: Message, other: Message): boolean {
  const keysOf = ({ role, parts }: Message): string[] =>
    parts.map((part) => contentKeyOf({ role, parts: [part] }));
  const keys = new Set(keysOf(other));
  return keysOf(message).every((key) => keys.has(key));
}

export function bytesOfAll(messages: readonly Message[]): number {
  return messages.reduce((sum, message) => sum + bytesOf(message), 0);
}

export function bytesOf({ parts }: Message): number {
  let bytes = overheadBytes;
  for (const part of parts)
    for (const value of Object.values(part) as unknown[])
      if (typeof value === "string" || value instanceof Uint8Array) bytes += value.length;
  return bytes;
}
