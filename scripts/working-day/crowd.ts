/**
 * The people, who keep a number of chats running. When one chat ends, another begins.
 *
 * @module
 */

import { SeededRandom } from "../../src/server/demo/random.ts";
import type { Applications } from "./applications.ts";
import type { Journal } from "./journal.ts";
import { pause } from "./pause.ts";
import { newChat, nextTurn, turnCount } from "./script.ts";
import { type Chat, conversationIdOf, type Person } from "./truth.ts";

export interface CrowdSettings {
  readonly seed: number;
  readonly chats: number;
  /** The mean time between an answer and the next question. */
  readonly pauseMs: number;
  readonly journal: Journal;
}

export class Crowd {
  readonly chatsByWord = new Map<string, Chat>();
  /** The chats whose answer is under way. Each promise resolves when it has ended. */
  readonly answering = new Map<Chat, Promise<void>>();
  /** The chats that will have another turn. */
  readonly continuing = new Set<Chat>();
  readonly #people: Person[] = [];
  readonly #settings: CrowdSettings;
  #chatCount = 0;

  constructor(settings: CrowdSettings) {
    this.#settings = settings;
  }

  get chats(): Chat[] {
    return [...this.chatsByWord.values()];
  }

  /** `afterTurn` runs before the chat's next turn. Resolves when the last answer after `closing` has ended. */
  async talk(
    applications: Applications,
    afterTurn: (chat: Chat) => Promise<void>,
    closing: AbortSignal,
  ): Promise<void> {
    const keepTalking = async (): Promise<void> => {
      while (!closing.aborted) await this.#holdChat(applications, afterTurn, closing);
    };
    await Promise.all(Array.from({ length: this.#settings.chats }, keepTalking));
  }

  async #holdChat(
    applications: Applications,
    afterTurn: (chat: Chat) => Promise<void>,
    closing: AbortSignal,
  ): Promise<void> {
    const { seed, pauseMs, journal } = this.#settings;
    const number = this.#chatCount++;
    const random = new SeededRandom(`${seed} chat ${number}`);
    const chat = newChat(number, this.#personFor(random), random);
    for (let left = turnCount(random); left > 0; left -= 1) {
      await pause(2 * pauseMs * random.fraction(), closing);
      if (closing.aborted || chat.person.isForgotten) break;
      const turn = nextTurn(chat, random);
      chat.turns.push(turn);
      this.chatsByWord.set(chat.word, chat);
      const answered = applications.play(chat, turn).catch((error: unknown) => {
        // An erasure may end an answer at any point.
        if (!chat.person.isForgotten)
          journal.differ(`${conversationIdOf(chat)}, turn ${chat.turns.length}: ${String(error)}`);
      });
      this.answering.set(chat, answered);
      await answered;
      this.answering.delete(chat);
      if (left > 1) this.continuing.add(chat);
      else this.continuing.delete(chat);
      await afterTurn(chat);
    }
    this.continuing.delete(chat);
  }

  /** Most chats are of someone who has had one before, often in another application. */
  #personFor(random: SeededRandom): Person {
    const known = this.#people[Math.floor(random.fraction() * this.#people.length)];
    const [returns, id] = [random.chance(0.65), `u-${random.hex(12)}`];
    if (returns && known?.isForgotten === false) return known;
    const person = { id, isForgotten: false };
    this.#people.push(person);
    return person;
  }
}
