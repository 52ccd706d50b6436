/**
 * What goes wrong in a round, and the protection against it. After a strike everything runs again.
 *
 * @module
 */

import { oneOf, sleepUpTo } from "./chance.ts";
import {
  type Control,
  withoutFence,
  withoutFlush,
  withoutGate,
  withoutLookUp,
  withoutSynchronousStandby,
} from "./controls.ts";
import { addStandby, failOver } from "./failover.ts";
import { appendAt, catchCommit, loseAnswer, progress, type Round, victimsProxy } from "./round.ts";
import type { Server } from "./server.ts";

export interface Fault {
  readonly name: string;
  readonly control?: Control;
  /** The path of the executable that the servers begin with, if it is not the built one. */
  readonly firstExecutable?: string;
  /** Before the load of a round begins. */
  readonly prepare?: (round: Round) => Promise<void>;
  readonly strike: (round: Round) => Promise<void>;
}

export const faults: readonly (Fault & { readonly control: Control })[] = [
  { name: "kill", control: withoutLookUp, strike: kill },
  { name: "pause", control: withoutFence, strike: pause },
  { name: "cut", control: withoutGate, strike: cut },
  { name: "lost-answer", control: withoutGate, strike: lostAnswer },
  { name: "restart", control: withoutGate, strike: restart },
  { name: "crash", control: withoutFlush, strike: crash },
  ...(["killed", "silent"] as const).map((oldPrimary) => ({
    name: `failover-${oldPrimary}`,
    control: withoutSynchronousStandby,
    prepare: addStandby,
    strike: (round: Round) => failOver(round, oldPrimary),
  })),
];

/** Longer than a server waits for the database, and than the others wait before they take over its upkeep. */
const longMs = 11_000;

/** SIGKILL between a commit and its answer, or at any moment. */
async function kill(round: Round): Promise<void> {
  const caught = isAimed(round) ? await loseAnswer(round, "withKeys") : undefined;
  await round.victim.kill();
  await caught?.answered;
  await progress(round, othersOf(round));
  await round.victim.start();
}

/** SIGSTOP with a commit on its way that arrives when another server has taken its place, or at any moment. */
async function pause(round: Round): Promise<void> {
  const { process } = round.victim.running;
  const caught = isAimed(round) ? await catchCommit(round, "requests") : undefined;
  process.signal("SIGSTOP");
  await appendAt(round, oneOf(othersOf(round)));
  await progress(round, othersOf(round));
  await (isLong(round) ? Bun.sleep(longMs) : sleepUpTo(400));
  caught?.link.requests.release();
  process.signal("SIGCONT");
  await caught?.answered;
}

/** A commit reaches the database after its connection was cut: before it is sent again, or after. Then cuts at any moment. */
async function cut(round: Round): Promise<void> {
  const proxy = victimsProxy(round);
  const caught = await catchCommit(round, "requests");
  if (isAimed(round)) proxy.silence();
  proxy.cut();
  if (!isAimed(round)) await caught.answered;
  caught.link.requests.release();
  await caught.stored();
  proxy.resume();
  await caught.answered;
  for (let cuts = 0; cuts < 2; cuts += 1) {
    await sleepUpTo(100);
    oneOf(round.world.servers).proxies[round.world.hosts.primaryHost].cut();
  }
}

/** Another server writes on top of a commit whose answer is lost. In a long round the connection is not even closed. */
async function lostAnswer(round: Round): Promise<void> {
  const { link, answered } = await loseAnswer(round);
  await appendAt(round, oneOf(othersOf(round)));
  if (!isLong(round)) link.cut();
  await answered;
}

/** A fast shutdown of the database, between a commit and its answer. */
async function restart(round: Round): Promise<void> {
  const { answered } = await loseAnswer(round);
  await stopAndStart(round, "fast");
  await answered;
}

/** The database ends without writing anything, right after an acknowledgement. */
async function crash(round: Round): Promise<void> {
  await appendAt(round, round.victim);
  await stopAndStart(round, "immediate");
}

async function stopAndStart(round: Round, mode: "fast" | "immediate"): Promise<void> {
  const { primary } = round.world.hosts;
  await primary.stop(mode);
  if (isLong(round)) await Bun.sleep(longMs);
  await primary.start();
}

function isAimed({ number, isControl }: Round): boolean {
  return isControl || number % 2 === 1;
}

function isLong({ number, isControl }: Round): boolean {
  return !isControl && number % 25 === 0;
}

function othersOf({ world, victim }: Round): Server[] {
  return world.servers.filter((server) => server !== victim);
}
