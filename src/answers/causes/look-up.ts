/**
 * Looks up the causes that appends name, with the rights of their caller.
 *
 * @module
 */

import type { Caller } from "../../record/access/caller.ts";
import { covers, onContext } from "../../record/access/scopes.ts";
import { type Cause, type NamedCause, referenceText } from "../../core/causes.ts";
import { entryBytes } from "../../core/entry.ts";
import { LedgerError, quote } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import type { Clock } from "../../core/ports.ts";
import { refused } from "../../core/reasons.ts";
import { sameBytes } from "../../core/same-bytes.ts";
import type { AppendInput } from "../../core/validate.ts";
import { timeSlices } from "../../indexes/derived/time-slices.ts";
import type { LedgerApi } from "../../record/ledger/ledger-api.ts";
import { inLanes } from "../../system/in-lanes.ts";
import type { LookUpPools } from "./look-up-pools.ts";
import { readEntry } from "../../record/ledger/read-entry.ts";

export interface LookUpParts {
  readonly caller: Caller;
  /** Unguarded. */
  readonly ledger: Pick<LedgerApi, "get">;
  readonly clock: Pick<Clock, "monotonicMs" | "yield">;
  readonly pools: LookUpPools;
}

export interface FoundCause extends Cause {
  readonly lamport: bigint;
  readonly bytes: number;
}

const lanesMax = 8;
const sliceMs = 2;

/** Returns the causes of the inputs by their `referenceText`. What `beforeRead` throws ends the lookup. Rejects with LedgerError. */
export async function lookUpCauses(
  parts: LookUpParts,
  inputs: readonly AppendInput[],
  beforeRead: () => void,
): Promise<Map<string, FoundCause>> {
  const distinct = new Map<string, NamedCause>();
  for (const { causes = [] } of inputs) for (const cause of causes) distinct.set(referenceText(cause), cause);
  const named = [...distinct.values()];
  // Before any read, so that neither the answer nor its time depends on a context that the caller may not read.
  const forbidden = named.find(({ contextId }) => !covers(parts.caller.scopes, onContext("read", contextId)));
  if (forbidden !== undefined) throw unknownCause(forbidden);
  const nextSlice = timeSlices(parts.clock, sliceMs);
  const found = new Map<string, FoundCause>();
  let readBytes = 0;
  let hasFailed = false;
  await inLanes(named, lanesMax, async (cause) => {
    if (hasFailed) return;
    try {
      beforeRead();
      const one = await find(parts, cause);
      readBytes += one.bytes;
      if (readBytes > limits.batchCausesReadBytesMax) throw tooMuchToRead();
      found.set(referenceText(cause), one);
    } catch (error) {
      hasFailed = true;
      throw error;
    }
    await nextSlice();
  });
  return found;
}

async function find({ caller, ledger, pools }: LookUpParts, cause: NamedCause): Promise<FoundCause> {
  const holder = caller.id === "" ? undefined : caller;
  const read = await pools
    .read(caller, (hold) => readEntry(ledger, cause, { holder, hold }))
    .catch((error: unknown) => {
      throw error instanceof LedgerError ? unreadableCause(cause, error) : error;
    });
  if (read === undefined) throw unknownCause(cause);
  const { contextId, sequence } = cause;
  const { entry, contentHash } = read;
  return { contextId, sequence, contentHash, lamport: entry.lamport, bytes: entryBytes(entry) };
}

/** Returns the input with the hashes of its causes, and their latest Lamport time as received. Throws LedgerError. */
export function withFoundCauses(input: AppendInput, found: ReadonlyMap<string, FoundCause>): AppendInput {
  if (input.causes === undefined) return input;
  const causes = new Set<FoundCause>();
  let { receivedLamport } = input;
  for (const named of input.causes) {
    const cause = found.get(referenceText(named));
    if (cause === undefined) throw unknownCause(named);
    if (named.contentHash !== undefined && !sameBytes(named.contentHash, cause.contentHash))
      throw refused(
        "CAUSE_DIFFERS",
        `the cause ${quote(referenceText(named))} has another hash`,
        factsOf(named),
      );
    causes.add(cause);
    if (cause.lamport > receivedLamport) receivedLamport = cause.lamport;
  }
  const { key, payload, metadata, idempotencyKey } = input;
  return { key, payload, metadata, idempotencyKey, receivedLamport, causes: [...causes] };
}

function unknownCause(cause: NamedCause): LedgerError {
  const text = `the cause ${quote(referenceText(cause))} does not exist, or the caller may not read it`;
  return refused("CAUSE_UNKNOWN", text, factsOf(cause));
}

/** Keeps the code and the reason, by which clients decide whether to retry. */
function unreadableCause(cause: NamedCause, error: LedgerError): LedgerError {
  const text = `nothing was appended: the cause ${quote(referenceText(cause))} cannot be read: ${error.message}`;
  return new LedgerError(error.code, text, { ...error.facts, ...factsOf(cause) }, { cause: error });
}

function tooMuchToRead(): LedgerError {
  const limit = limits.batchCausesReadBytesMax;
  const text = `the entries that the batch names as causes hold more than ${limit} bytes`;
  return refused("BATCH_TOO_LARGE", text, { field: "causes", limit });
}

export function factsOf(cause: NamedCause): { readonly field: string; readonly value: string } {
  return { field: "causes", value: referenceText(cause).slice(0, 128) };
}
