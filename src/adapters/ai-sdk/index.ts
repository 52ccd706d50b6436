/**
 * What `converge-ledger/ai-sdk` exports: the chat store and resumable streams for the Vercel AI SDK.
 *
 * @module
 */

import { callback, checkOptions, type OptionRules } from "../../client/options.ts";
import { adapterRules, type AdapterOptions, connect } from "../connect.ts";
import { eraseContexts } from "../erase.ts";
import { KeyedSerialQueue } from "../../system/tasks/serial.ts";
import { givenLabels, labelsMetadata, type LabelsOption } from "../labels.ts";
import { requiredNameOf } from "../names.ts";
import { givenUser, type UserId, userMetadata, type UserOption, userResolver } from "../user.ts";
import { checkWhole } from "./check-whole.ts";
import type { Chunk } from "./chunks.ts";
import { follow } from "./follow.ts";
import { eventStreamHeaders } from "./headers.ts";
import { type ChatRequest, type Message, requestOf } from "./message.ts";
import { flushMsMaxOf, type MakeStream, produce } from "./produce.ts";
import { replay } from "./replay.ts";
import { chunksKey, type Stream, StreamLog } from "./stream-log.ts";
import { followMessage, readAll, startEventOf } from "./whole-message.ts";

export { type ChatMessage, type ChatStore, createChatStore } from "./chats/index.ts";
export type { ChatList, ChatListOptions, ListedChat, Vote } from "./chats/directory.ts";
export { ChatRefusal } from "./chats/refusal.ts";
export type { Generate } from "./chats/respond.ts";
export { uiMessageStreamOf } from "./chats/result-stream.ts";
export type { ChatStoreOptions } from "./chats/settings.ts";
export type { ChatState } from "./chats/state.ts";
export type { HandleOptions } from "./routes/handle.ts";
export type { GenerateWithFields } from "./routes/routes.ts";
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
  record(
    id: string,
    generation?: AbortController,
    options?: RecordOptions,
  ): (sse: { stream: Text }) => Promise<void>;
  /** Answers the SDK's request to resume. An answer that has ended is replayed unless the page has it whole. */
  resumeResponse(id: string, options?: ResumeOptions): Promise<Response>;
  /** Ends a running or interrupted stream, from any process. Returns false if there was none. */
  stopStream(id: string): Promise<boolean>;
  /** Adds the rest to an interrupted stream. Of several callers one gets true, and only its `makeRest` is called. */
  continueStream(
    id: string,
    makeRest: (stored: Chunk[], signal: AbortSignal) => Text | Promise<Text>,
  ): Promise<boolean>;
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

const contextRules: OptionRules<ResumableStreamOptions> = {
  ...adapterRules,
  waitUntil: true,
  flushMs: true,
  silenceMs: true,
  onError: callback,
  userId: true,
  labels: true,
};
const recordRules: OptionRules<RecordOptions> = { messages: true, userId: true, labels: true };
const resumeRules: OptionRules<ResumeOptions> = { lastMessageId: true, lastPartCount: true };

export function createResumableStreamContext(options: ResumableStreamOptions): ResumableStreamContext {
  const ledger = connect(options);
  // oxlint-disable-next-line no-console -- streams are stored in the background, where no caller can catch
  const { waitUntil, onError = console.error } = options;
  const { prefix = "streams/", flushMs = 50, silenceMs = 15_000 } = options;
  checkWhole("silenceMs", silenceMs, 100, 3_600_000);
  checkWhole("flushMs", flushMs, 1, flushMsMaxOf(silenceMs));
  if ("keyPrefix" in options)
    throw new TypeError('keyPrefix is not an option: give prefix, such as "streams/"');
  checkOptions("createResumableStreamContext", options, contextRules);
  const userOf = userResolver(options.userId);
  const commonLabels = givenLabels(options.labels);
  const metadataOf = (id: string, { userId, labels }: RecordOptions = {}): Record<string, string> => ({
    ...userMetadata(givenUser(userId) ?? userOf(id)),
    ...labelsMetadata(labels === undefined ? commonLabels : givenLabels(labels, options.labels)),
  });
  const contextOf = async (id: string): Promise<string> => prefix + (await requiredNameOf("id", id));
  const open = async (id: string, skipCharacters = 0): Promise<StreamLog> => {
    checkWhole("skipCharacters", skipCharacters, 0, Number.MAX_SAFE_INTEGER);
    return new StreamLog(ledger, await contextOf(id));
  };
  // Retries after an outage land in any order, and a stop or a deletion must find the stream that was started before it.
  const changes = new KeyedSerialQueue();
  const inOrder = <T>(
    id: string,
    change: (log: StreamLog) => Promise<T>,
    skipCharacters?: number,
  ): Promise<T> => changes.run(id, async () => await change(await open(id, skipCharacters)));
  const openSettled = async (id: string, skipCharacters?: number): Promise<StreamLog> => {
    await changes.settled(id);
    return await open(id, skipCharacters);
  };
  const run = (log: StreamLog, stream: Stream, makeStream: MakeStream, skipCharacters?: number): Text => {
    const stored = produce(log, stream, makeStream, { flushMs, onError });
    waitUntil?.(stored);
    return replay(log, stream, { skipCharacters });
  };
  const record = async (
    id: string,
    source: Text,
    generation: AbortController | undefined,
    request: ChatRequest | undefined,
    metadata: Record<string, string>,
  ): Promise<void> => {
    const makeStream: MakeStream = (signal) => {
      signal.addEventListener("abort", () => generation?.abort());
      return source;
    };
    try {
      const started = await inOrder(id, async (log) => ({
        log,
        stream: await log.start(silenceMs, request, metadata),
      }));
      await produce(started.log, started.stream, makeStream, { flushMs, onError });
    } catch (error) {
      onError(error);
      await source.pipeTo(new WritableStream()).catch(onError);
    }
  };
  return {
    contextOf,
    record(id, generation, given = {}) {
      checkOptions("record", given, recordRules);
      const { messages } = given;
      const metadata = metadataOf(id, given);
      const request = messages === undefined ? undefined : requestOf(messages);
      return ({ stream }) => {
        const stored = record(id, stream, generation, request, metadata);
        waitUntil?.(stored);
        return stored;
      };
    },
    async resumeResponse(id, page = {}) {
      checkOptions("resumeResponse", page, resumeRules);
      return await respond(await openSettled(id), page);
    },
    stopStream: (id) => inOrder(id, stop),
    continueStream: (id, makeRest) =>
      inOrder(id, async (log) => {
        const stream = await log.current();
        if (stream?.state !== "interrupted") return false;
        const { chunks, ending } = await readAll(followMessage(log, stream));
        if (ending === "deleted" || ending === "incomplete") return false;
        const continued = await log.change(stream, "running");
        if (continued !== undefined) run(log, continued, (signal) => makeRest(chunks, signal));
        return continued !== undefined;
      }),
    deleteStreams: (id) => inOrder(id, erase),
    createNewResumableStream: (id, makeStream, skipCharacters) =>
      inOrder(
        id,
        async (log) =>
          run(log, await log.start(silenceMs, undefined, metadataOf(id)), makeStream, skipCharacters),
        skipCharacters,
      ),
    resumeExistingStream: async (id, skipCharacters) =>
      await resume(await openSettled(id, skipCharacters), skipCharacters),
    resumableStream: (id, makeStream, skipCharacters) =>
      inOrder(
        id,
        async (log) => {
          const stream = await log.startFirst(silenceMs, metadataOf(id));
          if (stream !== undefined) return run(log, stream, makeStream, skipCharacters);
          return (await resume(log, skipCharacters)) ?? null;
        },
        skipCharacters,
      ),
    async hasExistingStream(id) {
      const stream = await (await openSettled(id)).current();
      return stream === undefined ? null : isOpen(stream) || "DONE";
    },
  };
}

/** The application had no chance to save an interrupted answer, so readers still need it. */
function isOpen({ state }: Stream): boolean {
  return state === "running" || state === "interrupted";
}

async function resume(log: StreamLog, skipCharacters: number | undefined): Promise<Text | null | undefined> {
  const stream = await log.current();
  return (
    stream &&
    (isOpen(stream)
      ? replay(log, stream, { skipCharacters, isWholeMessage: skipCharacters === undefined })
      : null)
  );
}

async function respond(log: StreamLog, page: ResumeOptions): Promise<Response> {
  const stream = await log.current();
  if (stream === undefined || !(isOpen(stream) || (await isMissed(log, stream, page))))
    return new Response(null, { status: 204, headers: { "cache-control": "no-cache" } });
  const text = replay(log, stream, { keepAlive: ":\n\n", isWholeMessage: true });
  return new Response(text.pipeThrough(new TextEncoderStream()), { headers: eventStreamHeaders });
}

/** An answer without a message id is never replayed after its end: a page that has it would show it twice. */
async function isMissed(log: StreamLog, stream: Stream, page: ResumeOptions): Promise<boolean> {
  if (typeof page.lastMessageId !== "string") return false;
  const messageId = (await startEventOf(follow(log, stream)))?.["messageId"];
  if (messageId === undefined) return false;
  if (messageId !== page.lastMessageId) return true;
  // The page has the message, but perhaps only as it was before this stream.
  return Number(page.lastPartCount ?? Infinity) <= (stream.continues?.partCount ?? -1);
}

async function stop(log: StreamLog): Promise<boolean> {
  for (let stream = await log.current(); stream !== undefined && isOpen(stream);) {
    if ((await log.change(stream, "stopped")) !== undefined) return true;
    const changed = await log.current();
    stream = changed?.start === stream.start && changed.since > stream.since ? changed : undefined;
  }
  return false;
}

async function erase(log: StreamLog): Promise<void> {
  const eraseAll = (): Promise<void> => eraseContexts(log.ledger, [log.contextId], "stream deleted");
  try {
    await eraseAll();
  } finally {
    // A batch can arrive between the last erased entry and the record, where its producer does not notice the erasure.
    if ((await log.newest(chunksKey)) !== undefined && (await log.current()) === undefined) await eraseAll();
  }
}
