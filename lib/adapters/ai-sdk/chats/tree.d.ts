/**
 * The stored messages of a chat, with all branches.
 *
 * @module
 */
import type { UiMessage } from "../../../core/ui-message/message.js";
import type { Run, StoredMessage } from "../../../core/ui-message/run.js";
import type { Place } from "./layout.js";
export interface ChatNode extends Place {
    readonly message: UiMessage;
    /** The run that stored the newest version, if a run did. */
    readonly run: Run | undefined;
    /** Each run that has written a version, with the number of parts after it. */
    readonly runs: readonly {
        readonly run: Run;
        readonly end: number;
    }[];
    /** The message as `save` last stored it. */
    readonly saved: UiMessage | undefined;
    /** The indexes of tool calls that a run left without a result. */
    readonly abandonedCalls: ReadonlySet<number>;
    /** The indexes of parts whose items the provider may lack or refuse. */
    readonly cutParts: ReadonlySet<number>;
    /** The time of its first version, if that was an answer to a request of this chat. Undefined for one that was moved in. */
    readonly producedAtMs: number | undefined;
}
export declare class ChatTree {
    #private;
    /** The end of the current branch. */
    head: string | undefined;
    /** Adds a message or a newer version, and makes it the head. `timeMs` is given if a run of this chat has produced it. */
    add(place: Place, version: StoredMessage, timeMs?: number): void;
    /** A node whose parent is erased hangs below the newest node. */
    placed({ node, parent }: Place): Place;
    get(node: string | undefined): ChatNode | undefined;
    /** The oldest first. */
    nodes(): Iterable<ChatNode>;
    /** The oldest first. Those of `undefined` are the first messages. */
    childrenOf(node: string | undefined): ChatNode[];
    pathTo(end: string | undefined): ChatNode[];
    /** Returns the nodes with a message's id: that of the current branch, then the newest first. */
    withId(messageId: string): ChatNode[];
    /** Returns the newest node at or below a node. Nodes come after their parents, so it has no children. */
    newestBelow(top: string): string;
}
