/**
 * The entries of a chat's context.
 *
 * @module
 */
import type { UiMessage } from "../../../core/ui-message/message.js";
import type { StoredMessage } from "../../../core/ui-message/run.js";
export declare const keys: {
    readonly message: "message";
    readonly start: "start";
    readonly chunks: "chunks";
    readonly stop: "stop";
    readonly branch: "branch";
};
export type Metadata = Readonly<Record<string, string>>;
/** An entry with its parsed payload. */
export interface ChatValue {
    readonly key: string;
    readonly metadata: Metadata;
    readonly value: unknown;
}
/** The payload of a `start` entry. */
export interface Start {
    readonly silenceMs: number;
    readonly messageId: string;
}
/** A place in the tree of messages. An edit keeps its message's id, so places have ids of their own. */
export interface Place {
    readonly node: string;
    /** Undefined for a first message. */
    readonly parent: string | undefined;
}
export declare function newPlace(parent: string | undefined): Place;
export declare function randomName(): string;
export declare function placeMetadata({ node, parent }: Place): Metadata;
/** The name of a context has only the beginning of a long id, so the chat's messages carry it. */
export declare function chatIdMetadata(id: string): Promise<Metadata>;
export declare function chatIdIn({ chat }: Metadata): string | undefined;
/** Leaves out the leading parts that the previous version has too, so a message with many continuations is stored once. */
export declare function versionOf(message: UiMessage, previous: UiMessage | undefined): StoredMessage;
