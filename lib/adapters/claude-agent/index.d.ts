/**
 * What `converge-ledger/claude-agent` exports: a session store for the Claude Agent SDK.
 *
 * @module
 */
import { type AdapterOptions } from "../connect.js";
import { type LabelsOption } from "../labels.js";
import { type UserOption } from "../user.js";
import type { FoldSummary, ListedSession, SessionEntry, SessionKey, SessionSummary } from "./contract.js";
export type LedgerSessionStoreOptions = AdapterOptions & {
    /** The SDK's function of this name. With it the store keeps summaries, and `listSessions` of the SDK loads no transcripts. */
    readonly foldSessionSummary?: FoldSummary;
    /** Called when a transcript is loaded of which a part is erased or unreadable: `console.warn` unless given. If it throws, the load fails. */
    readonly onErased?: (error: Error) => void;
    /** The user of all sessions, or a function that returns the user of one. */
    readonly userId?: UserOption<SessionKey>;
    /** Of the turns that this object stores, such as `{ environment: "staging", release: "1.5" }`. */
    readonly labels?: LabelsOption;
};
export declare class LedgerSessionStore {
    #private;
    /** Defined if the options have `foldSessionSummary`. */
    readonly listSessionSummaries?: (projectKey: string) => Promise<SessionSummary[]>;
    constructor(options: LedgerSessionStoreOptions);
    /** Returns the id of the context of a transcript, to watch or prove it. */
    contextOf(key: SessionKey): Promise<string>;
    append(key: SessionKey, entries: readonly SessionEntry[]): Promise<void>;
    load(key: SessionKey): Promise<SessionEntry[] | null>;
    listSessions(projectKey: string): Promise<ListedSession[]>;
    listSubkeys({ projectKey, sessionId }: SessionKey): Promise<string[]>;
    /** Erases a transcript; without `subpath`, those of the session's subagents too. */
    delete(key: SessionKey): Promise<void>;
}
