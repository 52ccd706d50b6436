import { create, fromBinary } from "@bufbuild/protobuf";
import type { ServiceImpl } from "@connectrpc/connect";
import { limits } from "../../core/limits.ts";
import {
  AppendResponseSchema,
  type ContextService,
  LoadRequestSchema,
  Read,
  type WatchEvent,
  WatchEventSchema,
} from "../../gen/converge/context/v1/context_pb.ts";
import type { LedgerApi, WatchRequest } from "../../record/ledger/ledger-api.ts";
import {
  controlEvent,
  type ControlKind,
  watchRequest,
  appendInput,
  entryMessage,
  loadMessage,
  proofEvent,
  snapshotMetadata,
} from "./messages.ts";
import { Backlog, streamed } from "./bell.ts";
import { writeAppendAnswer } from "./fast/plain-answers.ts";
import { messageTooLong } from "./incoming/message-check.ts";
import { appendOne } from "./acknowledged.ts";
import { outgoingOf } from "./large/in-pieces.ts";
import { checkReadable, largeGet, largeSnapshot } from "./large/large-message.ts";
import { WholeSnapshots } from "./large/whole-snapshots.ts";
import type { ProofItem } from "../../record/ledger/watcher.ts";
import { ledgerOf, passOf } from "./guard.ts";

/** converge.context.v1.ContextService over the ledger of each caller; errors are LedgerErrors. */
export function createContextService(): ServiceImpl<typeof ContextService> {
  const snapshots = new WholeSnapshots();
  return {
    async append(request, context) {
      const appended = await appendOne(ledgerOf(context), request, appendInput(request), context.timeoutMs());
      return fromBinary(AppendResponseSchema, writeAppendAnswer(appended, 0));
    },

    async get(request, context) {
      const outgoing = outgoingOf(context.values);
      const hold = (bytes: number): void => outgoing?.add(bytes);
      const anyCopy = request.read === Read.ANY;
      const result = await ledgerOf(context).get({ ...request, anyCopy, hold }, context.signal);
      outgoing?.take(result.entries);
      if (outgoing?.isLarge === true) {
        await checkReadable(result.entries);
        outgoing.message = largeGet(result);
        return {};
      }
      return {
        entries: result.entries.map(entryMessage),
        latestSequence: BigInt(result.latestSequence),
        more: result.more,
        resumeToken: result.resumeToken,
        newestFirst: result.newestFirst,
      };
    },

    async snapshot({ contextId }, context) {
      const outgoing = outgoingOf(context.values);
      const { ledger, caller: holder } = passOf(context);
      const hold = (bytes: number): void => outgoing?.add(bytes);
      const { chunks, summary } = await snapshots.read({
        ledger,
        holder,
        contextId,
        hold,
        signal: context.signal,
      });
      const rest = { sequence: BigInt(summary.latestSequence), metadata: snapshotMetadata(summary) };
      if (outgoing?.isLarge !== true) return { snapshot: Buffer.concat(chunks), ...rest };
      outgoing.message = largeSnapshot(chunks, rest);
      return {};
    },

    async load(request, context) {
      const { snapshot } = request;
      if (snapshot.length > limits.answerBytesMax)
        throw messageTooLong(LoadRequestSchema, limits.answerBytesMax, snapshot.length);
      return loadMessage(await ledgerOf(context).load(request, oneChunk(snapshot)));
    },

    watch: (request, context) => watchStream(ledgerOf(context), watchRequest(request), context.signal),
  };
}

async function* oneChunk(bytes: Uint8Array): AsyncGenerator<Uint8Array> {
  yield bytes;
}

/**
 * Iterates over a watch, at the pace of the consumer; at most `watcherBufferBytes` and one page wait in memory.
 * Throws the signal's reason when that fires (a deadline, a shutdown), LedgerError when the watch ends from this side.
 */
async function* watchStream(
  ledger: LedgerApi,
  request: WatchRequest,
  signal: AbortSignal,
): AsyncGenerator<WatchEvent> {
  /** Events are made when they are taken. */
  const backlog = new Backlog<() => WatchEvent>();
  const control = (kind: ControlKind, sequence: number): void => {
    if (request.resets) backlog.put(() => controlEvent(kind, sequence));
  };
  const watcher = await ledger.watch(request, {
    entries({ entries }) {
      for (const entry of entries)
        backlog.put(() => create(WatchEventSchema, { entry: entryMessage(entry) }), entry.wire.length);
      return !backlog.isFull;
    },
    proofItems(items) {
      for (const item of items) backlog.put(() => proofEvent(item), proofItemBytes(item));
      return !backlog.isFull;
    },
    heartbeat(sequence) {
      // What waits for the consumer says as much.
      if (backlog.isEmpty) control("heartbeat", sequence);
      return true;
    },
    caughtUp: (sequence) => control("caughtUp", sequence),
    reset: (sequence) => control("reset", sequence),
    ended: (error) => backlog.end(error),
  });
  for await (const event of streamed(backlog.of(watcher), signal)) yield event();
}

function proofItemBytes(item: ProofItem): number {
  if (item.kind === "frontier") return item.frontier.subtrees.length;
  return item.kind === "entry" ? item.entry.wire.length : item.hashes.length;
}
