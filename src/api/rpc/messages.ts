/**
 * Between the ledger's values and the messages of proto/.
 *
 * @module
 */

import { create, fromBinary, type MessageInitShape, toBinary } from "@bufbuild/protobuf";
import { anyPack } from "@bufbuild/protobuf/wkt";
import type { NamedCause } from "../../core/causes.ts";
import { contentHashFieldBytes, writeContentHashField } from "../../core/entry-wire.ts";
import { unpackHashes } from "../../core/hasher.ts";
import type { AppendInput } from "../../core/validate.ts";
import {
  type AppendRequest,
  type Cause,
  type Entry,
  EntrySchema,
  FrontierSchema,
  type InclusionProof,
  InclusionProofSchema,
  type LoadResponseSchema,
  SkippedSchema,
  type SnapshotMetadataSchema,
  type WatchEvent,
  WatchEventSchema,
  type WatchRequest as WatchRequestMessage,
} from "../../gen/converge/context/v1/context_pb.ts";
import {
  type AppendStreamResponse,
  AppendStreamResponseSchema,
  type ContextInfo as ContextInfoMessage,
  ContextInfoSchema,
  type NewEntry,
  type SnapshotStreamResponseSchema,
} from "../../gen/converge/ledger/v1/ledger_pb.ts";
import { type Status, StatusSchema } from "../../gen/google/rpc/status_pb.ts";
import { entryDamaged } from "../../record/ledger/data-loss.ts";
import type { ContextInfo, WatchRequest } from "../../record/ledger/ledger-api.ts";
import { watchCursor } from "../../record/ledger/request-checks.ts";
import type { StoredEntry } from "../../record/ledger/store-port.ts";
import type { ProofItem } from "../../record/ledger/watcher.ts";
import type { Inclusion } from "../../record/proofs/integrity.ts";
import { toConnectError } from "./connect-error.ts";
import { framed } from "./fast/plain-answers.ts";
import { snapshotVersion } from "../../record/snapshots/format/snapshot-format.ts";
import type { LoadResult } from "../../record/snapshots/loader.ts";
import type { SnapshotFacts, SnapshotPart } from "../../record/snapshots/snapshots.ts";

/** Returns the bytes of the Entry message, content_hash included. */
export function entryBytes(entry: StoredEntry): Uint8Array {
  const bytes = new Uint8Array(entry.wire.length + contentHashFieldBytes);
  bytes.set(entry.wire);
  writeContentHashField(bytes, entry.wire.length, entry.contentHash);
  return bytes;
}

export function entryMessage(entry: StoredEntry): Entry {
  try {
    return fromBinary(EntrySchema, entryBytes(entry));
  } catch (cause) {
    throw entryDamaged(entry.sequence, { cause });
  }
}

export function inclusionMessage({ index, size, root, hashes }: Inclusion): InclusionProof {
  return create(InclusionProofSchema, {
    leafIndex: BigInt(index),
    treeSize: BigInt(size),
    root,
    hashes: [...hashes],
  });
}

export function appendInput(message: AppendRequest | NewEntry): AppendInput {
  const { key, payload, metadata, receivedLamport, idempotencyKey } = message;
  const input = { key, payload, metadata: Object.entries(metadata), receivedLamport, idempotencyKey };
  return message.causes.length === 0 ? input : { ...input, causes: message.causes.map(namedCause) };
}

export function namedCause({ contextId, sequence, contentHash }: Omit<Cause, "$typeName">): NamedCause {
  return {
    contextId,
    sequence: Number(sequence),
    contentHash: contentHash.length === 0 ? undefined : contentHash,
  };
}

/** Returns the fields of a LoadResponse, or LoadStreamResponse. */
export function loadMessage(
  result: LoadResult,
): Omit<MessageInitShape<typeof LoadResponseSchema>, "$typeName"> {
  return {
    entriesRestored: BigInt(result.entriesRestored),
    entriesAdded: BigInt(result.entriesAdded),
    latestSequence: BigInt(result.latestSequence),
    unverified: result.unverified,
    resumeToken: result.resumeToken,
  };
}

/** Returns the answer to one refused request of an AppendStream. */
export function streamError(error: unknown): AppendStreamResponse {
  return create(AppendStreamResponseSchema, { result: { case: "error", value: statusMessage(error) } });
}

/** Returns what an error is within a stream that goes on. */
export function statusMessage(error: unknown): Status {
  const { code, rawMessage: message, details } = toConnectError(error);
  const packed = details.flatMap((detail) =>
    "desc" in detail ? [anyPack(detail.desc, create(detail.desc, detail.value))] : [],
  );
  return create(StatusSchema, { code, message, details: packed });
}

export function contextInfoMessage({ contextId, head, hiddenAt }: ContextInfo): ContextInfoMessage {
  return create(ContextInfoSchema, {
    contextId,
    latestSequence: BigInt(head.latest),
    entryCount: BigInt(head.latest),
    bytes: BigInt(head.bytes),
    createdAtNs: head.createdAtNs,
    lastAppendedAtNs: head.appendedAtNs,
    lamport: head.lamport,
    ...(hiddenAt !== undefined && { wholeErasureSequence: BigInt(hiddenAt) }),
  });
}

export type ControlKind = "heartbeat" | "caughtUp" | "reset";

/** Returns the event that tells a watcher about something else than an entry. */
export function controlEvent(kind: ControlKind, sequence: number): WatchEvent {
  const at = BigInt(sequence);
  if (kind === "reset") return create(WatchEventSchema, { control: { case: kind, value: { sequence: at } } });
  return create(WatchEventSchema, { control: { case: kind, value: { latestSequence: at } } });
}

/** Returns the event of a watch with proofs. */
export function proofEvent(item: ProofItem): WatchEvent {
  switch (item.kind) {
    case "frontier": {
      const { size, subtrees } = item.frontier;
      const value = create(FrontierSchema, { size: BigInt(size), subtrees: unpackHashes(subtrees) });
      return create(WatchEventSchema, { control: { case: "frontier", value } });
    }
    case "entry":
      return create(WatchEventSchema, { entry: entryMessage(item.entry), root: item.root });
    case "skipped": {
      const { hashes: contentHashes, through, root } = item;
      const value = create(SkippedSchema, { contentHashes, through: BigInt(through), root });
      return create(WatchEventSchema, { control: { case: "skipped", value } });
    }
  }
}

/** Returns a part of a snapshot as a message of SnapshotStream. */
export function snapshotMessage(part: SnapshotPart): MessageInitShape<typeof SnapshotStreamResponseSchema> {
  if (part.kind === "chunk") return { part: { case: "chunk", value: part.bytes } };
  const { summary, bytes } = part;
  const sequence = BigInt(summary.latestSequence);
  const value = { sequence, sizeBytes: BigInt(bytes), metadata: snapshotMetadata(summary) };
  return { part: { case: "summary", value } };
}

/** Returns what a snapshot answer says about the snapshot. */
export function snapshotMetadata(summary: SnapshotFacts): MessageInitShape<typeof SnapshotMetadataSchema> {
  return {
    createdAtNs: summary.createdAtNs,
    entryCount: BigInt(summary.count),
    version: snapshotVersion,
    root: summary.root,
    seedRoot: summary.seedRoot,
  };
}

/** Returns a framed control event. */
export function controlFrame(kind: ControlKind, sequence: number): Uint8Array {
  return framed(toBinary(WatchEventSchema, controlEvent(kind, sequence)));
}

/** Returns what the ledger is asked for by a Watch message. Throws LedgerError. */
export function watchRequest(message: WatchRequestMessage): WatchRequest {
  const { contextId, key, heartbeatMs, proofs, controlEvents } = message;
  const from = watchCursor(message.fromSequence, message.resumeToken);
  // Who asks for heartbeats can read events without an entry.
  return { contextId, key, from, heartbeatMs, resets: controlEvents || heartbeatMs > 0, proofs };
}
