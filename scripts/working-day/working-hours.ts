/**
 * The events of the day, while the crowd talks. Times are shares of the day's length.
 *
 * @module
 */

import { rmSync } from "node:fs";
import { transcriptDifferences } from "./compare.ts";
import { Forgetting } from "./forgetting.ts";
import { type Levels, sampleLevels } from "./levels.ts";
import { show } from "./observed.ts";
import { launchBrowser, watchConsole } from "./open-console.ts";
import { pause } from "./pause.ts";
import { expiringPatterns } from "./script.ts";
import type { Launch, Server } from "./servers.ts";
import type { Stage } from "./stage.ts";
import { startOwned } from "./start-owned.ts";
import { type Chat, conversationIdOf, isTraced } from "./truth.ts";

const upgradeAt = [0.12, 0.22, 0.26];
const calmUpgradeAt = 0.45;
/** The second half has no restart, so that memory and lag can level off. */
const killAt = { alone: 0.3, inErasure: 0.37, inBackup: 0.44 };
const nodeFailsAt = { paused: 0.46, replaced: 0.48 };
/** Longer than the other nodes usually take to declare a node dead. */
const nodeAwayMs = 12_000;
const backupEvery = 0.1;
const turnsPerReading = 10;

export async function workingHours(stage: Stage): Promise<Levels[]> {
  const { seed, crowd, applications, ledger, journal, servers, outages, durationMs, stack, folder } = stage;
  const browser = await startOwned(stack, launchBrowser, (opened) => opened.close());
  const closing = new AbortController();
  const { signal } = closing;
  stack.defer(() => closing.abort());
  const startMs = Date.now();
  const at = (share: number): Promise<void> => pause(startMs + share * durationMs - Date.now(), signal);
  const upgradeBegun = at(stage.isCalm ? calmUpgradeAt : (upgradeAt[0] ?? 0));
  const upgraded = upgradeBegun.then(() => upgrade(stage, at));
  const forgetting = new Forgetting({ seed, ledger, outages, crowd, journal, upgradeBegun, upgraded });
  const afterTurn = turnFollower(stage, forgetting, upgraded);
  const killed = upgraded.then(async () => {
    if (stage.isCalm) return;
    await kill(stage, forgetting, at);
    if (stage.onCluster) await pauseAndReplace(stage, forgetting, at);
  });
  const moments = { upgraded, over: Promise.all([killed, at(1)]), closing: signal };
  const [levels] = await Promise.all([
    killed.then(() => Promise.all(servers.map((server) => sampleLevels(server, signal)))),
    crowd.talk(applications, afterTurn, signal),
    Promise.all([
      moments.over,
      watchConsole(browser, { url: servers[0].url, crowd, journal, folder }, moments),
    ]).then(() => closing.abort()),
    backUp(stage, signal),
  ]);
  await Promise.all([forgetting.finish(), applications.flush(), browser.close()]);
  journal.note(forgetting.timesText());
  return levels;
}

async function upgrade(stage: Stage, at: (share: number) => Promise<void>): Promise<void> {
  const { servers, outages, journal, to } = stage;
  for (const [index, server] of servers.entries()) {
    await at(upgradeAt[index] ?? 0);
    journal.note(`upgrading ${server.name}`);
    await outages.during(async () => {
      await server.stop("SIGTERM");
      // New features wait until every server is new. The kills give them to all, but a calm day has none.
      const hasRetention = stage.isCalm || server === servers.at(-1);
      await server.start(hasRetention ? withRetention(stage) : { executable: to, flags: [] });
    });
  }
}

async function kill(
  stage: Stage,
  forgetting: Forgetting,
  at: (share: number) => Promise<void>,
): Promise<void> {
  const { servers, outages, journal, backups } = stage;
  const killAll = async (chosen: readonly Server[], moment: string, awayMs = 0): Promise<void> => {
    journal.note(`kill -9 of ${chosen.map(({ name }) => name).join(" and ")}${moment}`);
    journal.count("kills", chosen.length);
    await outages.during(async () => {
      await Promise.all(chosen.map((server) => server.stop("SIGKILL")));
      await Bun.sleep(awayMs);
      await Promise.all(chosen.map((server) => server.start(withRetention(stage))));
    });
  };
  await at(killAt.alone);
  await killAll([servers[0]], "", stage.onCluster ? nodeAwayMs : 0);
  await at(killAt.inErasure);
  await forgetting.begin("any");
  await Bun.sleep(50 + 250 * Math.random());
  await killAll([...servers], ", just after the start of an erasure");
  await at(killAt.inBackup);
  void backups.take();
  await Bun.sleep(300 + 500 * Math.random());
  await killAll([servers[0]], ", just after the start of a backup");
}

async function pauseAndReplace(
  stage: Stage,
  forgetting: Forgetting,
  at: (share: number) => Promise<void>,
): Promise<void> {
  const { servers, outages, journal } = stage;
  const [, paused, replaced] = servers;
  if (paused === undefined || replaced === undefined) throw new Error("A cluster has three nodes");
  await at(nodeFailsAt.paused);
  journal.note(`pausing ${paused.name}, and forgetting a person meanwhile`);
  journal.count("nodes paused");
  await outages.during(() =>
    paused.pauseDuring(async () => {
      await Promise.all([forgetting.begin("any"), Bun.sleep(nodeAwayMs)]);
    }),
  );
  await at(nodeFailsAt.replaced);
  journal.note(`replacing ${replaced.name} with an empty node`);
  journal.count("nodes replaced");
  await outages.during(async () => {
    await replaced.stop("SIGKILL");
    rmSync(replaced.data, { recursive: true });
    await replaced.start(withRetention(stage));
  });
}

function withRetention({ to, traceAgeMs }: Stage): Launch {
  const flags = expiringPatterns.flatMap((pattern) => [
    "--retain-traces",
    `${pattern}=${traceAgeMs / 1000}s`,
  ]);
  return { executable: to, flags };
}

async function backUp({ backups, paceMs }: Stage, closing: AbortSignal): Promise<void> {
  for (;;) {
    await pause(backupEvery * paceMs, closing);
    if (closing.aborted) return;
    await backups.take();
  }
}

/** Returns what happens after a turn: now and then someone is forgotten, or the chat is read. */
function turnFollower(
  stage: Stage,
  forgetting: Forgetting,
  upgraded: Promise<void>,
): (chat: Chat) => Promise<void> {
  // About one a minute among a hundred chats. A short day needs them sooner.
  const turnsPerErasure = Math.min(200, (30 * stage.paceMs) / 60_000);
  let turns = 0;
  return async (chat) => {
    const number = (turns += 1);
    if (number % turnsPerErasure === 0)
      await forgetting.begin(number % (3 * turnsPerErasure) === 0 ? "any" : "in a turn");
    const isDue = number % turnsPerReading === 1 || (chat.expires && chat.turns.length === 1);
    if (isDue && Bun.peek.status(upgraded) === "fulfilled") await readRunning(stage, chat);
  };
}

/** This is the only reading of traces that will expire: they must be whole until then. */
async function readRunning(stage: Stage, chat: Chat): Promise<void> {
  const { applications, ledger, outages, journal, traceAgeMs } = stage;
  const mayHaveExpired = (): boolean =>
    chat.expires && Date.now() - (chat.turns[0]?.startedMs ?? 0) >= traceAgeMs;
  if (mayHaveExpired()) return;
  await applications.flush(chat.application);
  const hasLackedNode = outages.watch();
  const shown = await show(ledger, chat);
  if (hasLackedNode() && shown?.problem.includes("not answer") === true) {
    await outages.untilOver();
    return await readRunning(stage, chat);
  }
  if (chat.person.isForgotten || mayHaveExpired()) return;
  journal.count("running chats compared");
  const place = `${conversationIdOf(chat)}, after turn ${chat.turns.length}`;
  journal.differ(...transcriptDifferences(chat, shown, isTraced(chat)).map((text) => `${place}: ${text}`));
}
