import type { CopyRules } from "../../../src/cluster/rules/view.ts";
import { checkAcks } from "./check-acks.ts";
import { checkCopies } from "./check-copies.ts";
import { CheckpointKeeper } from "./checkpoint-keeper.ts";
import { Clients } from "./clients.ts";
import { Faults } from "./faults.ts";
import { type FollowedCounts, Followers } from "./followers.ts";
import { checkForkRecords, checkNoForks } from "./fork-check.ts";
import { snapshotEntries, theSnapshot } from "./prepared-snapshot.ts";
import { Readers } from "./readers.ts";
import { comeToRest } from "./rest.ts";
import { programsOf, type Versions } from "./versions.ts";
import { Watchers } from "./watchers.ts";
import { type MembershipKind, type Weather, World } from "./world.ts";

export interface StoryOptions {
  readonly seed: number;
  /** Machines; some of them join in the middle. */
  readonly nodes: number;
  /** Times at which something may go wrong. */
  readonly operations: number;
  readonly rules: CopyRules;
  readonly contexts: number;
  /** By the real protocol unless it says otherwise. */
  readonly membership?: MembershipKind;
  readonly weather?: Weather;
  readonly versions?: Versions;
  /** Is given each line of the trace. */
  readonly print?: ((line: string) => void) | undefined;
  /** Clients follow all contexts too. Their calls make it another story than the same seed tells without them. */
  readonly hasFollowers?: boolean;
  /** Whether a violation is all that is to be told: the story ends with it. */
  readonly isEnough?: (violation: string) => boolean;
}

export interface StoryResult {
  /** Each begins with its kind and a colon. */
  readonly violations: readonly string[];
  readonly acknowledged: number;
  readonly unknown: number;
  readonly calls: number;
  readonly callsAcrossVersions: number;
  /** Two runs of one seed have the same. */
  readonly trace: string;
  /** How often watchers were told to go back. */
  readonly resets: number;
  /** The highest generation of a context that anything was signed of. */
  readonly generations: number;
  readonly followed: FollowedCounts | undefined;
}

const writers: Readonly<Record<Weather, number>> = { calm: 3, usual: 3, storm: 9 };
const stepMs: Readonly<Record<MembershipKind, number>> = { swim: 150, "slow-swim": 150, flapping: 60 };
/** How long nodes that are started at once take to know each other, at most. */
const settleMs = 5000;
/** How long what was begun may take to end. */
const drainMs = 12_000;

/** Lets clients write to a cluster in which everything fails, heals it, and tells what is wrong with what is left. */
export async function story(options: StoryOptions): Promise<StoryResult> {
  const { seed, rules, nodes, operations, membership = "swim", weather = "usual", isEnough } = options;
  const violations: string[] = [];
  // What is made once in a process must not make its first story another one.
  await theSnapshot();
  let isTold = false;
  const violated = (text: string): void => {
    violations.push(text);
    isTold ||= isEnough?.(text) === true;
  };
  const programs = await programsOf(options.versions ?? "current");
  const world = new World({ seed, rules, membership, weather, programs, print: options.print });
  const { random, time } = world;
  const fewest = Math.min(nodes, rules.replicas);
  const founders = fewest + random.below(nodes - fewest + 1);
  for (let node = 0; node < founders; node++) world.add();
  for (const node of world.nodes) await node.start();
  // In some stories one node keeps contexts alone at first.
  if (seed % 4 !== 0) await time.run(settleMs);
  const contexts = Array.from({ length: options.contexts }, (_, context) => `c${context}`);
  const readers = new Readers(world, violated);
  const watchers = new Watchers(world, contexts, violated);
  const followers = options.hasFollowers === true ? new Followers(world, seed, violated) : undefined;
  const auditor = new CheckpointKeeper(world, contexts, violated);
  const thinkMs = weather === "storm" ? 10 : stepMs[membership];
  const clients = new Clients(
    world,
    { contexts: options.contexts, writers: writers[weather], thinkMs },
    violated,
  );
  const mayLoseDisks = rules.writeCopies !== "1";
  const faults = new Faults(world, { nodes, mayLoseDisks, isShrinking: seed % 4 === 1, weather });
  for (let operation = 0; operation < operations && !isTold; operation++) {
    await time.run(random.exponential(stepMs[membership]));
    await faults.next();
    watchers.follow();
    auditor.ask(operation);
    if (operation % 4 === 0) await time.meanwhile(readers.look(contexts));
  }

  if (!isTold) await comesRight();
  watchers.stop();
  followers?.stop();
  for (const node of world.running()) node.crash();
  const { acks, unknown } = clients;
  const trace = world.trace.digest();
  const { calls, callsAcrossVersions } = world.network;
  const { resets } = watchers;
  const { generations } = auditor;
  const followed = followers?.counts;
  return {
    violations,
    acknowledged: acks.length,
    unknown,
    calls,
    callsAcrossVersions,
    trace,
    resets,
    generations,
    followed,
  };

  /** Heals the cluster, and tells what does not come right. */
  async function comesRight(): Promise<void> {
    await faults.finish();
    await world.heal();
    clients.stop();
    followers?.settle();
    await time.run(drainMs);
    // Nobody writes any more: what differs must be found and mended all the same.
    await comeToRest(world, checkRest, violated);
    await time.meanwhile(readers.look(contexts));
    if (rules.writeCopies !== "1") await checkNoForks(world, violated);
    await auditor.check();
    for (const message of world.network.notUnderstood) violated(`message: ${message}`);
  }

  async function checkRest(report: (text: string) => void): Promise<void> {
    faults.departures.check(report);
    for (const contextId of contexts) {
      const history = await checkCopies(world, contextId, report);
      const acks = clients.acks.filter((ack) => ack.contextId === contextId);
      const batches = clients.batches.filter((batch) => batch.contextId === contextId);
      checkAcks(world, { contextId, history, acks, batches }, report);
      await watchers.check(
        contextId,
        history.map(({ hash }) => hash),
        report,
      );
      followers?.check(
        contextId,
        history.map(({ hash }) => hash),
        report,
      );
      await checkForkRecords(world, contextId, report);
      world.trace.note(contextId, ...history.map(({ hash }) => hash));
    }
    for (const contextId of clients.loaded) {
      const { length } = await checkCopies(world, contextId, report);
      if (length !== snapshotEntries) report(`load: ${contextId} has ${length} entries`);
    }
  }
}
