import { setTimeout } from "node:timers/promises";
import { type LiveSource, RunningChat } from "./running-chat.ts";
import type { Target } from "./target.ts";

export interface CrowdShape {
  readonly chats: number;
  readonly turnsMax: number;
  /** Leaves out the chats that are only stored, and the stored halves. */
  readonly isOnlyTraced?: boolean;
  /** Each chat ends after 4 to 50 turns, and a new one takes its place. The mix of lengths stays the same. */
  readonly chatsEnd?: boolean;
}

/** A place in the crowd. */
interface Member {
  chat: RunningChat;
  number: number;
  readonly source: LiveSource;
  readonly history: number;
  /** The turns after which its chat ends. */
  readonly length: number;
  dueMs: number;
}

const sources: readonly LiveSource[] = ["traced", "thread", "both"];
/** The mean time from one turn of a chat to the next. */
const turnIntervalMs = 35_000;
const goldenRatio = (1 + Math.sqrt(5)) / 2;
const historiesAtOnce = 4;
const endingLengths = [8, 30, 14, 50, 4, 20, 11];

/** Chats on a common schedule, whose time passes only during `talk`. Every server thus gets the same steps, however slow it is. */
export class Crowd {
  readonly target: Target;
  /** The longest time from when a step was due until it was acknowledged. */
  longestDelayMs = 0;
  endedChats = 0;
  readonly #members: readonly Member[];
  readonly #places: number;
  #endedTurns = 0;

  constructor(target: Target, { chats, turnsMax, isOnlyTraced = false, chatsEnd = false }: CrowdShape) {
    this.target = target;
    this.#places = chats;
    this.#members = Array.from({ length: chats }, (_, number) => {
      const usualSource = sources[number % sources.length] ?? "traced";
      if (isOnlyTraced && usualSource === "thread") return [];
      const source = isOnlyTraced ? "traced" : usualSource;
      const shareOfLonger = (number + 0.5) / chats;
      const length = Math.min(turnsMax, endingLengths[number % endingLengths.length] ?? turnsMax);
      return {
        chat: new RunningChat(target, number, source),
        number,
        source,
        history: chatsEnd
          ? Math.ceil(length * (1 - shareOfLonger))
          : Math.min(turnsMax, historyTurns(shareOfLonger)),
        length: chatsEnd ? length : Number.POSITIVE_INFINITY,
        // Spreads the first turns evenly, and independently of the chats' lengths.
        dueMs: turnIntervalMs * ((number * goldenRatio) % 1),
      };
    }).flat();
  }

  /** Those that are running. Unless chats end, the longest first. */
  get chats(): readonly RunningChat[] {
    return this.#members.map(({ chat }) => chat);
  }

  get turns(): number {
    return this.chats.reduce((sum, { turns }) => sum + turns, this.#endedTurns);
  }

  async sendHistories(): Promise<void> {
    const waiting = this.#members.values();
    const sendWaiting = async (): Promise<void> => {
      for (const { chat, history } of waiting) await chat.sendHistory(history);
    };
    await Promise.all(Array.from({ length: historiesAtOnce }, sendWaiting));
    await this.target.catchUp();
  }

  /** Sends the steps of the next `durationMs`, each when it is due. Resolves when all are acknowledged. */
  async talk(durationMs: number, signal?: AbortSignal): Promise<void> {
    const beganMs = performance.now();
    const elapsedMs = (): number => performance.now() - beganMs;
    const talking = this.#members.map(async (member) => {
      for (; member.dueMs < durationMs; member.dueMs += member.chat.drawPauseMs()) {
        await setTimeout(Math.max(0, member.dueMs - elapsedMs()), undefined, { signal });
        const hasEnded = !member.chat.isInTurn && Math.round(member.chat.turns) >= member.length;
        await (hasEnded ? this.#replace(member) : member.chat.sendStep());
        this.longestDelayMs = Math.max(this.longestDelayMs, elapsedMs() - member.dueMs);
      }
      member.dueMs -= durationMs;
    });
    await Promise.all([...talking, setTimeout(durationMs, undefined, { signal })]);
  }

  /** The first turn is sent at once, so that every chat of the crowd has a row. */
  async #replace(member: Member): Promise<void> {
    member.number += this.#places;
    const chat = new RunningChat(this.target, member.number, member.source);
    await chat.sendTurn();
    this.#endedTurns += member.chat.turns;
    this.endedChats += 1;
    member.chat = chat;
  }
}

/** A log-logistic distribution: half of the chats have up to 10 turns, and one in 20 has more than 50. */
function historyTurns(shareOfLonger: number): number {
  return Math.ceil(10 * ((1 - shareOfLonger) / shareOfLonger) ** 0.55);
}
