/**
 * Puts the messages that a framework has dropped, or keeps apart, among those of its current history.
 *
 * @module
 */

import type { Message, StoredMessage } from "../message.ts";

const decoder = new TextDecoder();
const droppedCopies = new WeakMap<StoredMessage, StoredMessage>();
const contentKeys = new WeakMap<Message, string>();

/** Returns each item once. `current` keeps its order; any other item follows the items of `current` that are older than it. */
export function interleaved<Item>(byAge: Iterable<Item>, current: ReadonlySet<Item>): Item[] {
  const places = new Map([...current].map((item, at) => [item, at + 1]));
  const groups: Item[][] = [[], ...[...current].map((item) => [item])];
  let reached = 0;
  for (const item of byAge) {
    const place = places.get(item);
    if (place === undefined) groups[reached]?.push(item);
    else reached = Math.max(reached, place);
  }
  return groups.flat();
}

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

function newContentKey({ role, parts }: Message): string {
  const values = parts.map((part) =>
    Object.values(part).map((value: unknown) =>
      value instanceof Uint8Array ? decoder.decode(value) : value,
    ),
  );
  return JSON.stringify([role, values]);
}
