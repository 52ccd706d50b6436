/**
 * Erases a range together with the attachments of one entry. These go first, so that after an interruption the entry still leads to
 * those that are left.
 *
 * @module
 */

import { create, type MessageInitShape } from "@bufbuild/protobuf";
import { LedgerError } from "../../../core/errors.ts";
import { refused } from "../../../core/reasons.ts";
import {
  ErasedAttachmentSchema,
  type EraseResponse,
  PendingNodeSchema,
} from "../../../gen/converge/ledger/v1/erasure_pb.ts";
import { feedbackOwnerOf } from "../../../readers/feedback/contexts.ts";
import { noPrices } from "../../../readers/prices/pricer.ts";
import type { Pass } from "../../../record/access/pass.ts";
import { onAll, onContext } from "../../../record/access/scopes.ts";
import { conversationCall } from "../../conversation-call.ts";
import { patiently } from "../../export/patience.ts";
import { ScanReader } from "../../scan-reader.ts";
import { MarkerFollower } from "../late/marker-follower.ts";
import { newMarker } from "../late/marker.ts";
import { ServerUnconfirmedErasures } from "../removal/unconfirmed.ts";
import { type EraseEntries, ServerErasurePort, type ServerPortParts } from "../server-port.ts";
import { answerBatchesOf } from "./answer-batches.ts";
import { type Attachment, nameOf, type Search } from "./attachment.ts";
import { longOutputsOf } from "./long-outputs.ts";
import { messageCopiesOf } from "./message-copies.ts";
import { feedbackOf } from "./message-feedback.ts";

type Input = Parameters<EraseEntries>[1];
type Told = MessageInitShape<typeof ErasedAttachmentSchema>;

/** Like `EraseEntries`. `attachmentsOf` is a sequence of the same context. */
export type EraseWithAttachments = (
  pass: Pass,
  input: Input & { readonly attachmentsOf?: bigint | undefined },
  signal: AbortSignal,
) => Promise<EraseResponse>;

/** On a busy server. They take 2 s, so that the erasure itself still comes before the caller's deadline. */
const searchAttempts = 7;
const denied = "the token may not erase its conversation";
const finders = [
  ["tool-output", longOutputsOf],
  ["feedback", feedbackOf],
  ["answer-batches", answerBatchesOf],
  ["copy", messageCopiesOf],
] as const;

export function withAttachments(
  eraseEntries: EraseEntries,
  readers: Omit<ServerPortParts, "eraseEntries">,
): EraseWithAttachments {
  return async (pass, { attachmentsOf: sequence, ...input }, signal) => {
    if (sequence === undefined) return await eraseEntries(pass, input, signal);
    checkRange(input, sequence);
    const [subject, { reason }] = [{ contextId: input.contextId, sequence }, input];
    const gaps = new Set<string>();
    const unconfirmed = new ServerUnconfirmedErasures(readers.notes, pass, signal, gaps);
    const pending: { node: string; why: string }[] = [];
    const told = new Map<string, Told>();
    const tell = (each: Told): unknown =>
      told.set(`${each.kind} ${each.fromSequence} ${each.contextId}`, each);
    const addMarker: Search["addMarker"] = (marker) =>
      MarkerFollower.of(readers.notes).store.add([
        { ...newMarker(pass.caller, reason, Date.now()), ...marker },
      ]);

    /** A caller that may erase need not be allowed to read. A failure is told, and stands in the way of no erasure. */
    async function search([kind, find]: (typeof finders)[number]): Promise<Attachment[]> {
      const all = pass.readingAll();
      const call = conversationCall({ ...readers, prices: noPrices }, all, signal);
      const attempt = async (): Promise<Attachment[]> => {
        using reader = new ScanReader({ ...call, catalog: readers.catalog?.of(all), readers: undefined });
        const port = new ServerErasurePort({ ...readers, eraseEntries }, all, signal);
        return await find(reader, subject, { port, addMarker });
      };
      return await patiently(signal, attempt, searchAttempts).catch((error: unknown) => {
        signal.throwIfAborted();
        const cause = error instanceof LedgerError ? error.message : "the entries cannot be decoded";
        tell({ kind, whyStays: `it could not be looked for${pass.may(onAll("read")) ? `: ${cause}` : ""}` });
        return [];
      });
    }

    async function sweep(): Promise<void> {
      using series = readers.notes.erasures.series();
      for (const finder of finders)
        for (const { contextId, from, to, whyStays } of await search(finder)) {
          const [kind] = finder;
          const place = { kind, contextId, fromSequence: from, toSequence: to };
          // As for a whole context, the scope to erase a conversation is enough for its feedback.
          const mayErase = [contextId, feedbackOwnerOf(contextId) ?? contextId].some((id) =>
            pass.may(onContext("erase", id)),
          );
          if (!mayErase && !pass.may(onContext("read", contextId))) tell({ kind, whyStays: denied });
          else if (!mayErase || whyStays !== undefined) tell({ ...place, whyStays: whyStays ?? denied });
          else {
            const range = { contextId, from, to, reason, idempotencyKey: crypto.randomUUID() };
            const result = await eraseEntries(pass, range, signal, { series });
            pending.push(...result.pending);
            tell({ ...place, recordSequence: result.recordSequence });
          }
        }
      for (const [contextId, record] of series.owesCleanUp ? (await series.cleanUp(signal)).unfinished : []) {
        await unconfirmed.add(nameOf(subject), { contextId, sequence: record.sequence, prefix: "" });
        pending.push(...record.pending);
      }
    }

    await sweep();
    const result = await eraseEntries(pass, input, signal);
    // Feedback and outputs may have arrived meanwhile.
    await sweep();
    for (const each of pending)
      if (!result.pending.some(({ node }) => node === each.node))
        result.pending.push(create(PendingNodeSchema, each));
    // No search finds the attachments that an earlier attempt has erased, and a node that has missed it still has them.
    if (result.pending.length === 0) await unconfirmed.confirm(nameOf(subject), "");
    for (const why of gaps) result.pending.push(create(PendingNodeSchema, { why }));
    const attachments = Array.from(told.values(), (each) => create(ErasedAttachmentSchema, each));
    return { ...result, attachments };
  };
}

/** A range that would be refused must not cost the attachments. */
function checkRange({ from = 0n, to = 0n }: Input, sequence: bigint): void {
  if (from >= 1n && from <= to && to <= sequence) return;
  throw refused("ERASURE_RANGE_INVALID", `attachments_of is ${sequence}, which does not fit the range`, {
    field: "attachments_of",
    value: String(sequence),
    remedy: "set from_sequence and to_sequence to that entry, or to parts before it",
  });
}
