/**
 * Tells whether the entries that no reader could decode may name a user. Without this test, one such entry would leave the list and
 * the erasure of every user incomplete.
 *
 * @module
 */

import { mayLackUsers } from "../../indexes/catalog/keys.ts";
import type { ListedRow } from "../../readers/rows/row.ts";
import { partsKeyPrefix } from "../../client/split-value.ts";
import { LedgerError } from "../../core/errors.ts";
import { LedgerPort, type ReadingCall } from "../../readers/ledger-port.ts";

const decoder = new TextDecoder();

export async function mayHideUser(
  call: ReadingCall,
  halves: readonly ListedRow[],
  user: string,
): Promise<boolean> {
  using port = new LedgerPort(call);
  try {
    for (const contextId of halves
      .filter(mayLackUsers)
      .flatMap(({ line, members }) => (line.unread === "" ? [] : members)))
      if (await mayName(port, contextId, user)) return true;
    return false;
  } catch (error) {
    call.signal?.throwIfAborted();
    if (error instanceof LedgerError) return true;
    throw error;
  }
}

/** Looks for the parts of a user's id that JSON does not escape. Other encodings may hide it. */
async function mayName(port: LedgerPort, contextId: string, user: string): Promise<boolean> {
  const parts = user.match(/[\w-]+/g) ?? [];
  const isIn = (text: string): boolean => parts.every((part) => text.includes(part));
  for await (const { key, metadata, payload } of port.entries(contextId, 0n)) {
    const text = decoder.decode(payload);
    const isJson = /^(?:[[{"]|(?:null|true|false|[\d.-]*)$)/.test(text) && !text.includes("\uFFFD");
    if (!isJson || key.startsWith(partsKeyPrefix) || isIn(text) || Object.values(metadata).some(isIn))
      return true;
  }
  return false;
}
