/**
 * Stories of many short contexts. They begin while nodes are silent and rosters differ, and are then moved and healed while idle.
 *
 * @module
 */

import { checkAcks } from "../check-acks.ts";
import { checkCopies } from "../check-copies.ts";
import { checkNoForks } from "../fork-check.ts";
import { comeToRest } from "../rest.ts";
import type { StoryOptions, StoryResult } from "../story.ts";
import { programsOf } from "../versions.ts";
import { World } from "../world.ts";
import { ShortClients } from "./clients.ts";
import { RosterChanges } from "./roster-changes.ts";
import { crashFor, silence } from "./silences.ts";

/** `operations` counts episodes, `nodes` the founders, and `contexts` those that exist before the first fault. */
export async function shortStory(options: StoryOptions): Promise<StoryResult> {
  const { seed, rules, membership = "slow-swim", weather = "calm", versions = "current" } = options;
  const world = new World({
    seed,
    rules,
    membership,
    weather,
    programs: await programsOf(versions),
    print: options.print,
  });
  const { random, time, network } = world;
  const violations: string[] = [];
  const violated = (text: string): void => void violations.push(text);
  const isTold = (): boolean => violations.some((text) => options.isEnough?.(text) === true);
  for (let node = 0; node < options.nodes; node++) world.add();
  const stage = {
    world,
    clients: new ShortClients(world, violated),
    changes: new RosterChanges(world),
    rates: {
      change: random.pick([0.1, 0.3, 0.6]),
      longSilence: random.pick([0.1, 0.5]),
      overlap: random.pick([0.2, 0.9]),
    },
    violated,
  };
  const { clients } = stage;

  for (const node of world.nodes) await node.start();
  await runUntil(
    world,
    () => world.nodes.every(({ machine }) => world.membership.hasExchanged(machine)),
    60_000,
  );
  // Some clusters meet their first fault before they are balanced.
  if (random.chance(0.85)) await runUntil(world, () => isBalanced(world), 15_000);
  for (let context = 0; context < options.contexts; context++)
    void clients.append(random.pick(world.nodes), clients.newContext());
  await time.run(random.exponential(300));
  for (let episode = 0; episode < options.operations && !isTold(); episode++)
    await (random.chance(episode === 0 ? 0.3 : 0.1) ? uninformedEpisode : troubledEpisode)(stage);
  if (!isTold()) await disturbedHealing(stage);
  if (!isTold()) await checkEnd(stage);

  for (const node of world.running()) node.crash();
  const { calls, callsAcrossVersions } = network;
  return {
    ...{
      violations,
      acknowledged: clients.acks.length,
      unknown: clients.unknown,
      calls,
      callsAcrossVersions,
    },
    ...{ trace: world.trace.digest(), resets: 0, generations: 1, followed: undefined },
  };
}

interface Stage {
  readonly world: World;
  readonly clients: ShortClients;
  readonly changes: RosterChanges;
  /** Drawn for each story, so that in some the rare faults meet. A long silence lasts until the node counts as dead. */
  readonly rates: { readonly change: number; readonly longSilence: number; readonly overlap: number };
  readonly violated: (text: string) => void;
}

/** Contexts begin during one silence. The next episode may follow before the silent node has caught up. */
async function troubledEpisode({ world, clients, changes, rates }: Stage): Promise<void> {
  const { random, time } = world;
  const forMs = random.chance(1 - rates.longSilence)
    ? random.between(2000, 5000)
    : random.between(8000, 14_000);
  const endMs = time.nowMs + forMs;
  const runTo = (atMs: number): Promise<void> => time.run(Math.max(0, atMs - time.nowMs));
  if (random.chance(rates.change / 2)) {
    await changes.next(0);
    await time.run(random.pick([0, 20, 600]));
  }
  // The silence begins in the middle of these calls.
  clients.race();
  await clients.revisit();
  const acks = clients.acks.length;
  // Right after an acknowledgement, only the leader knows that the entry is committed.
  if (random.chance(0.5)) await runUntil(world, () => clients.acks.length > acks, 50, 1);
  else await time.run(random.between(0, 20));
  silence(world, endMs - time.nowMs);
  const newest = clients.acks[acks];
  if (newest !== undefined) for (const node of world.running()) void clients.read(node, newest.contextId);
  if (random.chance(0.2)) silence(world, random.between(0, forMs));
  if (random.chance(rates.change)) await changes.next(endMs - time.nowMs);
  for (let round = 0; round < 3; round++) {
    await runTo(endMs - (forMs * (2 - round + random.between(0.1, 1))) / 3);
    clients.race();
    for (let call = 0; call < 3; call++) await clients.revisit();
    // A restart loses what a node has heard of marks and of former nodes.
    if (random.chance(0.1)) crashFor(world, random.pick(world.present()), random.exponential(100));
  }
  if (random.chance(rates.overlap)) return await runTo(endMs - 30);
  await runTo(endMs);
  for (let call = 0; call < 3; call++) await clients.revisit();
  if (random.chance(0.5)) await runUntil(world, () => isBalanced(world), 15_000);
}

/** One node misses the beginning of some contexts. Just as it returns, a second node crashes and a roster change hits a third. */
async function uninformedEpisode({ world, clients, changes }: Stage): Promise<void> {
  const { random, time, network } = world;
  const present = world.present();
  const [uninformed, crashing, changing] = random
    .distinct(present.length, present.length)
    .map((index) => present[index]);
  if (uninformed === undefined || crashing === undefined) return;
  const heals = present.map(({ nodeId }) => network.cut(nodeId, uninformed.nodeId));
  for (let call = 0; call < 4; call++) void clients.append(crashing, clients.newContext());
  await time.run(2000);
  const downMs = random.pick([4000, 14_000]);
  crashFor(world, crashing, downMs);
  for (const heal of heals) heal();
  await changes.next(0, changing);
  for (let round = 0; round < 3; round++) {
    await time.run(downMs / 3.5);
    for (let call = 0; call < 4; call++) await clients.revisit();
  }
}

/** Idle contexts move to other nodes while a few get appends, and nodes fail halfway. */
async function disturbedHealing({ world, clients, changes }: Stage): Promise<void> {
  const { random, time } = world;
  await changes.next(0);
  for (let step = 0; step < 8; step++) {
    // Copying takes milliseconds between long waits, so a fault at a random time would miss it.
    const commits = commitsOf(world) + 1 + random.below(16);
    await runUntil(world, () => commitsOf(world) >= commits, 1500, 3);
    await clients.revisit();
    await clients.revisit();
    if (random.chance(0.2)) crashFor(world, random.pick(world.present()), random.exponential(600));
    else if (random.chance(0.15)) silence(world, random.between(100, 2500));
    else if (random.chance(0.1)) await changes.next(0);
    if (random.chance(0.5)) await time.run(50);
  }
}

async function checkEnd({ world, clients, changes, violated }: Stage): Promise<void> {
  const { random, time } = world;
  await world.heal();
  await runUntil(world, () => clients.pending === 0, 20_000);
  await comeToRest(
    world,
    async (report) => {
      changes.forgetPredecessors();
      changes.departures.check(report);
      if (!isBalanced(world)) report(`balance: ${viewsOf(world).join("; ")}`);
      for (const contextId of clients.contextIds) {
        const history = await checkCopies(world, contextId, report);
        const acks = clients.acks.filter((ack) => ack.contextId === contextId);
        const batches = clients.batches.filter((batch) => batch.contextId === contextId);
        checkAcks(world, { contextId, history, acks, batches }, report);
      }
    },
    violated,
  );
  // Only now, because a read can heal a context.
  const reads = clients.contextIds.map(async (contextId) => {
    const node = random.pick(world.present());
    const isAnswered = (await clients.read(node, contextId)) || (await clients.read(node, contextId));
    // A creation that failed may have named nodes that left. After a restart, they count as lost only ten minutes later.
    if (!isAnswered && clients.acks.some((ack) => ack.contextId === contextId))
      violated(`unavailable: machine ${node.machine} of the healed cluster cannot read ${contextId}`);
  });
  await time.meanwhile(Promise.all(reads));
  if (!(await time.meanwhile(clients.append(random.pick(world.present()), clients.newContext()))))
    violated("unavailable: the healed cluster begins no context");
  if (world.rules.writeCopies !== "1") await checkNoForks(world, violated);
  for (const message of world.network.notUnderstood) violated(`message: ${message}`);
}

async function runUntil(
  { time }: World,
  isDone: () => boolean,
  atMostMs: number,
  stepMs = 250,
): Promise<void> {
  const untilMs = time.nowMs + atMostMs;
  while (!isDone() && time.nowMs < untilMs) await time.run(stepMs);
}

function isBalanced(world: World): boolean {
  const present = world.present();
  return present.every(({ running }) => running?.replication.placedCopies.nodesPlaced === present.length);
}

function commitsOf({ nodes }: World): number {
  return nodes.reduce((sum, { disk }) => sum + disk.commits, 0);
}

function viewsOf(world: World): string[] {
  return world.running().map(({ machine }) => {
    const members = world.membership
      .members(machine)
      .map(
        ({ name, state, tags }) =>
          `${name} ${tags.nodeId?.slice(0, 4)} ${state} ${tags.phase} ${tags.placedAmong ?? "unbalanced"}`,
      );
    return `machine ${machine} has a roster of ${world.membership.roster(machine).length} and sees ${members.join(", ")}`;
  });
}
