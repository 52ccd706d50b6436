import { setTimeout } from "node:timers/promises";
import { type LiveSource, RunningChat } from "./running-chat.ts";
import type { Target } from "./target.ts";

export interface CrowdShape {
  readonly chats: number;
  readonly turnsMax: number;
  /** Leaves out the chats that are only stored, and the stored halves. */
  readonly isOnlyTraced?: boolean;
}

const sources: readonly LiveSource[] = ["traced", "thread", "both"];
/** The mean time from one turn of a chat to the next. */
const turnIntervalMs = 35_000;
const goldenRatio = (1 + Math.sqrt(5)) / 2;
const historiesAtOnce = 4;

/** Chats on a common schedule, whose time passes only during `talk`. Every server thus gets the same steps, however slow it is. */
export class Crowd {
  readonly target: Target;
  /** The longest first. */
  readonly chats: readonly RunningChat[];
  /** The longest time from when a step was due until it was acknowledged. */
  longestDelayMs = 0;
  readonly #members: readonly { readonly chat: RunningChat; readonly history: number; dueMs: number }[];

  constructor(target: Target, { chats, turnsMax, isOnlyTraced = false }: CrowdShape) {
    this.target = target;
    this.#members = Array.from({ length: chats }, (_, number) => {
      const source = sources[number % sources.length] ?? "traced";
      if (isOnlyTraced && source === "thread") return [];
      return {
        chat: new RunningChat(target, number, isOnlyTraced ? "traced" : source),
        history: Math.min(turnsMax, historyTurns((number + 0.5) / chats)),
        // Spreads the first turns evenly, and independently of the chats' lengths.
        dueMs: turnIntervalMs * ((number * goldenRatio) % 1),
      };
    }).flat();
    this.chats = this.#members.map(({ chat }) => chat);
  }

  get turns(): number {
    return this.chats.reduce((sum, { turns }) => sum + turns, 0);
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
        await member.chat.sendStep();
        this.longestDelayMs = Math.max(this.longestDelayMs, elapsedMs() - member.dueMs);
      }
      member.dueMs -= durationMs;
    });
    await Promise.all([...talking, setTimeout(durationMs, undefined, { signal })]);
  }
}

/** A log-logistic distribution: half of the chats have up to 10 turns, and one in 20 has more than 50. */
function historyTurns(shareOfLonger: number): number {
  return Math.ceil(10 * ((1 - shareOfLonger) / shareOfLonger) ** 0.55);
}
