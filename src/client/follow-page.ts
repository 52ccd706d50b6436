/**
 * Decodes the pages of a watch of many contexts as `fromBinary` does, which takes several times as long for an entry.
 *
 * @module
 */

import { fromBinary } from "@bufbuild/protobuf";
import { decodePair, entryTag } from "../core/entry-wire.ts";
import { followTag } from "../core/follow-tag.ts";
import { unlessThrown } from "../core/unless-thrown.ts";
import { WireReader } from "../core/wire-reader.ts";
import type { Entry } from "../gen/converge/context/v1/context_pb.ts";
import {
  type FollowContextsResponse,
  FollowContextsResponseSchema,
  type FollowEvent,
  FollowEventSchema,
} from "../gen/converge/ledger/v1/ledger_pb.ts";

const noBytes = new Uint8Array(0);

/** Throws if the bytes are no such message. */
export function parseFollowPage(bytes: Uint8Array): FollowContextsResponse {
  const events: FollowEvent[] = [];
  const page = new WireReader(bytes);
  while (!page.done) {
    if (page.uint() !== followTag.event) return fromBinary(FollowContextsResponseSchema, bytes);
    const event = page.bytes();
    events.push(
      unlessThrown(() => entryEvent(new WireReader(event))) ?? fromBinary(FollowEventSchema, event),
    );
  }
  return { $typeName: "converge.ledger.v1.FollowContextsResponse", events };
}

/** Returns undefined unless the event has exactly a context, an entry that is not erased, and a cursor. */
function entryEvent(event: WireReader): FollowEvent | undefined {
  if (event.uint() !== followTag.entryEvent) return undefined;
  const placed = event.message();
  if (placed.uint() !== followTag.contextId) return undefined;
  const contextId = placed.text();
  const entry = placed.uint() === followTag.entry ? plainEntry(placed.message()) : undefined;
  if (entry === undefined || !placed.done || event.done || event.uint() !== followTag.cursor)
    return undefined;
  const cursor = event.text();
  if (!event.done) return undefined;
  const value = { $typeName: "converge.ledger.v1.ContextEntry", contextId, entry } as const;
  return { $typeName: "converge.ledger.v1.FollowEvent", event: { case: "entry", value }, cursor };
}

function plainEntry(reader: WireReader): Entry | undefined {
  const entry: Entry = {
    $typeName: "converge.context.v1.Entry",
    id: "",
    key: "",
    payload: noBytes,
    sequence: 0n,
    appendedAtNs: 0n,
    metadata: {},
    lamport: 0n,
    contentHash: noBytes,
  };
  while (!reader.done) {
    const field = reader.uint();
    if (field === entryTag.id) entry.id = reader.text();
    else if (field === entryTag.key) entry.key = reader.text();
    else if (field === entryTag.payload) entry.payload = reader.bytes();
    else if (field === entryTag.sequence) entry.sequence = reader.uint64();
    else if (field === entryTag.appendedAtNs) entry.appendedAtNs = reader.uint64();
    else if (field === entryTag.lamport) entry.lamport = reader.uint64();
    else if (field === entryTag.contentHash) entry.contentHash = reader.bytes();
    else if (field === entryTag.metadata) {
      const [name, value] = decodePair(reader.message());
      if (name === "__proto__") return undefined;
      entry.metadata[name] = value;
    } else return undefined;
  }
  return entry;
}
