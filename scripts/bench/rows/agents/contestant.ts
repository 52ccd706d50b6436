import { cpuSeconds } from "../../measure/cpu-seconds.ts";
import { writtenBytes } from "../../measure/written-bytes.ts";
import type { Bench } from "../../run/bench.ts";
import { Suspension } from "../../run/suspension.ts";
import { agentLoad, type AgentLoadResult } from "./load.ts";
import type { Templates } from "./templates.ts";

export interface Target {
  readonly name: string;
  readonly pid: number;
  readonly port: number;
  readonly templates: Templates;
  readonly contexts: number;
}

export interface Turn extends AgentLoadResult {
  readonly perSecond: number;
  readonly writtenBytes: number;
}

/**
 * A server under the load of agents. Its process is suspended between its turns, so work that it defers (merges, the log of logs,
 * compaction) is paid in its own next turn, and never slows another server.
 */
export class Contestant implements Disposable {
  /** Entries of all turns so far. */
  acknowledged = 0;
  readonly #bench: Bench;
  readonly #target: Target;
  readonly #suspension: Suspension;

  constructor(bench: Bench, target: Target) {
    this.#bench = bench;
    this.#target = target;
    this.#suspension = new Suspension(target.pid);
  }

  /** `afterLoad` runs before the process is suspended again. */
  async turn(seconds: number, rate?: number, afterLoad?: () => Promise<void>): Promise<Turn> {
    const { name, pid, port, templates, contexts } = this.#target;
    const [writtenBefore, cpuBefore] = [await writtenBytes(pid), await cpuSeconds(pid)];
    const result = await this.whileRunning(async () => {
      const loaded = await agentLoad(this.#bench, { port, templates, contexts, seconds, rate });
      await afterLoad?.();
      return loaded;
    });
    this.acknowledged += result.entries;
    const perSecond = result.done / result.seconds;
    const cpuUs = (((await cpuSeconds(pid)) - cpuBefore) * 1e6) / result.done;
    const p99Ms = result.p99_us / 1000;
    this.#bench.log(
      `${name}: ${perSecond.toFixed(0)}/s for ${result.seconds.toFixed(1)} s, p99 ${p99Ms.toFixed(1)} ms, ${cpuUs.toFixed(0)} µs of CPU a call`,
    );
    return { ...result, perSecond, writtenBytes: (await writtenBytes(pid)) - writtenBefore };
  }

  async whileRunning<Result>(work: () => Promise<Result>): Promise<Result> {
    return await this.#suspension.whileRunning(work);
  }

  [Symbol.dispose](): void {
    this.#suspension[Symbol.dispose]();
  }
}
