import { utf8Length } from "../../core/utf8.ts";
import type { Caller } from "./caller.ts";

/** Charges the records that the server stores for a caller to the limits of that caller. `bytes` is the size of a record's payload. */
export interface RecordCharges {
  /** Calls `append` if the limits have room for the record. Rejects with QUOTA_EXCEEDED otherwise. Refusals have a total of their own. */
  spendOnRecord<Result>(
    caller: Caller,
    bytes: number,
    append: () => Promise<Result>,
    kind?: "refusal",
  ): Promise<Result>;
  /** Counts a record that no limit may refuse. */
  addRecord(caller: Caller, bytes: number): void;
}

export function jsonBytes(record: object): number {
  return utf8Length(JSON.stringify(record));
}
