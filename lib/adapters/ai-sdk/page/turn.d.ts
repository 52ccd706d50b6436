/**
 * What one tab has asked in one chat. It outlives a reload, and other tabs never see it, so only the asking tab runs a page's tool.
 *
 * @module
 */
import type { PageMessage } from "./sdk.js";
export interface ChatRequest {
    readonly body: {
        readonly id: string;
        readonly messages: readonly PageMessage[];
        readonly trigger: string;
        readonly messageId?: string | undefined;
        readonly parentId?: string | null | undefined;
    };
    /** The id of the stored answer that an edit or a regeneration replaces. */
    readonly replaces?: string | undefined;
}
export interface OwnAnswer {
    readonly id: string;
    /** The ids of the tool calls that this tab's request brought. Absent until the tab has seen the request's end. */
    readonly calls?: readonly string[];
}
interface Browser extends Partial<EventTarget> {
    readonly document?: EventTarget & {
        readonly visibilityState: string;
    };
    readonly sessionStorage: {
        getItem(key: string): string | null;
        setItem(key: string, value: string): void;
        removeItem(key: string): void;
    };
}
export declare const browser: Browser;
export declare function isHidden(): boolean;
export declare class Turn {
    #private;
    /** The ids of the tool calls that `onToolCall` has received since the last request. */
    readonly startedCalls: Set<string>;
    /** Of the requests and stops that are under way. */
    readonly running: Set<AbortController>;
    constructor(address: string);
    get answer(): OwnAnswer | undefined;
    set answer(answer: OwnAnswer | undefined);
    /** Returns, once, the requests that the server had not accepted before the reload. */
    takeRestored(): readonly ChatRequest[];
    markUnsent(request: ChatRequest): void;
    markSettled(request: ChatRequest): void;
    /** A stop must not overtake its question, and the next question must not overtake the stop. */
    inOrder<Result>(task: () => Promise<Result>): Promise<Result>;
    /** Gives up all requests that are under way. */
    abandon(): void;
}
export {};
