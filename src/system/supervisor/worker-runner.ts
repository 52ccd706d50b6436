import { asError } from "../../core/errors.ts";
import { orAborted } from "../tasks/or-aborted.ts";
import { within } from "../tasks/within.ts";
import type { Runner, RunningChild, SupervisorWorld, WorkerSpec } from "./spec.ts";

/** One life of a worker. */
export class WorkerRunner implements Runner {
  readonly #spec: WorkerSpec;
  readonly #path: string;
  readonly #world: SupervisorWorld;
  readonly #crashed: (error: Error) => void;
  readonly #abort = new AbortController();
  #child: RunningChild | undefined;
  #starting: Promise<void> | undefined;
  #stopping: Promise<void> | undefined;

  constructor(spec: WorkerSpec, path: string, world: SupervisorWorld, crashed: (error: Error) => void) {
    this.#spec = spec;
    this.#path = path;
    this.#world = world;
    this.#crashed = crashed;
  }

  start(): Promise<void> {
    this.#starting = this.#start();
    return this.#starting;
  }

  stop(): Promise<void> {
    this.#stopping ??= this.#stop();
    return this.#stopping;
  }

  async #start(): Promise<void> {
    const { name, startTimeoutMs } = this.#spec;
    // Wrapped, so that a start that throws before its first await rejects as well.
    const start = async (): Promise<RunningChild> => this.#spec.start(this.#abort.signal);
    const starting = this.#world.within(this.#path, (error) => this.#failed(error), start);
    try {
      const late = () => Promise.reject(new Error(`${name} did not start within ${startTimeoutMs} ms`));
      const started = orAborted(starting, this.#abort.signal);
      this.#child = await within(this.#world.clock, startTimeoutMs, started, late);
    } catch (reason) {
      this.#abort.abort(reason);
      await this.#discard(starting);
      throw asError(reason);
    }
    const crashed = (reason: unknown) => this.#crashed(asError(reason));
    this.#child.crashed?.then(crashed, crashed);
  }

  /** Nobody has caught `error`: a start cannot go on, and a child that runs has crashed. What is left of an ended one is told of. */
  #failed(error: Error): void {
    if (this.#abort.signal.aborted) this.#world.emit({ kind: "stop-failed", path: this.#path, error });
    else if (this.#child === undefined) this.#abort.abort(error);
    else this.#crashed(error);
  }

  /** Gives an unwanted start the time of a stop to end; what still comes of it later is stopped too. */
  async #discard(starting: Promise<RunningChild>): Promise<void> {
    const ended = starting.then(
      (child) => this.#dispose(child),
      () => {},
    );
    await this.#bounded(ended, `${this.#spec.name} did not end its start`);
  }

  async #stop(): Promise<void> {
    this.#abort.abort(new Error(`${this.#spec.name} was stopped`));
    // A start that was cut short has already freed what it held.
    await this.#starting?.catch(() => {});
    if (this.#child !== undefined) await this.#dispose(this.#child);
  }

  async #dispose(child: RunningChild): Promise<void> {
    // A child that is not watched may still reject later.
    child.crashed?.catch(() => {});
    await this.#bounded((async () => child.stop())(), `${this.#spec.name} did not stop`);
  }

  async #bounded(work: Promise<void>, problem: string): Promise<void> {
    const { stopTimeoutMs } = this.#spec;
    const late = () => Promise.reject(new Error(`${problem} within ${stopTimeoutMs} ms`));
    try {
      await within(this.#world.clock, stopTimeoutMs, work, late);
    } catch (reason) {
      this.#world.emit({ kind: "stop-failed", path: this.#path, error: asError(reason) });
    }
  }
}
