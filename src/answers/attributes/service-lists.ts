/**
 * Finds the contexts in which the server lists the traces of a service, one under each prefix.
 *
 * @module
 */

import { serviceKeyOf } from "../../core/attribute-names.ts";
import { limits } from "../../core/limits.ts";
import { missingPartsGap } from "../../core/parsed-sentences.ts";
import { refused } from "../../core/reasons.ts";
import { tracePrefixOf } from "../../core/trace-contexts.ts";
import type { NamedService } from "../../readers/attribute-names/name-changes.ts";
import type { LedgerApi } from "../../record/ledger/ledger-api.ts";

export interface ListsPage {
  /** In the order of their ids. A conversation may have the service's name too. */
  readonly candidates: readonly string[];
  /** The `startAfter` of the next page; undefined on the last. */
  readonly next: string | undefined;
}

/** Follows each id of a trace. */
const afterTraces = "traces/g";

/** Rejects with LedgerError, also if a node does not answer. */
export async function serviceListsAfter(
  ledger: Pick<LedgerApi, "list">,
  { service, prefix }: NamedService,
  startAfter: string,
): Promise<ListsPage> {
  const key = serviceKeyOf(service);
  if (prefix !== "") return { candidates: startAfter === "" ? [prefix + key] : [], next: undefined };
  const page = await ledger.list({ prefix: "", startAfter, limit: limits.listContextsMax });
  if (page.unanswered?.length)
    throw refused("SCAN_INCOMPLETE", missingPartsGap(page.unanswered), {
      remedy: "ask again when it is back",
    });
  const ids = page.contexts.map(({ contextId }) => contextId);
  const last = page.more ? ids.at(-1) : undefined;
  const tracePrefix = last === undefined ? undefined : tracePrefixOf(last);
  return {
    candidates: ids.filter((id) => id.endsWith(`/${key}`)),
    next: tracePrefix === undefined ? last : tracePrefix + afterTraces,
  };
}
