/**
 * The prompts that a person types while Claude works. Older versions hand them to the model without a line of their own, so
 * only the log of the queue has them. That log does not say which item leaves the queue.
 *
 * @module
 */

import type { JsonObject } from "../../../core/json-values.ts";
import { type Message, type Source, type StoredMessage, storedMessage } from "../../message.ts";
import { timeNsOf } from "../values.ts";
import { inputMessages } from "./messages.ts";

export class PromptQueue {
  /** The prompts that `add` has returned, and that have got a line of their own after all. */
  readonly repeated = new Set<StoredMessage>();
  /** Both by text. */
  readonly #waiting = new Map<string, StoredMessage>();
  readonly #handedOver = new Map<string, StoredMessage>();
  /** With the program's own items. */
  #length = 0;

  /** Returns the prompts that a line of the log hands to the working model. */
  add({ operation, content, timestamp }: JsonObject, source: Source): StoredMessage[] {
    this.#length = Math.max(0, this.#length + (operation === "enqueue" ? 1 : -1));
    if (operation === "remove" && content === undefined) return this.#handOver(source);
    if (operation === "popAll") this.#waiting.clear();
    for (const message of inputMessages(content, {})) {
      const text = textOf(message);
      if (operation !== "enqueue") this.#waiting.delete(text);
      // A command waits for the end of the turn.
      else if (message.role === "user" && !/^\/[\w:-]+(?:\s|$)/.test(text))
        this.#waiting.set(text, storedMessage({ ...message, timeNs: timeNsOf(timestamp) }, source));
    }
    return [];
  }

  /** Takes each message that has a line of its own. */
  see(message: Message): void {
    if (this.#waiting.size + this.#handedOver.size === 0) return;
    if (message.role !== "assistant") {
      const text = textOf(message);
      const copy = this.#handedOver.get(text);
      if (!this.#waiting.delete(text) && copy !== undefined) this.repeated.add(copy);
    } else if (this.#length === 0) {
      this.#waiting.clear();
      this.#handedOver.clear();
    }
  }

  #handOver({ sequence }: Source): StoredMessage[] {
    const prompts: StoredMessage[] = [];
    for (const [text, waiting] of this.#waiting) {
      const prompt = { ...waiting, alsoIn: [...(waiting.alsoIn ?? []), sequence] };
      this.#handedOver.set(text, prompt);
      prompts.push(prompt);
    }
    this.#waiting.clear();
    return prompts;
  }
}

function textOf({ parts }: Message): string {
  return parts.map((part) => (part.kind === "text" ? part.text.trim() : "")).join("");
}
