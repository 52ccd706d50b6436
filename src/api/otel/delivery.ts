import { setTimeout as sleep } from "node:timers/promises";
import { LedgerError } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import type { Reason } from "../../core/reasons.ts";
import type { AppendInput } from "../../core/validate.ts";
import type { LateRecordParts } from "../../record/erasure/late-record-parts.ts";
import type { LedgerApi } from "../../record/ledger/ledger-api.ts";
import { abortError } from "../rpc/connect-error.ts";
import { nextTurn } from "../../system/tasks/next-turn.ts";
import { inLanes } from "../../system/in-lanes.ts";
import { SerialQueue } from "../../system/tasks/serial.ts";
import type { Delivered, LateRecords, Written } from "../../answers/erasure/late/late-records.ts";
import { listingsOf, listsOf } from "./layout.ts";
import type { ListedTraces } from "./listed-traces.ts";
import type { Destination, Item } from "../../core/telemetry-destination.ts";
import { isStoredInOtherForm } from "./other-form.ts";
import type { Outcome } from "./outcome.ts";
import { batchesOf, entriesOf, type Run, runsOf } from "./runs.ts";

/** Contexts that are written at the same time, and so share commits: fewer if they are large. */
const lanesMax = 128;
/** Half of the time that exporters wait for an answer by default. */
const patienceMs = 5000;
/** How long an aborted request may go on. */
const graceMs = 60_000;

interface DeliveryParts {
  readonly ledger: LedgerApi;
  readonly late: LateRecords;
  readonly listed: ListedTraces;
  readonly onContinued: LateRecordParts["onContinued"];
  /** The token of an exporter may only append. */
  readonly unguarded: Pick<LedgerApi, "get">;
}

interface Target {
  readonly contextId: string;
  readonly written: Written[];
}

/**
 * Appends the records of one request. Traces are listed after they are stored, so a reader who follows a list finds them. After an
 * abort it begins no further context, but finishes and lists the others, because the exporter may never send them again.
 */
export async function deliver(
  all: readonly Destination[],
  { ledger, late, listed, onContinued, unguarded }: DeliveryParts,
  outcome: Outcome,
  signal: AbortSignal,
): Promise<void> {
  const deadlineMs = performance.now() + patienceMs;
  /** Contexts that have a record of the request, from now or before. */
  const reached = new Set<string>();
  /** Records that an earlier version has stored and listed under the service that was sent. */
  const listedElsewhere = new Set<Item>();
  /** Appends that a rate has refused take turns. */
  const slowed = new SerialQueue();
  let overQuota: LedgerError | undefined;
  const overdue = afterGrace(signal);
  const noteListed = listed.begin();
  const settle = await late.begin(overdue);
  const kept = await fill(all, signal);
  if (reached.size === 0 && overQuota !== undefined) throw overQuota;
  const stored = kept
    .filter(({ contextId }) => reached.has(contextId))
    .map((each) => ({ ...each, items: each.items.filter((item) => !listedElsewhere.has(item)) }));
  const continued = new Set(stored.filter((trace) => listed.has(trace)));
  for (const list of continued.values().flatMap(listsOf)) onContinued?.(list);
  await fill(listingsOf(stored.filter((trace) => !continued.has(trace))), overdue);
  if (!outcome.lacksPointers && !overdue.aborted) noteListed(stored);
  await settle(kept);
  if (signal.aborted) throw abortError(signal);

  /** Returns the destinations without their late records. */
  async function fill(destinations: readonly Destination[], stop: AbortSignal): Promise<Delivered[]> {
    let largest = 1;
    for (const { items } of destinations)
      largest = Math.max(
        largest,
        items.reduce((sum, { payload }) => sum + payload.length, 0),
      );
    const lanes = Math.min(lanesMax, Math.max(4, Math.floor(limits.payloadBytesMax / largest)));
    return await inLanes(destinations, lanes, async (destination) => {
      if (stop.aborted) return { ...destination, items: [], written: [], isOvertaken: false };
      const write = async (items: readonly Item[], written: Written[]): Promise<void> => {
        for (const runs of batchesOf(runsOf(items)))
          await store({ contextId: destination.contextId, written }, runs, 0);
      };
      const delivered = await late.admit(destination, write, overdue);
      // Without an append, nothing else gives the event loop a turn.
      if (delivered.items.length === 0) await nextTurn();
      return delivered;
    });
  }

  /** A batch in which a key belongs to other contents is halved until that run is alone. */
  async function store(target: Target, runs: readonly Run[], variant: number): Promise<void> {
    const { contextId } = target;
    const records = runs.flatMap(({ key, items }) => (key === "trace" ? [] : items));
    try {
      const unsent = records.toReversed();
      for await (const inputs of entriesOf(runs, variant)) await append(target, inputs, unsent);
      reached.add(contextId);
    } catch (error) {
      if (has(error, "QUOTA_EXCEEDED")) {
        overQuota = error;
        outcome.lacksPointers ||= records.length === 0;
        return outcome.reject(
          records.length,
          records.length > 0 ? error.message : `traces are not listed: ${error.message}`,
        );
      }
      if (!has(error, "IDEMPOTENCY_KEY_REUSED")) throw error;
      const [run] = runs;
      if (runs.length > 1) {
        await store(target, runs.slice(0, runs.length >> 1), variant);
        await store(target, runs.slice(runs.length >> 1), variant);
      } else if (
        run !== undefined &&
        (await isStoredInOtherForm(unguarded, { contextId, run, variant }, error))
      ) {
        reached.add(contextId);
        for (const item of run.items) if (item.isRenamed === true) listedElsewhere.add(item);
      } else if (run?.key === "log") await store(target, runs, variant + 1);
      else if (run?.key === "span") {
        outcome.differing += 1;
        outcome.reject(1, `the span ${run.stamp} is already stored with other contents, which stay`);
      }
    }
  }

  /** `unsent` ends with the record of the first input. The parts of a split record come before the input with its key. */
  async function append(
    { contextId, written }: Target,
    inputs: readonly AppendInput[],
    unsent: Item[],
  ): Promise<void> {
    const send = async (): Promise<void> => {
      // Duplicates and refusals are answered without a turn of the event loop.
      await nextTurn();
      if (overdue.aborted) throw abortError(overdue);
      const receipts = await ledger.appendBatch(contextId, inputs, { minCopies: 0, salt: true });
      for (const [index, { sequence, duplicate }] of receipts.entries()) {
        const [{ key } = {}, item] = [inputs[index], unsent.at(-1)];
        const record = key === "span" || key === "log" ? unsent.pop() : undefined;
        if (duplicate) continue;
        written.push({ sequence, item });
        if (record === undefined) continue;
        outcome.added += 1;
        outcome.replaced += record.secretCount ?? 0;
      }
    };
    try {
      await send();
    } catch (error) {
      if (!has(error, "RATE_LIMITED")) throw error;
      await slowed.run(() => atRate(send, deadlineMs));
    }
  }
}

function afterGrace(signal: AbortSignal): AbortSignal {
  const overdue = new AbortController();
  const start = (): unknown => setTimeout(() => overdue.abort(signal.reason), graceMs).unref();
  signal.addEventListener("abort", start, { once: true });
  return overdue.signal;
}

/** A request is many appends and may use up a rate by itself. Exporters retry only a few times, so short waits are done here. */
async function atRate(send: () => Promise<void>, deadlineMs: number): Promise<void> {
  for (;;) {
    try {
      return await send();
    } catch (error) {
      const waitMs = has(error, "RATE_LIMITED") ? error.facts.retryAfterMs : undefined;
      if (waitMs === undefined || performance.now() + waitMs > deadlineMs) throw error;
      await sleep(waitMs);
    }
  }
}

function has(error: unknown, reason: Reason): error is LedgerError {
  return error instanceof LedgerError && error.facts.reason === reason;
}
