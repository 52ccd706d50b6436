/**
 * A standby takes the place of the primary: a synchronous one, or in a control one that lags.
 *
 * @module
 */

import { until } from "../../test/support/until.ts";
import { aimedContext, appendAt, loseAnswer, progress, type Round } from "./round.ts";

export async function addStandby({ world, follower, isControl }: Round): Promise<void> {
  await world.hosts.addStandby();
  if (isControl) return;
  await world.hosts.makeSynchronous();
  // Until the servers know of it, they take a promotion for a loss.
  for (const { running } of world.servers)
    await until("a server knows of the standby", async () =>
      /postgres_copies 2$/m.test(await (await fetch(`${running.process.url}/metrics`)).text()),
    );
  await until("the follower knows of the standby", () => follower?.knowsOfStandby !== false);
  await until("the ledger knows of the standby", () =>
    world.sql("SELECT was_synchronous FROM ledger.ledger"),
  );
}

export async function failOver(round: Round, oldPrimary: "killed" | "silent"): Promise<void> {
  const { hosts, servers } = round.world;
  const proxies = servers.map((server) => server.proxies[hosts.primaryHost]);
  const requireAlarm = round.isControl ? await fallBehind(round) : undefined;
  const { answered } = await loseAnswer(round);
  if (oldPrimary === "killed") await hosts.primary.stop("immediate");
  else for (const proxy of proxies) proxy.silence();
  await hosts.promote();
  await answered;
  await progress(round);
  await requireAlarm?.();
  for (const proxy of proxies) proxy.resume();
  if (oldPrimary === "silent") {
    // The servers connect anew, and find two hosts that call themselves the primary.
    for (const server of servers) server.proxies[hosts.primaryHost].cut();
    await progress(round);
  }
  await hosts.removeOther();
}

/** Has entries acknowledged and watched that the standby lacks. Returns what throws unless their loss is made known. */
async function fallBehind(round: Round): Promise<() => Promise<void>> {
  const { world, history, victim } = round;
  await world.hosts.lag();
  await progress(round);
  const hash = (await appendAt(round, victim)).answers[0]?.[0]?.contentHash;
  const isWatched = (): boolean =>
    history.watches.some(({ entries }) => entries.some((one) => one.contentHash === hash));
  await until("a watcher has the entry that will be lost", isWatched);
  const failures = history.failures.length;
  const { origin } = await victim.running.api.integrity.getCheckpoint({ contextId: aimedContext });
  const before = world.servers.map(({ running }) => ({
    ...running,
    logged: running.process.stderr().length,
  }));
  return async () => {
    for (const { process, api, logged } of before) {
      for (const error of [/error.*has lost commits/i, /error.*a new signing generation has begun/i])
        await until(`every server logs ${error.source}`, () => error.test(process.stderr().slice(logged)));
      await until(
        `every server signs under another name than ${origin}`,
        async () => (await api.integrity.getCheckpoint({ contextId: aimedContext })).origin !== origin,
      );
    }
    await until("a watch is restarted", () =>
      history.failures.slice(failures).some(({ reason }) => reason === "WATCH_RESTARTED"),
    );
    await until("the watcher is told that its entry is lost", () => !isWatched());
  };
}
