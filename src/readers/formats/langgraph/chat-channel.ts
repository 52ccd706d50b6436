/**
 * Finds the channel of the root graph that has the chat. Others may have examples, prompts and the answers of side calls.
 *
 * @module
 */

import { contentKeyOf } from "../history-order.ts";
import type { List } from "./lists.ts";
import { functional, mainChannel } from "./values.ts";

interface Candidate {
  /** The contents of the messages that its lists have ended with. A chat has many, and examples have one. */
  readonly endings: Set<string>;
  hasQuestion: boolean;
  hasModelAnswer: boolean;
}

export class ChatChannel {
  /** True once the state has the channel `messages`, or a question in another. */
  isFound = false;
  #hasMainChannel = false;
  readonly #candidates = new Map<string, Candidate>();

  /** A graph with the channel `messages` also stores its input as writes. */
  needs(channel: string): boolean {
    return channel !== functional.input || !this.#hasMainChannel;
  }

  see(channel: string, list: List): void {
    if (channel === mainChannel) this.isFound = this.#hasMainChannel = true;
    if (this.#hasMainChannel || (channel.startsWith("_") && channel !== functional.saved)) return;
    const candidate = this.#candidates.get(channel) ?? {
      endings: new Set(),
      hasQuestion: false,
      hasModelAnswer: false,
    };
    this.#candidates.set(channel, candidate);
    if (list.last.message !== undefined) candidate.endings.add(contentKeyOf(list.last.message));
    candidate.hasModelAnswer ||= list.last.isFromModel === true;
    for (let each: List | undefined = list; each !== undefined && !candidate.hasQuestion; each = each.rest)
      candidate.hasQuestion = each.last.message?.role === "user";
    this.isFound ||= candidate.hasQuestion;
  }

  /** Without any candidate, the channels of the functional API are read. */
  name(): string {
    if (this.#hasMainChannel) return mainChannel;
    const [best] = [...this.#candidates].toSorted(
      ([, a], [, b]) =>
        Number(b.hasQuestion) - Number(a.hasQuestion) ||
        Number(b.hasModelAnswer) - Number(a.hasModelAnswer) ||
        b.endings.size - a.endings.size,
    );
    return best?.[0] ?? functional.saved;
  }
}
