/**
 * The last reading of one answer. A message that has not changed stays the same object, so that the console does not draw it again.
 *
 * @module
 */

import type { Message, StoredMessage } from "../../message.ts";
import { hasSameContent } from "../history/alignment.ts";

export class ToldMessages {
  #inputs: readonly unknown[] | undefined;
  #messages: readonly StoredMessage[] = [];

  /** Calls `tell` unless `inputs` are those of the last call. */
  of(inputs: readonly unknown[], tell: () => readonly Message[]): readonly StoredMessage[] {
    if (this.#inputs !== undefined && haveSameItems(inputs, this.#inputs)) return this.#messages;
    this.#inputs = inputs;
    this.#messages = stored(tell()).map((message, at) => {
      const known = this.#messages[at];
      return known !== undefined && isSame(known, message) ? known : message;
    });
    return this.#messages;
  }
}

export function stored(messages: readonly Message[]): StoredMessage[] {
  return messages.filter((message): message is StoredMessage => message.sequence !== undefined);
}

function isSame(one: StoredMessage, other: StoredMessage): boolean {
  const scalarsOf = (message: StoredMessage): unknown[] =>
    Object.entries(message).flatMap((member) => (/^(?:parts|alsoIn)$/.test(member[0]) ? [] : member));
  return (
    haveSameItems(scalarsOf(one), scalarsOf(other)) &&
    haveSameItems(one.alsoIn ?? [], other.alsoIn ?? []) &&
    one.parts.length === other.parts.length &&
    hasSameContent({ message: one }, { message: other })
  );
}

function haveSameItems(one: readonly unknown[], other: readonly unknown[]): boolean {
  return one.length === other.length && one.every((item, at) => item === other[at]);
}
