/**
 * Reads that a search can do without. They never wait for the turn of large reads, and end at a bound.
 *
 * @module
 */

import type { ReadingCall } from "../../../readers/ledger-port.ts";
import { refused } from "../../../core/reasons.ts";

/** Returns a call that is refused further reads after `bytesMax`, or further lists after `contextsMax`. Bounds can be nested. */
export function boundedCall(call: ReadingCall, bytesMax: number, contextsMax = Infinity): ReadingCall {
  let [bytes, contexts] = [0, 0];
  const spent = (): Error => refused("CONVERSATION_TOO_LARGE", "the search has read as much as it may");
  const ledger: ReadingCall["ledger"] = {
    async get(request, signal) {
      if (bytes > bytesMax) throw spent();
      const page = await call.ledger.get(request, signal);
      for (const { wire } of page.entries) bytes += wire.length;
      return page;
    },
    async list(range) {
      if (contexts >= contextsMax) throw spent();
      const page = await call.ledger.list(range);
      contexts += page.contexts.length;
      return page;
    },
  };
  return { ...call, ledger, isAlwaysSmall: true };
}

/** Returns undefined if the read fails, as for a large, damaged or withheld conversation. Rejects only if the call has ended. */
export async function unlessUnreadable<Result>(
  call: ReadingCall,
  read: Promise<Result>,
): Promise<Result | undefined> {
  try {
    return await read;
  } catch {
    call.signal?.throwIfAborted();
    return undefined;
  }
}
