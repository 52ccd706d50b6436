import { checkTiming, TraceChecks } from "../answers/pointers/trace-checks.ts";
import type { RepairParts } from "../answers/pointers/repair-pointers.ts";
import type { Feature } from "../api/feature.ts";
import type { CatalogParts } from "../indexes/catalog/catalog-parts.ts";
import type { LateRecordParts } from "../record/erasure/late-record-parts.ts";
import { type BackgroundJob, startJob } from "../system/tasks/background-job.ts";
import { within } from "../system/tasks/within.ts";
import type { Foundation } from "./foundation.ts";
import { savedSchedules } from "./saved-schedules.ts";

export interface PointerRepair extends Feature {
  /** What the receiver of telemetry works with. */
  readonly receiving: LateRecordParts;
}

const noteMsMax = 1000;
const stopTimeoutMs = 10_000;
const backoff = { firstMs: 1000, maxMs: 30_000 };

/** Lists the traces whose export was interrupted in their conversations. */
export function pointerRepairFeature(
  server: Foundation,
  { evaluationsOf, mayAppend }: Required<Pick<RepairParts, "evaluationsOf" | "mayAppend">>,
  { threads, lanes }: Pick<CatalogParts, "threads" | "lanes">,
): PointerRepair {
  const { ledger, attributeNames, clock, log, postgres } = server;
  const { store } = server.ledgerParts;
  const erasures = server.extension?.erasures ?? server.local.erasures;
  const share = server.shareOf("pointers");
  const isMine = async (traceId: string): Promise<boolean> =>
    postgres === undefined ? await erasures.leads(traceId) : share.isMine(traceId);
  const checks: TraceChecks = new TraceChecks({
    store,
    clock,
    lanes,
    saved: savedSchedules(ledger, store),
    isMine: postgres === undefined && ledger === server.local ? undefined : isMine,
    async repair(traceId, signal) {
      const { repairPointers } = await import("../answers/pointers/repair-pointers.ts");
      if ((await repairPointers(parts, traceId, signal)) > 0)
        log.info("a trace of an interrupted export is listed", { contextId: traceId });
    },
  });
  const parts: RepairParts = {
    ledger,
    attributeNames,
    erasures,
    evaluationsOf,
    mayAppend,
    threads,
    onDelivery: checks.beginExport,
    onInterrupted: checks.suspect,
  };
  const run = (signal: AbortSignal): Promise<number> => {
    share.renew();
    return checks.round(signal);
  };
  const start = async (): Promise<BackgroundJob> => {
    // Without the note, the first round only checks more.
    await within(clock, noteMsMax, checks.noteStart(), () => {}).catch(() => {});
    const job = startJob({ clock, firstDelayMs: checkTiming.roundMs, run, retry: { backoff } });
    const stop = async (): Promise<void> => {
      await job.stop();
      // Without the save, the next process only checks more.
      await checks.saveAtStop().catch(() => {});
    };
    return { crashed: job.crashed, stop };
  };
  return { receiving: parts, early: [{ name: "pointers", stopTimeoutMs, start }] };
}
