import { asError } from "../../core/errors.ts";
import { assert } from "../../core/assert.ts";
import { unlessThrown } from "../../core/unless-thrown.ts";
import { type ChildOwner, Condition, SupervisedChild } from "./supervised-child.ts";
import type {
  ChildState,
  ChildSpec,
  Group,
  Runner,
  SupervisionEvent,
  SupervisorClock,
  SupervisorWorld,
  Within,
} from "./spec.ts";
import { WorkerRunner } from "./worker-runner.ts";

interface SupervisionTreeOptions {
  readonly clock: SupervisorClock;
  /** Told of everything that happens, in order. What it throws is dropped. */
  readonly onEvent?: (event: SupervisionEvent) => void;
  /** Without it, errors that nobody catches reach no child. */
  readonly within?: Within;
}

/** A tree of supervised children. It starts and stops once. */
export class SupervisionTree {
  /** Resolves when the tree has given up, after all children were stopped. Never rejects. */
  readonly crashed: Promise<Error>;
  readonly #name: string;
  readonly #runner: GroupRunner;
  readonly #condition: Condition;
  #wasStarted = false;

  constructor(root: Group, { clock, onEvent, within }: SupervisionTreeOptions) {
    assertNames(root);
    const { promise, resolve } = Promise.withResolvers<Error>();
    this.crashed = promise;
    this.#name = root.name;
    this.#condition = new Condition(clock);
    const world = {
      clock,
      // Whoever listens must not be able to break what it listens to.
      emit: (event: SupervisionEvent) => unlessThrown(() => onEvent?.(event)),
      within: within ?? ((_path, _failed, start) => start()),
    };
    this.#runner = new GroupRunner(root, root.name, world, (error) => {
      this.#condition.become("failed", error);
      this.#runner.stop().then(() => resolve(error), reportError);
    });
  }

  /** Resolves when all children run. Rejects if one cannot start, with all of them stopped. */
  async start(): Promise<void> {
    assert(!this.#wasStarted, "a tree starts once");
    this.#wasStarted = true;
    this.#condition.become("starting");
    try {
      await this.#runner.start();
    } catch (reason) {
      this.#condition.become("failed", asError(reason));
      throw reason;
    }
    if (this.#condition.status === "starting") this.#condition.become("running");
  }

  /** Ends all children in reverse order. Never rejects; further calls wait with the first. */
  async stop(): Promise<void> {
    if (this.#condition.status !== "failed") this.#condition.become("stopping");
    await this.#runner.stop();
    if (this.#condition.status !== "failed") this.#condition.become("stopped");
  }

  /** Returns the whole tree as plain data. */
  state(): ChildState {
    return this.#condition.state(this.#name, 0, this.#runner.states());
  }
}

function assertNames(group: Group): void {
  const names = new Set<string>();
  for (const child of group.children) {
    assert(
      !child.name.includes("/") && !names.has(child.name),
      `"${child.name}" is unique in ${group.name}, without "/"`,
    );
    names.add(child.name);
    if ("children" in child) assertNames(child);
  }
}

/** One life of a supervisor with its children. */
class GroupRunner implements Runner {
  readonly #name: string;
  readonly #crashed: (error: Error) => void;
  readonly #children: readonly SupervisedChild[];
  #isUp = false;
  /** Why the group could not go on. */
  #failure: Error | undefined;
  #stopped: Promise<void> | undefined;

  constructor(group: Group, path: string, world: SupervisorWorld, crashed: (error: Error) => void) {
    this.#name = group.name;
    this.#crashed = crashed;
    const owner: ChildOwner = {
      makeRunner: ({ spec, path: below }, ended) =>
        "children" in spec
          ? new GroupRunner(spec, below, world, ended)
          : new WorkerRunner(spec, below, world, ended),
      gaveUp: (spec, cause) => this.#gaveUp(spec, cause),
    };
    this.#children = group.children.map((spec) => new SupervisedChild(spec, path, world, owner));
  }

  async start(): Promise<void> {
    try {
      for (const child of this.#children) await child.start();
      if (this.#failure !== undefined) throw this.#failure;
    } catch (reason) {
      await this.stop();
      throw this.#failure ?? reason;
    }
    this.#isUp = true;
  }

  stop(): Promise<void> {
    this.#stopped ??= this.#stop();
    return this.#stopped;
  }

  states(): readonly ChildState[] {
    return this.#children.map((child) => child.state());
  }

  async #stop(): Promise<void> {
    for (const child of this.#children) child.close();
    for (const child of this.#children.toReversed()) await child.stop();
  }

  #gaveUp({ name, maxRestarts, withinMs }: ChildSpec, cause: Error): void {
    const often = `${maxRestarts} restarts within ${withinMs} ms`;
    const error = new Error(`${this.#name} gave up on ${name} after ${often}: ${cause.message}`, { cause });
    this.#failure ??= error;
    if (this.#isUp) this.#crashed(error);
    else this.stop().catch(reportError);
  }
}
