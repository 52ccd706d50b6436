/**
 * Tells a list whose end the user has cut, as with Edit or Clear, from one that is stale or hides old messages. Only the page can: the
 * list is cut if it has lost the last stored message that it had.
 *
 * @module
 */

import type { PageMessage, SdkChat } from "./sdk.ts";

export class StandingMessages {
  /** The ids that the store has, or that are on their way to it, on any branch. */
  readonly #stored = new Set<string>();
  /** The last stored message that the list has had. */
  #end: string | undefined;
  /** The page's last request: the question, and the answer once it has begun. */
  #own: { readonly question: string | undefined; answer?: string; isListed?: true } | undefined;
  /** Until the feed's first state, the list may have stored messages that the application has loaded. */
  #hasStoredBranch = false;
  /** The stored messages of the list when it was last seen. */
  #seen: readonly string[] = [];
  /** The last of the old messages that the page hides. */
  #hiddenEnd: string | undefined;

  /** Looks at the list before and after each assignment, which is how `setMessages` changes it. */
  watch(chat: SdkChat): void {
    const accessor = accessorOf(chat, "messages");
    if (accessor === undefined || "value" in accessor) return;
    Object.defineProperty(chat, "messages", {
      configurable: true,
      get: (): unknown => accessor.get?.call(chat),
      set: (messages: PageMessage[]) => {
        this.see(chat.messages);
        accessor.set?.call(chat, messages);
        this.see(messages);
      },
    });
  }

  see(messages: readonly PageMessage[]): void {
    if (!this.#hasStoredBranch && this.#own === undefined) this.#adoptTurns(messages);
    let ids = messages.map(({ id }) => id).filter((id) => this.#stored.has(id));
    const own = this.#own;
    if (own?.answer !== undefined && ids.includes(own.answer) && !this.#seen.includes(own.answer)) {
      // The SDK puts a running answer back into a list that has lost it with its question.
      if (own.question !== undefined && !ids.includes(own.question))
        ids = ids.filter((id) => id !== own.answer);
      else if (own.isListed === undefined) [this.#end, own.isListed] = [own.answer, true];
    }
    const hidden = this.#seen.indexOf(ids[0] ?? "");
    if (hidden > 0) this.#hiddenEnd = this.#seen[hidden - 1];
    // The list has another beginning: the page shows old messages again, or another branch.
    else if (hidden === -1 && ids.length > 0 && this.#seen.length > 0) this.#hiddenEnd = undefined;
    this.#seen = ids;
  }

  /** The page has been given the stored branch. */
  show(messages: readonly PageMessage[]): void {
    this.#seen = messages.map(({ id }) => id);
    for (const id of this.#seen) this.#stored.add(id);
    [this.#end, this.#own, this.#hiddenEnd] = [this.#seen.at(-1), undefined, undefined];
    this.#hasStoredBranch = true;
  }

  /** True if the user has cut the list, and the stored branch has not gone on since. */
  isCutFrom(stored: readonly PageMessage[], messages: readonly PageMessage[]): boolean {
    this.see(messages);
    // A request that was stopped early has an answer which the page has never had.
    const hasUnseenAnswer = this.#end === this.#own?.question && stored.at(-1)?.role === "assistant";
    return this.#isCut() && stored.slice(hasUnseenAnswer ? -2 : -1).some(({ id }) => id === this.#end);
  }

  /** Gives up a cut. */
  forget(): void {
    this.#end = undefined;
  }

  /** Takes the list of a request. `parentId` is defined for a new question after a cut. Call `undo` if the request is refused. */
  send(messages: readonly PageMessage[]): { parentId: string | null | undefined; undo: () => void } {
    this.see(messages);
    const [end, last] = [this.#end, messages.at(-1)];
    const isNew = last?.role === "user" && !this.#stored.has(last.id);
    const parentId = isNew && this.#isCut() ? (this.#seen.at(-1) ?? this.#hiddenEnd ?? null) : undefined;
    if (isNew) this.#stored.add(last.id);
    this.#end = last?.id;
    this.#own = { question: messages.findLast(({ role }) => role === "user")?.id };
    const undo = (): void => {
      if (isNew) this.#stored.delete(last.id);
      if (this.#end === last?.id) this.#end = isNew ? end : undefined;
    };
    return { parentId, undo };
  }

  /** The store has begun the answer to the last request. */
  expect(answerId: string): void {
    this.#stored.add(answerId);
    if (this.#own !== undefined) this.#own.answer = answerId;
  }

  /** Answered questions are stored. A greeting before them may be the page's own. */
  #adoptTurns(messages: readonly PageMessage[]): void {
    const first = messages.findIndex(({ role }) => role === "user");
    const last = messages.findLastIndex(({ role }) => role === "assistant");
    for (const { id } of first === -1 ? [] : messages.slice(first, last + 1)) {
      if (!this.#stored.has(id)) this.#end = id;
      this.#stored.add(id);
    }
  }

  #isCut(): boolean {
    return this.#end !== undefined && !this.#seen.includes(this.#end);
  }
}

function accessorOf(object: object | null, name: string): PropertyDescriptor | undefined {
  if (object === null) return undefined;
  const prototype = Object.getPrototypeOf(object) as object | null;
  return Object.getOwnPropertyDescriptor(object, name) ?? accessorOf(prototype, name);
}
