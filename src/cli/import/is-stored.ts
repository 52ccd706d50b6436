import { readFailure } from "../../client/failure.ts";
import { idempotentId } from "../../core/entry-id.ts";
import { erasedId } from "../../core/erasure.ts";
import { hex } from "../../core/hex.ts";
import type { Session } from "../session.ts";
import { hasher } from "./context-index.ts";

/** Tells if a context has an entry with the idempotency key; false if the caller may not read it. */
export async function isStored(
  { client, signal }: Session,
  contextId: string,
  idempotencyKey: string,
): Promise<boolean> {
  const id = idempotentId(contextId, idempotencyKey, hasher);
  const ids = [id, erasedId(id, hasher)];
  try {
    for await (const entry of client.get(contextId, { signal }))
      if (ids.includes(entry.erased === undefined ? entry.id : hex(entry.erased.retryHash))) return true;
  } catch (error) {
    if (!["PERMISSION_DENIED", "INVALID_ARGUMENT"].includes(readFailure(error).code)) throw error;
  }
  return false;
}
