/**
 * Finds the instructions that must be shown for a call: those in which it differs from its speaker's call before.
 *
 * @module
 */

import type { Message } from "../../../message.ts";
import { keysOf } from "./wording.ts";

export class Instructions {
  /** The keys of the system messages in the last input that had some. */
  #last: ReadonlySet<string> | undefined;
  /** Of those with which that input began. */
  #leading: readonly string[] = [];
  #due = new Set<string>();

  /** Takes the input of each call, at least once. A speaker's first call is compared with the last one of `chat`. */
  expect(history: readonly Message[], chat: Instructions): void {
    const keys = history.filter(isInstruction).map(keyOf);
    if (keys.length === 0) return;
    const [before, now] = [this.#last ?? chat.#last, new Set(keys)];
    const spokenAt = history.findIndex(({ role }) => role !== "system");
    const leading = history
      .slice(0, spokenAt < 0 ? undefined : spokenAt)
      .filter(isInstruction)
      .map(keyOf);
    const changed = keys.filter((key) => before?.has(key) !== true || this.#due.has(key));
    // Otherwise the answer would stand under a part that was taken away.
    const hasOnlyLost = changed.length === 0 && this.#leading.some((key) => !now.has(key));
    this.#due = new Set(hasOnlyLost ? leading : changed);
    this.#last = now;
    this.#leading = leading;
  }

  isDue(message: Message): boolean {
    return this.#due.size > 0 && isInstruction(message) && this.#due.has(keyOf(message));
  }

  noteShown(message: Message): void {
    if (this.isDue(message)) this.#due.delete(keyOf(message));
  }
}

function isInstruction({ role, parts }: Message): boolean {
  return role === "system" && parts.length > 0;
}

function keyOf(message: Message): string {
  return keysOf(message)[0] ?? "";
}
