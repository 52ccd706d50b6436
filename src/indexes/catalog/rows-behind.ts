/**
 * The rows that an answer has used although they are not up to date.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import { type RowsBehind, RowsBehindSchema } from "../../gen/converge/ledger/v1/conversations_pb.ts";

/** Counts only what the caller may read. */
export type Behind = Readonly<Pick<RowsBehind, "changed" | "outdated">>;

export const noneBehind: Behind = { changed: 0, outdated: 0 };

/** Returns the field of a response from the views that it has used; undefined if it is exact. */
export function rowsBehindOf(...views: readonly (Behind | undefined)[]): RowsBehind | undefined {
  const changed = Math.max(0, ...views.map((behind) => behind?.changed ?? 0));
  const outdated = Math.max(0, ...views.map((behind) => behind?.outdated ?? 0));
  return changed + outdated === 0 ? undefined : create(RowsBehindSchema, { changed, outdated });
}
