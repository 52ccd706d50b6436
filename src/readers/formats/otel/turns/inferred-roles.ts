/**
 * Finds the speakers of a prompt that is a list of texts without roles, by what the other calls of the conversation have asked and
 * answered.
 *
 * @module
 */

import type { Message } from "../../../message.ts";
import type { Side } from "../span-contents.ts";
import type { Span } from "../trace.ts";
import { wordsOf } from "./wording.ts";

interface Said {
  readonly questions: ReadonlySet<string>;
  readonly answers: ReadonlySet<string>;
}

export class InferredRoles {
  readonly #spans: readonly Span[];
  #said: Said | undefined;
  /** Each call repeats the history, and what is derived from a message is kept with it. */
  readonly #copies = new WeakMap<Message, Map<string, Message>>();

  constructor(spans: readonly Span[]) {
    this.#spans = spans;
  }

  /** Returns the messages of a model's input, with the instructions first. */
  messagesOf({ messages, lacksRoles }: Side): readonly Message[] {
    if (lacksRoles !== true) return messages;
    const roles = rolesOf(messages, (this.#said ??= saidIn(this.#spans)));
    // Several unknown texts may also be documents, examples, or turns that were not traced.
    const rest = roles.filter((role) => role === undefined).length === 1 ? "system" : "prompt";
    const all = messages.map((message, at) => this.#withRole(message, roles[at] ?? rest));
    return [...all.filter(({ role }) => role === "system"), ...all.filter(({ role }) => role !== "system")];
  }

  #withRole(message: Message, role: string): Message {
    if (message.role === role) return message;
    const copies = this.#copies.getOrInsertComputed(message, () => new Map());
    return copies.getOrInsertComputed(role, () => ({ ...message, role }));
  }
}

function saidIn(spans: readonly Span[]): Said {
  const [questions, answers] = [new Set<string>(), new Set<string>()];
  for (const span of spans) {
    if (span.kind !== "llm") continue;
    const { input, output } = span.contents;
    questions.add(wordsOf(input.messages.at(-1)));
    for (const message of output.messages) answers.add(wordsOf(message));
  }
  questions.delete("");
  answers.delete("");
  return { questions, answers };
}

/** A call of a tool and its result have no text. A history may keep a question without the documents that were sent with it. */
function rolesOf(messages: readonly Message[], { questions, answers }: Said): (string | undefined)[] {
  let before: string | undefined;
  return messages.map((message, at) => {
    const words = wordsOf(message);
    if (message.role !== "user") return message.role;
    if (words === "") before = before === "assistant" || before === "tool" ? "tool" : "assistant";
    else if (at === messages.length - 1) before = "user";
    else if (answers.has(words) && !(questions.has(words) && before !== "user")) before = "assistant";
    else if (questions.has(words) || (before !== "user" && answers.has(wordsOf(messages[at + 1]))))
      before = "user";
    else return undefined;
    return before;
  });
}
