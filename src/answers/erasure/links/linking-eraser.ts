/**
 * The plain erasure of entries, which an adapter's `delete_thread` calls. It erases only what it is told to, but first records the
 * link of the chat.
 *
 * @module
 */

import { asError } from "../../../core/errors.ts";
import type { Log } from "../../../core/log.ts";
import { tracePrefixOf } from "../../../core/trace-contexts.ts";
import { checkErase, type EraseInput } from "../../../record/erasure/erasures.ts";
import type { LedgerApi } from "../../../record/ledger/ledger-api.ts";
import { FairQueue } from "../../../system/tasks/fair-queue.ts";
import type { EraseEntries } from "../server-port.ts";
import { type LinkParts, LinkRecorder } from "./link-recorder.ts";

/** The limit of each of the two attempts at a link. */
const linkingMsMax = 8000;
const queueOptions = { runningMax: 4, waitingMax: 4096, calls: "links of chats" };

/** A link that fails, as on a full disk, does not fail the erasure. */
export function linkingEraser(eraseEntries: EraseEntries, parts: LinkParts, log: Log): EraseEntries {
  // Comparisons can fill their queue while they wait for the catalog. Without one, the thread's user is still worth a link.
  const attempts = [
    { compares: true, queue: new FairQueue(queueOptions), lack: "a search for" },
    { compares: false, queue: new FairQueue(queueOptions), lack: "a link to" },
  ];
  return async (pass, input, signal, how) => {
    const { contextId } = input;
    checkErase({ ...input, by: "" });
    for (const { compares, queue, lack } of (await mayEndConversation(parts.ledger, input)) ? attempts : [])
      try {
        const ended = AbortSignal.any([signal, AbortSignal.timeout(linkingMsMax)]);
        const recorder = new LinkRecorder(parts, pass.caller, ended);
        await queue.run(pass.caller, ended, () => recorder.linkContext(contextId, compares));
        break;
      } catch (error) {
        // A caller that has given up may be writing to the context again.
        signal.throwIfAborted();
        const why = asError(error).message;
        log.warn(`a context is erased without ${lack} its traces or its stored chat`, { contextId, why });
      }
    return await eraseEntries(pass, input, signal, how);
  };
}

/** Pydantic AI's store deletes a conversation by a range. */
async function mayEndConversation(
  ledger: LedgerApi,
  { contextId, from = 1n, to }: Omit<EraseInput, "by">,
): Promise<boolean> {
  if (from !== 1n || tracePrefixOf(contextId) !== undefined) return false;
  // The erasure meets the same failure, and reports it.
  const info = await ledger.describe(contextId).catch(() => undefined);
  if (info === undefined || info.hiddenAt === info.head.latest) return false;
  return to === undefined || to === BigInt(info.head.latest);
}
