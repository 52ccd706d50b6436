import { hex } from "../../../src/core/hex.ts";
import type { FollowNews } from "../../../src/record/ledger/order/follow-port.ts";
import { SeededRandom } from "../harness/seeded-random.ts";
import { isLedgerError } from "./program.ts";
import type { World } from "./world.ts";

/** How a follower comes and goes: mean times, in milliseconds, on one connection and between two. */
interface Habit {
  readonly name: string;
  readonly staysMs: number;
  readonly awayMs: number;
  /** It drops its connection after an event with this probability. */
  readonly dropChance: number;
}

const habits: readonly Habit[] = [
  { name: "steady", staysMs: 60_000, awayMs: 100, dropChance: 0 },
  { name: "restless", staysMs: 2000, awayMs: 200, dropChance: 0.03 },
  { name: "rare", staysMs: 2000, awayMs: 10_000, dropChance: 0.002 },
];
const lookMs = 250;

export interface FollowedCounts {
  readonly replays: number;
  readonly repeats: number;
}

/** Clients that follow all contexts through any node, and continue with their cursors at another. */
export class Followers {
  readonly #all: readonly RecordingFollower[];

  constructor(world: World, seed: number, violated: (text: string) => void) {
    this.#all = habits.map(
      (habit, index) =>
        new RecordingFollower(world, habit, new SeededRandom(seed, 9000 + index), (text) =>
          violated(`follower: ${habit.name} ${text}`),
        ),
    );
  }

  get counts(): FollowedCounts {
    return {
      replays: this.#all.reduce((sum, { replays }) => sum + replays, 0),
      repeats: this.#all.reduce((sum, { repeats }) => sum + repeats, 0),
    };
  }

  /** From now on they stay connected. */
  settle(): void {
    for (const follower of this.#all) follower.isSettled = true;
  }

  stop(): void {
    for (const follower of this.#all) follower.isStopped = true;
  }

  /** Tells what is wrong with what was seen of a context, now that `history` is what stands. */
  check(contextId: string, history: readonly string[], report: (text: string) => void): void {
    for (const follower of this.#all) follower.check(contextId, history, report);
  }
}

class RecordingFollower {
  readonly #world: World;
  readonly #habit: Habit;
  readonly #random: SeededRandom;
  readonly #violated: (text: string) => void;
  /** By context, the hashes that it has: the entry at sequence n is at n - 1. */
  readonly #seen = new Map<string, string[]>();
  #cursor = "";
  isSettled = false;
  isStopped = false;
  replays = 0;
  repeats = 0;

  constructor(world: World, habit: Habit, random: SeededRandom, violated: (text: string) => void) {
    this.#world = world;
    this.#habit = habit;
    this.#random = random;
    this.#violated = violated;
    this.#run().catch((error: unknown) => violated(`failed: ${String(error)}`));
  }

  check(contextId: string, history: readonly string[], report: (text: string) => void): void {
    const seen = this.#seen.get(contextId) ?? [];
    const at = history.findIndex((hash, index) => hash !== seen[index]);
    if (at !== -1 || seen.length !== history.length)
      report(
        `follower: ${this.#habit.name} has ${seen.length} of ${history.length} entries of ${contextId}, the first wrong one is ${at + 1}`,
      );
  }

  async #run(): Promise<void> {
    const { time } = this.#world;
    while (!this.isStopped) {
      await this.#connect();
      await time.sleep(this.isSettled ? lookMs : this.#random.exponential(this.#habit.awayMs));
    }
  }

  async #connect(): Promise<void> {
    const { time, nodes } = this.#world;
    const node = nodes[this.#random.below(nodes.length)];
    const running = node?.running;
    if (node === undefined || running === undefined) return;
    const over = new AbortController();
    const request = { prefix: "", key: "", after: this.#cursor, afterField: "after", heartbeatMs: 1000 };
    const read = async (): Promise<void> => {
      for await (const events of running.cluster.follow(request, over.signal))
        for (const { news, cursor } of events) {
          if (over.signal.aborted) return;
          this.#take(news);
          this.#cursor = cursor;
          if (!this.isSettled && this.#random.fraction() < this.#habit.dropChance) return;
        }
    };
    read()
      .catch((error: unknown) => {
        if (!isLedgerError(error) || error.code !== "UNAVAILABLE")
          this.#violated(`was refused: ${String(isLedgerError(error) ? (error.cause ?? error) : error)}`);
      })
      .finally(() => over.abort())
      .catch(reportError);
    // A process that crashes says nothing.
    const isOpen = (): boolean => !over.signal.aborted && !this.isStopped && node.running === running;
    for (let leftMs = this.#random.exponential(this.#habit.staysMs); isOpen(); leftMs -= lookMs) {
      if (leftMs <= 0 && !this.isSettled) break;
      await time.sleep(lookMs);
    }
    over.abort();
  }

  #take(news: FollowNews): void {
    const isFinal = this.#world.rules.writeCopies !== "1";
    if (news.kind === "replay") this.replays += 1;
    if (news.kind === "replay" && news.reason === "order-replaced")
      this.#violated("was told of another order");
    if (!("contextId" in news) || news.kind === "erased") return;
    const { contextId } = news;
    const seen = this.#seen.getOrInsert(contextId, []);
    if (news.kind === "failure") {
      if (isFinal && news.through > news.after) this.#violated(`lost entry ${news.through} of ${contextId}`);
    } else if (news.kind === "reset") {
      if (isFinal) this.#violated(`was reset in ${contextId}`);
      seen.length = Math.min(seen.length, news.sequence);
    } else {
      const { sequence, contentHash } = news.entry;
      const where = `entry ${sequence} of ${contextId} after ${seen.length}`;
      if (sequence <= seen.length) this.repeats += 1;
      if (isFinal && sequence > seen.length + 1) this.#violated(`was sent ${where}`);
      if (isFinal && sequence <= seen.length && this.replays === 0)
        this.#violated(`was sent ${where} without notice`);
      if (isFinal && (seen[sequence - 1] ?? hex(contentHash)) !== hex(contentHash))
        this.#violated(`was sent another ${where}`);
      seen[sequence - 1] = hex(contentHash);
    }
  }
}
