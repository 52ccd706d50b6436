import { LedgerError } from "../core/errors.ts";
import { parsePeriod } from "../core/period.ts";
import { zoneOffsetOf } from "../core/time-zone.ts";
import { UsageError } from "./errors.ts";

/** Throws UsageError for a wrong `--during` or `--time-zone`, so that no server is asked. */
export function checkPeriod(during: string | undefined, timeZone = ""): void {
  try {
    if (during === undefined) zoneOffsetOf(timeZone);
    else parsePeriod(during, Date.now(), timeZone);
  } catch (error) {
    throw error instanceof LedgerError ? new UsageError(error.message) : error;
  }
}
