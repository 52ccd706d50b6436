import { LedgerError } from "../../core/errors.ts";
import { unlessThrown } from "../../core/unless-thrown.ts";
import { type HeadRecord, parseHeadRecord } from "../../core/tlog/records.ts";

/** Returns a stored head record; undefined if the bytes are none. */
export function readHeadRecord(wire: unknown): HeadRecord | undefined {
  return wire instanceof Uint8Array ? unlessThrown(() => parseHeadRecord(wire), LedgerError) : undefined;
}
