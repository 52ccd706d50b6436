/**
 * The plain erasure of entries, which an adapter's `delete_thread` calls. It erases only what it is told to, but first notes the
 * chat that loses a half.
 *
 * @module
 */

import { readFailure } from "../../../client/failure.ts";
import type { Log } from "../../../core/log.ts";
import { tracePrefixOf } from "../../../core/trace-contexts.ts";
import { checkErase, type EraseInput } from "../../../erasure/erasures.ts";
import type { LedgerApi } from "../../../ledger/ledger-api.ts";
import { FairQueue } from "../../../tasks/fair-queue.ts";
import type { EraseEntries } from "../server-port.ts";
import type { NoteParts } from "./note-taker.ts";

/** The longest delay of an erasure. */
const notingMsMax = 8000;

/** A note that fails, as on a full disk, does not fail the erasure. */
export function notingEraser(eraseEntries: EraseEntries, parts: NoteParts, log: Log): EraseEntries {
  const queue = new FairQueue({ runningMax: 4, waitingMax: 4096, calls: "notes of chats" });
  return async (pass, input, signal) => {
    const { contextId } = input;
    checkErase({ ...input, by: "" });
    if (await mayEndConversation(parts.ledger, input)) {
      const { NoteTaker } = await import("./note-taker.ts");
      const ended = AbortSignal.any([signal, AbortSignal.timeout(notingMsMax)]);
      try {
        await queue.run(pass.caller, ended, () =>
          new NoteTaker(parts, pass.caller, ended).noteContext(contextId),
        );
      } catch (error) {
        // A caller that has given up may be writing to the context again.
        signal.throwIfAborted();
        log.warn("a context is erased without a note of its other halves", {
          contextId,
          why: readFailure(error).message,
        });
      }
    }
    return await eraseEntries(pass, input, signal);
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
