/**
 * Reads the texts of turns and of stored chats.
 *
 * @module
 */

import { stretchesOf } from "../../../readers/conversation-users.ts";
import {
  attributeNamesOf,
  type ConversationPort,
  type ConversationSource,
} from "../../../readers/conversation.ts";
import type { StoredValue } from "../../../readers/formats/format-reader.ts";
import { contentsOfLog } from "../../../readers/formats/otel/log-contents.ts";
import { type OwnDialect, ownDialectOf } from "../../../readers/formats/otel/own-dialect.ts";
import { contentsOf, type Side } from "../../../readers/formats/otel/span-contents.ts";
import { spanKindOf } from "../../../readers/formats/otel/span-kind.ts";
import { recordIn } from "../../../readers/formats/otel/telemetry-record.ts";
import { parseJson, valueKeyOf } from "../../../readers/formats/values.ts";
import type { Message } from "../../../readers/message.ts";
import type { Part } from "../model/parts.ts";
import { type Wording, wordingOf } from "./phrases.ts";
import { type Turn, type TurnsByPart, visitRecords } from "./turns.ts";

export type StoredChat = {
  readonly source?: ConversationSource | undefined;
  readonly parts: readonly Part[];
};

export interface Texts {
  /** The user's messages that are new in the turn. */
  readonly questions: ReadonlySet<Wording>;
  readonly answers: ReadonlySet<Wording>;
  /** The lines of the questions that have a label or a bullet, without it, as in a history that is folded into one prompt. */
  readonly listed: ReadonlySet<Wording>;
  /** Of instructions and of tools' results. */
  readonly supplied: ReadonlySet<Wording>;
  /** Of all messages, with the history. */
  readonly all: ReadonlySet<Wording>;
}

/** The plain input and output of other spans are a question and an answer. */
const kindsWithData: ReadonlySet<string> = new Set(["tool", "embedding", "retriever", "reranker"]);

const listedLine = /^[ \t]{0,8}(?:[-*>•]|[^:\n]{1,40}:) (.+)$/gmu;

export async function* textsOfTurns(
  outlines: ConversationPort,
  turns: TurnsByPart,
  isWanted: (turn: Turn) => boolean = () => true,
): AsyncGenerator<[Turn, Texts], void> {
  for (const [part, ofPart] of turns) {
    const collectors = new Map(ofPart.filter(isWanted).map((turn) => [turn, new TextCollector()]));
    const dialect = ownDialectOf(await attributeNamesOf(outlines, part.contextId), part.contextId);
    await visitTurns(outlines, part, [...collectors.keys()], (turn, record) =>
      collectors.get(turn)?.addRecord(record, dialect),
    );
    for (const [turn, collector] of collectors) yield [turn, collector.texts()];
  }
}

/** Gives `visit` each record of the turns. */
export async function visitTurns(
  outlines: ConversationPort,
  part: Part,
  turns: readonly Turn[],
  visit: (turn: Turn, record: StoredValue) => void,
): Promise<void> {
  if (turns.length === 0) return;
  const bySequence = new Map(turns.flatMap((turn) => turn.sequences.map((sequence) => [sequence, turn])));
  await visitRecords(outlines, part, (record) => {
    const turn = bySequence.get(record.sequence);
    if (turn !== undefined) visit(turn, record);
  });
}

/** With `withWelcome`, the assistant's messages before the first question count as answers. */
export async function textsOfStoredChat(
  outlines: ConversationPort,
  { source, parts }: StoredChat,
  { withWelcome }: { readonly withWelcome: boolean },
): Promise<Texts> {
  const collector = new TextCollector();
  if (source === undefined || source === "otel") return collector.texts();
  for (const { contextId, role, isWithheld } of parts)
    if ((role === "main" || role === "history") && isWithheld !== true)
      for await (const { messages } of stretchesOf(outlines, contextId, source))
        for (const message of messages) collector.addStored(message, withWelcome);
  return collector.texts();
}

class TextCollector {
  /** By span: its messages may come in several log records. */
  readonly #questions = new Map<unknown, readonly string[]>();
  readonly #answers = new Set<string>();
  readonly #supplied = new Set<string>();
  readonly #all = new Set<string>();

  addRecord({ key, payload }: StoredValue, dialect: OwnDialect): void {
    const record = recordIn(parseJson(payload));
    if (record === undefined) return;
    const stored = dialect(record);
    const { input, output, history } = key === "span" ? contentsOf(stored, []) : contentsOfLog(stored);
    const hasData = key === "span" && kindsWithData.has(spanKindOf(stored));
    const [asked, answered] = [messagesOf(input, "user", hasData), messagesOf(output, "assistant", hasData)];
    const spanId = stored.record["spanId"];
    // A question before a tool call may be that of an earlier turn, which this one only resumes.
    // A run that has failed before its first answer may have the question only at the end of its history.
    for (const message of [...(input.isCut === true ? [] : asked), ...history.slice(-1).filter(isQuestion)])
      if (message.parts.some(({ kind }) => kind === "call" || kind === "result"))
        this.#questions.delete(spanId);
      else if (isQuestion(message)) this.#questions.set(spanId, proseOf(message));
    // The output of a graph has its whole history.
    const answer = answered.at(-1);
    for (const text of answer?.role === "assistant" ? proseOf(answer) : []) this.#answers.add(text);
    for (const message of [...asked, ...answered, ...history]) this.#add(message);
  }

  addStored(message: Message, withWelcome: boolean): void {
    if (isQuestion(message)) this.#questions.set(this.#questions.size, proseOf(message));
    if (message.role === "assistant" && (withWelcome || this.#questions.size > 0))
      for (const text of proseOf(message)) this.#answers.add(text);
    this.#add(message);
  }

  texts(): Texts {
    const questions = new Set([...this.#questions.values()].flat());
    const lists = [...questions].filter((text) => text.trim().includes("\n"));
    return {
      questions: wordingsOf(questions),
      listed: wordingsOf(
        lists.flatMap((text) => Array.from(text.matchAll(listedLine), ([, line = ""]) => line)),
      ),
      answers: wordingsOf(this.#answers),
      supplied: wordingsOf(this.#supplied),
      all: wordingsOf(this.#all),
    };
  }

  #add(message: Message): void {
    for (const text of proseOf(message)) this.#all.add(text);
    if (message.role === "system") for (const text of proseOf(message)) this.#supplied.add(text);
    for (const part of message.parts) if (part.kind === "result") this.#supplied.add(valueKeyOf(part.value));
  }
}

function messagesOf({ messages, value }: Side, role: string, hasData: boolean): readonly Message[] {
  if (messages.length > 0 || hasData || typeof value !== "string") return messages;
  return [{ role, parts: [{ kind: "text", text: value }] }];
}

function isQuestion({ role }: Message): boolean {
  return role === "user";
}

function proseOf({ parts }: Message): string[] {
  return parts.flatMap((part) => (part.kind === "text" ? [part.text] : []));
}

function wordingsOf(texts: Iterable<string>): Set<Wording> {
  return new Set(Array.from(texts, wordingOf).filter((wording) => wording !== ""));
}
