/**
 * Finds the batches in which a chat store has kept an answer while it ran. They have all its words.
 *
 * @module
 */

import { isTreeEntry } from "../../../readers/formats/ai-sdk/chat-tree.ts";
import { partListIn } from "../../../readers/formats/split-value.ts";
import type { LedgerPort } from "../../../readers/ledger-port.ts";
import { type Attachment, attachmentsAt, type Subject } from "./attachment.ts";

export async function answerBatchesOf(port: LedgerPort, subject: Subject): Promise<Attachment[]> {
  const { contextId } = subject;
  const start = await startOfRun(port, subject);
  if (start === undefined) return [];
  const sequences: bigint[] = [];
  // A producer that was given up may have stored a batch after the answer.
  for await (const batch of port.entriesWithKey(contextId, "chunks", start)) {
    if (batch.metadata["producer"] !== String(start)) continue;
    const partsKey = partListIn(batch)?.partsKey ?? "";
    if (partsKey !== "")
      for await (const part of port.entriesWithKey(contextId, partsKey, start)) sequences.push(part.sequence);
    sequences.push(batch.sequence);
  }
  return attachmentsAt(contextId, sequences);
}

/** Returns the start of the run that the subject ends: as its answer, or as an erased entry of a run that has no answer. */
async function startOfRun(port: LedgerPort, { contextId, sequence }: Subject): Promise<bigint | undefined> {
  let start: bigint | undefined;
  for await (const entry of port.entriesWithKey(contextId, "start")) {
    if (entry.sequence >= sequence) break;
    if (isTreeEntry(entry)) start = entry.sequence;
  }
  if (start === undefined) return undefined;
  let isSubjectErased = false;
  for await (const entry of port.entries(contextId, start)) {
    isSubjectErased ||= entry.sequence === sequence && entry.erased !== undefined;
    if (!isTreeEntry(entry)) continue;
    const isAnswer = entry.metadata["start"] === String(start);
    return (isAnswer ? entry.sequence === sequence : isSubjectErased) ? start : undefined;
  }
  return isSubjectErased ? start : undefined;
}
