/**
 * Writes one chat as text and as JSON, without what belongs to the operator: instructions, costs, advice and the authors of feedback.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import {
  readable,
  readableTranscript,
  type Transcript,
  type TranscriptMessage,
} from "../../client/conversations.ts";
import { safeJson } from "../../core/utf8.ts";
import {
  type ConversationMessage,
  type MessagePart,
  MessagePartSchema,
} from "../../gen/converge/ledger/v1/conversations_pb.ts";
import type { Caveat } from "../../readers/caveat.ts";
import type { Conversation } from "../../readers/conversation.ts";
import { conversationSegmentOf } from "../../readers/formats/otel/pointers.ts";
import { percentDecoded } from "../../readers/formats/values.ts";
import { messageText, transcriptText } from "../../readers/transcript-text.ts";
import { responsesOf } from "../../readers/transcript.ts";
import { Attachments } from "./attachments.ts";
import { type CopyFile, slugOf } from "./files.ts";
import type { TurnOwner } from "./group-chats.ts";

/** A conversation as `index.json` lists it. */
export interface ListedConversation {
  readonly id: string;
  readonly title: string;
  readonly started: Date | undefined;
  readonly groupChat: boolean;
  readonly text: string;
  readonly json: string;
}

export interface ChatFiles {
  readonly listed: ListedConversation;
  readonly files: Iterable<CopyFile>;
  /** Frees the contents. The files must not be read afterwards. */
  readonly drop: () => void;
}

const instructionRoles: ReadonlySet<string> = new Set(["system", "developer", "prompt"]);
const leftOut = create(MessagePartSchema, {
  kind: "notice",
  text: "The application's instructions are left out.",
});
const groupChatText =
  "GROUP CHAT: other people have written in this conversation too. Messages that are not yours, or may not be, are marked.\n\n";
const speakerNotes: Partial<Record<`${string} ${TurnOwner}`, string>> = {
  "user other": "another person",
  "user unknown": "perhaps another person",
  "assistant other": "to another person",
  "assistant unknown": "perhaps to another person",
};
const lacksWords: ReadonlySet<Caveat["kind"]> = new Set(["cut", "encrypted", "unknown"]);

type CopiedMessage = TranscriptMessage & { readonly turn?: TurnOwner | undefined };

/** `owners` is the result of `turnOwnersOf`, and `number` is unique in the copy. Returns undefined for no halves. */
export async function chatFilesOf(
  halves: readonly Conversation[],
  user: string,
  owners: readonly (TurnOwner | undefined)[] | undefined,
  number: number,
  pause: () => Promise<void> | undefined,
): Promise<ChatFiles | undefined> {
  const digits = String(number).padStart(4, "0");
  const attachments = new Attachments(`files/${digits}`);
  const messages: CopiedMessage[] = [];
  let head: Transcript | undefined;
  for (const response of responsesOf(halves.map(withoutAdvice)) ?? []) {
    for (const feedback of response.generalFeedback) feedback.author = "";
    head ??= {
      ...readableTranscript([{ ...response, messages: [] }]),
      user,
      cost: undefined,
      spend: undefined,
    };
    for (const message of response.messages)
      messages.push(readable({ turn: owners?.[messages.length], ...forPerson(message, attachments) }));
    await pause();
  }
  if (head === undefined) return undefined;
  const { id, title, firstQuestion, started } = head;
  const groupChat = owners !== undefined;
  const isCut = halves.some(({ caveats }) => caveats.some(({ kind }) => lacksWords.has(kind)));
  const words = slugOf(percentDecoded(conversationSegmentOf(id)));
  const stem = `conversations/${[digits, ...words, ...(groupChat ? ["group-chat"] : [])].join("-")}`;
  const listed = {
    id,
    title: title || firstQuestion,
    started,
    groupChat,
    text: `${stem}.txt`,
    json: `${stem}.json`,
  };
  return {
    listed,
    files: filesOf(listed, head, isCut, messages, attachments),
    drop: dropperOf(messages, attachments),
  };
}

/** Keeps the cause of each caveat. That of a shared id is about turns that the copy lacks or marks. */
function withoutAdvice(half: Conversation): Conversation {
  const caveats = half.caveats.filter(({ kind }) => kind !== "shared");
  return {
    ...half,
    caveats: caveats.map((caveat) => ({ ...caveat, text: caveat.text.replace(/: .*/s, "") })),
  };
}

/** A function of its own, so that its result does not keep the halves. */
function dropperOf(messages: TranscriptMessage[], attachments: Attachments): () => void {
  return () => {
    messages.length = 0;
    attachments.clear();
  };
}

function forPerson(message: ConversationMessage, attachments: Attachments): ConversationMessage {
  const partsOf = (parts: readonly MessagePart[]): MessagePart[] => {
    const isInstruction = ({ kind }: MessagePart): boolean =>
      instructionRoles.has(message.role) && (kind === "text" || kind === "data");
    const kept = parts
      .filter((part) => !isInstruction(part))
      .map((part) =>
        part.kind === "file" ? { ...part, text: attachments.pathOf(part.text, part.name) } : part,
      );
    return kept.length < parts.length ? [leftOut, ...kept] : kept;
  };
  return {
    ...message,
    spend: undefined,
    labels: [],
    parts: partsOf(message.parts),
    earlier: message.earlier.map((wording) => ({ ...wording, parts: partsOf(wording.parts) })),
    feedback: message.feedback.map((feedback) => ({ ...feedback, author: "" })),
  };
}

function* filesOf(
  { text, json, groupChat }: ListedConversation,
  head: Transcript,
  isCut: boolean,
  messages: readonly CopiedMessage[],
  attachments: Attachments,
): Generator<CopyFile, void> {
  function* textChunks(): Generator<string, void> {
    const problem = isCut ? "parts of it are cut off or cannot be read" : "";
    yield (groupChat ? groupChatText : "") +
      transcriptText({ ...head, source: "", problem }, { isPlain: true });
    for (const message of messages) {
      const speakerNote = speakerNotes[`${message.role} ${message.turn ?? "own"}`];
      yield `\n${messageText(message, { isPlain: true, speakerNote })}`;
    }
  }
  function* jsonChunks(): Generator<string, void> {
    // The messages are the last field.
    yield safeJson({ groupChat, ...head }).slice(0, -"]}".length);
    for (const [at, message] of messages.entries()) yield `${at === 0 ? "" : ","}\n${safeJson(message)}`;
    yield "\n]}\n";
  }
  yield { path: text, chunks: textChunks() };
  yield { path: json, chunks: jsonChunks() };
  yield* attachments.files();
}
