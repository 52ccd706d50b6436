import type { MessageInitShape } from "@bufbuild/protobuf";
import type { NewEntrySchema } from "../gen/converge/ledger/v1/ledger_pb.js";
import { type CauseMessage, type EntryReference } from "./causes.js";
import { type Payload } from "./entry.js";
/** An entry as it is sent. */
export type EntryMessage = Omit<MessageInitShape<typeof NewEntrySchema>, "$typeName" | "causes"> & {
    causes?: CauseMessage[];
};
/** An entry to be appended. Without `idempotencyKey` each call makes one, so that its retries add nothing. */
export type NewEntry = Omit<EntryMessage, "payload" | "causes"> & {
    readonly payload?: Payload;
    /** Up to 64 entries that led to this one. */
    readonly causes?: readonly EntryReference[] | undefined;
};
/**
 * Returns an entry as it is sent, with `sharedCauses` after its own. Throws TypeError for a payload that JSON cannot hold, and for a
 * cause that names no entry.
 */
export declare function entryMessage(entry: NewEntry, sharedCauses?: readonly EntryReference[]): EntryMessage;
