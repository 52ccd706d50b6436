/**
 * Tells which users some entries of a context can give a conversation, and which further contexts they can bring into it. It uses the
 * readers of the formats, so it knows every encoding that they know, but it reads no earlier entries.
 *
 * @module
 */

import { erasesMetadataName } from "../core/erasure.ts";
import { shares } from "../core/memory-shares.ts";
import { serviceSegmentOf } from "../core/trace-contexts.ts";
import { endsStretch } from "./conversation-users.ts";
import { attributeNamesOf, type ConversationPort, type ConversationSource } from "./conversation.ts";
import { ConversationReader } from "./formats/conversation-reader.ts";
import { noOwnDialect, type OwnDialect, ownDialectOf } from "./formats/otel/own-dialect.ts";
import { TraceNames } from "./formats/otel/trace-names.ts";
import { readerOf } from "./formats/recognise.ts";
import { layoutOf } from "./members.ts";
import { segmentOf } from "./read-context.ts";

export interface Named {
  /** The last sequence that was read. */
  through: bigint;
  readonly users: Set<string>;
  /** The contexts that the entries point to. */
  readonly pointers: Set<string>;
  /** Of the records that name a conversation, as parts of a context's id. */
  readonly services: Set<string>;
  /** True if an entry records an erasure, after which earlier entries may name others. */
  hasErasure: boolean;
  /** True if the context's first entry was among them, and is a span. */
  beginsWithSpan: boolean;
}

/** Reads the entries after a sequence as those of `source`. Returns undefined if they cannot be decoded, or end within a split value. */
export async function namedAfter(
  port: ConversationPort,
  contextId: string,
  source: ConversationSource,
  after: bigint,
): Promise<Named | undefined> {
  const named: Named = {
    through: after,
    users: new Set(),
    pointers: new Set(),
    services: new Set(),
    hasErasure: false,
    beginsWithSpan: false,
  };
  const layout = layoutOf(source);
  const dialect =
    source === "otel" ? ownDialectOf(await attributeNamesOf(port, contextId), contextId) : noOwnDialect;
  let reader: ConversationReader | undefined;
  for await (const entry of port.entries(contextId, after)) {
    named.through = entry.sequence;
    const pointer = layout?.pointerIn(contextId, entry);
    if (pointer !== undefined) named.pointers.add(pointer.contextId);
    if (erasesMetadataName in entry.metadata) named.hasErasure = true;
    if (entry.sequence === 1n) named.beginsWithSpan = entry.key === "span" && entry.erased === undefined;
    reader ??= newReader(source, dialect);
    reader.add(entry);
    if (!endsStretch(reader, entry)) continue;
    if (!(await addStretch(named, reader))) return undefined;
    reader = undefined;
  }
  return reader === undefined || (await addStretch(named, reader)) ? named : undefined;
}

function newReader(source: ConversationSource, dialect: OwnDialect): ConversationReader {
  const options = { wholeBytes: shares.wholeValuesBytes, isForUsers: true };
  if (source !== "otel") return readerOf(source, options);
  return new ConversationReader(() => new TraceNames(dialect), options);
}

/** Returns false if the stretch may name anyone. */
async function addStretch({ users, services }: Named, reader: ConversationReader): Promise<boolean> {
  const { users: recorded, owner, unreadable, isStale } = reader.conversation();
  if (reader.awaitsParts || unreadable.length > 0 || isStale) return false;
  const traced = reader.format instanceof TraceNames ? reader.format : undefined;
  for (const user of [...recorded, owner, ...(traced?.users ?? [])]) if (user !== undefined) users.add(user);
  for (const name of traced?.serviceNames ?? []) services.add(serviceSegmentOf(await segmentOf(name)));
  return true;
}
