import type { MessageInitShape } from "@bufbuild/protobuf";
import type { NewEntrySchema } from "../gen/converge/ledger/v1/ledger_pb.ts";
import { type Payload, payloadOf } from "./entry.ts";
import { randomKey } from "./random-id.ts";

/** An entry as it is sent. */
export type EntryMessage = Omit<MessageInitShape<typeof NewEntrySchema>, "$typeName">;

/** An entry to be appended. Without `idempotencyKey` each call makes one, so that its retries add nothing. */
export type NewEntry = Omit<EntryMessage, "payload"> & { readonly payload?: Payload };

/** Returns an entry as it is sent. Throws TypeError for a payload that is none, or is in another field. */
export function entryMessage(entry: NewEntry): EntryMessage {
  const { payload: value, metadata, idempotencyKey } = entry;
  // `append --json-lines` and plain HTTP take these names, so programs in JavaScript try them here: nothing would be stored.
  const misplaced = value === undefined ? ["text", "json"].find((name) => name in entry) : undefined;
  if (misplaced !== undefined)
    throw new TypeError(`an entry has no field ${misplaced}: give text, bytes, or a JSON value as payload`);
  const { payload, metadata: type } = payloadOf(value === undefined ? new Uint8Array(0) : value);
  return {
    ...entry,
    payload,
    metadata: { ...type, ...metadata },
    idempotencyKey: idempotencyKey === undefined || idempotencyKey === "" ? randomKey() : idempotencyKey,
  };
}
