import { refused } from "../../core/reasons.ts";
import { type Cursor, parseResumeToken, sequenceCursor } from "../../core/cursor.ts";
import { limits } from "../../core/limits.ts";
import { checkText } from "../../core/validate.ts";
import type { Appended } from "./append-unit.ts";
import type { ListRange } from "./store-port.ts";

/** Throws FAILED_PRECONDITION for more copies than there can be. */
export function checkCopies(minCopies: number, copies = 1): void {
  if (minCopies <= copies) return;
  const stored = copies === 1 ? "1 copy" : `${copies} copies`;
  throw refused("TOO_FEW_HOLDERS", `min_copies is ${minCopies}, and this server stores ${stored}`, {
    field: "min_copies",
    value: minCopies,
    limit: copies,
    remedy: `set min_copies to ${copies === 1 ? "0 or 1" : `${copies} or less`}`,
  });
}

/** Rejects with UNAVAILABLE if a database has lost a standby while it wrote the entries, and so has made too few copies. */
export function withMinCopies(minCopies: number, appending: Promise<Appended[]>): Promise<Appended[]> {
  if (minCopies <= 1) return appending;
  return appending.then((appended) => {
    const last = appended.at(-1);
    if (last === undefined || last.copies >= minCopies) return appended;
    const { sequence, copies } = last;
    const text = `entry ${sequence} is stored, but min_copies is ${minCopies}, and the database now waits for ${copies}`;
    throw refused("MIN_COPIES_NOT_REACHED", text, {
      field: "min_copies",
      value: copies,
      limit: minCopies,
      sequence,
    });
  });
}

/** Throws INVALID_ARGUMENT unless the interval is none or within its bounds. */
export function checkHeartbeat(heartbeatMs: number): void {
  const { heartbeatMsMin, heartbeatMsMax } = limits;
  if (heartbeatMs === 0 || (heartbeatMs >= heartbeatMsMin && heartbeatMs <= heartbeatMsMax)) return;
  throw refused(
    "HEARTBEAT_OUT_OF_RANGE",
    `heartbeat_ms is ${heartbeatMs}, not 0 and not between ${heartbeatMsMin} and ${heartbeatMsMax}`,
    {
      field: "heartbeat_ms",
      value: heartbeatMs,
      limit: heartbeatMs < heartbeatMsMin ? heartbeatMsMin : heartbeatMsMax,
    },
  );
}

/** Throws INVALID_ARGUMENT if a page of a list is to have more contexts than it may. */
export function checkListLimit(
  limit: number,
  max: number = limits.listContextsMax,
  next = "start_after",
): void {
  if (limit <= max) return;
  throw refused("LIMIT_TOO_LARGE", `limit is ${limit}, more than ${max}`, {
    field: "limit",
    value: limit,
    limit: max,
    remedy: `ask for less and continue with ${next}`,
  });
}

/** Returns how many contexts a page of the range has at most. Throws INVALID_ARGUMENT. */
export function checkListRange({ prefix, startAfter, limit }: ListRange): number {
  checkText("prefix", prefix);
  checkText("start_after", startAfter);
  checkListLimit(limit);
  return limit || limits.listContextsDefault;
}

/** Returns the cursor a watch request names: its resume token, or its sequence, which 2^64-1 makes the newest. */
export function watchCursor(fromSequence: bigint, resumeToken: Uint8Array): Cursor {
  if (resumeToken.length > 0) return parseResumeToken(resumeToken, "resume_token");
  return sequenceCursor(fromSequence);
}
