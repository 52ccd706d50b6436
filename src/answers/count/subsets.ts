/**
 * The parts of a list that are counted.
 *
 * @module
 */

import { rowFlags } from "../../record/store/catalog-store.ts";
import type { ListRequest } from "../list/question.ts";

export interface Count {
  readonly count: number;
  readonly atLeast: boolean;
}

export type Counts = Record<"all" | "failed" | "waiting" | "flagged", Count>;

interface Subset {
  readonly flags: number;
  readonly filter: Partial<ListRequest>;
}

export const subsets: Readonly<Record<keyof Counts, Subset>> = {
  all: { flags: 0, filter: {} },
  failed: { flags: rowFlags.failed, filter: { failed: true } },
  waiting: { flags: rowFlags.waiting, filter: { waiting: true } },
  flagged: { flags: rowFlags.flagged, filter: { feedback: "flagged" } },
};

/** Chats that have the same flags. */
export interface ChatGroup {
  readonly flags: number;
  readonly count: number;
}

export function countsOf(groups: readonly ChatGroup[], atLeast: boolean): Counts {
  const countOf = ({ flags }: Subset): Count => ({
    count: groups.reduce((sum, group) => sum + ((group.flags & flags) === flags ? group.count : 0), 0),
    atLeast,
  });
  const { all, failed, waiting, flagged } = subsets;
  return { all: countOf(all), failed: countOf(failed), waiting: countOf(waiting), flagged: countOf(flagged) };
}
