import type { MessageInitShape } from "@bufbuild/protobuf";
import { causesMetadataName } from "../core/entry.ts";
import type { NewEntrySchema } from "../gen/converge/ledger/v1/ledger_pb.ts";
import { type CauseMessage, causeMessages, type EntryReference } from "./causes.ts";
import { type Payload, payloadOf } from "./entry.ts";
import { randomKey } from "./random-id.ts";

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
export function entryMessage(entry: NewEntry, sharedCauses?: readonly EntryReference[]): EntryMessage {
  const { payload: value, metadata, idempotencyKey } = entry;
  const { payload, metadata: type } = payloadOf(value === undefined ? new Uint8Array(0) : value);
  const message = {
    ...entry,
    payload,
    metadata: { ...type, ...metadata },
    idempotencyKey: idempotencyKey === undefined || idempotencyKey === "" ? randomKey() : idempotencyKey,
  };
  // The causes of an entry that was read are a getter, and name entries of its own ledger: a copy does not take them.
  const ownCauses = Object.hasOwn(entry, "causes") ? entry.causes : undefined;
  if (ownCauses === undefined && sharedCauses === undefined && metadata?.[causesMetadataName] === undefined)
    return message as EntryMessage;
  const causes = causeMessages(ownCauses, sharedCauses);
  delete message.metadata[causesMetadataName];
  return { ...message, causes };
}
