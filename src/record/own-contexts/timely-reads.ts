import type { Clock } from "../../core/ports.ts";
import { refused } from "../../core/reasons.ts";
import { within } from "../../system/tasks/within.ts";
import type { LedgerApi } from "../ledger/ledger-api.ts";

const leaderWaitMs = 1000;
const copyWaitMs = 4000;

/** Returns reads that give up on a silent node soon, for a context that other answers depend on. */
export function timelyReads(
  ledger: Pick<LedgerApi, "get">,
  clock: Pick<Clock, "after">,
): Pick<LedgerApi, "get"> {
  return {
    get(request) {
      const late = new AbortController();
      const waitMs = request.anyCopy ? copyWaitMs : leaderWaitMs;
      return within(clock, waitMs, ledger.get(request, late.signal), () => {
        const error = refused("SCAN_INCOMPLETE", `${request.contextId} was not read in time`, {
          remedy: "ask again",
        });
        late.abort(error);
        return Promise.reject(error);
      });
    },
  };
}
