import { readFailure } from "../../client/failure.ts";
import type { LedgerEntry } from "../../client/index.ts";
import { idempotentId } from "../../core/entry-id.ts";
import { erasedId } from "../../core/erasure.ts";
import { hex } from "../../core/hex.ts";
import type { Session } from "../session.ts";
import { hasher } from "./context-index.ts";

type Reading = Pick<Session, "client" | "signal">;

/** Tells if a context has an entry with the idempotency key; false if the caller may not read it. */
export function isStored(reading: Reading, contextId: string, idempotencyKey: string): Promise<boolean> {
  return hasEntries(reading, contextId, storedAs(contextId, idempotencyKey));
}

/** Returns the test for the entry with an idempotency key, erased or not. */
export function storedAs(contextId: string, idempotencyKey: string): (entry: LedgerEntry) => boolean {
  const id = idempotentId(contextId, idempotencyKey, hasher);
  const ids = [id, erasedId(id, hasher)];
  return (entry) => ids.includes(entry.erased === undefined ? entry.id : hex(entry.erased.retryHash));
}

/** Erased entries count. Returns false if the caller may not read the context. */
export async function hasEntries(
  { client, signal }: Reading,
  contextId: string,
  matches: (entry: LedgerEntry) => boolean = () => true,
): Promise<boolean> {
  try {
    for await (const entry of client.get(contextId, { signal })) if (matches(entry)) return true;
  } catch (error) {
    if (!["PERMISSION_DENIED", "INVALID_ARGUMENT"].includes(readFailure(error).code)) throw error;
  }
  return false;
}
