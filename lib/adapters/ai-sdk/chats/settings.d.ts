/**
 * The options of a chat store, checked and with their defaults.
 *
 * @module
 */
import { type AdapterOptions } from "../../connect.js";
import { type LabelsOption } from "../../labels.js";
import { type Metadata } from "./layout.js";
export type ChatStoreOptions = AdapterOptions & {
    /** The signed-in user. It is part of the ids of contexts, which are never erased, so give an opaque id. */
    readonly userId: string | number | bigint;
    /** Keeps a serverless function alive until an answer is stored, such as `after` of Next.js. */
    readonly waitUntil?: ((stored: Promise<unknown>) => void) | null | undefined;
    /** Of all turns, such as `{ environment: "staging", release: "1.5" }`. */
    readonly labels?: LabelsOption;
    /** Told when an answer cannot be made or stored: `console.error` unless given. */
    readonly onError?: (error: unknown) => void;
    /** Makes the id of an answer whose stream names none. */
    readonly generateId?: () => string;
    /** The time between the first batches of an answer, which grows to four times as much: 250 unless given. */
    readonly flushMs?: number;
    /** After this long without a sign of life a producer counts as dead: 15,000 unless given. */
    readonly silenceMs?: number;
    /** At most this many requests to the ledger for one `respond`. The batches of a long answer then move further apart. */
    readonly maxRequests?: number;
    /** The largest message of a page, as JSON: 16 MiB unless given. */
    readonly maxMessageBytes?: number;
    /** False leaves the application's OpenTelemetry traces without the span that names the chat and its user. */
    readonly nameTraces?: boolean;
};
export interface Settings {
    readonly prefix: string;
    readonly userId: string;
    /** Of messages and starts. */
    readonly metadata: Metadata;
    readonly waitUntil: (stored: Promise<unknown>) => void;
    readonly onError: (error: unknown) => void;
    readonly generateId: () => string;
    readonly flushMs: number;
    readonly silenceMs: number;
    readonly maxRequests: number;
    readonly maxMessageBytes: number;
    readonly nameTraces: boolean;
}
export declare function settingsOf(options: ChatStoreOptions): Settings;
