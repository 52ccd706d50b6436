import { type MessageInitShape } from "@bufbuild/protobuf";
import type { SearchRequestSchema, SearchResponse } from "../gen/converge/ledger/v1/search_pb.js";
import { type LedgerEntry } from "./entry.js";
import { type SelectionOptions } from "./selection.js";
import { type Embedding } from "./vector.js";
export interface SearchOptions extends SelectionOptions {
    /** Only this conversation: its id, any of its contexts, or the last part of its id. */
    readonly conversation?: string | undefined;
    /** Only the conversations that name this user. */
    readonly user?: string | undefined;
    /** Only the contexts that begin with one of these. Empty for all. */
    readonly prefixes?: readonly string[] | undefined;
    /** Only the first hit of each conversation. A context outside conversations has one hit too. */
    readonly groupBy?: "conversation" | undefined;
    /** 1 to 100 hits: 10 unless given. */
    readonly limit?: number | undefined;
    /** 0 to 5 entries on each side of every hit. */
    readonly around?: number | undefined;
    /** Only the newest entry of each key in a context. */
    readonly newest?: boolean | undefined;
    /** Marks the hits that a correction has replaced. With text or a vector, the current version comes before such a hit. */
    readonly current?: boolean | undefined;
    /** False to rank each entry by its own words alone, for contexts of unrelated entries such as notes. */
    readonly near?: boolean | undefined;
    /** The question's embedding. It finds entries with the metadata of `vectorMetadata`, alone or together with the text. */
    readonly vector?: Embedding | undefined;
    /** The model that made `vector`. */
    readonly vectorModel?: string | undefined;
    /** False to rank by words alone on a server that has an embedding or rerank endpoint. */
    readonly meaning?: boolean | undefined;
    /** Puts the messages in which a user or an assistant says a word before all other hits. */
    readonly messagesFirst?: boolean | undefined;
    /** `nextPageToken` of the previous page. */
    readonly pageToken?: string | undefined;
    readonly signal?: AbortSignal | undefined;
}
export interface FoundEntry {
    readonly entry: LedgerEntry;
    /** Decoded text of the entry: around the words that matched, or from its beginning. */
    readonly excerpt: string;
    /** True if `entry` lacks its payload and metadata because of their size. `get` returns them. */
    readonly shortened: boolean;
}
export interface SearchHit extends FoundEntry {
    readonly context: string;
    /** The id that the list of conversations shows. Missing for an entry outside conversations. */
    readonly conversation?: string;
    /** With `groupBy`: the conversation's title, or else its first question. */
    readonly title?: string;
    /** With `groupBy`: the conversation's user. */
    readonly user?: string;
    readonly score: number;
    /** With a filter on `step.NAME`: the fields of up to 8 selected steps of the entry. */
    readonly steps?: readonly Readonly<Record<string, string>>[];
    /** With `current`: the current version of a replaced entry, as `CONTEXT@SEQUENCE`. */
    readonly replacedBy?: string;
    /** With `replacedBy`: true if that version only withdraws the entry. */
    readonly retired?: boolean;
    /** In the order of their sequences. */
    readonly before: FoundEntry[];
    readonly after: FoundEntry[];
}
export interface SearchResult {
    /** The best first; without text and vector, the newest first. */
    readonly hits: SearchHit[];
    /** False if entries were not searched; `gaps` says why. */
    readonly complete: boolean;
    readonly gaps: string[];
    /** Empty on the last page. */
    readonly nextPageToken: string;
}
export declare function search(options: SearchOptions, send: (request: MessageInitShape<typeof SearchRequestSchema>) => Promise<SearchResponse>): Promise<SearchResult>;
