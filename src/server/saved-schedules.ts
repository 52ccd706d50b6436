/**
 * Keeps the progress of periodic jobs in `converge-ledger/progress`, so that a restart does not examine every context again.
 *
 * @module
 */

import { createHash } from "node:crypto";
import { progressContextId } from "../core/own-contexts.ts";
import { unlessThrown } from "../core/unless-thrown.ts";
import { decodeUtf8 } from "../core/utf8.ts";
import type { SavedSchedules, ScheduleState } from "../record/erasure/context-schedule.ts";
import type { LedgerApi } from "../record/ledger/ledger-api.ts";
import type { Store } from "../record/ledger/store-port.ts";
import { appendOwnRecord, OwnContextReader } from "../record/own-contexts/own-context.ts";

/** Each node of a cluster has records of its own, because positions are those of its `store`. */
export function savedSchedules(
  ledger: Pick<LedgerApi, "append" | "get">,
  store: Pick<Store, "order">,
): SavedSchedules {
  const reader = new OwnContextReader(ledger, progressContextId);
  const keyOf = async (name: string): Promise<string> => {
    const { id } = await store.order();
    return createHash("sha256").update(id).update(name).digest("hex").slice(0, 32);
  };
  return {
    async load(name) {
      const [entry] = (await reader.newest(await keyOf(name))).entries;
      return entry && unlessThrown(() => stateOf(entry.payload));
    },
    async save(name, { mark, buckets }) {
      const value = { mark, buckets: buckets.map((pair) => pair.map(String)) };
      await appendOwnRecord(ledger, progressContextId, { key: await keyOf(name), value });
    },
  };
}

/** Throws or returns undefined for a payload that is no saved state. */
function stateOf(payload: Uint8Array): ScheduleState | undefined {
  const { mark, buckets } = JSON.parse(decodeUtf8(payload)) as { mark: unknown; buckets: [string, string][] };
  if (typeof mark !== "string") return undefined;
  return { mark, buckets: buckets.map(([bucket, dueNs]) => [BigInt(bucket), BigInt(dueNs)]) };
}
