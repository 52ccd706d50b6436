import type { Passage } from "./passage-writer.ts";

/** The entries among which a message is shown once. */
export interface MessageScope {
  /** A conversation, or a context outside of any. */
  readonly id: string;
  /** The entry's half of a chat that is stored and traced. Each half has its own ids for the same messages. */
  readonly half?: string | undefined;
}

/** The id of one shown message in each half. */
type Showing = Map<MessageScope["half"], string>;

/** The passages that hits have shown. Equal texts are one message, unless their ids or scopes differ. */
export class ShownMessages {
  readonly #showings = new Map<string, Showing[]>();

  /** A passage that was shown without an id takes the first id that it is seen with, and is then no copy of other messages. */
  has(scope: MessageScope, passage: Passage): boolean {
    const { id } = passage.message;
    const showings = this.#showings.get(keyOf(scope.id, passage)) ?? [];
    if (id === "") return showings.length > 0;
    const same =
      showings.find((ids) => ids.get(scope.half) === id) ?? showings.find((ids) => !ids.has(scope.half));
    same?.set(scope.half, id);
    return same !== undefined;
  }

  add(scope: MessageScope, passage: Passage): void {
    if (this.has(scope, passage)) return;
    const { id } = passage.message;
    const showing: Showing = new Map(id === "" ? [] : [[scope.half, id]]);
    this.#showings.getOrInsert(keyOf(scope.id, passage), []).push(showing);
  }
}

/** Copies may have other labels for the same text, but a number or a boolean says nothing without its label. */
function keyOf(scope: string, { label, text }: Passage): string {
  return `${scope}\0${/^(?:[-\d.]{0,32}|true|false)$/.test(text) ? label : ""}\0${text}`;
}
