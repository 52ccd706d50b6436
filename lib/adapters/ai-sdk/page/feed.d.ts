/**
 * Reads the live feed of a chat. A new connection receives only the messages that the page lacks.
 *
 * @module
 */
import { type JsonChange } from "../json-change.js";
import { type ChatApi } from "./api.js";
import type { PageMessage } from "./sdk.js";
/** By message id, for messages that have alternatives. */
export type Branches = Readonly<Record<string, {
    readonly index: number;
    readonly count: number;
}>>;
export interface StoredState {
    readonly messages: readonly PageMessage[];
    readonly status: "ready" | "streaming" | "error";
    readonly error?: string;
    readonly ending?: string;
    readonly branches: Branches;
    readonly version: string;
    /** Tells the next connection which messages the page has. */
    readonly cursor?: string;
}
export interface FeedEvent {
    /** Only in a connection's first event, which changes a state that has just this many of the page's messages. */
    readonly keep?: number;
    readonly change: JsonChange;
}
export interface FeedListener {
    onState(state: StoredState, isFirst: boolean): void;
    onLost(): void;
    /** Such as after a sign-out. The feed has ended. */
    onRefused(error: unknown): void;
}
export declare class Feed {
    #private;
    state: StoredState | undefined;
    constructor(api: ChatApi, id: string);
    /** Connects, and reconnects, until the signal is aborted. */
    run(listener: FeedListener, signal: AbortSignal): Promise<void>;
}
