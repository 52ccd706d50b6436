/**
 * A client that believes nothing it can check: entries are hashed here, every root is computed here, and what the
 * server signs must have all of what it has shown.
 *
 *     const ledger = createVerifiedClient(createLedgerClient({ url }), { keys, hasher: await loadPortableHasher() });
 *     for await (const item of ledger.watch("demo", { signal })) { ... }
 *
 * @module
 */
import { type CheckpointStore } from "./checkpoint-follower.js";
import type { LedgerEntry } from "./entry.js";
import type { AppendOptions, LedgerClient } from "./ledger-client.js";
import type { CallOptions } from "./call.js";
import { type NewEntry } from "./new-entry.js";
import type { WatchItem, WatchOptions } from "./watch.js";
import { type Frontier, type Hasher } from "../core/hasher.js";
export interface VerifiedClientOptions {
    /**
     * The keys that are trusted, as `converge-ledger key CTX` prints them: checkpoints of a context count only if one
     * of them signed. Keys of other contexts do no harm.
     */
    readonly keys: readonly string[];
    readonly hasher: Hasher;
    /** Where checkpoints are remembered; in memory unless given. */
    readonly checkpoints?: CheckpointStore;
    /** How many entries of a watch or read may come before the next signed checkpoint is fetched; 1,000 unless given. */
    readonly checkpointEvery?: number;
}
export interface VerifiedRange extends CallOptions {
    /** Where an earlier read or watch ended; the beginning unless given. */
    readonly after?: Frontier;
}
export interface VerifiedWatchOptions extends Omit<WatchOptions, "after" | "resumeToken" | "verifier">, VerifiedRange {
}
/** Every method throws {@link VerificationError} for what cannot be true, and ConnectError for calls that fail. */
export interface VerifiedClient {
    /** Adds one entry, and verifies that what the server proves is what was sent, with its causes. */
    append(contextId: string, entry: NewEntry, options?: Pick<AppendOptions, "signal" | "causes">): Promise<LedgerEntry>;
    /**
     * Reads entries in order, and returns where it ended once a signed checkpoint has confirmed them all. Entries come
     * before that: each is what its hash says, and whether that is what was signed shows at the latest at the end.
     */
    read(contextId: string, range?: VerifiedRange): AsyncGenerator<LedgerEntry, Frontier>;
    /**
     * Follows a context. An entry that was changed, left out, repeated or put elsewhere is never delivered; other
     * entries than the signed ones show at the next checkpoint: when the watch has caught up, and every
     * `checkpointEvery` entries.
     */
    watch(contextId: string, options?: VerifiedWatchOptions): AsyncGenerator<WatchItem, never>;
}
/** Returns a client that verifies what `client` brings. */
export declare function createVerifiedClient(client: LedgerClient, options: VerifiedClientOptions): VerifiedClient;
