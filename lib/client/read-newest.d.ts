/**
 * Reads entries with the newest first. Servers of version 0.1.0 always begin with the oldest: from them the same entries are read
 * in windows from the end.
 *
 * @module
 */
import { type GetResponse } from "../gen/converge/context/v1/context_pb.js";
import { type LedgerEntry } from "./entry.js";
import { type PageRange, type PageRequest } from "./read-pages.js";
/**
 * Reads entries, the newest first, one page at a time. Fails with HISTORY_REPLACED if the entries before a page are not those that
 * were read any more.
 */
export declare function readNewest(contextId: string, range: PageRange, get: (request: PageRequest) => Promise<GetResponse>): AsyncGenerator<LedgerEntry, void>;
