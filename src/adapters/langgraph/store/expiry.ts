/**
 * When items expire. An item with a TTL has its deadline in its metadata. A read extends it with a refresh entry. That entry's key names
 * the version, not the item, so it never affects a later put, and nothing of a deleted item remains in it.
 *
 * @module
 */

import { type LedgerClient, type LedgerEntry, readFailure } from "../../../client/index.ts";
import { inLanes } from "../../../system/in-lanes.ts";
import { callsMax } from "../../concurrently.ts";
import { kinds, type Located } from "./layout.ts";

const refreshesPerTtlMax = 100;

/** As in `PostgresStore`, 0 is no TTL. */
export function ttlMetadata(minutes: number | undefined): Record<string, string> {
  if (!minutes) return {};
  const ttl = Math.max(0, Math.round(minutes * 60_000));
  // The server finds metadata by its words. With the unit, a query for a round number does not find the item.
  return { ttl: `${ttl}ms`, expires: `${Date.now() + ttl}ms` };
}

/** Returns a filter of the server that every expired item passes. */
export function pastDeadline(): Record<string, { "<=": string }> {
  return { "meta.expires": { "<=": `${Date.now()}ms` } };
}

export async function isExpired(ledger: LedgerClient, item: Located): Promise<boolean> {
  return await endsBy(ledger, item, Date.now());
}

/** Lets items live for their TTL from now on. A failure is logged, because the read has its answer. */
export async function refresh(ledger: LedgerClient, items: readonly Located[]): Promise<void> {
  const failures: unknown[] = [];
  const extend = async (item: Located): Promise<void> => {
    const ttl = millisecondsIn(item.entry, "ttl");
    if (ttl === undefined || !(await endsBy(ledger, item, Date.now() + ttl - 1))) return;
    // The surplus spares the next reads an entry of their own.
    const expires = `${Date.now() + ttl + Math.floor(ttl / refreshesPerTtlMax)}ms`;
    try {
      await ledger.put(item.context, refreshKeyOf(item), {}, { metadata: { kind: kinds.refresh, expires } });
    } catch (error) {
      // A scope or a limit may concern this namespace alone. An outage would delay the read for every item.
      const { transient, code } = readFailure(error);
      if (transient || (code !== "PERMISSION_DENIED" && code !== "RESOURCE_EXHAUSTED")) throw error;
      failures.push(error);
    }
  };
  await inLanes(items, callsMax, extend).catch((error: unknown) => failures.push(error));
  if (failures.length > 0) {
    // oxlint-disable-next-line no-console -- BaseStore has no way to report it
    console.warn(
      `converge-ledger: could not refresh a TTL (${readFailure(failures[0]).message}): leave out refreshOnRead if this reader may not append`,
    );
  }
}

async function endsBy(ledger: LedgerClient, item: Located, timeMs: number): Promise<boolean> {
  if ((millisecondsIn(item.entry, "expires") ?? Infinity) > timeMs) return false;
  const refreshes = await ledger.last(item.context, { key: refreshKeyOf(item), limit: 1 });
  return refreshes.every((entry) => (millisecondsIn(entry, "expires") ?? 0) <= timeMs);
}

/** No item's key has this first character. */
function refreshKeyOf({ entry }: Located): string {
  return `@${entry.metadata["version"] ?? ""}`;
}

function millisecondsIn({ metadata }: LedgerEntry, name: string): number | undefined {
  const digits = /^(\d{1,15})ms$/.exec(metadata[name] ?? "")?.[1];
  return digits === undefined ? undefined : Number(digits);
}
