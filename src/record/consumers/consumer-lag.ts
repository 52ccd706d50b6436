/**
 * How far consumers are behind.
 *
 * @module
 */

import { referenceText } from "../../core/causes.ts";
import type { ConsumerRow } from "../../core/consumer.ts";
import { parseShareName } from "../../core/context-share.ts";
import { LedgerError } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import type { Clock } from "../../core/ports.ts";
import type { LedgerApi } from "../ledger/ledger-api.ts";
import type { LagRequest } from "../ledger/order/follow-port.ts";
import type { ConsumerInput } from "./consumer-checks.ts";
import type { ConsumerStore } from "./consumer-store.ts";

export interface ConsumerLag {
  readonly entries: number;
  /** True if there may be more entries. */
  readonly isLowerBound: boolean;
  /** The age of the first waiting entry; 0 without any. */
  readonly seconds: number;
  /** The first waiting entry as `context@sequence`. */
  readonly first?: string | undefined;
}

interface LagParts {
  readonly ledger: Pick<LedgerApi, "lag">;
  readonly clock: Pick<Clock, "nowNs">;
}

export function lagRequest({ name, prefix, key, cursor }: ConsumerInput): LagRequest {
  return { prefix, key, cursor, share: parseShareName(name).share };
}

/** Returns undefined if the ledger cannot tell now. */
export async function measureLag(
  { ledger, clock }: LagParts,
  row: ConsumerRow,
): Promise<ConsumerLag | undefined> {
  try {
    const { entries, isLowerBound, oldestAtNs, first } = await ledger.lag(lagRequest(row));
    const ageMs = oldestAtNs === undefined ? 0 : Number((clock.nowNs() - oldestAtNs) / 1_000_000n);
    return {
      entries,
      isLowerBound,
      seconds: Math.max(0, ageMs) / 1000,
      first: first && referenceText(first),
    };
  } catch (error) {
    if (error instanceof LedgerError) return undefined;
    throw error;
  }
}

export interface LagReading {
  /** The number of all consumers. */
  readonly consumers: number;
  /** Of the consumers that lag most, by name. */
  readonly lags: readonly (readonly [name: string, lag: ConsumerLag])[];
}

/** One survey begins no further measurement after so long. */
const surveyMs = 250;

/** Measures the lags of all consumers with bounded work: a survey that runs out of time is continued by the next. */
export class LagSurvey {
  readonly #parts: LagParts & { readonly store: ConsumerStore; readonly clock: Pick<Clock, "monotonicMs"> };
  /** The last measurements, the oldest first. */
  readonly #lags = new Map<string, ConsumerLag | undefined>();

  constructor(
    parts: LagParts & { readonly store: ConsumerStore; readonly clock: Pick<Clock, "monotonicMs"> },
  ) {
    this.#parts = parts;
  }

  /** Calls must not overlap. Rejects with LedgerError. */
  async read(): Promise<LagReading> {
    const { store, clock } = this.#parts;
    const lags = this.#lags;
    const rows = new Map<string, ConsumerRow>();
    for await (const row of store.list("")) rows.set(row.name, row);
    for (const name of lags.keys()) if (!rows.has(name)) lags.delete(name);
    const unmeasured = [...rows.values()].filter(({ name }) => !lags.has(name));
    const endMs = clock.monotonicMs() + surveyMs;
    for (const row of [...unmeasured, ...[...lags.keys()].flatMap((name) => rows.get(name) ?? [])]) {
      const lag = await measureLag(this.#parts, row);
      lags.delete(row.name);
      lags.set(row.name, lag);
      if (clock.monotonicMs() >= endMs) break;
    }
    const known = [...lags].flatMap(([name, lag]) => (lag === undefined ? [] : [[name, lag] as const]));
    known.sort(([nameA, a], [nameB, b]) => b.entries - a.entries || (nameA < nameB ? -1 : 1));
    return { consumers: rows.size, lags: known.slice(0, limits.consumerSeriesMax) };
  }
}
