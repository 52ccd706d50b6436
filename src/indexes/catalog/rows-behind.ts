/**
 * The rows that an answer has used although they are not up to date.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import { type RowsBehind, RowsBehindSchema } from "../../gen/converge/ledger/v1/conversations_pb.ts";

/** Counts only what the caller may read. */
export type Behind = Readonly<Pick<RowsBehind, "changed" | "outdated"> & Partial<Pick<RowsBehind, "notice">>>;

export const noneBehind: Behind = { changed: 0, outdated: 0 };

/** Returns the field of a response from the views that it has used; undefined if it is exact. */
export function rowsBehindOf(...views: readonly (Behind | undefined)[]): RowsBehind | undefined {
  const changed = Math.max(0, ...views.map((behind) => behind?.changed ?? 0));
  const outdated = Math.max(0, ...views.map((behind) => behind?.outdated ?? 0));
  const notice = views.find((behind) => behind?.notice && behind.outdated === outdated)?.notice ?? "";
  if (changed + outdated === 0 && notice === "") return undefined;
  return create(RowsBehindSchema, { changed, outdated, notice });
}

/** Describes an answer during an upgrade. `isAll` is false if only the outdated rows that the answer has met are counted. */
export function behindInUpgrade(outdated: number, isAll: boolean): Pick<RowsBehind, "outdated" | "notice"> {
  const rows = `${isAll ? "" : "at least "}${outdated} ${outdated === 1 ? "conversation is" : "conversations are"} still as the earlier version read`;
  const state =
    outdated === 0
      ? "the server is still reading conversations again, and some may be lacking or out of date"
      : `${rows} ${outdated === 1 ? "it" : "them"}, and others may be lacking`;
  return { outdated, notice: `this answer may not be exact: after an upgrade, ${state}` };
}
