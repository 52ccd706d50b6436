/** Stories about data directories of which there are two. */

import { cp, readFile, rename, rm } from "node:fs/promises";
import { join } from "node:path";
import type { RunFileContent } from "../../../src/cluster/peers/run-file.ts";
import { passed, type Run } from "../../../src/cluster/rules/runs.ts";
import { until } from "../../../test/support/until.ts";
import { call, type Json, methods, mustCall } from "../world/call.ts";
import { TrialNode } from "../world/node.ts";
import { isReady } from "./progress.ts";
import type { Scenario, Trial } from "./scenario.ts";

interface Story {
  readonly what: string;
  /** True if the copy lacks entries of the original, and must be refused. */
  readonly isCopyOutdated?: boolean;
  readonly run: (pair: Pair) => Promise<void>;
}

/** How a copy comes to run beside its original. Both run at the end of each. */
const stories: readonly Story[] = [
  {
    what: "the directory of a stopped node is copied, and the copy starts second",
    run: async ({ original, makeCopy }) => {
      await original.end();
      const copy = await makeCopy();
      await original.start();
      await copy.start();
    },
  },
  {
    what: "the directory of a killed node is copied, and both start at one moment",
    run: async ({ original, makeCopy }) => {
      await original.kill();
      const copy = await makeCopy();
      await Promise.all([original.start(), copy.start()]);
    },
  },
  {
    what: "the copy starts while the original is away, which then returns",
    run: async ({ original, makeCopy, load }) => {
      await original.kill();
      const copy = await makeCopy();
      await copy.start();
      await load();
      await original.start();
    },
  },
  {
    what: "the directory is copied as the node runs, which then goes on, and is killed before the copy starts",
    isCopyOutdated: true,
    run: async ({ original, others, makeCopy, load }) => {
      // As a snapshot of its disk has it, at one moment.
      original.stop();
      const copy = await makeCopy();
      original.resume();
      await knownAsOutdated(copy, others);
      await original.kill();
      await copy.start();
      await load();
      await original.start();
    },
  },
];

interface Pair {
  readonly original: TrialNode;
  /** The other nodes of the cluster. */
  readonly others: readonly TrialNode[];
  /** Copies the directory of the original as it is. */
  readonly makeCopy: () => Promise<TrialNode>;
  readonly load: () => Promise<void>;
}

const decidedMsMax = 30_000;
const reportedMsMax = 30_000;
const keptMsMax = 30_000;

export const copiedDirectory: Scenario = {
  name: "copied-directory",
  what: "a node runs twice, on its data directory and on a copy of it, four times in different ways",
  sparePlaces: 1,
  run: async (trial) => {
    const found: string[] = [];
    const entries: Kept[] = [];
    for (const story of stories) {
      await trial.load();
      trial.say(story.what);
      found.push(...(await runTwice(trial, story, entries)).map((wrong) => `${story.what}: ${wrong}`));
    }
    return [...found, ...(await lostOf(trial, entries))];
  },
};

async function runTwice(trial: Trial, story: Story, entries: Kept[]): Promise<readonly string[]> {
  const { what, isCopyOutdated = false, run } = story;
  const { cluster, random, load } = trial;
  const original = random.pick(cluster.nodes);
  const { settings } = original;
  const data = join(cluster.options.scratch, "copy");
  const place = cluster.network.place(cluster.nodes.length);
  await using copy = new TrialNode({ ...settings, data, place });
  const makeCopy = async (): Promise<TrialNode> => {
    await cp(settings.data, data, { recursive: true });
    return copy;
  };
  await run({ original, others: cluster.nodes.filter((node) => node !== original), makeCopy, load });
  const ready = async (): Promise<readonly TrialNode[]> => {
    const pair = [original, copy];
    const answers = await Promise.all(pair.map(isReady));
    return pair.filter((_, index) => answers[index]);
  };
  try {
    await until("one of the two is ready", async () => (await ready()).length > 0, decidedMsMax);
  } catch (cause) {
    const [ofOriginal, ofCopy] = await Promise.all([readinessOf(original), readinessOf(copy)]);
    const said = `/readyz of the original: ${ofOriginal}\n/readyz of the copy: ${ofCopy}`;
    throw new Error(`${what}: neither is ready\n${said}`, { cause });
  }
  for (const node of [...cluster.nodes, copy]) entries.push(...(await append(trial, node)));
  await load();
  const winners = await ready();
  await copy.end();
  if (winners.includes(copy) && !winners.includes(original)) {
    // The node goes on with the directory that counts.
    await original.kill();
    await rm(settings.data, { recursive: true });
    await rename(data, settings.data);
    await original.start();
  } else await rm(data, { recursive: true });
  await cluster.formed();
  if (winners.length > 1) return ["both are ready"];
  return isCopyOutdated && winners.includes(copy) ? ["the outdated copy is ready"] : [];
}

/** A node reports its progress only once a second, and a copy that was made since the last report cannot be recognised. */
async function knownAsOutdated(copy: TrialNode, others: readonly TrialNode[]): Promise<void> {
  const { own } = await runsOf(copy);
  const isAhead = (known: Run): boolean => known.run === own.at(-1)?.run && passed(own, known) === undefined;
  const allKnow = async (): Promise<boolean> =>
    (await Promise.all(others.map(runsOf))).every((runs) => Object.values(runs.others).some(isAhead));
  await until("the other nodes know that the original is ahead of its copy", allKnow, reportedMsMax);
}

async function runsOf({ settings }: TrialNode): Promise<RunFileContent> {
  return JSON.parse(await readFile(join(settings.data, "runs.json"), "utf8")) as RunFileContent;
}

/** Returns what `/readyz` says, or why it says nothing. */
async function readinessOf({ url }: TrialNode): Promise<string> {
  try {
    const answer = await fetch(`${url}/readyz`, { signal: AbortSignal.timeout(5_000) });
    return `${answer.status} ${await answer.text()}`;
  } catch (error) {
    return `no answer (${String(error)})`;
  }
}

/** An entry that was acknowledged. */
interface Kept {
  readonly contextId: string;
  readonly sequence: string;
  readonly id: string;
}

/** Appends to contexts that nobody else writes to, and returns what was acknowledged. */
async function append({ contexts }: Trial, { url }: TrialNode): Promise<readonly Kept[]> {
  const kept: Kept[] = [];
  for (const name of contexts) {
    const contextId = `${name}-copies`;
    const outcome = await call({ url, method: methods.append, request: { contextId, key: "k" } });
    if (outcome.ok) kept.push({ contextId, ...(outcome.answer["entry"] as Pick<Kept, "sequence" | "id">) });
  }
  return kept;
}

/** Waits until everything that was acknowledged is where it was, and returns what is not. */
async function lostOf({ cluster }: Trial, entries: readonly Kept[]): Promise<readonly string[]> {
  const { url } = cluster.node(0);
  let lost: readonly Kept[] = entries;
  const isWhole = async (): Promise<boolean> => {
    const places = new Set<string>();
    for (const contextId of new Set(entries.map((entry) => entry.contextId))) {
      const answer = await mustCall({ url, method: methods.get, request: { contextId } });
      for (const { sequence, id } of answer["entries"] as readonly Json[])
        places.add(`${contextId} ${String(sequence)} ${String(id)}`);
    }
    lost = entries.filter(({ contextId, sequence, id }) => !places.has(`${contextId} ${sequence} ${id}`));
    return lost.length === 0;
  };
  await until("all entries are there", isWhole, keptMsMax).catch(() => undefined);
  return lost.map(
    ({ contextId, sequence, id }) => `entry ${sequence} of ${contextId}, ${id}, is gone or moved`,
  );
}
