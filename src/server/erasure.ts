import type { RecordCharges } from "../access/record-charges.ts";
import { parseRetention } from "../core/retention.ts";
import { startRelisting, startUpkeep } from "../erasure/upkeep.ts";
import { erasureService } from "../rpc/erasure-service.ts";
import { allJobs } from "../tasks/background-job.ts";
import type { Feature } from "./feature.ts";
import type { Foundation } from "./foundation.ts";

const stopTimeoutMs = 10_000;

/** Erasure on request, and in the background for pending records and for `--retain`. */
export function erasureFeature(server: Foundation, charges: RecordCharges): Feature {
  const { config, clock, notices, log, extension, postgres, local: ledger } = server;
  const local = ledger.erasures;
  const erasures = extension?.erasures ?? local;
  const rules = config.retain.flatMap((text) => parseRetention(text) ?? []);
  return {
    services: [erasureService(erasures, local, postgres?.remnants ?? [], charges)],
    early: [
      {
        name: "erasure",
        stopTimeoutMs,
        start: async () =>
          allJobs([
            startUpkeep({ local, erasures, rules, clock, notices, log }),
            startRelisting({ local, clock }),
          ]),
      },
    ],
    places: () => config.retain.map((rule) => ["retain", rule]),
  };
}
