/**
 * The parts of a server that one call reads with, each restricted to the rights of its caller.
 *
 * @module
 */

import type { Catalog } from "../indexes/catalog/catalog.ts";
import type { KeptReaders } from "../readers/kept-readers.ts";
import type { PriceSource } from "../readers/prices/pricer.ts";
import type { Pass } from "../record/access/pass.ts";
import type { LedgerApi } from "../record/ledger/ledger-api.ts";
import type { ScanPool } from "./scan/scan-pool.ts";
import type { ScanCall } from "./scan/scan.ts";
import type { Searcher } from "./search/searcher.ts";

export interface ConversationCall extends ScanCall {
  readonly ledger: LedgerApi;
  readonly readers?: KeptReaders | undefined;
}

export interface CallParts {
  readonly scans: ScanPool;
  readonly searcher: Searcher;
  readonly catalog?: Catalog | undefined;
  readonly prices: PriceSource;
}

export function conversationCall(parts: CallParts, pass: Pass, signal: AbortSignal): ConversationCall {
  return {
    pool: parts.scans,
    ledger: pass.ledger,
    index: parts.searcher.indexOf(pass),
    catalog: parts.catalog?.forQuestionsOf(pass),
    readers: parts.catalog?.refresher.readers,
    prices: parts.prices,
    holder: pass.caller,
    reads: pass.reads,
    signal,
  };
}
