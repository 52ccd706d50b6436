import { asLedgerError, refused } from "../../core/reasons.ts";
import { LedgerError } from "../../core/errors.ts";
import { shares } from "../../core/memory-shares.ts";
import { DatabaseError, NoRoomError, StoreError } from "./store-port.ts";

/** Returns what a client is told when the store fails; anything but a StoreError is INTERNAL. */
export function fromStoreError(cause: unknown): LedgerError {
  if (!(cause instanceof StoreError)) return asLedgerError(cause);
  const said = (usually: string): string => (cause instanceof DatabaseError ? cause.message : usually);
  const unwritten = (usually: string): string => `${said(usually)}; nothing was written`;
  switch (cause.failure) {
    case "full": {
      const shortage = cause instanceof NoRoomError ? `; ${cause.shortage}` : "";
      return refused("DISK_FULL", unwritten("the server's disk is full") + shortage, {}, { cause });
    }
    case "io":
      return refused("STORAGE_FAILED", `the server's storage failed: ${cause.message}`, {}, { cause });
    case "closed":
      return refused("STORAGE_RESTARTING", unwritten("the server's storage is restarting"), {}, { cause });
    case "unknown":
      return refused(
        "OUTCOME_UNKNOWN",
        `${said("the server's storage restarted while writing")}; the outcome is unknown`,
        { remedy: "retry with the same idempotency_key", retryAfterMs: 100 },
        { cause },
      );
  }
}

/** Returns the refusal of a unit that finds no room in the queue. */
export function overloaded(
  { entries, bytes }: { readonly entries: number; readonly bytes: number },
  unit: { readonly entries: number },
): LedgerError {
  const tooMany = entries + unit.entries > shares.queuedEntries;
  return refused("OVERLOADED", `the server has ${entries} entries (${bytes} bytes) waiting for the disk`, {
    value: tooMany ? entries : bytes,
    limit: tooMany ? shares.queuedEntries : shares.queuedBytes,
    remedy: "retry later with the same idempotency_key",
    retryAfterMs: 200,
  });
}

/** Returns the failure of a unit whose context another writer has changed. */
export function headMoved(contextId: string): LedgerError {
  return new LedgerError("UNAVAILABLE", "another writer has changed the context", {
    reason: "HEAD_MOVED",
    field: "context_id",
    value: contextId,
    remedy: "retry with the same idempotency_key",
    retryAfterMs: 10,
  });
}

/**
 * Returns ABORTED: entries after `sequence` were superseded by another history. `cursor` is the sequence of the entry
 * that a client named, if it named one.
 */
export function historyReplaced(sequence: number, cursor?: number): LedgerError {
  const text =
    cursor === undefined
      ? `the entries after sequence ${sequence} were superseded by another history`
      : `the context's history does not have the cursor's entry, of sequence ${cursor}`;
  return refused("HISTORY_REPLACED", text, {
    ...(cursor === undefined ? {} : { field: "resume_token", value: cursor }),
    sequence,
    remedy: `read the context from sequence ${sequence}`,
  });
}

export function isHistoryReplaced(error: unknown): error is LedgerError {
  return error instanceof LedgerError && error.facts.reason === "HISTORY_REPLACED";
}

/** Throws what a client is told of a failure of the store. For `catch` of a promise. */
export function rethrowForClient(error: unknown): never {
  throw fromStoreError(error);
}
