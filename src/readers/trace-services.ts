/**
 * Finds the services under a prefix, without listing all their conversations.
 *
 * @module
 */

import type { LedgerApi } from "../record/ledger/ledger-api.ts";
import { nextTurn } from "../system/tasks/next-turn.ts";

const servicesMax = 256;
const pageSize = 16;

/** Returns the contexts of the first services that have or had conversations. */
export async function servicesUnder(ledger: Pick<LedgerApi, "list">, prefix: string): Promise<Set<string>> {
  const services = new Set<string>();
  let startAfter = "";
  for (let pages = 0; pages < servicesMax && services.size < servicesMax; pages += 1) {
    const { contexts, more } = await ledger.list({ prefix, startAfter, limit: pageSize, withErased: true });
    for (const { contextId } of contexts) {
      const end = contextId.indexOf("/", prefix.length);
      if (end !== -1) services.add(contextId.slice(0, end));
      startAfter = end === -1 ? contextId : `${contextId.slice(0, end)}/\u{10FFFF}`;
    }
    if (!more) break;
    await nextTurn();
  }
  return services;
}
