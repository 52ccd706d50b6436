/**
 * Copies of a recording for different people. All replacements keep the length of a text, so that binary formats stay valid.
 *
 * @module
 */

import { createHash } from "node:crypto";
import { looksRandom } from "../../src/readers/twins/step-marks.ts";
import { readConversation } from "../../src/readers/read-conversation.ts";
import type { Conversation, ConversationPort } from "../../src/readers/conversation.ts";
import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import { loadRecording, type RecordingName, type StoredRecording } from "./recordings.ts";
import type { Sample } from "./samples.ts";

export interface Copy {
  readonly id: string;
  /** It stands in the messages, and in the metadata of every entry of the conversation. */
  readonly word: string;
  readonly sample: Sample;
}

type Edit = (text: string) => string;

interface Original extends StoredRecording {
  readonly file: RecordingName;
  readonly halves: readonly Conversation[];
}

const wordLength = 10;

/** A test makes several copies of one recording in a row. */
let lastOriginal: Original | undefined;

export async function copyOf(
  file: RecordingName,
  prefix: string,
  ids: "same ids" | "other ids",
): Promise<Copy> {
  const { head, contexts, halves } = await originalOf(file);
  const members = new Set(halves.flatMap((half) => half.members.map(({ contextId }) => contextId)));
  const word = wordOf(prefix + ids);
  const renamed: Edit = ids === "same ids" ? (text) => text : renamerOf(halves, contexts);
  const reworded = replacerOf(phrasesOf(halves), (phrase) => `${word} ${phrase.slice(wordLength + 1)}`);
  const copied = (entry: Entry, contextId: string): Entry => {
    let text = Buffer.from(entry.payload).toString("latin1");
    if (entry.key === "trace") text = text.replace('"otel/', `"${prefix}otel/`);
    const metadata = Object.fromEntries(
      Object.entries(entry.metadata).map(([name, value]) => [name, renamed(value)]),
    );
    return {
      ...entry,
      key: renamed(entry.key),
      payload: Buffer.from(renamed(reworded(text)), "latin1"),
      metadata: members.has(contextId) ? { ...metadata, word } : metadata,
    };
  };
  const sample = Array.from(
    contexts,
    ([id, entries]) => [prefix + renamed(id), entries.map((entry) => copied(entry, id))] as const,
  );
  return { id: prefix + renamed(head.context), word, sample: new Map(sample) };
}

/** Returns small letters. */
export function wordOf(seed: string): string {
  const bytes = createHash("sha256").update(seed).digest().subarray(0, wordLength);
  return String.fromCharCode(...bytes.map((byte) => 97 + (byte % 26)));
}

async function originalOf(file: RecordingName): Promise<Original> {
  if (lastOriginal?.file === file) return lastOriginal;
  const { head, contexts } = loadRecording(file);
  const halves = await conversationsIn(contexts, [head.context, "otel/shop/chat-7"]);
  return (lastOriginal = { file, head, contexts, halves });
}

async function conversationsIn(contexts: Sample, ids: readonly string[]): Promise<Conversation[]> {
  const port: ConversationPort = {
    async *entries(id, after) {
      yield* contexts.get(id)?.filter(({ sequence }) => sequence > after) ?? [];
    },
    async *contexts(prefix) {
      yield* contexts.keys().filter((id) => id.startsWith(prefix));
    },
  };
  const read = await Array.fromAsync(new Set(ids), (id) => readConversation(port, id));
  return read.filter((each) => each !== undefined);
}

/** The results of tools are left out: they may quote documents that the application had before. */
function phrasesOf(halves: readonly Conversation[]): string[] {
  return halves
    .flatMap(({ messages }) => messages)
    .filter(({ role }) => role === "user" || role === "assistant")
    .flatMap(({ parts }) => parts)
    .flatMap((part) => (part.kind === "text" ? (part.text.match(/^[A-Za-z]+ [A-Za-z\d ]{10,}/) ?? []) : []));
}

/**
 * Changes the last character of the users, of the names of all members, and of random ids. The traces of a recording's further
 * conversations are renamed too, because no two users send the same span. So is every UUID: with the same id of a checkpoint, a line
 * or a thread, the copy would be a fork.
 */
function renamerOf(halves: readonly Conversation[], contexts: Sample): Edit {
  const traces = [...contexts.keys()].flatMap((id) => /\/traces\/([\da-f]{32})$/.exec(id)?.[1] ?? []);
  const names = halves.flatMap(({ users, members, messages }) => [
    ...users.flatMap((user) => [user, encodeURIComponent(user)]),
    ...members.map(({ contextId }) => contextId.replace(/^.*\/(?:subagents%2F(?:agent-)?)?/, "")),
    ...messages.map(({ responseId = "" }) => responseId).filter(looksRandom),
  ]);
  const renamed = replacerOf(
    [...names, ...traces],
    (name) => name.slice(0, -1) + (name.endsWith("0") ? "1" : "0"),
  );
  return (text) => withOtherUuids(renamed(text));
}

/** Changes the first digit of the last group, which keeps the order of ids that begin with a time. */
function withOtherUuids(text: string): string {
  return text.replaceAll(
    /([\da-f]{8}(?:-[\da-f]{4}){3}-)([\da-f])(?=[\da-f]{11})/g,
    (_, start: string, digit: string) => start + (Number.parseInt(digit, 16) ^ 8).toString(16),
  );
}

function replacerOf(texts: readonly string[], edit: Edit): Edit {
  const choices = [...new Set(texts)]
    .toSorted((a, b) => b.length - a.length)
    .map((text) => RegExp.escape(text));
  const pattern = new RegExp(choices.join("|") || "(?!)", "g");
  return (text) => text.replaceAll(pattern, edit);
}
