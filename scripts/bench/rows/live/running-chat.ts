import { assert } from "../../../../src/core/assert.ts";
import { SeededRandom } from "../../../../test/sim/harness/seeded-random.ts";
import { type EndlessChat, endlessChat, type Step } from "../catalog/month.ts";
import { Thread } from "../catalog/stored-chats.ts";
import { Tracer } from "../catalog/traced-chats.ts";
import type { Delivery, Target } from "./target.ts";

export type LiveSource = "thread" | "traced" | "both";

/** The shortest and the longest pause before a step ends. */
const pausesMs: Readonly<Record<Step["kind"], readonly [number, number]>> = {
  user: [10_000, 50_000],
  model: [1000, 4000],
  tool: [500, 1500],
};
const historyAgeMs = 6 * 3_600_000;
/** Steps that are sent without a pause get times so far apart, so that their spans do not overlap. */
const stepMsMin = 500;

/** A chat that sends its steps one by one, and keeps them as the truth. The same number gives the same texts and pauses. */
export class RunningChat {
  readonly name: string;
  readonly user: string;
  readonly contextId: string;
  /** An answer can have no more than these steps. */
  readonly sentSteps: Step[] = [];
  /** An exact answer has at least so many. Spans join their chat with their root, at the end of the turn. */
  certainSteps = 0;
  /** A turn that has begun counts in part. */
  turns = 0;
  readonly #chat: EndlessChat;
  readonly #target: Pick<Target, "deliver">;
  readonly #random: SeededRandom;
  readonly #thread: Thread | undefined;
  readonly #tracer: Tracer | undefined;
  #turn: readonly Step[];
  #position = 0;

  /** Without `user`, the chat has a user of its own. */
  constructor(target: Pick<Target, "deliver">, number: number, source: LiveSource, user?: string) {
    const generated = endlessChat(number, source, Date.now() - historyAgeMs);
    const chat = { ...generated, user: user ?? generated.user };
    this.name = chat.name;
    this.user = chat.user;
    this.contextId = `${source === "traced" ? "otel/desk" : "langgraph"}/${chat.name}`;
    this.#chat = chat;
    this.#target = target;
    this.#random = new SeededRandom(5, number);
    this.#thread = source === "traced" ? undefined : new Thread(chat);
    this.#tracer = source === "thread" ? undefined : new Tracer(chat);
    this.#turn = chat.nextTurn();
  }

  get isInTurn(): boolean {
    return this.#position > 0;
  }

  /** Sends the first turns, each at once, with times in the past. */
  async sendHistory(turns: number): Promise<void> {
    for (let turn = 0; turn < turns; turn += 1) {
      const steps = this.#turn.map(({ timeMs }) => this.#takeStep(timeMs));
      await this.#deliver({
        chatName: this.name,
        appends: this.#thread === undefined ? [] : [steps.flatMap(({ appends }) => appends.flat())],
        spans: steps.flatMap(({ spans }) => spans),
      });
    }
  }

  /** Draws the pause before the next step. */
  drawPauseMs(): number {
    return this.#random.between(...pausesMs[this.#nextStep().kind]);
  }

  async sendStep(): Promise<void> {
    const earliestMs = (this.sentSteps.at(-1)?.timeMs ?? 0) + stepMsMin;
    await this.#deliver(this.#takeStep(Math.max(earliestMs, Date.now() - stepMsMin)));
  }

  /** Sends a turn without pauses. */
  async sendTurn(): Promise<void> {
    await this.sendStep();
    await this.finishTurn();
  }

  async finishTurn(): Promise<void> {
    while (this.isInTurn) await this.sendStep();
  }

  #nextStep(): Step {
    const step = this.#turn[this.#position];
    assert(step !== undefined, "a finished turn is replaced at once");
    return step;
  }

  #takeStep(timeMs: number): Delivery {
    const step = { ...this.#nextStep(), timeMs };
    this.sentSteps.push(step);
    this.turns += 1 / this.#turn.length;
    this.#position = (this.#position + 1) % this.#turn.length;
    const endsTurn = this.#position === 0;
    if (endsTurn) this.#turn = this.#chat.nextTurn();
    return {
      chatName: this.name,
      appends: this.#thread?.add(step) ?? [],
      spans: this.#tracer?.add(step, endsTurn) ?? [],
    };
  }

  async #deliver(delivery: Delivery): Promise<void> {
    await this.#target.deliver(delivery);
    if (this.#position === 0 || this.#tracer === undefined) this.certainSteps = this.sentSteps.length;
  }
}
