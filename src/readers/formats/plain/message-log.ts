/**
 * The messages and lists of messages that an application appends. A list is a new turn, or it repeats the history, as a request
 * to a model or a saved chat does.
 *
 * @module
 */

import { type Message, type Source, type StoredMessage, storedMessage } from "../../message.ts";
import { idsWithin } from "../ai-sdk/message-names.ts";
import { hasSameContent, type Said } from "../history/alignment.ts";
import {
  compare,
  type Divergence,
  firstOf,
  forgetComparison,
  identify,
  leadingSummaryOf,
  markInserted,
  type Occurrence,
  Timeline,
} from "../history/timeline.ts";

export interface LoggedMessage extends Said {
  /** True if `id` is that of a `UIMessage`, which may be saved again under it. */
  readonly isNamed?: boolean;
}

/** A list is compared with so many messages more than it has, which keeps the work linear. */
const furtherMessages = 64;
/** Each stored message pays for so many in comparisons with the whole history. */
const creditPerMessage = 4;

export class MessageLog {
  readonly #timeline = new Timeline();
  /** The first message of the last list that had instructions. It stays while a window moves on. */
  #instructions: Occurrence | undefined;
  /** The other messages in their newest wording, about in the order of the last list. */
  readonly #history: Occurrence[] = [];
  /** The first message of each list that repeated nothing. It may be a call beside the chat, which no later list discards. */
  readonly #beginnings = new Set<Occurrence | undefined>();
  readonly #discarded = new Set<Occurrence>();
  /** The newest wording of the messages that may be saved again by themselves, by role and id. */
  readonly #named = new Map<string, Occurrence>();
  /** The first message after the instructions. */
  #opening: Occurrence | undefined;
  #credit = 0;

  get keptMessages(): number {
    return this.#timeline.settledCount;
  }

  get keptBytes(): number {
    return this.#timeline.settledBytes;
  }

  /** Without `generateMessageId`, the AI SDK's answer has no id until the page sends it back. Call this before adding `next`. */
  nameLastAnswer(next: readonly LoggedMessage[]): void {
    const last = this.#history.at(-1);
    if (last === undefined || last.id !== undefined || !next.some(({ isNamed }) => isNamed)) return;
    const start = this.#history.findLastIndex(
      ({ id, message }) =>
        id !== undefined || message.role === "user" || message.sequence !== last.message.sequence,
    );
    const answer = this.#history.slice(start + 1);
    const [first] = answer;
    const named = next.find(
      (said) =>
        said.id !== undefined &&
        said.id === said.message.messageId &&
        !this.#named.has(`assistant ${said.id}`) &&
        first?.message.role === "assistant" &&
        (hasSameContent(first, said) || haveSameCall(first.message, said.message)),
    );
    if (named?.id === undefined) return;
    const ids = idsWithin(
      named.id,
      answer.map(({ message }) => message),
    );
    for (const [at, occurrence] of answer.entries()) {
      occurrence.id = ids[at];
      for (const each of [occurrence, firstOf(occurrence)])
        each.message = { ...each.message, messageId: named.id };
      this.#named.set(`${occurrence.message.role} ${occurrence.id}`, occurrence);
    }
  }

  addMessage(message: StoredMessage, id: string | undefined): void {
    const occurrence = this.#timeline.add(message, id);
    this.#credit += creditPerMessage;
    const name = `${message.role} ${id}`;
    const known = this.#named.get(name);
    if (known !== undefined) identify(occurrence, known);
    else if (message.role === "system" && this.#history.length === 0) this.#instructions = occurrence;
    else this.#history.push(occurrence);
    if (id !== undefined) this.#named.set(name, occurrence);
    this.#timeline.settle();
  }

  addList(list: readonly LoggedMessage[], source: Source): void {
    // Without a question nothing is compared, so only its id tells that an answer is saved again.
    if (list.every(({ message, isNamed }) => isNamed && !/^(?:user|summary)$/.test(message.role))) {
      for (const { message, id } of list) this.addMessage(storedMessage(message, source), id);
      return;
    }
    const after = list.map(({ message, id }) => this.#timeline.add(storedMessage(message, source), id));
    const named = after.filter((_, at) => list[at]?.isNamed);
    this.#credit += creditPerMessage * after.length;
    const instructions = after[0]?.message.role === "system" ? after.shift() : undefined;
    const hasQuestion = after.some(({ message }) => message.role === "user");
    const before = hasQuestion && this.#mayRepeat(after) ? this.#comparedWith(after) : [];
    const divergence = compare(before, after);
    const repeats = repeatsHistory(after, divergence);
    if (repeats) this.#replace(before, after, divergence);
    else {
      forgetComparison(after);
      markInserted(summaryBeforeQuestion(after, before));
      if (hasQuestion) this.#beginnings.add(after[0]);
      for (const occurrence of after) this.#history.push(occurrence);
    }
    if (instructions !== undefined) this.#addInstructions(instructions, after, repeats);
    for (const occurrence of named)
      if (occurrence !== instructions)
        this.#named.set(`${occurrence.message.role} ${occurrence.id}`, occurrence);
    this.#timeline.settle();
  }

  /** A request that lacks older messages does not remove them from the chat, so only discarded ones are marked. */
  messages(): StoredMessage[] {
    return this.#timeline.messages((first) => (this.#discarded.has(first) ? "branch" : undefined));
  }

  /** Spares the comparison for most new turns: they have one question, no ids, and not the last known message. */
  #mayRepeat(list: readonly Occurrence[]): boolean {
    const last = this.#history.at(-1);
    return (
      last !== undefined &&
      (hasSeveralQuestions(list) || list.some((each) => each.id !== undefined || hasSameContent(last, each)))
    );
  }

  /** A short list that begins as the chat does may follow an edit far back. */
  #comparedWith(list: readonly Occurrence[]): Occurrence[] {
    const history = this.#history;
    const usual = list.length + furtherMessages;
    this.#opening ??= history[0] as Occurrence;
    const reachesFurther = history.length > usual && hasSameContent(this.#opening, list[0] as Occurrence);
    if (!reachesFurther || this.#credit < history.length) return history.slice(-usual);
    this.#credit -= history.length;
    return [...history];
  }

  #addInstructions(instructions: Occurrence, list: readonly Occurrence[], repeats: boolean): void {
    const last = this.#instructions;
    const isSame = last !== undefined && hasSameContent(last, instructions);
    if (isSame && (repeats || this.#history.length === list.length)) return identify(instructions, last);
    this.#instructions = instructions;
    // A request may be the first to have the answer before, which was given under the earlier instructions.
    const question = list.findLast(({ message }) => message.role === "user");
    if (last !== undefined && repeats && question !== undefined)
      this.#timeline.moveBefore(instructions, question);
  }

  /** The history keeps what the list lacks, since a later list may have it again. */
  #replace(
    before: readonly Occurrence[],
    after: readonly Occurrence[],
    { abandoned, fresh }: Divergence,
  ): void {
    const kept = new Set(after.map(firstOf));
    const skipped = before
      .slice(0, before.length - abandoned.length)
      .filter((each) => !kept.has(firstOf(each)));
    this.#history.length -= before.length;
    for (const part of [skipped, after.slice(0, after.length - fresh.length), abandoned, fresh])
      for (const occurrence of part) this.#history.push(occurrence);
    for (const first of kept) this.#discarded.delete(first);
    for (const occurrence of abandoned) {
      if (this.#beginnings.has(occurrence)) break;
      this.#discarded.add(firstOf(occurrence));
    }
  }
}

function haveSameCall(one: Message, other: Message): boolean {
  const [id, otherId] = [one, other].map(({ parts }) => parts.find((part) => part.kind === "call")?.id);
  return Boolean(id) && id === otherId;
}

/** A list with one question, or with two in a row, may be a new turn with the words of an earlier one. */
function repeatsHistory(list: readonly Occurrence[], { abandoned, fresh }: Divergence): boolean {
  const copies = list.filter(({ original, message }) => original !== undefined && message.role !== "system");
  if (copies.length === 0) return false;
  if (copies.some(({ id, original }) => id !== undefined && id === original?.id)) return true;
  if (
    abandoned.length > 0 &&
    copies.length === 1 &&
    copies[0]?.message.role === "user" &&
    fresh[0]?.message.role === "user"
  )
    return false;
  return hasSeveralQuestions(list) || (abandoned.length === 0 && fresh.length > 0);
}

function summaryBeforeQuestion(list: readonly Occurrence[], history: readonly Occurrence[]): Occurrence[] {
  return history.length > 0 && hasSeveralQuestions(list) ? leadingSummaryOf(list) : [];
}

function hasSeveralQuestions(list: readonly Occurrence[]): boolean {
  return list.filter(({ message }) => message.role === "user").length > 1;
}
