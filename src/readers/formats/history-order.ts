/**
 * The mark of a message that a framework has dropped, and the key by which its copies are found.
 *
 * @module
 */

import type { Message, StoredMessage } from "../message.ts";

const decoder = new TextDecoder();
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

/** Is equal for messages with the same role and parts. */
export function contentKeyOf(message: Message): string {
  const key = contentKeys.get(message) ?? newContentKey(message);
  contentKeys.set(message, key);
  return key;
}

/** Lengths keep the values apart, and cost less than escapes. */
function newContentKey({ role, parts }: Message): string {
  let key = `${role.length} ${role}`;
  for (const part of parts)
    for (const value of Object.values(part) as unknown[]) {
      const text = textOfValue(value);
      key += ` ${text.length} ${text}`;
    }
  return key;
}

function textOfValue(value: unknown): string {
  if (typeof value === "string") return value;
  return value instanceof Uint8Array ? decoder.decode(value) : JSON.stringify(value ?? null);
}
