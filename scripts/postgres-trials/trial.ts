/**
 * One trial: rounds of one fault on a new ledger, and the verdict.
 *
 * @module
 */

import { until } from "../../test/support/until.ts";
import { finalCopyOf } from "../trials/record/final-copy.ts";
import { Auditor } from "./auditor.ts";
import { Calls } from "./calls.ts";
import { sleepUpTo } from "./chance.ts";
import { check, type Finding } from "./check.ts";
import { type Control, takeAway } from "./controls.ts";
import type { Fault } from "./faults.ts";
import { anyServer, History } from "./history.ts";
import type { Hosts } from "./hosts.ts";
import { sharedContexts, startLoad } from "./load.ts";
import { OrderFollower } from "./order-follower.ts";
import { aimedContext, appendAt, progress } from "./round.ts";
import { Watcher } from "./watcher.ts";
import { startWorld, type World } from "./world.ts";
import { Writer } from "./writer.ts";

export interface TrialOptions {
  readonly fault: Fault;
  readonly rounds: number;
  readonly servers: number;
  readonly isControl: boolean;
}

export interface TrialResult {
  readonly rounds: number;
  readonly history: History;
  readonly findings: readonly Finding[];
  /** Empty if the trial is passed. */
  readonly problems: readonly string[];
}

const watchedContexts = [...sharedContexts, aimedContext];
/** The database may flush an asynchronous commit in time by chance, so a control goes on until it shows something. */
const controlRoundsMax = 20;

/** Throws, with the end of the servers' logs, if the ledger does not work again after a fault. */
export async function runTrial(hosts: Hosts, options: TrialOptions): Promise<TrialResult> {
  await using world = await startWorld(hosts, options.servers, options.fault.firstExecutable);
  try {
    return await play(world, options);
  } catch (cause) {
    const logs = world.servers
      .filter(({ isUp }) => isUp)
      .map(({ running }) => running.process.stderr().slice(-2000));
    throw new Error(`${options.fault.name} has stopped. The servers said:\n${logs.join("\n")}`, { cause });
  }
}

async function play(world: World, { fault, rounds, isControl }: TrialOptions): Promise<TrialResult> {
  const control = isControl ? fault.control : undefined;
  // A ledger with rewritten functions has no other clients, so that what is found is the doing of the fault.
  const isWhole = control === undefined || control.allows !== undefined;
  const history = new History();
  const calls = new Calls(world.servers, history);
  const writer = new Writer(calls);
  const auditor = await Auditor.start(calls);
  await using watchers = new AsyncDisposableStack();
  for (const contextId of watchedContexts) await appendAt({ writer }, calls.pick(), contextId);
  if (isWhole) {
    for (const contextId of watchedContexts) watchers.use(new Watcher(calls, contextId));
    for (const contextId of sharedContexts) watchers.use(new Watcher(calls, contextId, 25));
  }
  const follower = isWhole ? watchers.use(new OrderFollower(world)) : undefined;
  history.order = follower;
  if (control !== undefined) await takeAway(world, control);

  let number = 0;
  const playRound = async (): Promise<void> => {
    const round = { number: ++number, isControl, world, history, writer, follower, victim: calls.pick() };
    await fault.prepare?.(round);
    await using _ = isWhole ? startLoad(writer, auditor, number) : undefined;
    await progress(round);
    await sleepUpTo(100);
    await fault.strike(round);
    await progress(round);
  };
  for (let left = rounds; left > 0; left -= 1) await playRound();
  await readAll(calls);
  for (let left = controlRoundsMax - rounds; left > 0 && lacksEffect(control, check(history)); left -= 1) {
    await playRound();
    await readAll(calls);
  }

  if (isWhole) {
    await auditAll(auditor, history);
    await letWatchersCatchUp(history);
    history.damage = await world.damage();
  }
  const findings = check(history);
  const problems = findings
    .filter(({ kind }) => isWhole && control?.allows?.includes(kind) !== true)
    .map(({ kind, contextId, detail }) => `${kind} in "${contextId}": ${detail}`);
  if (control !== undefined && lacksEffect(control, findings))
    problems.push(`nothing is ${control.shows} without ${control.without}`);
  return { rounds: number, history, findings, problems };
}

function lacksEffect(control: Control | undefined, findings: readonly Finding[]): boolean {
  return (
    control !== undefined &&
    !findings.some(({ kind, contextId }) => kind === control.shows && contextId === aimedContext)
  );
}

/** Throws if anything is refused: no loss excuses that any more. */
async function auditAll(auditor: Auditor, { checkpoints, failures }: History): Promise<void> {
  const expected = checkpoints.length + 2 * watchedContexts.length + 1;
  for (const contextId of watchedContexts) await auditor.audit(contextId);
  await auditor.auditLogOfLogs(aimedContext);
  if (checkpoints.length < expected)
    throw new Error(
      `A valid checkpoint is missing at the end; the last failure: ${failures.at(-1)?.message}`,
    );
}

async function readAll(calls: Calls): Promise<void> {
  const { appends, stored } = calls.history;
  for (const contextId of new Set(appends.map((append) => append.contextId))) {
    const { server, failure } = await calls.retried(contextId, (api, options) =>
      api.contexts.get({ contextId, limit: 1 }, options),
    );
    if (failure !== undefined) throw new Error(`${contextId} cannot be read: ${failure.message}`);
    stored.set(contextId, await finalCopyOf({ name: anyServer, url: server.running.process.url }, contextId));
  }
}

async function letWatchersCatchUp({ watches, stored, order }: History): Promise<void> {
  const haveAll = (): boolean =>
    [...stored].every(
      ([id, { entries }]) =>
        entries.length === (order?.entries.findLast(({ contextId }) => contextId === id)?.sequence ?? 0),
    ) &&
    watches.every(
      ({ contextId, entries }) =>
        entries.at(-1)?.contentHash === stored.get(contextId)?.entries.at(-1)?.contentHash,
    );
  // The checker tells which one does not.
  await until("the watchers have everything", haveAll).catch(() => {});
}
