/**
 * Reads all entries of a selection, across broken connections.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import { type Client, ConnectError } from "@connectrpc/connect";
import { EntrySchema } from "../gen/converge/context/v1/context_pb.ts";
import type { LedgerService } from "../gen/converge/ledger/v1/ledger_pb.ts";
import { ledgerEntry, type LedgerEntry } from "./entry.ts";
import { readFailure } from "./failure.ts";
import { livelyStream } from "./lively-stream.ts";
import { failoverOf, isEnough, type RetryPolicy, waitBefore } from "./retry.ts";
import { selectionMessage, type SelectionOptions, stepsMember } from "./selection.ts";

export interface GapOptions {
  /** Called once for each damaged entry and each node that does not answer. Without it, these fail the call. */
  readonly onGap?: ((gap: string) => void) | undefined;
}

export interface ScanOptions extends SelectionOptions, GapOptions {
  /** Yields split values as they are stored, part by part. Otherwise a value of up to 16 MiB is the payload of its entry. */
  readonly keepParts?: boolean | undefined;
  readonly signal?: AbortSignal | undefined;
}

export interface ScannedEntry {
  readonly contextId: string;
  readonly entry: LedgerEntry;
  /** With a filter on `step.NAME`: the fields of the selected steps that the entry brings. */
  readonly steps?: readonly Readonly<Record<string, string>>[];
}

/** The server sends a message every second, unless it waits for its storage or another node. */
const silenceMs = 60_000;

/** For a policy that counts attempts alone. */
const resumeMs = 30_000;

/** A scan that has begun outlasts a restart of the server: it is given up by the time since it last got further, not by attempts. */
export async function* scan(
  ledger: Pick<Client<typeof LedgerService>, "scanEntries">,
  options: ScanOptions,
  policy: RetryPolicy,
): AsyncGenerator<ScannedEntry, void> {
  const { signal, keepParts = false, onGap } = options;
  const request = {
    selection: selectionMessage(options),
    keepParts,
    allowGaps: onGap !== undefined,
    resumeToken: "",
  };
  const tell = gapTeller(options);
  const resuming = { ...policy, attemptsMax: Infinity, retryMs: policy.retryMs ?? resumeMs };
  let bounds = policy;
  let failover = failoverOf(policy);
  let failingSinceMs = performance.now();
  for (let attempts = 1; ; attempts += 1) {
    const { resumeToken: begunAt } = request;
    try {
      for await (const { entries, gaps, resumeToken } of livelyStream(
        (cut) => ledger.scanEntries(request, { signal: cut }),
        silenceMs,
        signal,
        failover,
      )) {
        tell(gaps);
        for (const { contextId, entry = create(EntrySchema), steps } of entries)
          yield { contextId, entry: ledgerEntry(entry, contextId), ...stepsMember(steps) };
        request.resumeToken = resumeToken;
      }
      return;
    } catch (error) {
      signal?.throwIfAborted();
      if (!(error instanceof ConnectError)) throw error;
      const failure = readFailure(error);
      const gotFurther = request.resumeToken !== begunAt;
      if (gotFurther) [attempts, failingSinceMs, bounds] = [1, performance.now(), resuming];
      if (gotFurther) failover = failoverOf(bounds);
      else if (failover?.movesOn(failure) === true) {
        policy.onRetry(failure, 0);
        continue;
      }
      const mayRenew = gotFurther && policy.renewsToken === true && failure.code === "UNAUTHENTICATED";
      // A proxy may end a broken answer as if it were whole.
      const isCutShort = failure.message.includes("incomplete envelope");
      if (
        !(failure.transient || mayRenew || isCutShort) ||
        isEnough(bounds, failure, attempts, failingSinceMs)
      )
        throw error;
      await waitBefore(policy, signal, failure, attempts);
    }
  }
}

/** Returns a function that passes each gap on once, although later calls name it again. */
export function gapTeller({ onGap }: GapOptions): (gaps: readonly string[]) => void {
  const told = new Set<string>();
  return (gaps) => {
    for (const gap of gaps) {
      if (!told.has(gap)) onGap?.(gap);
      told.add(gap);
    }
  };
}
