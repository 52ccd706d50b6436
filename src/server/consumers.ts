import { LagSurvey, type LagReading } from "../record/consumers/consumer-lag.ts";
import { ConsumerStore } from "../record/consumers/consumer-store.ts";
import { Consumers } from "../record/consumers/consumers.ts";
import { LedgerError } from "../core/errors.ts";
import { consumerService } from "../api/rpc/consumer-service.ts";
import { metricLines, type Sample } from "../system/exposition.ts";
import { sqliteConsumers } from "../record/store/sqlite-consumers.ts";
import { singleFlight } from "../system/tasks/serial.ts";
import { within } from "../system/tasks/within.ts";
import type { Feature } from "../api/feature.ts";
import type { Foundation } from "./foundation.ts";

export interface ConsumersFeature extends Feature {
  readonly consumers: Consumers;
}

/** A page of metrics waits so long for fresh lags, and otherwise has the last ones. */
const measureMs = 1000;

/** Positions of workers: in the shared database, on all nodes of the cluster, or in the file of a server alone. */
export function consumersFeature({
  postgres,
  extension,
  storage,
  local,
  ledger,
  clock,
}: Foundation): ConsumersFeature {
  const table =
    postgres?.consumers ??
    extension?.consumers ??
    sqliteConsumers(storage.store, (change) => local.commitConsumer(change));
  const parts = { store: new ConsumerStore(table, clock), ledger, clock };
  const consumers = new Consumers(parts);
  const survey = new LagSurvey(parts);
  let reading: LagReading | undefined;
  const refresh = singleFlight(async () => {
    reading = await survey.read().catch((error: unknown) => {
      if (error instanceof LedgerError) return undefined;
      throw error;
    });
  });
  return {
    consumers,
    services: [consumerService(consumers)],
    async measure() {
      await within(clock, measureMs, refresh().catch(reportError), () => {});
    },
    metrics: () => (reading === undefined ? "" : consumerLines(reading)),
  };
}

export function consumerLines({ consumers, lags }: LagReading): string {
  const byConsumer = (unit: "entries" | "seconds"): Sample[] =>
    lags.map(([consumer, lag]) => ({ labels: { consumer }, value: lag[unit] }));
  return metricLines({
    consumers: ["Consumers with a saved position.", consumers],
    consumer_lag_entries: ["Entries that wait, of the consumers that lag most.", byConsumer("entries")],
    consumer_lag_seconds: [
      "Age of the first entry that waits, of the same consumers.",
      byConsumer("seconds"),
    ],
  });
}
