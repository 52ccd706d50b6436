import { asError } from "../../core/errors.ts";
import { backoffMs } from "../../core/backoff.ts";
import { defined } from "../../core/defined.ts";
import type {
  ChildSpec,
  ChildState,
  ChildStatus,
  RestartPolicy,
  Runner,
  SupervisorClock,
  SupervisorWorld,
} from "./spec.ts";

/** What a child asks of its supervisor. */
export interface ChildOwner {
  /** Makes the next life of a child, which calls `crashed` when it is over; the first call counts. */
  makeRunner(child: SupervisedChild, crashed: (error: Error) => void): Runner;
  /** Takes note that a child has used up its restarts; it does nothing more but stop. */
  gaveUp(spec: ChildSpec, error: Error): void;
}

/**
 * One child under its supervisor: its current life, and what its past lives add up to. One loop at a time brings it up. A crash only
 * wakes that, so nothing is started or stopped in two places at once.
 */
export class SupervisedChild {
  readonly spec: ChildSpec;
  readonly path: string;
  readonly #world: SupervisorWorld;
  readonly #owner: ChildOwner;
  readonly #budget: RestartBudget;
  readonly #condition: Condition;
  /** The current life. Undefined while there is none. */
  #runner: Runner | undefined;
  #restarts = 0;
  /** The wait that the last crash asks for before the next start. */
  #delayMs = 0;
  #isDown = true;
  #loop = Promise.resolve();
  #looping = false;
  #wakeLoop = () => {};
  #wasUp = false;
  /** Why the child could not be started in the first place. */
  #startFailure: Error | undefined;
  #closed = false;
  #stopped: Promise<void> | undefined;

  constructor(spec: ChildSpec, parentPath: string, world: SupervisorWorld, owner: ChildOwner) {
    this.spec = spec;
    this.path = `${parentPath}/${spec.name}`;
    this.#world = world;
    this.#owner = owner;
    this.#budget = new RestartBudget(spec);
    this.#condition = new Condition(world.clock);
  }

  /** Resolves when the child runs. If it fails before, rejects with it stopped. */
  async start(): Promise<void> {
    await this.#bringUp();
    if (this.#wasUp) return;
    await this.stop();
    throw this.#startFailure ?? new Error("stopped while starting");
  }

  /** Ends waits and starts, and restarts nothing from now on. */
  close(): void {
    this.#closed = true;
    this.#interrupt();
  }

  /** Never rejects. */
  stop(): Promise<void> {
    this.close();
    this.#stopped ??= this.#stop();
    return this.#stopped;
  }

  state(): ChildState {
    return this.#condition.state(this.spec.name, this.#restarts, this.#runner?.states?.() ?? []);
  }

  async #stop(): Promise<void> {
    await this.#loop;
    await this.#halt();
    this.#condition.become("stopped");
  }

  #crashed(error: Error): void {
    const { path } = this;
    this.#condition.become("failed", error);
    if (!this.#wasUp) {
      this.#startFailure ??= error;
      this.#interrupt();
      return;
    }
    this.#world.emit({ kind: "crashed", path, error });
    const delayMs = this.#budget.crash(this.#world.clock.monotonicMs());
    if (delayMs === undefined) {
      this.#world.emit({ kind: "gave-up", path, error, restarts: this.spec.maxRestarts });
      this.close();
      this.#owner.gaveUp(this.spec, error);
      return;
    }
    this.#delayMs = delayMs;
    this.#isDown = true;
    this.#interrupt();
    this.#bringUp().catch(reportError);
  }

  get #isOver(): boolean {
    return this.#closed || this.#startFailure !== undefined;
  }

  /** Makes the loop look at the new state at once: a wait ends, and so does a start that nobody wants any more. */
  #interrupt(): void {
    this.#wakeLoop();
    if (this.#condition.status === "starting" && this.#isOver) this.#runner?.stop().catch(reportError);
  }

  #bringUp(): Promise<void> {
    if (!this.#looping) {
      this.#looping = true;
      this.#loop = this.#runLoop();
    }
    return this.#loop;
  }

  async #runLoop(): Promise<void> {
    while (!this.#isOver && this.#isDown) {
      await this.#halt();
      if (!this.#closed) await this.#backOff();
      if (!this.#closed) await this.#startRunner();
    }
    // In the same turn as the last look at #isDown, so that no crash falls between the two.
    if (!this.#isDown && this.#startFailure === undefined) this.#wasUp = true;
    this.#looping = false;
  }

  /** Ends the current life, if there is one. Never rejects. */
  async #halt(): Promise<void> {
    const runner = this.#runner;
    if (runner === undefined) return;
    const worked = this.#condition.status === "running";
    if (worked) this.#condition.become("stopping");
    await runner.stop();
    this.#runner = undefined;
    if (!worked) return;
    this.#condition.become("stopped");
    this.#world.emit({ kind: "stopped", path: this.path });
  }

  /** Waits as long as the last crash asks for, or until the loop is woken. */
  async #backOff(): Promise<void> {
    const delayMs = this.#delayMs;
    this.#delayMs = 0;
    if (delayMs === 0) return;
    this.#condition.become("backing-off");
    this.#world.emit({ kind: "backing-off", path: this.path, delayMs });
    await new Promise<void>((resolve) => {
      const cancel = this.#world.clock.after(delayMs, resolve);
      this.#wakeLoop = () => {
        cancel();
        resolve();
      };
    });
    this.#wakeLoop = () => {};
  }

  async #startRunner(): Promise<void> {
    const { clock, emit } = this.#world;
    const again = this.#wasUp;
    const fromMs = clock.monotonicMs();
    const runner = this.#owner.makeRunner(this, (error) => {
      const lives = this.#condition.status === "starting" || this.#condition.status === "running";
      if (lives && this.#runner === runner && !this.#closed) this.#crashed(error);
    });
    this.#runner = runner;
    this.#condition.become("starting");
    if (again) this.#restarts += 1;
    try {
      await runner.start();
    } catch (reason) {
      this.#runner = undefined;
      if (this.#isOver) this.#condition.become("stopped");
      else this.#crashed(asError(reason));
      return;
    }
    // The child may be over already.
    if (this.#condition.status === "failed") return;
    this.#condition.become("running");
    emit({ kind: again ? "restarted" : "started", path: this.path, tookMs: clock.monotonicMs() - fromMs });
    this.#isDown = false;
  }
}

/** What a child or a tree is doing, and since when. */
export class Condition {
  readonly #clock: SupervisorClock;
  #status: ChildStatus = "stopped";
  #fromMs: number;
  #lastError: Error | undefined;

  constructor(clock: SupervisorClock) {
    this.#clock = clock;
    this.#fromMs = clock.monotonicMs();
  }

  get status(): ChildStatus {
    return this.#status;
  }

  become(status: ChildStatus, error = this.#lastError): void {
    this.#lastError = error;
    if (status === this.#status) return;
    this.#status = status;
    this.#fromMs = this.#clock.monotonicMs();
  }

  state(name: string, restarts: number, children: readonly ChildState[]): ChildState {
    const sinceMs = this.#clock.monotonicMs() - this.#fromMs;
    const lastError = defined({ lastError: this.#lastError?.message });
    return { name, status: this.#status, restarts, ...lastError, sinceMs, children };
  }
}

/** Decides by the crashes of the last `withinMs`. Keeps at most `maxRestarts` + 1 of them. */
export class RestartBudget {
  #crashesMs: number[] = [];
  readonly #policy: RestartPolicy;

  constructor(policy: RestartPolicy) {
    this.#policy = policy;
  }

  /** Counts a crash at `nowMs`. Returns the wait before the restart; undefined if the restarts are used up. */
  crash(nowMs: number): number | undefined {
    const { maxRestarts, withinMs, backoff } = this.#policy;
    this.#crashesMs = this.#crashesMs.filter((crashMs) => nowMs - crashMs < withinMs);
    this.#crashesMs.push(nowMs);
    const crashes = this.#crashesMs.length;
    return crashes > maxRestarts ? undefined : backoffMs(backoff, crashes);
  }
}
