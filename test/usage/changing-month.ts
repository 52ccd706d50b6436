/**
 * A month of chats in every form, which goes on and changes at random.
 *
 * @module
 */

import { isoTime, type Chat, type Source, type Step } from "../../scripts/bench/rows/catalog/month.ts";
import { storedChat } from "../../scripts/bench/rows/catalog/stored-chats.ts";
import { dayMs } from "../../src/core/time-text.ts";
import { encodeUtf8 } from "../../src/core/utf8.ts";
import type { CatalogWorld } from "../catalog/catalog-world.ts";
import { eraseAll } from "../catalog/chats.ts";
import { traceContext } from "../conversations/written-traces.ts";
import type { SeededRandom } from "../sim/harness/seeded-random.ts";
import { appendBatch } from "../support/ledger-world.ts";
import { said, send } from "./told-calls.ts";

interface Talk extends Chat {
  readonly folder: string;
  readonly turns: Step[][];
  storedEntries: number;
}

export const monthModels: readonly string[] = ["gpt-4o", "claude-sonnet-4-6", "own-7b"];
const sources: readonly Source[] = ["thread", "traced", "both", "coding", "imported"];
/** The times of `send` count from here. */
const spanBaseMs = 1_750_000_000_000;

export class ChangingMonth {
  nowMs = Date.parse("2026-04-02T10:27:13Z");
  readonly #world: CatalogWorld;
  readonly #random: SeededRandom;
  readonly #talks: Talk[] = [];
  readonly #contextIds: string[] = [];
  #count = 0;

  constructor(world: CatalogWorld, random: SeededRandom) {
    this.#world = world;
    this.#random = random;
  }

  /** Begins chats at random times of the last days, the oldest first. */
  async fill(chats: number, days: number, from: readonly Source[] = sources): Promise<void> {
    const timesMs = Array.from({ length: chats }, () => this.#pastMs(days)).sort((a, b) => a - b);
    for (const timeMs of timesMs) await this.begin(timeMs, this.#random.pick(from));
  }

  async begin(timeMs: number = this.nowMs, source: Source = this.#random.pick(sources)): Promise<void> {
    const random = this.#random;
    const labels = { environment: random.pick(["staging", "production"]), release: `1.${random.below(3)}` };
    const chat = {
      name: this.#newId(),
      source,
      user: `user-${random.below(14)}`,
      labels,
      newId: this.#newId,
    };
    const talk = { ...chat, folder: random.pick(["a/", "b/"]), turns: [], storedEntries: 0 };
    this.#talks.push(talk);
    await this.#addTurn(talk, timeMs);
  }

  /** A late turn has an earlier time, unless its entries have none of their own. */
  async goOn(isLate = false): Promise<void> {
    await this.#addTurn(this.#random.pick(this.#talks), isLate ? this.#pastMs(20) : this.nowMs);
  }

  /** The fork's id may come before or after that of its original. */
  async fork(): Promise<void> {
    const forked = this.#talks.filter(({ source }) => source !== "traced" && source !== "imported");
    if (forked.length === 0) return;
    const { turns, ...original } = this.#random.pick(forked);
    const source = original.source === "both" ? "thread" : original.source;
    const talk = { ...original, name: this.#newId(), source, turns: [...turns], storedEntries: 0 };
    this.#talks.push(talk);
    await this.#addTurn(talk, this.#random.chance(0.5) ? this.nowMs : this.#pastMs(10));
  }

  async erase(): Promise<void> {
    const [contextId = ""] = this.#contextIds.splice(this.#random.below(this.#contextIds.length), 1);
    await eraseAll(this.#world.ledger, contextId);
  }

  /** Returns a period that rolls, or one with fixed ends. */
  period(): string {
    const [fromMs = 0, toMs = 0] = [this.#pastMs(30), this.#pastMs(30)].sort((a, b) => a - b);
    const fixed = [`${isoTime(fromMs)}..${isoTime(toMs + 1)}`, `..${isoTime(toMs)}`, `${isoTime(fromMs)}..`];
    return this.#random.pick(["30d", "14d", "7d", "2d", "", "2026-03", "today", ...fixed]);
  }

  async #addTurn(talk: Talk, timeMs: number): Promise<void> {
    const { ledger, clock } = this.#world;
    const turn = this.#newTurn(timeMs);
    talk.turns.push(turn);
    clock.wallNs = BigInt(timeMs) * 1_000_000n;
    // The ids of a thread's checkpoints must be the same each time.
    let ids = 0;
    const stored = storedChat({ ...talk, newId: () => uuidOf((ids += 1), 0) });
    if (stored !== undefined) {
      const contextId = talk.folder + stored.contextId;
      const entries = stored.entries.slice(talk.storedEntries).map(({ key, payload, metadata }) => ({
        key,
        payload: encodeUtf8(payload),
        metadata: Object.entries(metadata),
      }));
      talk.storedEntries = stored.entries.length;
      await appendBatch(ledger, contextId, entries);
      this.#contextIds.push(contextId);
    }
    if (talk.source === "traced" || talk.source === "both") await this.#trace(talk, turn);
  }

  async #trace({ name, user, folder, source }: Talk, turn: readonly Step[]): Promise<void> {
    const random = this.#random;
    const [question, answer] = [turn[0], turn.at(-1)];
    if (question === undefined || answer?.kind !== "model") return;
    const call = {
      trace: (this.#count += 1),
      startMs: question.timeMs - spanBaseMs,
      endMs: answer.timeMs - spanBaseMs,
      session: name,
      user,
      responseId: `chatcmpl-${answer.id}`,
      model: answer.model,
      tokens: [answer.inputTokens, answer.outputTokens] as const,
      messages: [said("user", question.text), said("assistant", answer.text)],
      ...(random.chance(0.5) && { cost: 5000 * random.fraction() }),
      ...(source === "traced" && random.chance(0.2) && { error: random.pick(["rate limit", "no route"]) }),
    };
    await send(this.#world.ledger, call, `${folder}otel/`);
    this.#contextIds.push(traceContext(call.trace, `${folder}otel/`));
    // A gateway tells the same call.
    if (random.chance(0.2)) {
      const told = { ...call, trace: (this.#count += 1), service: "gateway", session: `told-${name}` };
      await send(this.#world.ledger, told, `${folder}otel/`);
    }
  }

  #newTurn(beganMs: number): Step[] {
    const random = this.#random;
    let timeMs = beganMs;
    const next = (text: string): Pick<Step, "id" | "timeMs" | "text"> => ({
      id: this.#newId(),
      timeMs: (timeMs += 1 + random.below(9000)),
      text,
    });
    const usage = {
      model: random.pick(monthModels),
      inputTokens: 100 * (1 + random.below(4)),
      outputTokens: 20,
    };
    const question: Step = { kind: "user", ...next(`Where is parcel ${this.#count}?`) };
    const call = {
      id: `call_${this.#count}`,
      tool: random.pick(["track", "refund"]),
      input: { query: "parcel" },
    };
    const hasFailed = random.chance(0.4);
    const toolUse: Step[] = [
      { kind: "model", ...usage, call, ...next("") },
      {
        kind: "tool",
        call,
        hasFailed,
        ...next(random.pick(["Error: closed", "Error: busy", "Error: lost"])),
      },
    ];
    const answer: Step = {
      kind: "model",
      ...usage,
      call: undefined,
      ...next(`Parcel ${this.#count} is near.`),
    };
    return [question, ...(random.chance(0.4) ? toolUse : []), answer];
  }

  /** Recent times are more likely, so that the short stretches have chats too. */
  #pastMs(days: number): number {
    return this.nowMs - 60_000 - Math.floor(days * dayMs * this.#random.fraction() ** 2);
  }

  readonly #newId = (): string => uuidOf(this.#random.below(2 ** 31), (this.#count += 1));
}

function uuidOf(first: number, last: number): string {
  return `${first.toString(16).padStart(8, "0")}-7a1c-4e2b-9d3f-${last.toString(16).padStart(12, "0")}`;
}
