import { referenceText } from "../core/causes.ts";
import { quote } from "../core/errors.ts";
import { sameBytes } from "../core/same-bytes.ts";
import { type EntryReference, readReference } from "./causes.ts";
import type { LedgerClient } from "./ledger-client.ts";
import {
  cosignedEvidence,
  entryEvidence,
  type EntryName,
  lacksWitnesses,
  type MadeEvidence,
  type Source,
} from "./make-evidence.ts";
import { VerificationError } from "./verification-error.ts";
import { type ProveOptions, whenCosigned } from "./when-cosigned.ts";

/** Returns evidence of an entry, and compares the hash of `entry` with it if `entry` has one. */
export async function proveEntry(
  client: Pick<LedgerClient, "integrity">,
  entry: EntryReference,
  options: ProveOptions,
): Promise<MadeEvidence> {
  const reference = readReference(entry, "entry");
  const name = { contextId: reference.contextId, sequence: BigInt(reference.sequence) };
  const source = { client, signal: options.signal ?? new AbortController().signal };
  const made = await chosenEvidence(source, name, options);
  if (reference.contentHash !== undefined && !sameBytes(reference.contentHash, made.proven.leaf))
    throw new VerificationError(
      "entry-changed",
      `the server has another entry at ${quote(referenceText(reference))}`,
    );
  return made;
}

/** Returns evidence of an entry. Without a choice it has the cosignatures of the log of logs, if the server has witnesses. */
export async function chosenEvidence(
  source: Source,
  entry: EntryName,
  options: ProveOptions,
): Promise<MadeEvidence> {
  const { hasher, unwitnessed = false, cosignContext = false } = options;
  if (cosignContext) return await cosignedEvidence(source, hasher, { ...entry, cosignContext });
  if (unwitnessed) return await entryEvidence(source, hasher, entry);
  return await whenCosigned(source, entry, options).catch((error: unknown) =>
    lacksWitnesses(error) ? entryEvidence(source, hasher, entry) : Promise.reject(error),
  );
}
