import { rm } from "node:fs/promises";
import { until } from "../../../../test/support/until.ts";
import type { Cluster } from "../../../trials/world/cluster.ts";
import { restingContextsMax } from "../../measure/catalog-lag.ts";
import { totalCpuMs, waitUntilQuiet } from "../../measure/quiet.ts";
import type { Bench } from "../../run/bench.ts";
import { metricOf } from "./metric.ts";
import { type OpenCluster, openCluster } from "./open-cluster.ts";

const waitMsMax = 3_600_000;
/** Answering for its metrics costs a node CPU, which is being measured. */
const pollMs = 1000;

/** A running cluster of three nodes. Loads go to the first one, and the last one is replaced. */
export class ThreeNodes implements AsyncDisposable {
  readonly cluster: Cluster;
  readonly #bench: Bench;
  readonly #opened: OpenCluster;

  private constructor(bench: Bench, opened: OpenCluster) {
    this.#bench = bench;
    this.#opened = opened;
    this.cluster = opened.cluster;
  }

  /** Starts the measured executable, unless another is given. */
  static async start(bench: Bench, executable?: string): Promise<ThreeNodes> {
    const server = executable === undefined ? bench.server : [executable];
    await using stack = new AsyncDisposableStack();
    const nodes = stack.use(
      new ThreeNodes(bench, await openCluster({ ...bench, server }, { nodes: 3, timing: "lan" })),
    );
    await nodes.cluster.startAtOnce();
    await nodes.#balanced();
    stack.move();
    return nodes;
  }

  get port(): number {
    return this.cluster.node(0).settings.place.grpcPort;
  }

  get pids(): readonly number[] {
    return this.cluster.nodes.map(({ name, pid }) => {
      if (pid === undefined) throw new Error(`Node ${name} has ended`);
      return pid;
    });
  }

  /** Returns a metric of each node. */
  async metric(name: string): Promise<number[]> {
    const each = this.cluster.nodes.map(({ url }) => metricOf(url, `converge_ledger_${name}`));
    return (await Promise.all(each)).map((value) => value ?? 0);
  }

  /** Waits until every node has at least so many entries. */
  async stored(entries: number): Promise<void> {
    await this.#untilAll(`have ${entries} entries`, "entries", (count) => count >= entries);
  }

  /** Waits until the catalogs have caught up, and the nodes take little CPU. */
  async quiet(): Promise<void> {
    await this.#untilAll("have their catalogs", "catalog_lag", (lag) => lag <= restingContextsMax);
    await waitUntilQuiet(this.#bench, this.pids);
  }

  /** As `quiet`, after the next comparison of each node, which may compute digests that were put off. */
  async atRest(): Promise<void> {
    const name = "anti_entropy_comparisons_total";
    const before = await this.metric(name);
    await this.#untilAll("have compared their copies", name, (count, node) => count > (before[node] ?? 0));
    await this.quiet();
  }

  /**
   * Kills the last node, starts it with an empty directory, and waits until it is a replica of everything. Returns how long that took,
   * and the CPU time that the other two had used before.
   */
  async replaceLast(executable?: string): Promise<{ seconds: number; cpuBeforeMs: number }> {
    const entries = Math.max(...(await this.metric("entries")));
    const others = this.pids.slice(0, 2);
    const node = this.cluster.node(2);
    await node.kill();
    await rm(node.settings.data, { recursive: true });
    node.executable = executable ?? node.executable;
    const [cpuBeforeMs, beganMs] = [await totalCpuMs(others), performance.now()];
    await this.cluster.join(2, 0);
    await this.stored(entries);
    await this.#balanced();
    return { seconds: (performance.now() - beganMs) / 1000, cpuBeforeMs };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#opened[Symbol.asyncDispose]();
  }

  async #balanced(): Promise<void> {
    await this.#untilAll("are balanced", "members_placed", (placed) => placed === 3);
  }

  async #untilAll(what: string, name: string, isSo: (value: number, node: number) => boolean): Promise<void> {
    const beganMs = performance.now();
    const hasLostNode = (): boolean => this.cluster.running.length < 3;
    const isOver = async (): Promise<boolean> => hasLostNode() || (await this.metric(name)).every(isSo);
    await until(`all nodes ${what}`, isOver, waitMsMax, pollMs);
    if (hasLostNode()) throw new Error(`A node has ended before all nodes ${what}`);
    this.#bench.log(`all nodes ${what} after ${Math.round((performance.now() - beganMs) / 1000)} s`);
  }
}
