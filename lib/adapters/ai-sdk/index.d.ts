/**
 * What `converge-ledger/ai-sdk` exports: the chat store and resumable streams for the Vercel AI SDK.
 *
 * @module
 */
import { type AdapterOptions } from "../connect.js";
import { type LabelsOption } from "../labels.js";
import { type UserId, type UserOption } from "../user.js";
import type { Chunk } from "./chunks.js";
import { type Message } from "./message.js";
import { type MakeStream } from "./produce.js";
export { type ChatMessage, type ChatStore, createChatStore } from "./chats/index.js";
export type { ChatList, ChatListOptions, ListedChat, Vote } from "./chats/directory.js";
export { ChatRefusal } from "./chats/refusal.js";
export type { Generate } from "./chats/respond.js";
export { uiMessageStreamOf } from "./chats/result-stream.js";
export type { ChatStoreOptions } from "./chats/settings.js";
export type { ChatState } from "./chats/state.js";
export type { HandleOptions } from "./routes/handle.js";
export type { GenerateWithFields } from "./routes/routes.js";
export type { Chunk, MakeStream };
export type ResumableStreamOptions = AdapterOptions & {
    /** Keeps a serverless function alive until a stream is stored, such as `after` of Next.js. */
    readonly waitUntil?: ((stored: Promise<unknown>) => void) | null;
    /** How long events are gathered for one request to the ledger: 50 unless given, and at most half of `silenceMs`. */
    readonly flushMs?: number;
    /** After this long without a sign of life a producer counts as dead: 15,000 unless given. */
    readonly silenceMs?: number;
    /** Told when a stream fails or cannot be stored: `console.error` unless given. */
    readonly onError?: (error: unknown) => void;
    /** The user of all streams, or a function that returns the user of an id. */
    readonly userId?: UserOption<string>;
    /** Of all answers, such as `{ environment: "staging", release: "1.5" }`. */
    readonly labels?: LabelsOption;
};
export interface RecordOptions {
    /** The messages of the request. If the answer continues the last one, a replay has that message with its tool outputs and approvals. */
    readonly messages?: readonly Message[] | undefined;
    /** The user of this chat, in place of the adapter's `userId`. */
    readonly userId?: UserId;
    /** Of this answer. They replace those of the adapter that have the same name. */
    readonly labels?: LabelsOption;
}
export interface ResumeOptions {
    /** The id of the last message that the page has whole. */
    readonly lastMessageId?: string | null | undefined;
    /** The number of parts of that message. It shows whether the page lacks a continuation. Text, as in a query, is accepted. */
    readonly lastPartCount?: number | string | null | undefined;
}
type Text = ReadableStream<string>;
/** An id names one stream at a time, the newest. So the id of a chat can be used for all its answers. */
export interface ResumableStreamContext {
    /** Returns a function for the SDK's option `consumeSseStream`. `generation` is aborted when the stream is not wanted any more. */
    record(id: string, generation?: AbortController, options?: RecordOptions): (sse: {
        stream: Text;
    }) => Promise<void>;
    /** Answers the SDK's request to resume. An answer that has ended is replayed unless the page has it whole. */
    resumeResponse(id: string, options?: ResumeOptions): Promise<Response>;
    /** Ends a running or interrupted stream, from any process. Returns false if there was none. */
    stopStream(id: string): Promise<boolean>;
    /** Adds the rest to an interrupted stream. Of several callers one gets true, and only its `makeRest` is called. */
    continueStream(id: string, makeRest: (stored: Chunk[], signal: AbortSignal) => Text | Promise<Text>): Promise<boolean>;
    /** Erases all streams of an id. */
    deleteStreams(id: string): Promise<void>;
    /** Returns the id of the context, to watch or prove it. */
    contextOf(id: string): Promise<string>;
    /** Starts a stream. It is stored whether or not the returned copy is read. */
    createNewResumableStream(id: string, makeStream: MakeStream, skipCharacters?: number): Promise<Text>;
    /** Returns null if the stream has ended, and undefined if there is none. Without `skipCharacters`, a continued message is replayed from its beginning. */
    resumeExistingStream(id: string, skipCharacters?: number): Promise<Text | null | undefined>;
    /** Resumes the stream, or starts it if there is none. Returns null if it has ended. */
    resumableStream(id: string, makeStream: MakeStream, skipCharacters?: number): Promise<Text | null>;
    hasExistingStream(id: string): Promise<true | "DONE" | null>;
}
export declare function createResumableStreamContext(options: ResumableStreamOptions): ResumableStreamContext;
