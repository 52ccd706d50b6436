/** Stories about clusters whose nodes run different versions. */

import { until } from "../../../test/support/until.ts";
import { NewestReads } from "../check/newest-reads.ts";
import type { TrialNode } from "../world/node.ts";
import { goesOn, isReady } from "./progress.ts";
import type { Scenario, Trial } from "./scenario.ts";

const what = "all nodes run another version, are upgraded one at a time, and are killed in between";
const readyMsMax = 30_000;

export const upgrade: Scenario = {
  name: "upgrade",
  what,
  needs: "another version",
  start: async (cluster) => {
    for (const node of cluster.nodes) node.executable = otherVersion(cluster.options.other);
    await cluster.start();
  },
  run: async (trial) => await oneAtATime(trial),
};

export const upgradeTwo: Scenario = {
  ...upgrade,
  name: "upgrade-two",
  what: `of two nodes, ${what}`,
  nodes: 2,
};

export const upgradeOne: Scenario = {
  ...upgrade,
  name: "upgrade-one",
  what: "a server without a cluster runs another version, is upgraded, and is killed",
  nodes: 1,
  isStandalone: true,
};

/** No node goes back: a program refuses a ledger with steps of the schema that it lacks. */
async function oneAtATime(trial: Trial): Promise<readonly string[]> {
  const { nodes, options } = trial.cluster;
  const found: string[] = [];
  const newestReads = new NewestReads();
  const loadAndRead = async (): Promise<void> => {
    await trial.load();
    found.push(
      ...(await newestReads.check(
        nodes.map(({ url }) => url),
        trial.contexts,
      )),
    );
  };
  for (const node of nodes) {
    await loadAndRead();
    trial.say(`${node.name} goes on with this version`);
    await node.end();
    node.executable = options.executable;
    await node.start();
    found.push(...(await together(trial, `${node.name} was upgraded`)));
    const killed = trial.random.pick(nodes);
    trial.say(`${killed.name} is killed`);
    await killed.kill();
    await killed.start();
    found.push(...(await together(trial, `${killed.name} was killed`)));
  }
  await loadAndRead();
  trial.say(`${newestReads.summary} were checked`);
  return [...found, ...(await errorsIn(nodes))];
}

async function together(trial: Trial, after: string): Promise<readonly string[]> {
  const { cluster } = trial;
  await cluster.formed();
  for (const node of cluster.nodes)
    await until(`${node.name} is ready after ${after}`, () => isReady(node), readyMsMax);
  return await goesOn(trial, after);
}

/** What the nodes have logged as errors. */
async function errorsIn(nodes: readonly TrialNode[]): Promise<readonly string[]> {
  const found: string[] = [];
  for (const { name, settings } of nodes)
    for (const line of (await Bun.file(settings.logFile).text()).split("\n"))
      if (line.includes('"level":"error"')) found.push(`${name} logged ${line}`);
  return found;
}

function otherVersion(executable: string | undefined): string {
  if (executable === undefined) throw new Error("This scenario needs --other");
  return executable;
}
