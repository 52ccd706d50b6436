/**
 * Counts and sums. The server cuts long work into parts, which are added up here.
 *
 * @module
 */
import type { MessageInitShape } from "@bufbuild/protobuf";
import { type Counts } from "../core/counts.js";
import type { CountEntriesRequestSchema, CountEntriesResponse } from "../gen/converge/ledger/v1/search_pb.js";
import { type GapOptions } from "./scan.js";
import { type SelectionOptions } from "./selection.js";
export interface CountOptions extends SelectionOptions, GapOptions {
    /** Up to four of `minute`, `hour`, `day`, `week`, `month`, `context`, `context:N` for the first N segments of its id, and any field. */
    readonly groupBy?: string | readonly string[] | undefined;
    /** The fields to add up, such as `json.usage.total_tokens`. */
    readonly sum?: string | readonly string[] | undefined;
    /** The fields whose median is wanted, such as `step.duration_ms`. */
    readonly median?: string | readonly string[] | undefined;
    /** The fields whose 95th percentile is wanted. */
    readonly p95?: string | readonly string[] | undefined;
    /** Only so many groups: those with the highest values of `sort`, of the first sum, or else of the count. */
    readonly top?: number | undefined;
    /** Orders the groups, the highest first: `count`, a field, `sum(FIELD)`, `median(FIELD)` or `p95(FIELD)`. */
    readonly sort?: string | undefined;
    readonly signal?: AbortSignal | undefined;
}
/** Throws RangeError if there are more groups than a client holds. */
export declare function count(options: CountOptions, send: (request: MessageInitShape<typeof CountEntriesRequestSchema>) => Promise<CountEntriesResponse>): Promise<Counts>;
