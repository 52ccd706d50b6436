/**
 * The mark of a message that a framework has dropped, and the key by which its copies are found.
 *
 * @module
 */

import type { Message, StoredMessage } from "../message.ts";
import { valueKeyOf } from "./values.ts";

const droppedCopies = new WeakMap<StoredMessage, StoredMessage>();
const contentKeys = new WeakMap<Message, string>();

/** Gives the same object for the same arguments, so that the page does not draw the message again. */
export function marked(message: StoredMessage, dropped: Message["dropped"]): StoredMessage {
  if (dropped === undefined) return message;
  const known = droppedCopies.get(message);
  if (known?.dropped === dropped) return known;
  const copy = { ...message, dropped };
  droppedCopies.set(message, copy);
  return copy;
}

/** Is equal for messages with the same role and parts, however their values are spelled. A result that is a string is text. */
export function contentKeyOf(message: Message): string {
  const key = contentKeys.get(message) ?? newContentKey(message, true);
  contentKeys.set(message, key);
  return key;
}

/** One tracer has a result as a string of JSON, and another as its value. Lengths keep the values apart, and cost less than escapes. */
export function newContentKey({ role, parts }: Message, isResultText = false): string {
  let key = `${role.length} ${role}`;
  for (const part of parts)
    for (const value of Object.values(part) as unknown[]) {
      const text = textOfValue(value, isResultText && part.kind !== "call");
      key += ` ${text.length} ${text}`;
    }
  return key;
}

function textOfValue(value: unknown, isText: boolean): string {
  if (typeof value === "string") return value;
  return value instanceof Uint8Array ? valueKeyOf(value, isText) : JSON.stringify(value ?? null);
}
