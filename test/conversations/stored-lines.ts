/**
 * Short forms for the entries of a store and for their reading.
 *
 * @module
 */

import { expect } from "bun:test";
import type { Conversation } from "../../src/readers/formats/conversation-reader.ts";
import { type Format, readerOf } from "../../src/readers/formats/recognise.ts";
import type { Message, Part } from "../../src/readers/message.ts";
import { textOf } from "../../src/core/json-view.ts";
import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import { conversationOf } from "../console/message-lines.ts";
import { entryOf } from "../recordings/entry-lines.ts";

export interface Line {
  readonly key: string;
  readonly json: unknown;
  readonly metadata?: Record<string, string>;
  readonly ms?: number;
}

export function entriesOf(lines: readonly Line[]): Entry[] {
  return lines.map(({ key, json, metadata = {}, ms = 0 }, at) =>
    entryOf({ key, metadata, ms, text: JSON.stringify(json) }, at),
  );
}

/** Also checks that a reading after each entry, as in the console, changes nothing. */
export function read(format: Format, lines: readonly Line[]): Conversation {
  const entries = entriesOf(lines);
  const follower = readerOf(format);
  for (const entry of entries) {
    follower.add(entry);
    follower.conversation();
  }
  const conversation = conversationOf(entries, format);
  expect(follower.conversation()).toEqual(conversation);
  return conversation;
}

/** `-` marks a removed message, and `~` one of an abandoned branch. */
export function outlineOf(format: Format, lines: readonly Line[]): string {
  return read(format, lines).messages.map(messageText).join("|");
}

function messageText({ role, parts, dropped, earlier }: Message): string {
  const mark = dropped === undefined ? "" : { removed: "-", branch: "~" }[dropped];
  const speaker = /^(?:user|assistant|tool|system)$/.test(role) ? "" : `${role}: `;
  const wordings = earlier === undefined ? "" : ` (was ${earlier.map(messageText).join(", ")})`;
  return mark + speaker + parts.map(partText).join(" ") + wordings;
}

function partText(part: Part): string {
  if (part.kind === "call") return `${part.name}()`;
  if (part.kind === "result")
    return (part.isError ? "failed " : part.isRejected === true ? "rejected " : "") + textOf(part.value);
  if (part.kind === "data") return `[${part.label}]`;
  return part.kind === "file" ? "[file]" : part.text;
}
