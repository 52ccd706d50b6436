/**
 * Serializes values, and refuses those that cannot be. For a BigInt or a `toJSON` that throws, LangGraph's serializer does not fail:
 * it returns a placeholder text instead of the whole value.
 *
 * @module
 */
import type { SerializerProtocol } from "@langchain/langgraph-checkpoint";
export type Serialized = readonly [type: string, bytes: Uint8Array];
/** The value of a channel at one moment. Later changes in place reach only `value`. */
export type ChannelSnapshot = InlineSnapshot | SerializedSnapshot;
/** Of a value that is small enough for the entry of its checkpoint. */
interface InlineSnapshot {
    readonly channel: string;
    readonly copy: unknown;
}
export interface SerializedSnapshot {
    readonly channel: string;
    readonly value: unknown;
    readonly serialized: Serialized;
}
/** Throws a TypeError that begins with `subject` if the value cannot be serialized. */
export declare function serialize(serde: SerializerProtocol, subject: string, value: unknown): Promise<Serialized>;
export declare function serializeChannel(serde: SerializerProtocol, channel: string, value: unknown): Promise<Serialized>;
/** Hands all values to the serializer before it returns. */
export declare function snapshotChannels(serde: SerializerProtocol, values: Readonly<Record<string, unknown>>): Promise<ChannelSnapshot[]>;
export {};
