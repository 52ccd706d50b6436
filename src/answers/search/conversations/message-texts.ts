/**
 * The part of a message that searches compare, whatever their words are.
 *
 * @module
 */

import { PassageWriter } from "../../../indexes/search/documents/passage-writer.ts";
import type { PlacedMessage } from "../../../readers/conversation.ts";
import { contentsOf } from "../../../readers/formats/words.ts";

export interface MessageTexts {
  readonly contextId: string;
  readonly sequence: number;
  readonly alsoIn: readonly number[];
  readonly isPrompt: boolean;
  readonly isInstruction: boolean;
  readonly passages: readonly string[];
  /** Empty unless a user or an assistant says it. */
  readonly spoken: string;
}

const objectBytes = { message: 256, text: 48 } as const;

/** Returns copies, because a substring keeps its whole entry in memory. */
export function messageTextsOf(message: PlacedMessage): MessageTexts {
  const contents = contentsOf([message], "");
  const writer = new PassageWriter({ contents, isVerbatim: true });
  for (const content of contents) writer.addContent(content);
  return structuredClone({
    contextId: message.contextId,
    sequence: Number(message.sequence),
    alsoIn: message.alsoIn?.map(Number) ?? [],
    isPrompt: message.role === "prompt",
    isInstruction: message.role === "system",
    passages: writer.passages.map(({ text }) => text),
    spoken: spokenTextOf(message),
  });
}

export function bytesOfTexts({ contextId, passages, spoken }: MessageTexts): number {
  const texts = [contextId, spoken, ...passages];
  return objectBytes.message + texts.reduce((sum, { length }) => sum + objectBytes.text + 2 * length, 0);
}

function spokenTextOf({ role, parts, isSideCall }: PlacedMessage): string {
  if ((role !== "user" && role !== "assistant") || isSideCall === true) return "";
  return parts.flatMap((part) => (part.kind === "text" ? part.text : [])).join("\n");
}
