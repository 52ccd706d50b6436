/**
 * Streams between nodes: what opens one, and what it brings. Entries travel as they are stored; what the protocols make of them is made
 * on the node that the client is connected to.
 *
 * @module
 */

import { fromBinary } from "@bufbuild/protobuf";
import { type Codec, type Given, mapped, plain, type Plain } from "./call-codecs.ts";
import { storedEntry } from "./calls.ts";
import type { Cursor } from "../../core/cursor.ts";
import { VerifyContextResponseSchema } from "../../gen/converge/ledger/v1/integrity_pb.ts";
import { SnapshotStreamResponseSchema } from "../../gen/converge/ledger/v1/ledger_pb.ts";
import {
  StreamRequestSchema,
  type WatchMessage,
  WatchMessageSchema,
  WatchOpenSchema,
} from "../../gen/converge/peer/v1/forward_pb.ts";
import type { Watching, WatchRequest } from "../../record/ledger/ledger-api.ts";
import type { StoredEntry } from "../../record/ledger/store-port.ts";
import type { WatchSink } from "../../record/ledger/watcher.ts";
import type { VerifyStep } from "../../record/proofs/integrity.ts";
import { Backlog, streamed } from "../../api/rpc/bell.ts";
import { verifyMessage } from "../../api/rpc/integrity-service.ts";
import { entryBytes, snapshotMessage } from "../../api/rpc/messages.ts";
import type { SnapshotPart } from "../../record/snapshots/snapshots.ts";

/** Streams go to a node that serves them itself. `body` is as the method defines. */
export function encodeStreamRequest(method: string, body: Uint8Array): Uint8Array {
  return plain(StreamRequestSchema).encode({ method, body, hops: 1 });
}

/** A chunk is a view of the bytes. */
export const snapshotParts: Codec<SnapshotPart> = mapped(
  SnapshotStreamResponseSchema,
  snapshotMessage,
  ({ part }) => {
    const none = new Uint8Array();
    if (part.case !== "summary") return { kind: "chunk", bytes: part.value ?? none };
    const { sequence: latestSequence, sizeBytes: bytes, metadata } = part.value;
    const { createdAtNs = 0n, entryCount: count = 0, root = none, seedRoot = none } = metadata ?? {};
    return { kind: "summary", summary: { createdAtNs, count, latestSequence, root, seedRoot }, bytes };
  },
);

export const verifySteps: Codec<VerifyStep> = mapped(
  VerifyContextResponseSchema,
  verifyMessage,
  ({ step }) => {
    if (step.case === "damage") return { kind: "damage", ...step.value };
    if (step.case !== "result") return { kind: "progress", verified: 0, total: 0, ...step.value };
    const { treeSize: size, root, damaged } = step.value;
    return { kind: "result", head: { size, root }, damaged };
  },
);

const watchMessage = plain(WatchMessageSchema);

/** One message of a watch. */
export type WatchNews =
  | Exclude<Plain<WatchMessage>["news"], { case: "entries" }>
  | { readonly case: "entries"; readonly value: readonly StoredEntry[] };

export function encodeWatchOpen({ from, proofs: frontier, ...request }: WatchRequest): Uint8Array {
  const { sequence: at, beyond, hashPrefix = new Uint8Array() } = from;
  const latest = at === "latest";
  const sequence = latest ? 0 : (beyond ?? at);
  return plain(WatchOpenSchema).encode({ ...request, latest, sequence, hashPrefix, frontier });
}

export function decodeWatchOpen(body: Uint8Array): WatchRequest {
  const message = fromBinary(WatchOpenSchema, body);
  const { contextId, key, latest, sequence, hashPrefix, heartbeatMs, resets, frontier: proofs } = message;
  const from: Cursor = latest
    ? { sequence: "latest" }
    : {
        ...(sequence > BigInt(Number.MAX_SAFE_INTEGER)
          ? { sequence: Number.POSITIVE_INFINITY, beyond: sequence }
          : { sequence: Number(sequence) }),
        ...(hashPrefix.length === 0 ? {} : { hashPrefix }),
      };
  return { contextId, key, from, heartbeatMs, resets, proofs };
}

export function decodeWatchNews(bytes: Uint8Array): WatchNews {
  const { news } = watchMessage.decode(bytes);
  if (news.case !== "entries") return news;
  return { case: "entries", value: news.value.entries.map((entry) => storedEntry(entry).stored) };
}

function encodeNews(news: Given<WatchMessage["news"]>): Uint8Array {
  return watchMessage.encode({ news });
}

function entriesMessage(entries: readonly StoredEntry[]): Uint8Array {
  return encodeNews({ case: "entries", value: { entries: entries.map(entryBytes) } });
}

/**
 * Serves a watch to another node, at the pace at which that takes messages. Throws what the watch fails with; ends when
 * `signal` fires. With proofs it tells the edge of the tree at the cursor, and entries: the rest follows from these.
 */
export async function* watchMessages(
  watch: (sink: WatchSink) => Promise<Watching>,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array> {
  const backlog = new Backlog<Uint8Array>();
  backlog.put(encodeNews({ case: "begun", value: {} }));
  const put = (message: Uint8Array): boolean => {
    backlog.put(message, message.length);
    return !backlog.isFull;
  };
  const watcher = await watch({
    entries: (span) => put(span.encoded("peer", entriesMessage)),
    proofItems(items) {
      for (const item of items)
        if (item.kind === "frontier") put(encodeNews({ case: "edge", value: item.frontier }));
      // A watch between nodes is one of all entries: nothing is left out.
      return put(entriesMessage(items.flatMap((item) => (item.kind === "entry" ? [item.entry] : []))));
    },
    heartbeat: (sequence) => put(encodeNews({ case: "heartbeat", value: sequence })),
    caughtUp: (sequence) => put(encodeNews({ case: "caughtUp", value: sequence })),
    reset: (sequence) => put(encodeNews({ case: "reset", value: sequence })),
    ended: (error) => backlog.end(error),
  });
  yield* streamed(backlog.of(watcher), signal);
}
