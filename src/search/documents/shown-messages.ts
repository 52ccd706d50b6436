import type { Passage } from "./passage-writer.ts";

/** The passages that hits have shown. Equal texts are one message, unless their ids or scopes differ. */
export class ShownMessages {
  readonly #showings = new Map<string, { messageId: string }[]>();

  /** A passage that was shown without an id takes the first id that it is seen with, and is then no copy of other messages. */
  has(scope: string, passage: Passage): boolean {
    const { id } = passage.message;
    const showings = this.#showings.get(keyOf(scope, passage)) ?? [];
    const same =
      showings.find(({ messageId }) => id === "" || messageId === id) ??
      showings.find(({ messageId }) => messageId === "");
    if (same === undefined) return false;
    same.messageId ||= id;
    return true;
  }

  add(scope: string, passage: Passage): void {
    if (this.has(scope, passage)) return;
    this.#showings.getOrInsert(keyOf(scope, passage), []).push({ messageId: passage.message.id });
  }
}

/** Copies may have other labels for the same text, but a number or a boolean says nothing without its label. */
function keyOf(scope: string, { label, text }: Passage): string {
  return `${scope}\0${/^(?:[-\d.]{0,32}|true|false)$/.test(text) ? label : ""}\0${text}`;
}
