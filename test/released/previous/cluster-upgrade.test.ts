/** Three nodes of the previous release are upgraded one by one under load, and then taken back in the same way. */

import { expect, test } from "bun:test";
import { createLedgerClient, type LedgerClient, type LedgerEntry } from "../../../src/client/index.ts";
import { CopiesAgreement } from "../../../src/gen/converge/ledger/v1/cluster_pb.ts";
import { inLanes } from "../../../src/system/in-lanes.ts";
import { ThreeNodes } from "../../e2e/life/three-nodes.ts";
import { until } from "../../support/until.ts";
import { current, lacksPrevious, needsPrevious, previous } from "./releases.ts";

const prefix = "load/";
const waitMsMax = 180_000;
/** Of each writer, with each mix of versions. */
const appendsPerMix = 4;
const pauseMs = { running: 100, new: 500 };

/** Two writers at each node. One shares the running contexts with those of the other nodes, and one begins new ones. */
class Load implements AsyncDisposable {
  readonly #acknowledged: LedgerEntry[][] = [];
  readonly #writers: Promise<unknown>;
  #isStopped = false;

  constructor(clients: readonly LedgerClient[], name: string) {
    this.#writers = Promise.all(
      clients.flatMap((client) => [
        this.#write(client, pauseMs.running, (count) => `${prefix}running/${count % 8}`),
        // The writers of all nodes take the same ids, so that nodes of both versions try to create one context.
        this.#write(
          client,
          pauseMs.new,
          () => `${prefix}${name}/${Math.floor(performance.now() / pauseMs.new)}`,
        ),
      ]),
    );
    // `untilProgress` and `stop` report it.
    this.#writers.catch(() => {});
  }

  async untilProgress(): Promise<void> {
    const goals = this.#acknowledged.map((entries) => ({ entries, goal: entries.length + appendsPerMix }));
    const isReached = (): boolean => goals.every(({ entries, goal }) => entries.length >= goal);
    await Promise.race([this.#writers, until("every writer has appended more", isReached, waitMsMax)]);
  }

  /** Returns the acknowledged entries. */
  async stop(): Promise<LedgerEntry[]> {
    this.#isStopped = true;
    await this.#writers;
    return this.#acknowledged.flat();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
  }

  async #write(client: LedgerClient, restMs: number, contextOf: (count: number) => string): Promise<void> {
    const entries: LedgerEntry[] = [];
    const writer = this.#acknowledged.push(entries);
    while (!this.#isStopped) {
      const { entry } = await client.append(contextOf(entries.length), "note", {
        writer,
        count: entries.length,
      });
      entries.push(entry);
      await Bun.sleep(restMs - (performance.now() % restMs));
    }
  }
}

function linesOf(entries: readonly LedgerEntry[]): string[] {
  return entries
    .map(({ context, sequence, contentHash }) => `${context}@${sequence} ${contentHash.toHex()}`)
    .toSorted();
}

async function expectExactly(
  clients: readonly LedgerClient[],
  acknowledged: readonly LedgerEntry[],
): Promise<void> {
  for (const client of clients) {
    const stored = await Array.fromAsync(client.scan({ prefix }), ({ entry }) => entry);
    expect(linesOf(stored)).toEqual(linesOf(acknowledged));
    expect(await Array.fromAsync(client.cluster.forks()), "the forks").toEqual([]);
  }
  await inLanes([...new Set(acknowledged.map(({ context }) => context))], 8, async (contextId) => {
    const status = await clients[0]?.cluster.status(contextId);
    expect([status?.holders.length, status?.agreement], `the replicas of ${contextId}`).toEqual([
      3,
      CopiesAgreement.EQUAL,
    ]);
  });
}

test.skipIf(lacksPrevious)(
  `three nodes are upgraded one by one under load, and go back, with no loss and no fork ${needsPrevious}`,
  async () => {
    await using cluster = await ThreeNodes.start(
      { previous: previous.executable, current: current.executable },
      "previous",
    );
    const clients = cluster.urls.map((url) =>
      createLedgerClient({ url, retryMs: waitMsMax, backoff: { firstMs: 50, maxMs: 500 }, onRetry() {} }),
    );
    const acknowledged: LedgerEntry[] = [];
    for (const version of ["current", "previous"] as const) {
      await using load = new Load(clients, version);
      await load.untilProgress();
      await cluster.install(version, () => load.untilProgress());
      acknowledged.push(...(await load.stop()));
      await cluster.untilCopied();
      await expectExactly(clients, acknowledged);
    }
  },
  900_000,
);
