/**
 * The messages of FollowContexts.
 *
 * @module
 */

import { create, type MessageInitShape, toBinary, type UnknownField } from "@bufbuild/protobuf";
import { WireType } from "@bufbuild/protobuf/wire";
import {
  contentHashFieldBytes,
  fieldSize,
  writeContentHashField,
  varintSize,
  writeField,
  writeVarint,
} from "../../../core/entry-wire.ts";
import { entryOf } from "../../../core/erasure.ts";
import { followTag } from "../../../core/follow-tag.ts";
import { utf8Length, writeUtf8 } from "../../../core/utf8.ts";
import {
  type ErasedEntriesSchema,
  type FollowContextsResponse,
  FollowContextsResponseSchema,
  FollowEventSchema,
} from "../../../gen/converge/ledger/v1/ledger_pb.ts";
import { entryDamaged } from "../../../record/ledger/data-loss.ts";
import type { EntryRange, FollowEvent, FollowNews } from "../../../record/ledger/order/follow-port.ts";
import type { StoredEntry } from "../../../record/ledger/store-port.ts";
import { entryMessage, statusMessage } from "../messages.ts";

export type PageEncoder = (events: readonly FollowEvent[]) => FollowContextsResponse;

export function pageEncoderFor(requestHeader: Headers): PageEncoder {
  return /json/i.test(requestHeader.get("content-type") ?? "") ? jsonPage : binaryPage;
}

function jsonPage(events: readonly FollowEvent[]): FollowContextsResponse {
  return create(FollowContextsResponseSchema, { events: events.map(eventMessage) });
}

/** The binary encoding copies unknown fields as they are. So stored entries are not encoded again, which would cost more than their read. */
function binaryPage(events: readonly FollowEvent[]): FollowContextsResponse {
  const { number: no } = FollowContextsResponseSchema.field.events;
  const page = create(FollowContextsResponseSchema);
  page.$unknown = events.map((event): UnknownField => {
    return { no, wireType: WireType.LengthDelimited, data: eventBytes(event) };
  });
  return page;
}

/** Returns a FollowEvent with its length in front. */
function eventBytes(event: FollowEvent): Uint8Array {
  const { news, cursor } = event;
  if (news.kind === "entry" && entryOf(news.entry) !== undefined)
    return entryEventBytes(news.contextId, news.entry, cursor);
  const message = toBinary(FollowEventSchema, create(FollowEventSchema, eventMessage(event)));
  const bytes = new Uint8Array(varintSize(message.length) + message.length);
  bytes.set(message, writeVarint(bytes, 0, message.length));
  return bytes;
}

function entryEventBytes(contextId: string, { wire, contentHash }: StoredEntry, cursor: string): Uint8Array {
  const idSize = utf8Length(contextId);
  const cursorSize = utf8Length(cursor);
  const entrySize = wire.length + contentHashFieldBytes;
  const contextEntrySize = fieldSize(idSize) + fieldSize(entrySize);
  const size = fieldSize(contextEntrySize) + (cursorSize === 0 ? 0 : fieldSize(cursorSize));
  const bytes = new Uint8Array(varintSize(size) + size);
  let at = writeField(bytes, writeVarint(bytes, 0, size), followTag.entryEvent, contextEntrySize);
  at = writeUtf8(bytes, writeField(bytes, at, followTag.contextId, idSize), contextId);
  at = writeField(bytes, at, followTag.entry, entrySize);
  bytes.set(wire, at);
  at = writeContentHashField(bytes, at + wire.length, contentHash);
  if (cursorSize > 0) writeUtf8(bytes, writeField(bytes, at, followTag.cursor, cursorSize), cursor);
  return bytes;
}

function eventMessage({ news, cursor }: FollowEvent): MessageInitShape<typeof FollowEventSchema> {
  const event = eventOf(news);
  return news.kind === "erased" ? { event, cursor, erased: erasedOf(news) } : { event, cursor };
}

function erasedOf({ contextId, after, through }: EntryRange): MessageInitShape<typeof ErasedEntriesSchema> {
  return { contextId, afterSequence: BigInt(after), throughSequence: BigInt(through) };
}

type EventInit = NonNullable<MessageInitShape<typeof FollowEventSchema>["event"]>;

/** Returns an event as its message. An entry whose bytes are no entry becomes a failure. */
function eventOf(news: FollowNews): EventInit {
  switch (news.kind) {
    case "entry":
      try {
        return { case: "entry", value: { contextId: news.contextId, entry: entryMessage(news.entry) } };
      } catch {
        return eventOf(damagedEntry(news.contextId, news.entry.sequence));
      }
    case "reset":
      return { case: "reset", value: { contextId: news.contextId, sequence: BigInt(news.sequence) } };
    case "failure": {
      const value = {
        contextId: news.contextId,
        error: statusMessage(news.error),
        afterSequence: BigInt(news.after),
        throughSequence: BigInt(news.through),
      };
      return { case: "failure", value };
    }
    case "replay":
      return { case: "replay", value: { reason: news.reason, message: news.message } };
    case "caughtUp":
      return { case: "caughtUp", value: {} };
    // Clients that do not know the field `erased` only move their cursor.
    case "erased":
    case "heartbeat":
      return { case: "heartbeat", value: {} };
  }
}

export function damagedEntry(contextId: string, sequence: number): FollowNews {
  return {
    kind: "failure",
    contextId,
    after: sequence - 1,
    through: sequence,
    error: entryDamaged(sequence),
  };
}
