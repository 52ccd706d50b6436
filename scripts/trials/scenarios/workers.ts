/** The story of two workers with several handlers each, and of traced chats, while all else goes wrong. */

import { join } from "node:path";
import { createLedgerClient, type LedgerClient } from "../../../src/client/ledger-client.ts";
import { until } from "../../../test/support/until.ts";
import { checkWorkers } from "../check/workers.ts";
import { OrderLoad, sizesOfWork, uncountedTokens, workPrefix } from "../record/order-load.ts";
import { WorkerProcess } from "../record/worker-process.ts";
import { command } from "../world/command.ts";
import { partition } from "../world/network.ts";
import { TrialNode } from "../world/node.ts";
import { goesOn, noticed } from "./progress.ts";
import { linksOf, type Scenario, type Trial } from "./scenario.ts";

const patienceMs = 90_000;

export const workers: Scenario = {
  name: "workers",
  what: "workers and exporters run while one node grows to three, nodes and workers are killed, a node is cut off, and a backup is restored",
  needs: "links",
  writeCopies: "majority",
  sparePlaces: 1,
  start: async (cluster) => await cluster.start([0]),
  run: async (trial) => {
    const { cluster, random } = trial;
    const urls = cluster.nodes.map(({ url }) => url);
    await using stack = new AsyncDisposableStack();
    const shares = [0, 1].map((index) => {
      const logFile = join(cluster.options.scratch, `worker-${index}.log`);
      return stack.use(new WorkerProcess({ urls, prefix: workPrefix, logFile, share: { index, count: 2 } }));
    });
    for (const worker of shares) worker.start();
    const found: string[] = [];
    {
      await using _ = new OrderLoad(urls, random);
      for (const fault of [grow, killNode, cutOff]) {
        await trial.load();
        found.push(...(await fault(trial)));
        const victim = random.pick(shares);
        trial.say("a worker is killed");
        await victim.kill();
        victim.start();
      }
    }
    await cluster.formed();
    found.push(...(await checked(urls, shares)));
    return [...found, ...(await restored(trial))];
  },
};

async function grow({ cluster, recorder, say }: Trial): Promise<string[]> {
  say("two nodes join");
  for (const index of [1, 2]) await cluster.join(index, 0);
  await cluster.formed();
  await until("every context has its copies", async () => await recorder.isPlaced(), patienceMs);
  return [];
}

async function killNode(trial: Trial): Promise<readonly string[]> {
  const { cluster, say } = trial;
  say(`${cluster.node(0).name} is killed`);
  await cluster.node(0).kill();
  await noticed(cluster.node(1), cluster.node(0));
  const found = await goesOn(trial, "the first node was killed");
  await cluster.node(0).start();
  await cluster.formed();
  return found;
}

async function cutOff(trial: Trial): Promise<readonly string[]> {
  const { cluster, say } = trial;
  say(`${cluster.node(1).name} is cut off`);
  await partition(linksOf(trial), [1], [0, 2]);
  await noticed(cluster.node(0), cluster.node(1));
  await trial.load(2);
  await linksOf(trial).heal();
  return [];
}

/** A backup has no positions, so a new worker gets everything. */
async function restored({ cluster, say }: Trial): Promise<string[]> {
  const { executable, scratch } = cluster.options;
  const [backup, data] = [join(scratch, "backup"), join(scratch, "restored")];
  say("a backup is restored");
  await command(executable, "backup", backup, "--url", cluster.node(0).url);
  await command(executable, "restore", backup, "--data", data);
  await using server = new TrialNode({
    ...{ executable, data, name: "restored", index: 3, place: cluster.network.place(3), isStandalone: true },
    logFile: `${data}.log`,
    flags: ["--auth", "off"],
  });
  await server.start();
  await using worker = new WorkerProcess({
    urls: [server.url],
    prefix: workPrefix,
    logFile: `${data}-worker.log`,
  });
  return (await checked([server.url], [worker])).map((violation) => `after the restore, ${violation}`);
}

async function checked(urls: readonly string[], shares: readonly WorkerProcess[]): Promise<string[]> {
  const client: LedgerClient = createLedgerClient({ url: urls, retryMs: patienceMs, onRetry() {} });
  const sizes = await sizesOfWork(client);
  const found = checkWorkers(await Promise.all(shares.map((worker) => worker.finish())), sizes);
  const isCounted = async (): Promise<boolean> => (await uncountedTokens(client)) === 0;
  await until("every stored span is in the sums of its chat", isCounted, patienceMs).catch(async () =>
    found.push(`${await uncountedTokens(client)} tokens of stored spans are in no chat`),
  );
  return sizes.size === 0 ? ["no entry was stored for the workers"] : found;
}
