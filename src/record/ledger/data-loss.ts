import { refused } from "../../core/reasons.ts";
import { decodeEntry } from "../../core/entry-wire.ts";
import type { Entry } from "../../core/entry.ts";
import { readableMark } from "../../core/erasure.ts";
import type { LedgerError } from "../../core/errors.ts";
import type { StoredEntry } from "./store-port.ts";

/** Returns DATA_LOSS for a committed entry whose row is not there. */
export function entryMissing(sequence: number): LedgerError {
  return refused("ENTRY_MISSING", `the entry at sequence ${sequence} is missing in the server's storage`, {
    value: sequence,
    sequence,
  });
}

/** Returns DATA_LOSS for an entry whose stored bytes are not what was appended. */
export function entryDamaged(sequence: number, options?: ErrorOptions): LedgerError {
  return refused(
    "ENTRY_DAMAGED",
    `the entry at sequence ${sequence} is damaged in the server's storage`,
    {
      value: sequence,
      sequence,
      remedy: `read what is behind it with after_sequence or from_sequence ${sequence}, and tell the operator`,
    },
    options,
  );
}

/** Reads a stored entry for its contents. Throws FAILED_PRECONDITION ENTRY_ERASED if they are erased. */
export function decodeUnerased(stored: StoredEntry): Entry {
  const entry = decodeStored(stored);
  if (entry.erased === undefined) return entry;
  const { sequence } = stored;
  const { time, by, reason, record } = readableMark(entry.erased);
  const why = reason === "" ? "" : `: ${JSON.stringify(reason)}`;
  throw refused(
    "ENTRY_ERASED",
    `the entry at sequence ${sequence} was erased at ${time} by ${JSON.stringify(by)}${why}`,
    {
      value: sequence,
      sequence,
      remedy: `see entry ${record}, which records the erasure`,
    },
  );
}

/** Reads the wire of a stored entry. Throws DATA_LOSS if it is none; that it is the one that was appended is not checked. */
export function decodeStored({ sequence, wire }: StoredEntry): Entry {
  try {
    return decodeEntry(wire);
  } catch (cause) {
    throw entryDamaged(sequence, { cause });
  }
}
