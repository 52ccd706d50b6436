/**
 * One random graph on two threads: one in a ledger, and the reference in `PostgresSaver`. Each change is made to both and compared.
 * The reference is never pruned, copied or moved, so it shows that none of these changes what follows. Nor may they change the steps
 * that the ledger tells.
 *
 * @module
 */

import { expect } from "bun:test";
import { LedgerSaver } from "../../../../src/adapters/langgraph/index.ts";
import { createLedgerClient, type LedgerClient, type LedgerEntry } from "../../../../src/client/index.ts";
import { SeededRandom } from "../../../../src/server/demo/random.ts";
import { cli } from "../../../conversations/erasing.ts";
import type { ApplicationProcess } from "./application-process.ts";
import { linesOf, subtract, withoutIds } from "./comparable.ts";
import { type GraphPlan, hasKeptState, randomGraph, usesDeltaChannel } from "./graph-plan.ts";
import type { Answer, Invocation, Operation, Results, SaverPlan, State } from "./protocol.ts";
import { toldSteps } from "./told-steps.ts";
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
  /** When each request to a ledger's saver began. */
  readonly #startsMs: number[] = [];
  #prefix = `${this.#id}/`;
  #ledgerThread: string = this.#id;
  #messageCount = 0;
  /** What only the reference still has. */
  #pruned = { lines: [] as string[], states: 0, ids: [] as string[] };
  /** An earlier release keeps less of subgraphs. */
  #hasOldPrune = false;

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
    if (!isReference) this.#startsMs.push(Date.now());
    const thread = isReference ? this.#id : this.#ledgerThread;
    const prefix = this.#prefix;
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
    await this.expectSameCheckpoints(this.newSaver());
    await this.#prune(saver);
  }

  /** Another process prunes while a turn runs. */
  async sayDuringPrune(saver: Saver): Promise<void> {
    const invocation = { ...this.#randomInvocation(), say: this.newMessages() };
    const pruner = new LedgerSaver({ client: this.#ledger, prefix: this.#prefix });
    const expected = await this.ask(this.reference, invocation);
    const [found] = await Promise.all([this.ask(saver, invocation), pruner.prune([this.#ledgerThread])]);
    expect(withoutIds(found), this.#story()).toEqual(withoutIds(expected));
    await this.#prune(saver);
  }

  /** A run, a resumption and an update from a pruned or unknown checkpoint are refused. */
  async editLost(saver: Saver): Promise<void> {
    const checkpointId = this.random.pick([crypto.randomUUID(), ...this.#pruned.ids]);
    const invocation = { ...this.#randomInvocation(), checkpointId };
    const asNode = this.graph.stages[0]?.nodes[0]?.name ?? "";
    const operations: Operation[] = [
      { ...invocation, say: ["lost"] },
      { ...invocation, answer: ["0".repeat(32)] },
      { kind: "update", say: "lost", asNode, checkpointId },
    ];
    for (const operation of operations)
      expect(await this.attempt(saver, operation), this.#story()).toEqual({
        error: expect.stringContaining(`has no checkpoint ${checkpointId}`),
      });
  }

  /** Two writers that have read the same state both run a turn from it. */
  async branch(saver: Saver): Promise<void> {
    const [expectedId, id] = [
      await this.#checkpointId(this.reference, 0),
      await this.#checkpointId(saver, 0),
    ];
    for (const writer of [saver, this.newSaver({}, saver.application)]) {
      const invocation = { ...this.#randomInvocation(), say: this.newMessages() };
      await this.#onBoth(writer, (each) =>
        this.ask(each, { ...invocation, checkpointId: each === writer ? id : expectedId }),
      );
    }
  }

  async #prune(saver: Saver): Promise<void> {
    const all = linesOf(await this.ask(this.reference, { kind: "checkpoints" }));
    const before = await this.#checkpointIds();
    await this.#keepingSteps(saver, () => this.ask(saver, { kind: "prune" }));
    this.#hasOldPrune ||= this.#isOld(saver);
    const ids = [...this.#pruned.ids, ...before.difference(await this.#checkpointIds())];
    const kept = linesOf(await this.ask(this.newSaver(), { kind: "checkpoints" }));
    expect(subtract(kept, all), this.#story()).toEqual([]);
    const states = await this.ask(this.reference, wholeHistory);
    this.#pruned = { lines: subtract(all, kept), states: states.length - 1, ids };
  }

  /** Continues on a copy, and deletes the original. */
  async copy(saver: Saver): Promise<void> {
    const target = crypto.randomUUID();
    await this.#keepingSteps(saver, async () => {
      await this.ask(saver, { kind: "copy", target });
      await this.ask(saver, { kind: "delete" });
      this.#ledgerThread = target;
    });
  }

  /** Continues on the import of a dump. */
  async dump(saver: Saver): Promise<void> {
    const { url } = this.#world.server();
    const copies = `${crypto.randomUUID()}/`;
    this.#log.push("dump and import");
    await this.#keepingSteps(saver, async () => {
      const dumped = await cli(url, ["dump", this.#prefix + this.#ledgerThread]);
      const { code, err } = await cli(url, ["import", "--prefix", copies], { input: dumped.out });
      expect(code, err).toBe(0);
      this.#prefix = copies + this.#prefix;
    });
  }

  /** Moves the thread to a new database, and continues on what comes back under another prefix. */
  async move(saver: Saver): Promise<void> {
    const url = await this.#world.postgres.newDatabase();
    // The tables have no times of writes, so a step stays only within its run.
    const startsMs = [...this.#startsMs];
    const runOf = (timeMs: number): number => startsMs.findLastIndex((startMs) => startMs <= timeMs);
    const moveBothWays = async (): Promise<void> => {
      await this.ask(saver, { kind: "move", target: url });
      this.#prefix = `${crypto.randomUUID()}/`;
      await this.ask(this.newSaver({ url }), { kind: "move", target: saver.plan.url });
    };
    await this.#keepingSteps(saver, moveBothWays, runOf);
  }

  /** Makes one random change, and compares the states. */
  async change(saver: Saver): Promise<void> {
    const { tasks } = await this.ask(this.reference, { kind: "state" });
    const usual = tasks.length > 0 ? "finish" : "say";
    const isPython = saver.application.language === "python";
    const forks = this.#hasOldPrune && hasKeptState(this.graph) ? [] : (["fork", "branch"] as const);
    const current = ["editLost", "sayDuringPrune", "dump", isPython ? "move" : usual] as const;
    const changes = [
      usual,
      usual,
      usual,
      usual,
      "say",
      "update",
      "prune",
      isPython ? "copy" : usual,
    ] as const;
    await this[this.random.pick([...changes, ...forks, ...(this.#isOld(saver) ? [] : current)])](saver);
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

  get #ledger(): LedgerClient {
    return createLedgerClient({ url: this.#world.server().url });
  }

  #isOld({ application }: Saver): boolean {
    return application !== this.#world.application;
  }

  #entries(): Promise<LedgerEntry[]> {
    return Array.fromAsync(this.#ledger.get(this.#prefix + this.#ledgerThread));
  }

  /** Those of the root graph. */
  async #checkpointIds(): Promise<Set<string>> {
    const entries = (await this.#entries()).filter(({ key }) => key === "checkpoint:");
    return new Set(entries.map(({ metadata }) => metadata["id"] ?? ""));
  }

  async #keepingSteps(
    saver: Saver,
    act: () => Promise<unknown>,
    dateOf?: (timeMs: number) => number,
  ): Promise<void> {
    const told = () => toldSteps(this.#ledger, this.#prefix + this.#ledgerThread, dateOf);
    const before = await told();
    await act();
    if (this.#isOld(saver)) return;
    expect((await told()).facts, this.#story()).toEqual(before.facts);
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
