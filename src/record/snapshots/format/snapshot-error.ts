import { refused } from "../../../core/reasons.ts";
import { type ErrorFacts, LedgerError } from "../../../core/errors.ts";

/** Returns the error for a snapshot that breaks a rule of its format; `fault` says which and where. */
export function damagedSnapshot(fault: string, options?: ErrorOptions): LedgerError {
  return snapshotError(
    `Snapshot is damaged: ${fault}`,
    { reason: "SNAPSHOT_DAMAGED", remedy: "take or transfer the snapshot again" },
    options,
  );
}

/** Returns the error for a snapshot that ends after `bytes` bytes, inside of `part`. */
export function truncatedSnapshot(bytes: number, part: string): LedgerError {
  return snapshotError(`Snapshot ends too early: it has ${bytes} bytes and stops in ${part}`, {
    reason: "SNAPSHOT_TRUNCATED",
    value: bytes,
    remedy: "transfer the whole snapshot",
  });
}

/** Returns the error for a snapshot of an unknown version; `version` says which. */
export function unsupportedSnapshot(version: string): LedgerError {
  return snapshotError(`Snapshot is ${version}, and only versions 1 to 3 can be loaded`, {
    reason: "SNAPSHOT_VERSION_UNSUPPORTED",
    value: version,
    limit: 3,
    remedy: "take the snapshot with a server that writes version 3",
  });
}

/** Returns the error for an entry that is larger than any entry may be. */
export function oversizedSnapshot(
  fault: string,
  sizes: { readonly value: number; readonly limit: number },
): LedgerError {
  const { value, limit } = sizes;
  return snapshotError(`Snapshot has ${fault} of ${value} bytes, at most ${limit} are allowed`, {
    reason: "SNAPSHOT_LIMIT",
    value,
    limit,
    remedy: "load a snapshot whose entries are within the limits",
  });
}

/** Returns the error for a snapshot whose entries have another root than was said. */
export function snapshotRootMismatch(
  field: "snapshot" | "expected_root",
  roots: { readonly said: string; readonly computed: string; readonly profile?: string },
): LedgerError {
  const { said, computed, profile } = roots;
  const text =
    field === "snapshot"
      ? `Snapshot is damaged: its ${profile} root is ${said} and its entries give ${computed}`
      : `Snapshot has the roots ${computed}, expected_root is ${said}`;
  return refused("SNAPSHOT_ROOT_MISMATCH", text, { field, value: field === "snapshot" ? computed : said });
}

/** Returns the error for a snapshot that cannot be loaded. */
export function snapshotError(message: string, facts: ErrorFacts, options?: ErrorOptions): LedgerError {
  return new LedgerError("INVALID_ARGUMENT", message, { field: "snapshot", ...facts }, options);
}
