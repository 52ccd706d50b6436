/**
 * Reads a conversation from its resume point on, with new readers. They are those of a whole reading, and only begin at a later entry.
 *
 * @module
 */

import { erasureKey } from "../../core/erasure.ts";
import { shares } from "../../core/memory-shares.ts";
import { sameBytes } from "../../core/same-bytes.ts";
import type { Entry } from "../../gen/converge/context/v1/context_pb.ts";
import type { Conversation, ConversationPort } from "../conversation.ts";
import type { LedgerPort } from "../ledger-port.ts";
import { ContextReads } from "../read-context.ts";
import { readConversation } from "../read-conversation.ts";
import { type DecodedTraces, OutdatedProgress, ReadProgress } from "../read-progress.ts";
import { isTooLarge, type Reading, type StartCause } from "../shared-reading.ts";
import { digestOf, idDigestsOf } from "./digests.ts";
import type { ResumePoint } from "./resume-point.ts";

export interface Rest extends Reading {
  /** Of the turns that are not closed. */
  readonly conversation: Conversation;
  readonly progress: ReadProgress;
}

/** Returns the cause of a whole reading if the point does not fit. `decoded` has the traces of its open turns. */
export async function readRest(
  port: LedgerPort,
  point: ResumePoint,
  decoded?: DecodedTraces,
): Promise<Rest | StartCause> {
  const { id, source, closed, namesVersion } = point;
  if (source === "otel" && (await port.attributeNames()).version !== namesVersion) return "changed";
  const progress = new ReadProgress(undefined, { packsSpans: true });
  progress.settledSource = source;
  if (decoded !== undefined) progress.adopt(decoded);
  const unchanged = await port.unchangedAmong(new Map([...closed.traces, ...progress.lastEntriesOfTraces]));
  if (!unchanged.isSupersetOf(closed.traces)) return "changed";
  for (const contextId of unchanged) port.noteProbe(contextId);
  const isUnchanged = (contextId: string): boolean => unchanged.has(contextId);
  const bytes = Math.min(shares.smallReadBytes, port.options.bytes);
  const reads = new ContextReads(portFrom(point, port), id, {
    ...port.options,
    bytes,
    progress,
    isUnchanged,
  });
  try {
    const read = await readConversation(reads, id, { ...port.options, isResumed: true });
    const conversation = read && withoutClosedTurns(read, point);
    if (conversation === undefined) return "irregular";
    const { told, kept } = progress;
    return { conversation, reads, detail: "whole", traces: told?.traces, kept, progress };
  } catch (error) {
    if (isTooLarge(error)) return "size";
    if (error instanceof OutdatedProgress) return "changed";
    throw error;
  }
}

function portFrom(point: ResumePoint, port: LedgerPort & ConversationPort): ConversationPort {
  return {
    entries: (contextId, after) =>
      contextId === point.id ? entriesFrom(point, port) : port.entries(contextId, after),
    contexts: (prefix) => port.contexts(prefix),
    attributeNames: () => port.attributeNames(),
    noteServices: (services) => port.noteServices?.(services),
    expect: (contextIds) => port.expect(contextIds),
  };
}

/** An erasure may be about a closed turn, and a replaced history has another entry in the place of `last`, or none. */
async function* entriesFrom(
  { id, closed, last }: ResumePoint,
  port: LedgerPort,
): AsyncGenerator<Entry, void> {
  let isConfirmed = false;
  for await (const entry of port.entries(id, closed.end)) {
    if (entry.key === erasureKey) throw new OutdatedProgress();
    if (entry.sequence === last.sequence) isConfirmed = sameBytes(entry.contentHash, last.contentHash);
    yield entry;
  }
  if (!isConfirmed) throw new OutdatedProgress();
}

/** Returns undefined if the rest has more to do with the closed turns than that it repeats them. */
function withoutClosedTurns(read: Conversation, { closed, users }: ResumePoint): Conversation | undefined {
  const start = read.messages.findIndex(({ role, fromHistory }) => role === "user" && !fromHistory);
  if (start < 0 || read.users.some((user) => !users.includes(user))) return undefined;
  if (read.members.some(({ contextId }) => closed.traces.has(contextId))) return undefined;
  const known = new Set(closed.digests);
  const [past, messages] = [read.messages.slice(0, start), read.messages.slice(start)];
  // The past of traces is the history of the overlap, which an earlier reading has compared with the closed turns.
  const isRepeated = read.source === "otel" || past.every((message) => known.has(digestOf(message)));
  if (!isRepeated || messages.flatMap(idDigestsOf).some((digest) => known.has(digest))) return undefined;
  const evaluations = [...closed.evaluations, ...(read.evaluations ?? [])];
  return { ...read, messages, evaluations, users, user: users[0] };
}
