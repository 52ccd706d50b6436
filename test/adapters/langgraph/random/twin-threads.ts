/**
 * One random graph on two threads: one in a ledger, and the reference in `PostgresSaver`. Each change is made to both and compared.
 * The reference is never pruned or copied, so it shows that neither changes what follows.
 *
 * @module
 */

import { expect } from "bun:test";
import { createLedgerClient, type LedgerEntry } from "../../../../src/client/index.ts";
import { SeededRandom } from "../../../../src/server/demo/random.ts";
import type { ApplicationProcess } from "./application-process.ts";
import { linesOf, subtract, withoutIds } from "./comparable.ts";
import { type GraphPlan, hasKeptState, randomGraph, usesDeltaChannel } from "./graph-plan.ts";
import type { Answer, Invocation, Operation, Results, SaverPlan, State } from "./protocol.ts";
import type { World } from "./world.ts";

export interface Saver {
  readonly application: ApplicationProcess;
  readonly plan: SaverPlan;
}

const sharedType = "needs-converge-ledger-0.5";
const wholeHistory = { kind: "history", limit: 10_000 } as const;
const resumptionsMax = 30;

export class TwinThreads {
  readonly random: SeededRandom;
  readonly graph: GraphPlan;
  readonly reference: Saver;
  readonly #world: World;
  readonly #id = crypto.randomUUID();
  readonly #log: string[] = [];
  #ledgerThread: string = this.#id;
  #messageCount = 0;
  /** What only the reference still has. */
  #pruned = { lines: [] as string[], states: 0 };

  constructor(world: World, seed: number, graph?: GraphPlan) {
    this.#world = world;
    this.random = new SeededRandom(`graph ${seed}`);
    this.graph = graph ?? randomGraph(this.random, seed % 3 === 0);
    this.reference = { application: world.application, plan: { url: world.database, name: "reference" } };
  }

  /** Returns a saver of this checkout, or of the given application, that knows nothing of the thread yet. */
  newSaver(options: Partial<SaverPlan> = {}, application = this.#world.application): Saver {
    return {
      application,
      plan: { url: this.#world.server().url, name: `new${this.#log.length}`, ...options },
    };
  }

  attempt(saver: Saver, operation: Operation): Promise<Answer> {
    const isReference = saver === this.reference;
    if (!isReference) this.#log.push(`${saver.plan.name} ${JSON.stringify(operation)}`);
    const thread = isReference ? this.#id : this.#ledgerThread;
    const prefix = `${this.#id}/`;
    return saver.application.ask({ saver: saver.plan, graph: this.graph, prefix, thread, operation });
  }

  async ask<Given extends Operation>(saver: Saver, operation: Given): Promise<Results[Given["kind"]]> {
    const answer = await this.attempt(saver, operation);
    if ("error" in answer)
      throw new Error(`${this.#story()}\nThe saver ${saver.plan.name} failed: ${answer.error}`);
    return answer.result as Results[Given["kind"]];
  }

  /** Returns the ids of a turn's messages. The first turn brings a history that is worth sharing. */
  newMessages(): string[] {
    return Array.from({ length: this.#messageCount === 0 ? 5 : 1 }, () => this.#newMessage());
  }

  /** Runs a turn up to its end, an interrupt or a failure. */
  async say(saver: Saver, options: Partial<Invocation> = {}): Promise<void> {
    const invocation = { ...this.#randomInvocation(), say: this.newMessages(), ...options };
    await this.#onBoth(saver, (each) => this.ask(each, invocation));
  }

  /** Answers the interrupts and repeats the failed nodes, up to the end of the turn. */
  async finish(saver: Saver, options: Partial<Invocation> = {}): Promise<void> {
    const invocation = { ...this.#randomInvocation(), fails: false, ...options };
    await this.#onBoth(saver, (each) => this.#statesToEnd(each, invocation));
  }

  async wholeTurn(saver: Saver, options: Partial<Invocation> = {}): Promise<void> {
    await this.say(saver, options);
    await this.finish(saver, { ...options, fails: false });
  }

  /** Calls `update_state` on the newest checkpoint or an earlier one. */
  async update(saver: Saver): Promise<void> {
    const { stages } = this.graph;
    const asNode = stages[this.random.integer(0, stages.length - 1)]?.nodes[0]?.name ?? "";
    const back = this.random.chance(0.5) ? 0 : await this.#randomAge();
    const say = this.#newMessage();
    await this.#onBoth(saver, async (each) =>
      this.ask(each, { kind: "update", say, asNode, checkpointId: await this.#checkpointId(each, back) }),
    );
  }

  /** Runs the graph from an earlier checkpoint, with or without a new message. */
  async fork(saver: Saver): Promise<void> {
    const input = this.random.chance(0.5) ? { say: this.newMessages() } : {};
    const invocation = { ...this.#randomInvocation(), ...input };
    const back = await this.#randomAge();
    await this.#onBoth(saver, async (each) =>
      this.ask(each, { ...invocation, checkpointId: await this.#checkpointId(each, back) }),
    );
  }

  async prune(saver: Saver): Promise<void> {
    const all = await this.expectSameCheckpoints(this.newSaver());
    await this.ask(saver, { kind: "prune" });
    const kept = linesOf(await this.ask(this.newSaver(), { kind: "checkpoints" }));
    expect(subtract(kept, all), this.#story()).toEqual([]);
    const states = await this.ask(this.reference, wholeHistory);
    this.#pruned = { lines: subtract(all, kept), states: states.length - 1 };
  }

  /** Continues on a copy, and deletes the original. */
  async copy(saver: Saver): Promise<void> {
    const target = crypto.randomUUID();
    await this.ask(saver, { kind: "copy", target });
    await this.ask(saver, { kind: "delete" });
    this.#ledgerThread = target;
  }

  /** Makes one random change, and compares the states. */
  async change(saver: Saver): Promise<void> {
    const { tasks } = await this.ask(this.reference, { kind: "state" });
    const usual = tasks.length > 0 ? "finish" : "say";
    const copy = saver.application.language === "python" ? "copy" : usual;
    // A fork gives such a subgraph an earlier state, which only the reference may still have.
    const fork = this.#pruned.lines.length > 0 && hasKeptState(this.graph) ? usual : "fork";
    await this[this.random.pick([usual, usual, usual, usual, "say", "update", fork, "prune", copy] as const)](
      saver,
    );
    await this.expectSameState(saver);
  }

  /** Compares the newest state, with those of its subgraphs. */
  async expectSameState(saver: Saver): Promise<void> {
    await this.#onBoth(saver, (each) => this.ask(each, { kind: "state" }));
  }

  async expectSameHistory(saver: Saver): Promise<void> {
    const expected = await this.#unprunedHistory();
    const limit = this.#pruned.states > 0 ? expected.length : wholeHistory.limit;
    const history = await this.ask(saver, { kind: "history", limit });
    expect(withoutIds(history), this.#story()).toEqual(withoutIds(expected));
  }

  /** Compares the values and writes of all namespaces. Returns the lines of the reference. */
  async expectSameCheckpoints(saver: Saver): Promise<string[]> {
    const all = linesOf(await this.ask(this.reference, { kind: "checkpoints" }));
    const expected = subtract(all, this.#pruned.lines);
    const found = linesOf(await this.ask(saver, { kind: "checkpoints" }));
    expect(subtract(found, expected), this.#story()).toEqual(subtract(expected, found));
    return all;
  }

  /** Holds after a whole turn with the durability `sync`. A graph with a `DeltaChannel` stores no shared values. */
  async expectSharing(): Promise<void> {
    if (!usesDeltaChannel(this.graph)) expect(await this.countSharedValues(), this.#story()).toBePositive();
  }

  async countSharedValues(): Promise<number> {
    return (await this.#entries()).filter(isShared).length;
  }

  #entries(): Promise<LedgerEntry[]> {
    const ledger = createLedgerClient({ url: this.#world.server().url });
    return Array.fromAsync(ledger.get(`${this.#id}/${this.#ledgerThread}`));
  }

  async #statesToEnd(saver: Saver, invocation: Invocation): Promise<State[]> {
    const states: State[] = [];
    while (states.length < resumptionsMax) {
      const state = await this.ask(saver, { kind: "state" });
      states.push(state);
      if (state.tasks.length === 0) return states;
      await this.ask(saver, { ...invocation, answer: interruptsOf(state) });
    }
    throw new Error(`${this.#story()}\nThe turn of ${saver.plan.name} does not end`);
  }

  async #onBoth(saver: Saver, act: (saver: Saver) => Promise<unknown>): Promise<void> {
    const expected = await act(this.reference);
    const found = await act(saver);
    expect(withoutIds(found), this.#story()).toEqual(withoutIds(expected));
  }

  #newMessage(): string {
    return `user${this.#messageCount++}`;
  }

  #randomInvocation(): Invocation {
    const durability = this.random.pick(["sync", "sync", "async", "async", "exit"] as const);
    return { kind: "invoke", durability, fails: this.random.chance(0.5), isAsync: this.random.chance(0.5) };
  }

  async #unprunedHistory(): Promise<State[]> {
    const states = await this.ask(this.reference, wholeHistory);
    return states.slice(0, states.length - this.#pruned.states);
  }

  async #randomAge(): Promise<number> {
    return this.random.integer(0, (await this.#unprunedHistory()).length - 1);
  }

  async #checkpointId(saver: Saver, back: number): Promise<string> {
    return (await this.ask(saver, { kind: "history", limit: back + 1 }))[back]?.id ?? "";
  }

  #story(): string {
    return [JSON.stringify(this.graph), ...this.#log].join("\n");
  }
}

function isShared({ metadata }: LedgerEntry): boolean {
  return metadata["type"] === sharedType;
}

function interruptsOf({ tasks }: State): string[] {
  return tasks.flatMap(({ interrupts }) => interrupts.map(({ id }) => id));
}
