/**
 * The state of a chat after its entries: the tree of messages, and the run that is open.
 *
 * @module
 */
import { MessageFold } from "../../../core/ui-message/fold.js";
import type { UiEvent } from "../../../core/ui-message/message.js";
import type { StoredMessage } from "../../../core/ui-message/run.js";
import { type ChatValue, type Metadata, type Place } from "./layout.js";
import { type ChatNode, ChatTree } from "./tree.js";
/** A request whose answer is not stored yet. */
export interface OpenRun extends Place {
    /** The sequence of its `start` entry. */
    readonly start: bigint;
    /** Of its `start` entry. */
    readonly metadata: Metadata;
    /** The stored answer that it continues. */
    readonly continued: ChatNode | undefined;
    readonly fold: MessageFold;
    readonly events: UiEvent[];
    /** After this long without an entry the producer counts as dead, unless its last batch has announced a longer pause. */
    readonly silenceMs: number;
    pauseMs: number;
    /** The time of the producer's last entry. */
    aliveAtMs: number;
    /** The time of the first request to stop. */
    stopAtMs?: number;
}
/** A `message` entry. */
export interface Version {
    readonly sequence: bigint;
    readonly timeMs: number;
    readonly metadata: Metadata;
    readonly value: StoredMessage;
}
export declare class ChatHistory {
    #private;
    readonly tree: ChatTree;
    /** The entries from which the tree is built. */
    readonly versions: Version[];
    run: OpenRun | undefined;
    /** The sequence that the next message, start or change of the branch follows. */
    base: bigint;
    /** The sequence of the last entry that changed the messages. */
    version: bigint;
    add(sequence: bigint, timeMs: number, { key, metadata, value }: ChatValue): void;
    /** The erased entry may have been the run's answer, whose words must not come back from its events. */
    addErased(sequence: bigint): void;
}
export declare function isTyped(value: unknown): value is UiEvent;
