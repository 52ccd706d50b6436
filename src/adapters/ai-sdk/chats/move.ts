/**
 * Moves a chat to another user, such as from a guest to their account.
 *
 * @module
 */

import { limits } from "../../../core/limits.ts";
import { moveReason } from "../../../core/tidying.ts";
import { labelsMetadataName } from "../../labels.ts";
import { change } from "./change.ts";
import type { ChatLog } from "./chat-log.ts";
import { eraseChat } from "./delete.ts";
import type { ChatDirectory } from "./directory.ts";
import { stopRun } from "./end-run.ts";
import type { ChatHistory, Version } from "./history.ts";
import { type ChatValue, keys, type Metadata } from "./layout.ts";
import { movedVersions } from "./moved-versions.ts";
import { ChatRefusal } from "./refusal.ts";

/** The chat of one id in one user's store. */
export interface UsersChat {
  readonly id: string;
  readonly log: ChatLog;
  readonly directory: ChatDirectory;
  /** Of the store's messages. */
  readonly metadata: Metadata;
}

const attemptsMax = 4;
const batchEntriesMax = limits.batchEntriesMax / 2;
/** In characters, each of up to three bytes. */
const batchLengthMax = limits.batchBytesMax / 4;
/** The others name the first user, or entries of their context. */
const movedMetadata = new Set(["node", "parent", labelsMetadataName]);

/** The source is erased last, and the copy adds only what the target lacks. So a move that was interrupted can be repeated. */
export async function move(source: UsersChat, target: UsersChat): Promise<void> {
  const { log } = source;
  if (log.contextId === target.log.contextId)
    throw new ChatRefusal(400, "the other store has the same user and prefix: give that of another user");
  const digest = await crypto.subtle.digest("SHA-256", new TextEncoder().encode(target.log.contextId));
  const reason = moveReason(new Uint8Array(digest));
  for (let attempt = 0; attempt < attemptsMax; attempt += 1) {
    const { run } = (await log.read()).history;
    if (run !== undefined) {
      await stopRun(log, run);
      // Only a read has the server's time of an answer that this process has stored.
      await log.read();
    }
    const { history } = log;
    const { version } = history;
    if (history.versions.length > 0) await copy(source, target);
    await log.catchUp();
    if (history.version === version && history.run === undefined) return await eraseChat(log, reason);
  }
  throw new ChatRefusal(409, "Other requests keep changing the chat. Try again.");
}

async function copy(source: UsersChat, target: UsersChat): Promise<void> {
  const { id, log } = source;
  const transcript = await log.ledger.conversation(log.contextId);
  const versions = await movedVersions(log, transcript);
  for (let isWhole = false; !isWhole;) {
    const result = await change(target.log, (held) => {
      const missing = entriesFor(versions, log.history.tree.head, held, target.metadata);
      const batch = firstBatchOf(missing);
      isWhole = batch.length === missing.length;
      return batch;
    });
    if (result === "deleted") throw new ChatRefusal(409, "The chat was deleted while it was moved.");
  }
  const votes = await source.directory.votes(id);
  if (transcript.title !== "") await target.directory.rename(id, transcript.title);
  for (const [messageId, vote] of Object.entries(votes)) await target.directory.vote(id, messageId, vote);
}

/** Only a single append is stored or refused as a whole. Of a longer copy, two moves at once would both store the beginning. */
function firstBatchOf(entries: readonly ChatValue[]): ChatValue[] {
  const batch: ChatValue[] = [];
  let length = 0;
  for (const entry of entries) {
    length += JSON.stringify(entry).length;
    const isFull = batch.length >= batchEntriesMax || length > batchLengthMax;
    // The choice of the branch is made only along with a message.
    if (isFull && batch.length > 0 && entry.key === keys.message) break;
    batch.push(entry);
  }
  return batch;
}

function entriesFor(
  versions: readonly Version[],
  head: string | undefined,
  target: ChatHistory,
  ofStore: Metadata,
): ChatValue[] {
  const held = new Map<string | undefined, number>();
  for (const { metadata } of target.versions)
    held.set(metadata["node"], (held.get(metadata["node"]) ?? 0) + 1);
  if (held.size > 0 && !versions.some(({ metadata }) => held.has(metadata["node"])))
    throw new ChatRefusal(409, "The other user has another chat with this id. Delete one of the two first.");
  const entries: ChatValue[] = [];
  for (const { metadata, value } of versions) {
    const copies = held.get(metadata["node"]) ?? 0;
    held.set(metadata["node"], copies - 1);
    const moved = Object.entries(metadata).filter(([name]) => movedMetadata.has(name));
    if (copies <= 0)
      entries.push({ key: keys.message, metadata: { ...ofStore, ...Object.fromEntries(moved) }, value });
  }
  if (entries.length > 0 && head !== undefined && head !== entries.at(-1)?.metadata["node"])
    entries.push({ key: keys.branch, metadata: { node: head }, value: {} });
  return entries;
}
