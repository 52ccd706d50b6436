/**
 * The port of an erasure that the command carries out itself, for a server up to version 0.4.0.
 *
 * @module
 */

import { covers, parseScopes } from "../../record/access/scopes.ts";
import { readFailure } from "../../client/failure.ts";
import type { LedgerClient } from "../../client/ledger-client.ts";
import { limits } from "../../core/limits.ts";
import { decodeUtf8 } from "../../core/utf8.ts";
import { clientPort } from "../../readers/client-port.ts";
import { outlinePort } from "../../readers/read-context.ts";
import { allRecords, announcing, type ErasurePort, notingStates, unansweredGap } from "./port.ts";
import { readsWithin } from "./scopes.ts";

export async function clientErasurePort(client: LedgerClient, signal: AbortSignal): Promise<ErasurePort> {
  const scopes = parseScopes((await client.access.whoAmI({ signal })).scopes);
  const gaps = new Set<string>();
  const onGap = (gap: string): unknown => gaps.add(gap);
  const entries = clientPort(client, {
    signal,
    onUnanswered: (nodes) => nodes.map(unansweredGap).forEach(onGap),
  });
  const stateOf: ErasurePort["stateOf"] = async (contextId) => {
    try {
      const { latestSequence, wholeErasureSequence } = await client.describe(contextId, { signal });
      return { size: latestSequence, isErased: wholeErasureSequence === latestSequence };
    } catch (error) {
      if (readFailure(error).reason === "CONTEXT_NOT_FOUND") return undefined;
      throw error;
    }
  };
  return {
    signal,
    gaps,
    may: (scope) => covers(scopes, scope),
    mayReadWithin: (prefix) => readsWithin(scopes, prefix),
    read: (work, options = {}) =>
      work(outlinePort(announcing(entries, notingStates(options, stateOf)), options.apart)),
    stateOf,
    scan: (selection) => client.scan({ ...selection, keepParts: true, signal, onGap }),
    async contextsWith(selection) {
      const { groups } = await client.count({ ...selection, groupBy: ["context"], signal, onGap });
      return groups.flatMap(({ group }) => group["context"] ?? []);
    },
    sequencesOf: (contextId, key, before) =>
      Array.fromAsync(client.get(contextId, { key, before, signal }), ({ sequence }) => sequence),
    labelled: () => entries.contexts(""),
    recordsOf: () => client.scan({ ...allRecords, keepParts: true, signal, onGap }),
    countWithoutUser: () => Promise.resolve(undefined),
    async search(text, limit) {
      const found = await client.search(text, { limit, meaning: false, signal });
      return {
        hits: found.hits.map(({ context, entry, excerpt }) => ({
          contextId: context,
          text: `${excerpt} ${decodeUtf8(entry.payload)}`,
        })),
        isComplete: found.gaps.length === 0 && found.nextPageToken === "",
      };
    },
    async chatsOf(query) {
      let examined = 0;
      const onProgress = (count: number): void => {
        examined = count;
      };
      const options = { byId: true, limit: limits.conversationsMax, pagesMax: 1, signal, onProgress };
      const page = await client.conversations({ ...query, ...options });
      page.gaps.forEach(onGap);
      return { chats: page.conversations, examined, nextPageToken: page.nextPageToken };
    },
    async halvesOf(id) {
      const list = await client.halves(id, { signal });
      list.gaps.forEach(onGap);
      return list.halves;
    },
    erase: (contextId, range, reason) => client.erase(contextId, range, { reason, signal }),
  };
}
