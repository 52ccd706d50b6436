import type { Passage } from "./passage-writer.ts";

interface Showing {
  messageId: string;
  conversation: string | undefined;
}

/** The passages that hits have shown. Equal texts are one message, unless their ids or conversations differ. */
export class ShownMessages {
  readonly #showings = new Map<string, Showing[]>();

  /** A passage that was shown without an id takes the first id that it is seen with, and is then no copy of other messages. */
  has(scope: string, passage: Passage, conversation: string | undefined): boolean {
    const { id } = passage.message;
    const showings = (this.#showings.get(keyOf(scope, passage)) ?? []).filter(
      (showing) => conversation === undefined || (showing.conversation ?? conversation) === conversation,
    );
    const same =
      showings.find(({ messageId }) => id === "" || messageId === id) ??
      showings.find(({ messageId }) => messageId === "");
    if (same === undefined) return false;
    same.messageId ||= id;
    same.conversation ??= conversation;
    return true;
  }

  add(scope: string, passage: Passage, conversation: string | undefined): void {
    if (this.has(scope, passage, conversation)) return;
    this.#showings
      .getOrInsert(keyOf(scope, passage), [])
      .push({ messageId: passage.message.id, conversation });
  }
}

/** Copies may have other labels for the same text, but a number or a boolean says nothing without its label. */
function keyOf(scope: string, { label, text }: Passage): string {
  return `${scope}\0${/^(?:[-\d.]{0,32}|true|false)$/.test(text) ? label : ""}\0${text}`;
}
