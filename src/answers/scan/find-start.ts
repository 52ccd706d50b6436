import type { Entry } from "../../core/entry.ts";
import type { ContextInfo } from "../../record/ledger/ledger-api.ts";
import type { SelectionReader, Unread } from "./selection-reader.ts";

export type Dated = Pick<Entry, "sequence" | "appendedAtNs">;

export interface Start {
  readonly unread: Unread;
  /** The time of the first unread entry that is intact. */
  readonly timeNs: bigint;
}

/** Finds the first entry of a context that is not `isBefore`, by bisection. Returns undefined if all entries are. */
export async function findStart(
  reader: SelectionReader,
  { contextId, head }: ContextInfo,
  isBefore: (entry: Dated) => boolean,
): Promise<Start | undefined> {
  if (isBefore({ sequence: head.latest, appendedAtNs: head.appendedAtNs })) return undefined;
  let [before, first, timeNs] = [0, head.latest, head.appendedAtNs];
  // Most contexts are wanted from their beginning, so that is tried first.
  for (let middle = 1; first - before > 1; middle = Math.floor((before + first) / 2)) {
    const entry = await firstDated(reader, { contextId, after: middle - 1, through: first - 1 });
    if (entry !== undefined && isBefore(entry)) before = entry.sequence;
    else [first, timeNs] = [middle, entry?.appendedAtNs ?? timeNs];
  }
  return { unread: { contextId, after: before, through: head.latest }, timeNs };
}

/** Passes over damaged entries, and over their tombstones, which have no time. */
async function firstDated(reader: SelectionReader, range: Unread): Promise<Entry | undefined> {
  for (let unread: Unread | undefined = range; unread !== undefined;) {
    const { entries, rest } = await reader.read(unread, "", 1);
    const entry = entries[0]?.entry;
    if (entry !== undefined && (entry.erased === undefined || entry.appendedAtNs > 0n)) return entry;
    unread = rest;
  }
  return undefined;
}
